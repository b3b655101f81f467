/** The watch of core/client at whole replicas. The simulator has it under all faults (sim/actors/watches.ts). */
import assert from "node:assert/strict";
import { Watch } from "../../../core/client/watch.ts";
import { COMPACT, DELETE_RANGE } from "../../../core/command.ts";
import { COMPACTED, DONE, KEY_TOO_LARGE } from "../../../core/reasons.ts";
import { WITH_BEFORE } from "../../../core/watch-flags.ts";
import { CALM } from "../../../sim/options/links.ts";
import { ClientEnd } from "../../../sim/world/client-end.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { ask, cut, leaderOf, OPTIONS, propose, started } from "../replica/asked-world.ts";
import { bytesOf } from "../store/machine.ts";
import { SimulatedClient } from "./simulated-client.ts";

const ALL = bytesOf("\0");
const NOTHING = new Uint8Array(0);

/** A client that watches, and a list of what it was told: `revision key`, and `|` where an answer ended a revision. */
class Told {
	readonly events: string[] = [];
	readonly end: ClientEnd;
	readonly watch: Watch;
	answers = 0;

	constructor(world: World, first: number, flags = 0, key: Uint8Array = NOTHING, end = ALL) {
		this.end = new ClientEnd(world, 0x80, () => undefined);
		this.watch = new Watch(this.end.client, 7, key, end, first, flags);
		this.end.onEvents = (watch) => this.take(watch);
		this.end.beginWatch(this.watch);
	}

	take(watch: Watch): void {
		this.answers++;
		let isAny = false;
		while (watch.next()) {
			const { keyLength, keyOffset, modRevision } = watch.event;
			const key = Buffer.from(watch.answer.subarray(keyOffset, keyOffset + keyLength)).toString();
			this.events.push(`${modRevision} ${key}`);
			isAny = true;
		}
		if (isAny && !watch.isPartial) this.events.push("|");
	}

	/** Place of the member that is asked now. */
	get member(): number {
		return (this.watch as unknown as { memberIndex: number }).memberIndex + 1;
	}

	get list(): string[] {
		return this.events.filter((event) => event !== "|");
	}
}

function begin(nodes = 3, network = CALM): { w: World; client: SimulatedClient; put: (key: string) => number } {
	const w = started(new World({ ...OPTIONS, nodes, network }));
	const client = new SimulatedClient(w, 1, 1);
	const put = (key: string) => {
		const answer = ask(w, (done) => client.put(key, "v".repeat(300), done));
		assert.equal(answer.reason, DONE);
		return answer.revision;
	};
	return { w, client, put };
}

function nodeOf(w: World, told: Told): SimulatedNode {
	return w.nodes[told.member - 1];
}

