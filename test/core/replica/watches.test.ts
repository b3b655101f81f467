/** Watches at whole replicas: one request at a time, as a node sees them. test/core/client/watch.test.ts has the rest. */
import assert from "node:assert/strict";
import { COMPACT, DELETE_RANGE } from "../../../core/command.ts";
import { BAD_REQUEST, COMPACTED, DONE, KEY_TOO_LARGE, NO_STATE, WATCH_LIMIT } from "../../../core/reasons.ts";
import { WITH_BEFORE, WITHOUT_DELETIONS, WITHOUT_PUTS, WITHOUT_VALUES } from "../../../core/watch-flags.ts";
import { OPERATION_WATCH } from "../../../core/wire/client-messages.ts";
import { EventReader } from "../../../core/wire/events.ts";
import { PAGE_END, PAGE_PAIR } from "../../../core/wire/page.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { type SimulatedAnswer, SimulatedClient } from "../client/simulated-client.ts";
import { bytesOf } from "../store/machine.ts";
import { ask, cut, followerOf, leaderOf, OPTIONS, propose, started } from "./asked-world.ts";

const WAIT_MS = 1000;

interface Wanted {
	readonly key?: string;
	readonly end?: string;
	readonly revision?: number;
	readonly skip?: number;
	readonly waitMs?: number;
	readonly flags?: number;
}

/** Sends one request for events. @returns a list that gets the answer */
function watch(client: SimulatedClient, node: SimulatedNode, wanted: Wanted = {}): SimulatedAnswer[] {
	const { end = "\0", flags = 0, key = "", revision = 0, skip = 0, waitMs = WAIT_MS } = wanted;
	const found: SimulatedAnswer[] = [];
	const [first, second] = [bytesOf(key), bytesOf(end)];
	const isAsked = client.call((asked, call) => {
		const place = asked.members.placeOf(node.id);
		const [k, e] = [first.length, second.length];
		return asked.read(call, OPERATION_WATCH, place, skip, first, 0, k, second, 0, e, waitMs, revision, flags);
	}, found.push.bind(found));
	assert.ok(isAsked);
	return found;
}

function answered(w: World, found: readonly SimulatedAnswer[], withinMs = 2 * WAIT_MS): SimulatedAnswer {
	assert.ok(
		w.runUntil(() => found.length > 0, w.nowMs + withinMs),
		"a watch was not answered",
	);
	return found[0];
}

/** @returns events as text: revision, key, value, and in brackets the value before */
function eventsOf({ bytes }: SimulatedAnswer): string[] {
	const reader = new EventReader();
	reader.begin(0, bytes.length);
	const text = (at: number, length: number) => Buffer.from(bytes.subarray(at, at + length)).toString();
	const events: string[] = [];
	let next = reader.next(bytes);
	for (; next === PAGE_PAIR; next = reader.next(bytes)) {
		const { before, isDeletion, keyLength, keyOffset, modRevision, valueLength, valueOffset } = reader;
		const value = isDeletion ? "deleted" : text(valueOffset, valueLength);
		const old = before.version > 0 ? ` (${text(before.valueOffset, before.valueLength)})` : "";
		events.push(`${modRevision} ${text(keyOffset, keyLength)} ${value}${old}`);
	}
	assert.equal(next, PAGE_END);
	return events;
}

function put(w: World, client: SimulatedClient, key: string, value: string): number {
	const answer = ask(w, (done) => client.put(key, value, done));
	assert.equal(answer.reason, DONE);
	return answer.revision;
}

function countWaiting(node: SimulatedNode): number | undefined {
	return node.replica?.member?.requests.reads.watches.count;
}

