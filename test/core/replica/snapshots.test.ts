import assert from "node:assert/strict";
import { REGION_SNAPSHOT } from "../../../core/journal/medium/medium.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import {
	APPEND_FULL,
	APPEND_RESPONSE,
	APPEND_RESPONSE_STATUS,
	SNAPSHOT_RESPONSE,
	SNAPSHOT_RESPONSE_OFFSET,
} from "../../../core/raft/data/messages.ts";
import { Random } from "../../../sim/random.ts";
import { History, type Snapshot } from "./history.ts";
import { LoneFollower, noOp, put, register } from "./lone-follower.ts";

/** Limits under which a snapshot is due soon and takes long. */
const LIMITS = { ...PROFILE_S, snapshotEvery: 96, liveBytes: 32 * 1024 };
/** Six sectors of log in addition to the snapshots. */
const SMALLEST_FLASH = 36 * 4096;

/** @returns the entry at `index` of the log that all tests here use */
function entryAt(index: number): Uint8Array {
	if (index === 1) return noOp(1);
	return index === 2 ? register(1) : put(1, 2, index - 2, `key${index % 90}`, "x".repeat(250));
}

/** The leader, member 2, sends its snapshot of that log. */
class Sending {
	readonly snapshot: Snapshot;
	readonly history: History;
	private readonly follower: LoneFollower;
	private readonly term: number;

	constructor(follower: LoneFollower, index: number, term = 1) {
		this.history = new History(LIMITS, follower.configuration, new Random(1), 1);
		this.history.entries = [];
		for (let next = 1; next <= index; next++) this.history.entries.push(entryAt(next));
		this.history.commitTo(index);
		this.snapshot = this.history.takeSnapshot();
		this.follower = follower;
		this.term = term;
	}

	/** Delivers the chunk at `offset`, and runs the turn that handles it. */
	chunk(offset: number): void {
		const bytes = this.snapshot.bytes.subarray(offset, offset + LIMITS.snapshotChunkBytes);
		this.follower.sendChunk(2, this.term, this.snapshot.name, offset, bytes);
		this.follower.turn();
	}
}

function fill(follower: LoneFollower, last: number): void {
	for (let index = 1; index <= last; index++)
		follower.append(2, 1, [index - 1, index === 1 ? 0 : 1], index - 1, [entryAt(index)]);
}

/**
 * Leaders of higher and higher terms replace what the last one wrote, until the log on flash is full. @returns the next
 * term
 */
function fillStorage(follower: LoneFollower): number {
	let term = 1;
	while (!follower.answers.some((answer) => answer.fields[APPEND_RESPONSE_STATUS] === APPEND_FULL)) {
		assert.ok(term < 100, "the log on flash never was full");
		follower.append(2, term, [0, 0], 0, replacement(term));
		follower.settle();
		term++;
	}
	assert.equal(follower.answers[follower.answers.length - 1].kind, APPEND_RESPONSE);
	return term;
}

function replacement(term: number): Uint8Array[] {
	return [1, 2, 3, 4].map((next) => put(term, 2, next, "key", "z".repeat(250)));
}

/** @returns the offset that the follower asked for last */
function wanted(follower: LoneFollower): number {
	const answer = follower.answers.filter(({ kind }) => kind === SNAPSHOT_RESPONSE).pop();
	assert.ok(answer);
	return answer.fields[SNAPSHOT_RESPONSE_OFFSET];
}