describe("a watch of core/client", () => {
	it("tells each event once and in order while members die, are cut off, and datagrams are lost", () => {
		const { put, w } = begin(5, { ...CALM, lossPermille: 100, duplicatePermille: 100 });
		put("k0");
		const told = new Told(w, 1);
		const asked = new Set<number>();
		for (let key = 1; key <= 40; key++) {
			const node = nodeOf(w, told);
			asked.add(node.id);
			if (key % 8 === 0) w.crash(node);
			else if (key % 8 === 4) cut(w, node, true);
			put(`k${key}`);
			w.run(w.nowMs + 1000);
			if (key % 8 === 3) for (const dark of w.nodes.filter(({ replica }) => replica === null)) w.boot(dark);
			if (key % 8 === 7) for (const other of w.nodes) cut(w, other, false);
		}
		w.run(w.nowMs + 8000);
		assert.deepEqual(
			told.list,
			Array.from({ length: 41 }, (_, key) => `${key + 1} k${key}`),
		);
		assert.ok(asked.size >= 3, `only members ${[...asked]} were asked`);
	});

	it("leaves a member that is cut off from its leader, also if that member answers", () => {
		const { put, w } = begin();
		const told = new Told(w, 1);
		w.run(w.nowMs + 1000);
		const lonely = nodeOf(w, told);
		cut(w, lonely, true);
		put("a");
		assert.ok(w.runUntil(() => told.list.length > 0, w.nowMs + 12_000));
		assert.notEqual(nodeOf(w, told), lonely);
		assert.deepEqual(told.list, ["1 a"]);
	});

	it("without a revision tells what happens from now on", () => {
		const { put, w } = begin();
		put("before");
		w.run(w.nowMs + 300);
		const told = new Told(w, 0);
		w.run(w.nowMs + 300);
		put("after");
		w.run(w.nowMs + 300);
		assert.deepEqual(told.events, ["2 after", "|"]);
		assert.equal(told.watch.first, 3);
	});

	it("says when a transaction goes on in the next answer", () => {
		const { client, put, w } = begin();
		for (let key = 0; key < 8; key++) put(`k${key}`);
		propose(w, client, { operation: DELETE_RANGE }, "k", "l");
		const told = new Told(w, 9, WITH_BEFORE);
		w.run(w.nowMs + 1000);
		const deletions = Array.from({ length: 8 }, (_, key) => `9 k${key}`);
		assert.deepEqual(told.events, [...deletions, "|"]);
		assert.ok(told.answers >= 2);
	});

	// Seed 364443: a member that did not have the transaction yet made the client forget how much of it it had.
	it("tells nothing twice if the rest of a transaction comes from a member that was behind", () => {
		const { client, put, w } = begin();
		for (let key = 0; key < 8; key++) put(`k${key}`);
		w.run(w.nowMs + 500);
		const behind = w.nodes.find((node) => node !== leaderOf(w)) ?? leaderOf(w);
		cut(w, behind, true);
		propose(w, client, { operation: DELETE_RANGE }, "k", "l");
		const told = new Told(w, 9, WITH_BEFORE);
		Object.assign(told.watch, { memberIndex: leaderOf(w).id - 1 });
		let answersOfBehind = 0;
		told.end.onEvents = (watch) => {
			if (told.answers > 0 && nodeOf(w, told) === behind) answersOfBehind++;
			told.take(watch);
			if (told.answers === 1) Object.assign(watch, { memberIndex: behind.id - 1 });
		};
		w.run(w.nowMs + 500);
		cut(w, behind, false);
		w.run(w.nowMs + 5000);
		assert.ok(answersOfBehind > 0);
		assert.deepEqual(told.events, [...Array.from({ length: 8 }, (_, key) => `9 k${key}`), "|"]);
	});

	it("ends once as COMPACTED, with the revision from which the next one can begin", () => {
		const { client, put, w } = begin();
		for (const key of ["a", "b", "c"]) put(key);
		propose(w, client, { operation: COMPACT, number: 2 });
		const told = new Told(w, 1);
		w.run(w.nowMs + 5000);
		assert.deepEqual([told.watch.reason, told.watch.oldest, told.answers, told.events], [COMPACTED, 3, 1, []]);
		assert.equal(told.watch.nextDeadlineMs(), Number.POSITIVE_INFINITY);
		const next = new Told(w, told.watch.oldest);
		w.run(w.nowMs + 500);
		assert.deepEqual(next.list, ["3 c"]);
	});

	it("ends for good when no member can serve it", () => {
		const { w } = begin();
		const told = new Told(w, 0, 0, bytesOf("k".repeat(200)), NOTHING);
		w.run(w.nowMs + 5000);
		assert.deepEqual([told.watch.reason, told.answers], [KEY_TOO_LARGE, 1]);
	});

	it("sends one datagram for each wait while nothing happens, and rests while all members are gone", () => {
		const { w } = begin(1);
		const told = new Told(w, 0);
		w.run(w.nowMs + 1000);
		const before = w.messages;
		w.run(w.nowMs + 20_000);
		assert.ok(w.messages - before <= 22, `${w.messages - before} datagrams in ten waits`);
		w.crash(nodeOf(w, told));
		w.run(w.nowMs + 5000);
		const gone = w.messages;
		w.run(w.nowMs + 10_000);
		assert.ok(w.messages - gone <= 60, `${w.messages - gone} datagrams in ten seconds`);
	});
});
