/** Long work in slices, at whole nodes: what readers see meanwhile, and that nothing starves. */
import assert from "node:assert/strict";
import type { Client } from "../../../../core/client/client.ts";
import { timeToLive } from "../../../../core/client/leases.ts";
import { LOCAL, rangeFrom } from "../../../../core/client/node-calls.ts";
import { deleteRange, grant } from "../../../../core/client/store-calls.ts";
import { RECORD_HEADER_BYTES } from "../../../../core/journal/medium/layout.ts";
import { type Limits, PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../../../core/limits.ts";
import { DONE } from "../../../../core/reasons.ts";
import type { Reads } from "../../../../core/replica/kv/reads.ts";
import { STATUS_APPLIED_INDEX, STATUS_STATE_HASH } from "../../../../core/wire/status.ts";
import { keyOf } from "../../../../sim/bench/rig.ts";
import { recordsOf } from "../../../../sim/faults/rot-strikes.ts";
import { CALM } from "../../../../sim/options/links.ts";
import { type SimulatedNode, World } from "../../../../sim/world/world.ts";
import { SimulatedClient } from "../../client/simulated-client.ts";
import { ask, askNode, followerOf, leaderOf, memberOf, started, statusOf } from "../asked-world.ts";

const NO_END = Uint8Array.of(0);
const text = (number: number) => Buffer.from(keyOf(number)).toString();

/** Three nodes whose work takes time, with so many keys. */
function filled(limits: Limits, keys: number, workPerTurn: number) {
	const flashBytes = limits === PROFILE_F ? PROFILE_F_PARTITION_BYTES : 1024 * 1024;
	const pace = { workPerTurn, startsInSlices: true } as const;
	const w = started(new World({ seed: 1, nodes: 3, limits, flashBytes, network: CALM, pace }));
	const client = new SimulatedClient(w, 1, 1);
	let answered = 0;
	for (let key = 0; key < keys; key++)
		assert.ok(w.runUntil(() => key - answered < 8 && client.put(text(key), "value", () => answered++), Infinity));
	assert.ok(w.runUntil(() => answered === keys, w.nowMs + 10_000));
	return { w, client };
}

const remove = (from: number, to: number) => (client: Client, call: number) =>
	deleteRange(client, call, keyOf(from), 0, 9, keyOf(to), 0, 9);

const firstKeyAt = (node: SimulatedNode) => (client: Client, call: number) =>
	rangeFrom(client, call, node.id, LOCAL, 0, 1, keyOf(0), 0, 9, NO_END, 0, 1);

// Seed 3615 with --engines: the node stopped, because its page was already longer than the new limit.
describe("a read that takes several turns, and whose client meanwhile asks for a smaller page", () => {
	const SMALL_PAGE_BYTES = 150;
	const verbs = {
		"a range": (node: SimulatedNode) => (client: Client, call: number) =>
			rangeFrom(client, call, node.id, LOCAL, 0, 0, keyOf(0), 0, 9, NO_END, 0, 1),
		"the keys of a lease": (_: SimulatedNode, lease: number) => (client: Client, call: number) =>
			timeToLive(client, call, lease, keyOf(0), 0, 9),
	};
	for (const [name, read] of Object.entries(verbs))
		it(`ends its page where it is, for ${name}`, () => {
			const { w, client } = filled(PROFILE_F, 0, 200);
			const { lease } = askNode(w, client, (one, call) => grant(one, call, 600));
			for (let key = 0; key < 40; key++)
				askNode(w, client, (one, call) => one.put(call, keyOf(key), 0, 9, NO_END, 0, 1, lease));
			const { answers, reads } = memberOf(leaderOf(w)).requests;
			const scan = (reads as Reads)["scan"];
			const { reason, value } = ask(w, (answered) => {
				client.call(read(leaderOf(w), lease), answered);
				assert.ok(w.runUntil(() => scan.isPaused && scan.end > SMALL_PAGE_BYTES, w.nowMs + 1000));
				// The client's repeated request has this effect.
				answers.calls.pageBytes.fill(SMALL_PAGE_BYTES);
				return true;
			});
			assert.equal(reason, DONE);
			assert.ok(value.includes(text(0)) && !value.includes(text(39)), value);
		});
});

describe("a command that takes several turns", () => {
	for (const [name, limits] of Object.entries({ M: PROFILE_M, F: PROFILE_F })) {
		it(`shows no reader half of its revision, in profile ${name}`, () => {
			const { w, client } = filled(limits, 250, 400);
			const node = followerOf(w);
			const member = memberOf(node);
			const { revision } = memberOf(leaderOf(w)).store;
			const told: number[] = [];
			assert.ok(node.replica);
			node.replica.application = { answered: () => told.push(member.store.keys.count) };
			const state = () => statusOf(node).slice(STATUS_APPLIED_INDEX, STATUS_STATE_HASH + 1);
			const whole = state();
			assert.ok(client.call(remove(0, 249), () => undefined));
			assert.ok(w.runUntil(() => member.work.isMidway && member.store.keys.count < 250, w.nowMs + 5000));
			// Programs compare the hashes of members with the same applied index, as `balsa status` of 2337fb36 does.
			assert.deepEqual(state(), whole);
			assert.ok(node.replica.read() >= 0);
			const answer = askNode(w, new SimulatedClient(w, 2, 1), firstKeyAt(node));
			assert.deepEqual([answer.reason, answer.revision, answer.more], [DONE, revision + 1, false]);
			assert.ok(answer.value.includes(text(249)), answer.value);
			assert.ok(w.runUntil(() => told.length > 0, w.nowMs + 5000));
			assert.deepEqual(told, [1]);
		});

		it(`is applied whole although its entry rots in its middle, in profile ${name}`, () => {
			const { w, client } = filled(limits, 250, 400);
			const node = followerOf(w);
			assert.ok(client.call(remove(0, 249), () => undefined));
			assert.ok(w.runUntil(() => memberOf(node).store.keys.count < 200, w.nowMs + 5000));
			// After a restart the entry is only on flash. A node that had applied it would have taken a snapshot.
			w.crash(node);
			w.boot(node);
			const { journal, raft, snapshots, store, work } = memberOf(node);
			assert.ok(w.runUntil(() => work.isMidway && store.keys.count < 200, w.nowMs + 10_000));
			const record = recordsOf(journal, node.flash)
				.reverse()
				.find(({ first }) => first <= raft.appliedIndex + 1);
			assert.ok(record);
			node.flash.bytes[record.place + RECORD_HEADER_BYTES] ^= 1;
			journal.medium.load(0, 16);
			const rebuild = snapshots.rebuild.bind(snapshots);
			let rebuilds = 0;
			snapshots.rebuild = () => ++rebuilds > 0 && rebuild();
			w.run(w.nowMs + 10_000);
			assert.deepEqual([rebuilds, store.keys.count], [1, 1]);
			assert.equal(store.stateHash(), memberOf(leaderOf(w)).store.stateHash());
		});

		it(`is applied whole after a power cut in its middle, in profile ${name}`, () => {
			const { w, client } = filled(limits, 250, 400);
			const node = followerOf(w);
			assert.ok(client.call(remove(0, 249), () => undefined));
			assert.ok(w.runUntil(() => memberOf(node).store.keys.count < 200, w.nowMs + 5000));
			assert.ok(memberOf(node).work.isMidway);
			w.crash(node);
			w.boot(node);
			w.run(w.nowMs + 10_000);
			assert.equal(memberOf(node).store.keys.count, 1);
			assert.equal(memberOf(node).store.stateHash(), memberOf(leaderOf(w)).store.stateHash());
		});
	}
});

describe("profile F with thousands of tombstones", () => {
	const KEYS = 4000;
	let w: World;
	let client: SimulatedClient;
	let term = 0;

	// The world fails every turn that is too long.
	before(() => {
		({ w, client } = filled(PROFILE_F, KEYS + 1, 4000));
		term = memberOf(leaderOf(w)).raft.term;
		for (let end = 250; end <= KEYS; end += 250) assert.equal(askNode(w, client, remove(0, end)).reason, DONE);
	});

	it("has deleted them in parts without an election", () => {
		for (const node of w.nodes) assert.equal(memberOf(node).raft.term, term);
		assert.equal(memberOf(leaderOf(w)).store.keys.count, 1);
	});

	it("reads across them in several turns, and goes on with the writes between one such read and the next", () => {
		const leader = leaderOf(w);
		const readers = [2, 3, 4].map((number) => new SimulatedClient(w, number, 1));
		let isOver = false;
		let reads = 0;
		const read = (reader: SimulatedClient): boolean =>
			reader.call(firstKeyAt(leader), ({ reason, value }) => {
				assert.equal(reason, DONE);
				assert.ok(value.includes(text(KEYS)), value);
				reads++;
				if (!isOver) w.after(0, () => read(reader));
			});
		for (const reader of readers) read(reader);
		assert.ok(w.runUntil(() => memberOf(leader).work.isReading, w.nowMs + 1000));
		for (let put = 0; put < 3; put++) assert.equal(ask(w, (done) => client.put(text(KEYS), "new", done)).reason, DONE);
		isOver = true;
		assert.ok(reads >= 3, `${reads} reads`);
		assert.equal(memberOf(leader).raft.term, term);
		w.run(w.nowMs + 10_000);
	});
});

describe("a snapshot that takes several turns to load", () => {
	it("lets the node follow meanwhile, and answers no read from half of it", () => {
		const { w, client } = filled(PROFILE_M, 250, 400);
		const node = followerOf(w);
		w.crash(node);
		for (let round = 0; round < 3; round++) {
			assert.equal(ask(w, (done) => client.put(text(249), `round ${round}`, done)).reason, DONE);
			for (const other of w.nodes) other.replica?.member?.snapshots.take();
			for (let put = 0; put < 60; put++) ask(w, (done) => client.put(text(100), "v", done));
		}
		w.boot(node);
		const member = memberOf(node);
		assert.ok(w.runUntil(() => member.snapshots.loader !== null, w.nowMs + 10_000));
		assert.ok(member.store.keys.count < 250);
		assert.equal(member.raft.appliedIndex, member.journal.snapshotIndex);
		const last = (reader: Client, call: number) =>
			rangeFrom(reader, call, node.id, LOCAL, 0, 1, keyOf(249), 0, 9, NO_END, 0, 1);
		const answer = askNode(w, new SimulatedClient(w, 2, 1), last);
		assert.ok(answer.value.includes("round 2"), answer.value);
	});
});
