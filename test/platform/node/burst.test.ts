import assert from "node:assert/strict";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Client } from "../../../core/client/client.ts";
import { RETRY_MS_MIN } from "../../../core/client/timing.ts";
import { Burst } from "../../../platform/node/client/burst.ts";
import { LIMITS } from "../../../platform/node/client/connection.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, FakeCluster } from "../../core/client/fake-cluster.ts";

const KEY = Uint8Array.of(1);

/** A client with a session, as a connection drives it. The test sets its time, and has each call answered. */
class Driven {
	/** The calls whose datagrams have left, in their order. */
	readonly sent: number[] = [];
	private readonly client = new Client(LIMITS, CLUSTER_HIGH, CLUSTER_LOW, 1, 2, 3);
	private readonly cluster = new FakeCluster();
	private readonly burst = new Burst(this.client.attempts);
	private readonly datagrams = new Map<number, Uint8Array>();

	constructor() {
		this.client.members.set(1, 1, 1);
		this.client.register(0);
		this.drain();
		this.answer(0);
		this.sent.length = 0;
	}

	put(...calls: number[]): this {
		for (const call of calls) this.client.put(call, KEY, 0, 1, KEY, 0, 1);
		return this.drain();
	}

	get(call: number): this {
		this.client.get(call, KEY, 0, 1);
		return this.drain();
	}

	tick(nowMs: number): this {
		this.client.tick(nowMs);
		return this.drain();
	}

	answer(call: number): this {
		const reply = this.cluster.handle(1, this.datagrams.get(call) ?? assert.fail()) ?? assert.fail();
		this.client.receive(reply, reply.length);
		this.burst.received();
		return this.drain();
	}

	private drain(): this {
		const { burst, client } = this;
		for (let due = client.attempts.nextDue(); due !== null; due = client.attempts.nextDue()) {
			client.nextDatagram();
			const { call } = due;
			const datagram = client.datagram.slice(0, client.datagramLength);
			burst.add(due, () => {
				this.sent.push(call);
				this.datagrams.set(call, datagram);
			});
		}
		while (client.nextAnswer() !== null);
		return this;
	}
}

describe("a session's writes on Node.js", () => {
	it("leave at once if each follows the answer to the one before", () => {
		assert.deepEqual(new Driven().put(1).answer(1).put(2).sent, [1, 2]);
	});

	it("leave together if they follow answers while other writes are under way", async () => {
		const driven = new Driven().put(1, 2, 3).answer(1).put(4);
		await nextTurn();
		driven.answer(2).put(5);
		await nextTurn();
		driven.answer(3).put(6);
		assert.deepEqual(driven.sent, [1, 2, 3]);
		await nextTurn();
		assert.deepEqual(driven.sent, [1, 2, 3, 4, 5, 6]);
	});

	it("leave at once, behind those that wait, if they follow no answer", async () => {
		const driven = new Driven().put(1, 2).answer(1).put(3);
		await nextTurn();
		assert.deepEqual(driven.put(4).sent, [1, 2, 3, 4]);
	});

	it("hold up no read, and do not wait for one", () => {
		assert.deepEqual(new Driven().put(1, 2).answer(1).put(3).get(4).sent, [1, 2, 4]);
		assert.deepEqual(new Driven().put(1).get(2).answer(1).put(3).sent, [1, 2, 3]);
	});

	it("wait no longer when an earlier one must be sent again", () => {
		const driven = new Driven().put(1, 2).answer(1).put(3);
		assert.deepEqual(driven.tick(2 * RETRY_MS_MIN).sent, [1, 2, 3, 2]);
	});
});
