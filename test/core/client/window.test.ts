/** A client with several writes under way, against whole replicas (docs/internals/design.md#a-window-of-writes). */
import assert from "node:assert/strict";
import { WINDOW } from "../../../core/command.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { DONE, KEY_TOO_LARGE, OUTCOME_UNKNOWN } from "../../../core/reasons.ts";
import { CALM } from "../../../sim/options/links.ts";
import { ClientEnd } from "../../../sim/world/client-end.ts";
import { World } from "../../../sim/world/world.ts";

function cluster(limits = PROFILE_M): World {
	const network = { ...CALM, delayMsMin: 5, delayMsMax: 5 };
	const world = new World({ seed: 1, nodes: 3, limits, flashBytes: 512 * 1024, network });
	for (const node of world.nodes) world.boot(node);
	world.run(5000);
	return world;
}

class Writer {
	/** By write: its reason and its revision. */
	readonly reasons: number[] = [];
	readonly revisions: number[] = [];
	readonly end: ClientEnd;
	private readonly world: World;
	private writes = 0;

	constructor(world: World, number = 0) {
		this.world = world;
		const answered: ConstructorParameters<typeof ClientEnd>[2] = ({ call, reason, revision }) => {
			this.reasons[call] = reason;
			this.revisions[call] = revision;
		};
		this.end = new ClientEnd(world, number, answered, { writes: 400, window: WINDOW });
		this.put(1).finish();
	}

	put(count: number, keyBytes = 1): this {
		const key = new Uint8Array(keyBytes);
		for (let left = count; left > 0; left--) {
			const call = this.writes++;
			assert.ok(this.end.begin(call, (client) => client.put(call, key, 0, keyBytes, key, 0, 1)));
		}
		return this;
	}

	/** @returns the milliseconds until all writes have ended */
	finish(): number {
		const { nowMs } = this.world;
		assert.ok(this.world.runUntil(() => this.end.underWay === 0, nowMs + 60_000));
		return this.world.nowMs - nowMs;
	}
}

const upTo = (last: number) => Array.from({ length: last }, (_, at) => at + 1);

describe("a client's window", () => {
	it("has 16 writes in each round trip, in their order", () => {
		const writer = new Writer(cluster());
		const aloneMs = writer.put(1).finish();
		assert.equal(Math.round(writer.put(5 * WINDOW).finish() / aloneMs), 5);
		assert.deepEqual(writer.revisions, upTo(82));
	});

	it("goes on behind a write that the leader refuses", () => {
		const writer = new Writer(cluster());
		writer.put(2).put(1, 200).put(2).finish();
		assert.deepEqual(writer.reasons, [DONE, DONE, DONE, KEY_TOO_LARGE, DONE, DONE]);
		assert.deepEqual(writer.revisions.slice(4), [4, 5]);
	});

	it("applies each write once and in order, whenever the leader dies", () => {
		for (let afterMs = 0; afterMs < 45; afterMs += 4) {
			const world = cluster();
			const writer = new Writer(world);
			writer.end.client.timeoutMs = 30_000;
			writer.put(40);
			world.run(world.nowMs + afterMs);
			world.crash(world.leader()!);
			writer.finish();
			assert.deepEqual(writer.revisions, upTo(41), `after ${afterMs} ms`);
		}
	});

	it("calls the open writes of an expired session unknown, and sends the others in a new one", () => {
		const world = cluster({ ...PROFILE_M, sessions: 1, sessionProtection: 0 });
		const writer = new Writer(world);
		new Writer(world, 1);
		writer.put(WINDOW + 2).finish();
		assert.deepEqual(writer.reasons, [DONE, ...Array(WINDOW).fill(OUTCOME_UNKNOWN), DONE, DONE]);
	});

	it("calls a write unknown whose reply was lost with the window", () => {
		const world = cluster({ ...PROFILE_M, sessionProtection: 0 });
		const [writer, other] = [new Writer(world), new Writer(world, 1)];
		const { client } = writer.end;
		const { receive } = client;
		client.receive = () => undefined;
		writer.put(2);
		other.put(2).finish();
		client.receive = receive;
		writer.finish();
		assert.deepEqual(writer.reasons, [DONE, OUTCOME_UNKNOWN, DONE]);
	});

	it("wastes few entries while another session has the store's window", () => {
		const world = cluster();
		new Writer(world, 1).put(2).finish();
		const writer = new Writer(world);
		writer.put(340).finish();
		assert.ok(writer.reasons.every((reason) => reason === DONE));
		const entries = world.leader()!.replica!.member!.raft.log.lastIndex;
		assert.ok(entries < 390, `${entries} entries`);
	});

	it("closes its session only when all earlier writes have their answers", () => {
		const writer = new Writer(cluster()).put(2);
		writer.end.begin(3, (client) => client.close(3));
		assert.equal(writer.end.client.attempts.session.sequence, 3);
		writer.finish();
		assert.deepEqual(writer.reasons, [DONE, DONE, DONE, DONE]);
	});
});