describe("a watch at a whole replica", () => {
	it("is told events from the history at once, and later ones when they are applied, at any node", () => {
		const w = started(new World({ ...OPTIONS, nodes: 3 }));
		const client = new SimulatedClient(w, 1, 1);
		for (const value of ["1", "2"]) put(w, client, "a", value);
		put(w, client, "b", "3");
		for (const node of w.nodes) {
			w.run(w.nowMs + 500);
			const old = answered(w, watch(client, node, { key: "a", end: "", revision: 1 }), 50);
			assert.deepEqual([old.reason, old.revision, old.more], [DONE, w.nodes[0].replica?.member?.store.revision, false]);
			assert.deepEqual(eventsOf(old).slice(0, 2), ["1 a 1", "2 a 2"]);
			const waiting = watch(client, node, { key: "a", end: "", revision: old.revision + 1 });
			w.run(w.nowMs + 100);
			put(w, client, "b", "other");
			w.run(w.nowMs + 400);
			assert.equal(waiting.length, 0, "an event of another key ends a watch");
			const revision = put(w, client, "a", `of ${node.id}`);
			const answer = answered(w, waiting, 400);
			assert.deepEqual([eventsOf(answer), answer.revision], [[`${revision} a of ${node.id}`], revision]);
			assert.equal(countWaiting(node), 0);
		}
	});

	it("without a revision is told at once where the store is, so that a lost answer leaves no gap", () => {
		const w = started(new World({ ...OPTIONS, nodes: 3 }));
		const client = new SimulatedClient(w, 1, 1);
		const revision = put(w, client, "a", "1");
		const answer = answered(w, watch(client, leaderOf(w)), 50);
		assert.deepEqual([answer.reason, answer.revision, eventsOf(answer)], [DONE, revision, []]);
	});

	it("is told after its wait up to which revision nothing happened, and this never passes an event", () => {
		const w = started(new World({ ...OPTIONS, nodes: 3 }));
		const client = new SimulatedClient(w, 1, 1);
		const from = put(w, client, "a", "1") + 1;
		const waiting = watch(client, leaderOf(w), { key: "a", end: "", revision: from });
		w.run(w.nowMs + 100);
		const last = put(w, client, "b", "2");
		const startMs = w.nowMs;
		const quiet = answered(w, waiting);
		assert.ok(w.nowMs - startMs > WAIT_MS / 2 && w.nowMs - startMs < WAIT_MS + 100);
		assert.deepEqual([quiet.reason, quiet.revision, eventsOf(quiet)], [DONE, last, []]);
		// The wait ends in the turn that applies the event.
		const counts = [0, 0];
		for (let waitMs = 0; waitMs < 60; waitMs++) {
			const next = watch(client, followerOf(w), { revision: last + 1 + waitMs, waitMs });
			w.run(w.nowMs + 20);
			const revision = put(w, client, "a", String(waitMs));
			const answer = answered(w, next);
			const isToldAll = answer.revision === revision;
			assert.equal(eventsOf(answer).length, isToldAll ? 1 : 0, "an answer passes an event");
			counts[isToldAll ? 1 : 0]++;
			w.run(w.nowMs + 200);
		}
		assert.ok(counts[0] > 5 && counts[1] > 5, `${counts}`);
	});

	it("is told an event that its node applies in the turn in which the wait is over", () => {
		const w = started(new World({ ...OPTIONS, nodes: 1 }));
		const client = new SimulatedClient(w, 1, 1);
		const revision = put(w, client, "a", "1") + 1;
		const waiting = watch(client, w.nodes[0], { revision });
		w.run(w.nowMs + 100);
		w.pause(w.nodes[0], WAIT_MS + 100);
		put(w, client, "a", "2");
		const answer = answered(w, waiting);
		assert.deepEqual([answer.revision, eventsOf(answer)], [revision, [`${revision} a 2`]]);
	});

	it("for a revision that its node has not reached waits, and is never told older events", () => {
		const w = started(new World({ ...OPTIONS, nodes: 3 }));
		const client = new SimulatedClient(w, 1, 1);
		put(w, client, "a", "1");
		w.run(w.nowMs + 300);
		const behind = followerOf(w);
		cut(w, behind, true);
		for (const value of ["2", "3"]) put(w, client, "a", value);
		const next = watch(client, behind, { revision: 3 });
		const none = answered(w, next);
		// The client has everything up to revision 2: the next request must not go back.
		assert.deepEqual([none.reason, none.revision, eventsOf(none)], [DONE, 2, []]);
		assert.ok(none.ageMs >= WAIT_MS, "a node that is cut off does not say so");
		const waiting = watch(client, behind, { revision: 3 });
		w.run(w.nowMs + 100);
		cut(w, behind, false);
		assert.deepEqual(eventsOf(answered(w, waiting)), ["3 a 3"]);
	});

	it("that the history no longer reaches is told the oldest revision, and loses no deletion there", () => {
		const w = started(new World({ ...OPTIONS, nodes: 3 }));
		const client = new SimulatedClient(w, 1, 1);
		for (const key of ["a", "b"]) put(w, client, key, "1");
		propose(w, client, { operation: DELETE_RANGE }, "a", "b");
		propose(w, client, { operation: DELETE_RANGE }, "b", "\0");
		propose(w, client, { operation: COMPACT, number: 3 });
		// Also after a restart, when a snapshot has brought the history.
		for (const node of w.nodes) {
			for (const revision of [1, 3]) {
				const lost = answered(w, watch(client, node, { revision }), 50);
				assert.deepEqual([lost.reason, lost.revision], [COMPACTED, 4]);
			}
			const answer = answered(w, watch(client, node, { revision: 4, flags: WITH_BEFORE }), 50);
			assert.deepEqual(eventsOf(answer), ["4 b deleted (1)"]);
		}
	});

	it("gets whole revisions, and a revision that is too long for a datagram in parts", () => {
		const w = started(new World({ ...OPTIONS, nodes: 3 }));
		const client = new SimulatedClient(w, 1, 1);
		const long = "v".repeat(400);
		for (let key = 0; key < 10; key++) put(w, client, `k${key}`, `${key}${long}`);
		propose(w, client, { operation: DELETE_RANGE }, "k0", "k8");
		put(w, client, "after", "it");
		w.run(w.nowMs + 300);
		const seen: string[] = [];
		let [revision, skip, pages] = [1, 0, 0];
		// Each page comes from another node.
		while (revision <= 12) {
			const node = w.nodes[pages++ % 3];
			const answer = answered(w, watch(client, node, { revision, skip, flags: WITH_BEFORE }), 50);
			const events = eventsOf(answer);
			assert.ok(events.length > 0 && answer.revision >= revision - 1);
			assert.equal(answer.more, answer.revision === 10 && events.every((event) => event.startsWith("11 ")));
			skip = answer.more ? skip + events.length : 0;
			revision = answer.revision + 1;
			seen.push(...events);
		}
		const puts = Array.from({ length: 10 }, (_, key) => `${key + 1} k${key} ${key}${long}`);
		const deletions = Array.from({ length: 8 }, (_, key) => `11 k${key} deleted (${key}${long})`);
		assert.deepEqual(seen, [...puts, ...deletions, "12 after it"]);
		assert.ok(pages >= 7);
	});

	it("leaves out puts, deletions or values if the client wants that", () => {
		const w = started(new World({ ...OPTIONS, nodes: 1 }));
		const client = new SimulatedClient(w, 1, 1);
		for (const key of ["a", "b"]) put(w, client, key, "1");
		propose(w, client, { operation: DELETE_RANGE }, "a", "b");
		const seen = (flags: number) => eventsOf(answered(w, watch(client, w.nodes[0], { revision: 1, flags })));
		assert.deepEqual(seen(WITHOUT_PUTS), ["3 a deleted"]);
		assert.deepEqual(seen(WITHOUT_DELETIONS), ["1 a 1", "2 b 1"]);
		assert.deepEqual(seen(WITHOUT_VALUES + WITH_BEFORE), ["1 a ", "2 b ", "3 a deleted ()"]);
	});

	it("finds no room beyond the limit, while reads always do, and frees it when it ends", () => {
		const w = started(new World({ ...OPTIONS, nodes: 3 }));
		const clients = [1, 2, 3].map((number) => new SimulatedClient(w, number, 1));
		const node = followerOf(w);
		put(w, clients[0], "a", "1");
		const usual = Array.from({ length: 16 }, (_, number) =>
			watch(clients[number >> 3], node, {
				key: `devices/kitchen/lamp-${number}/`,
				end: "devices/kitchen0",
				revision: 2,
			}),
		);
		w.run(w.nowMs + 100);
		assert.equal(countWaiting(node), 16);
		assert.equal(answered(w, watch(clients[2], node, { revision: 2 }), 50).reason, WATCH_LIMIT);
		for (const waiting of usual) assert.deepEqual(eventsOf(answered(w, waiting)), []);
		// Few watches with the longest keys fill their half of the memory.
		const [key, end] = ["k".repeat(128), `l${"k".repeat(127)}`];
		const long = Array.from({ length: 8 }, () => watch(clients[0], node, { key, end, revision: 2 }));
		w.run(w.nowMs + 100);
		assert.ok((countWaiting(node) ?? 0) >= 4);
		assert.deepEqual(new Set(long.flat().map(({ reason }) => reason)), new Set([WATCH_LIMIT]));
		const read = ask(w, (done) => clients[2].get("k".repeat(128), done));
		assert.notEqual(read.reason, WATCH_LIMIT);
		for (const waiting of long) answered(w, waiting);
		w.run(w.nowMs + 100);
		for (const { replica } of w.nodes) assert.equal(replica?.member?.requests.calls.count, 0);
	});

	it("is refused for a range that can hold no key, a key that is too long, and at a witness", () => {
		const w = started(new World({ ...OPTIONS, nodes: 3, witnesses: 1 }));
		const client = new SimulatedClient(w, 1, 1);
		const refused = (node: SimulatedNode, wanted: Wanted) => answered(w, watch(client, node, wanted), 50).reason;
		assert.equal(refused(w.nodes[0], { key: "b", end: "a" }), BAD_REQUEST);
		assert.equal(refused(w.nodes[0], { key: "", end: "" }), BAD_REQUEST);
		assert.equal(refused(w.nodes[0], { key: "k".repeat(130), end: "" }), KEY_TOO_LARGE);
		assert.equal(refused(w.nodes[2], {}), NO_STATE);
	});

	it("keeps the cluster awake only while it waits at the leader", () => {
		const w = started(new World({ ...OPTIONS, nodes: 3, quietAfterMs: 1000 }));
		const client = new SimulatedClient(w, 1, 1);
		const revision = put(w, client, "a", "1") + 1;
		const isAtRest = () => w.nodes.every((node) => node.replica?.member?.raft.isQuiesced === true);
		const atLeader = watch(client, leaderOf(w), { revision, waitMs: 10_000 });
		assert.ok(!w.runUntil(isAtRest, w.nowMs + 9000));
		assert.ok(answered(w, atLeader).ageMs < 500, "a leader does not know that it still leads");
		const atFollower = watch(client, followerOf(w), { revision, waitMs: 30_000 });
		assert.ok(w.runUntil(isAtRest, w.nowMs + 5000));
		put(w, client, "a", "2");
		assert.deepEqual(eventsOf(answered(w, atFollower, 1000)), [`${revision} a 2`]);
	});
});