describe("a replica", () => {
	// The node's own and the incoming snapshot once kept restarting each other, and neither finished on slow flash.
	it("installs an incoming snapshot although its own one is due, even on slow flash", () => {
		const follower = new LoneFollower(LIMITS, 512 * 1024);
		fill(follower, 98);
		while (follower.member.snapshots.opening) follower.turn();
		assert.ok(follower.member.applier.isCareful, "the replica is not writing its own snapshot");
		const sending = new Sending(follower, 300);
		let rounds = 0;
		for (; follower.member.snapshots.installed === 0; rounds++) {
			assert.ok(rounds < 200, "the snapshot is never complete");
			// A turn makes at most one erase, which may take longer than a heartbeat.
			sending.chunk(rounds === 0 ? 0 : wanted(follower));
			follower.turn();
			follower.nowMs += 150;
		}
		assert.equal(follower.member.raft.appliedIndex, 300);
		assert.equal(follower.member.store.stateHash(), sending.history.hashes[300]);
	});

	it("applies entries while it erases sectors for its snapshot and while it writes it", () => {
		// The history has room for all old values meanwhile. The next test is of one that has not.
		const follower = new LoneFollower({ ...LIMITS, historyBytes: 6 * 1024 }, 512 * 1024);
		fill(follower, 97);
		const { journal, raft, snapshots } = follower.member;
		const erased = () => journal.medium.erases[REGION_SNAPSHOT];
		let last = 97;
		for (const before = erased(); snapshots.opening; last++) {
			follower.append(2, 1, [last, 1], last, [entryAt(last + 1)]);
			assert.ok(snapshots.writing || raft.appliedIndex === last);
			assert.ok(erased() <= before + last - 96, "more than one erase in a turn");
		}
		assert.ok(last > 100, "the sectors were erased already, so the test shows nothing");
		const before = erased();
		const begun = last;
		for (; snapshots.writing; last++) {
			const next = put(1, 2, last - 1, `key${last % 90}`, "short");
			follower.append(2, 1, [last, 1], last + 1, [next]);
			assert.equal(raft.appliedIndex, last + 1, "an entry waits for the snapshot");
		}
		assert.ok(last > begun + 3, "the snapshot was written at once, so the test shows nothing");
		assert.deepEqual([erased(), snapshots.taken], [before, 1]);
		const hash = follower.member.store.stateHash();
		follower.boot();
		assert.ok(follower.member.raft.appliedIndex <= begun);
		follower.append(2, 1, [last, 1], last, []);
		follower.settle();
		assert.equal(follower.member.store.stateHash(), hash);
	});

	it("lets an entry wait if the history would forget what the snapshot still needs", () => {
		const follower = new LoneFollower(LIMITS, 512 * 1024);
		fill(follower, 97);
		const { raft, snapshots } = follower.member;
		while (!snapshots.writing) follower.turn();
		let last = 97;
		let waited = 0;
		for (; snapshots.writing; last += 3) {
			const next = [1, 2, 3].map((number) => entryAt(last + number));
			follower.append(2, 1, [last, 1], last + 3, next);
			if (raft.appliedIndex < last + 3) waited++;
		}
		assert.ok(waited > 0 && raft.appliedIndex > 97);
		follower.settle();
		assert.equal(raft.appliedIndex, last);
		const hash = follower.member.store.stateHash();
		follower.boot();
		follower.append(2, 1, [last, 1], last, []);
		follower.settle();
		assert.equal(follower.member.store.stateHash(), hash);
	});

	// The replica once measured its free room only after a write, and a full log writes nothing.
	it("takes entries after a snapshot that freed a log full of replaced entries", () => {
		const follower = new LoneFollower(LIMITS, SMALLEST_FLASH);
		const term = fillStorage(follower);
		const sending = new Sending(follower, 300, term);
		sending.chunk(0);
		for (let rounds = 0; follower.member.snapshots.installed === 0; rounds++) {
			assert.ok(rounds < 200, "the snapshot is never complete");
			sending.chunk(wanted(follower));
		}
		follower.append(2, term, [300, 1], 300, [put(term, 2, 299, "key", "new")]);
		follower.settle();
		assert.equal(follower.member.raft.log.lastIndex, 301);
	});

	// At its first turn the replica had not measured the free room yet, and failed an assertion about it.
	it("restarts with a full log and without a snapshot", () => {
		const follower = new LoneFollower(LIMITS, SMALLEST_FLASH);
		const term = fillStorage(follower);
		for (let boots = 0; boots < 10; boots++) {
			follower.boot();
			for (let more = 0; more < 10; more++)
				follower.append(2, term + boots * 10 + more, [0, 0], 0, replacement(term + boots * 10 + more));
		}
	});

	// The replica once kept the terms of all entries in its journal, so that each applied entry made another snapshot
	// due.
	it("takes one snapshot after many changes of term, not one for every later entry", () => {
		const follower = new LoneFollower(LIMITS, 512 * 1024);
		const terms = LIMITS.termRuns;
		for (let term = 1; term <= terms; term++) {
			follower.append(2, term, [term - 1, term - 1], term - 1, [noOp(term)]);
			follower.settle();
		}
		for (let index = terms; index < terms + 20; index++) {
			follower.append(2, terms, [index, terms], index, [noOp(terms)]);
			follower.settle();
		}
		assert.equal(follower.member.raft.appliedIndex, terms + 19);
		const { taken } = follower.member.snapshots;
		assert.ok(taken >= 1 && taken <= 2, `${taken} snapshots`);
	});

	it("takes its own snapshot when the leader that was sending one goes silent", () => {
		const follower = new LoneFollower(LIMITS, 512 * 1024);
		fill(follower, 98);
		new Sending(follower, 300).chunk(0);
		follower.settle();
		assert.equal(follower.member.snapshots.taken, 0);
		follower.nowMs += 2400;
		follower.append(3, 2, [98, 1], 98, [noOp(2)]);
		follower.settle();
		assert.equal(follower.member.snapshots.taken, 1);
	});

	it("installs no snapshot that has the announced hash, but ends at another entry", () => {
		const follower = new LoneFollower(LIMITS, 512 * 1024);
		const sending = new Sending(follower, 3);
		const { bytes, name } = sending.snapshot;
		// The first ones find no erased sector.
		for (let i = 0; i < 5; i++) {
			follower.sendChunk(2, 1, [4, ...name.slice(1)], 0, bytes);
			follower.settle();
		}
		assert.equal(follower.member.raft.snapshot.index, 0);
		for (let i = 0; i < 5; i++) sending.chunk(0);
		assert.equal(follower.member.raft.snapshot.index, 3);
	});

	// Seed 312674: the power failed right after the installation, and the next boot found a log newer than its term.
	it("installs no snapshot before its own term is durable", () => {
		const follower = new LoneFollower(LIMITS, 512 * 1024);
		const sending = new Sending(follower, 3);
		follower.member.writer.isHeld = true;
		// The first ones find no erased sector.
		for (let i = 0; i < 5; i++) sending.chunk(0);
		follower.boot();
		assert.equal(follower.member.raft.snapshot.index, 0);
		for (let i = 0; i < 5; i++) sending.chunk(0);
		follower.boot();
		assert.deepEqual([follower.member.raft.term, follower.member.raft.snapshot.index], [1, 3]);
	});
});
