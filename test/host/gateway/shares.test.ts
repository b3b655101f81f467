import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { COSTS, type Connection, Connections } from "../../../host/gateway/port/connections.ts";
import { Turns } from "../../../host/gateway/port/turns.ts";

/** Requests of named connections, which end when the test says so. */
class Queue {
	/** The names of the requests that have begun, in that order. */
	readonly begun: string[] = [];
	readonly #turns = new Turns();
	readonly #ends: (() => void)[] = [];

	/** @param again asks again after each turn @returns what gives up */
	ask(connection: { name: string }, bytes = 0, again = false): () => void {
		const end = this.#turns.take(connection, bytes, () => {
			this.begun.push(connection.name);
			this.#ends.push(() => {
				end();
				if (again) this.ask(connection, bytes, again);
			});
		});
		return end;
	}

	/** Ends the oldest turns, one in each round of the loop. */
	async serve(count: number): Promise<void> {
		for (let done = 0; done < count; done++) {
			await setImmediate();
			this.#ends.shift()?.();
		}
	}
}

describe("the turns of the gateway's connections", () => {
	it("leave room beside one that floods, and begin no request that was given up", async () => {
		const [queue, flooder] = [new Queue(), { name: "flooder" }];
		const giveUps = Array.from({ length: 1000 }, () => queue.ask(flooder));
		for (let round = 0; round < 10; round++) await setImmediate();
		queue.ask({ name: "other" });
		for (const giveUp of giveUps.slice(33)) giveUp();
		await queue.serve(40);
		assert.deepEqual(queue.begun, [...Array(32).fill("flooder"), "other", "flooder"]);
	});

	for (const bytes of [0, 100_000])
		it(`let a quiet one go ahead of many that flood with ${bytes} bytes`, async () => {
			const queue = new Queue();
			for (let count = 0; count < 200; count++) queue.ask({ name: "flooder" }, bytes, true);
			await queue.serve(1500 + bytes / 10);
			const { length } = queue.begun;
			queue.ask({ name: "other" });
			await queue.serve(30);
			assert.equal(queue.begun[length], "other");
		});

	it("serve one that stays, while new ones keep coming", async () => {
		const queue = new Queue();
		queue.ask({ name: "old" }, 0, true);
		for (let count = 0; count < 3100; count++) {
			queue.ask({ name: "new" });
			if (count >= 100) await queue.serve(1);
		}
		assert.ok(queue.begun.slice(-500).includes("old"));
	});
});

describe("the memory of the gateway's connections", () => {
	const MIB = 1024 * 1024;
	let connections: Connections;
	let port = 0;
	beforeEach(() => {
		connections = new Connections();
	});

	function open(bytes: number, remoteAddress = "127.0.0.1"): Connection {
		const socket = Object.assign(new EventEmitter(), {
			remoteAddress,
			remotePort: ++port,
			destroy() {},
		}) as unknown as Socket;
		connections.add(socket);
		const connection = connections.of(socket) as Connection;
		connection.charge(bytes);
		return connection;
	}

	it("goes to small ones when it is short, and the largest is closed when it is used up", () => {
		const [small, large] = [open(1000), open(66 * MIB)];
		assert.deepEqual([connections.hasRoom(small), connections.hasRoom(large)], [true, false]);
		const later = open(54 * MIB);
		assert.deepEqual([small.isOpen, large.isOpen, later.isOpen, connections.hasRoom(later)], [true, false, true, true]);
	});

	it("is taken from the address with too many, whose oldest and newest stay", () => {
		const [old, elsewhere] = [open(1000), open(10 * MIB, "127.0.0.2")];
		const many = Array.from({ length: 1000 }, () => open(MIB / 2));
		assert.deepEqual([old.isOpen, elsewhere.isOpen, many[999].isOpen], [true, true, true]);
		assert.ok(many.filter(({ isOpen }) => isOpen).length < 232);
	});

	it("is taken from the many that hoard, and not from a small one among them", () => {
		const hoard = () => Array.from({ length: 1000 }, () => open(MIB / 4));
		hoard();
		const small = open(COSTS.call);
		assert.ok(hoard().some(({ isOpen }) => !isOpen));
		assert.ok(small.isOpen);
	});

	it("comes back with each call, and a closed connection ends its calls", async () => {
		const connection = open(0);
		const [done, waiting] = [new EventEmitter(), new EventEmitter()];
		for (const response of [done, waiting]) connection.admit(response, 0);
		done.emit("close");
		assert.equal(connection.bytes, COSTS.socket + COSTS.call);
		connections.close();
		await new Promise((closed) => waiting.once("close", closed));
		assert.equal(connection.bytes, 0);
	});
});
