/** The leader's help for a member that is behind, heartbeat by heartbeat. test/core/replica/slow/catch-up.test.ts has whole nodes. */
import assert from "node:assert/strict";
import { INDEX_LAST } from "../../../core/raft/data/claims.ts";
import { APPEND_REQUEST } from "../../../core/raft/data/messages.ts";
import { SNAPSHOT } from "../../../core/raft/data/progress.ts";
import { admitOne, holdsSnapshot, paceWriters, sendsSnapshot } from "../../../core/raft/rules/pace.ts";
import { BUSY, DONE } from "../../../core/reasons.ts";
import { World } from "./world.ts";

const SLOT = 2;

/** A leader that sends its snapshot to member 3, whose answers the test plays. */
class Transfer {
	readonly world = new World(3);
	readonly raft = this.world.member(1).raft;

	constructor() {
		const { cluster } = this.world;
		this.world.elect(1);
		cluster.crash(this.world.member(3), false);
		for (let put = 0; put < 5; put++) this.world.propose(1, 4);
		this.world.work(1);
		cluster.takeSnapshot(this.world.member(1), 0);
		for (let beat = 0; beat < 20; beat++) this.world.heartbeat(1);
		assert.equal(this.raft.progress.state[SLOT], SNAPSHOT);
	}

	/** @param bytes that the member gains in each heartbeat; null if it is silent */
	beats(count: number, bytes: number | null): this {
		const { raft } = this;
		const { progress } = raft;
		for (let beat = 0; beat < count; beat++) {
			raft.setTime(raft.nowMs + raft.configuration.heartbeatMs);
			progress.moved[SLOT] = bytes ? 1 : 0;
			progress.snapshotOffset[SLOT] += bytes ?? 0;
			if (bytes !== null) [progress.contactMs[SLOT], progress.round[SLOT]] = [raft.nowMs, raft.round];
			paceWriters(raft);
		}
		return this;
	}

	/** The member has just had the whole log. */
	catchUp(): this {
		const { catchUp } = this.raft.progress;
		catchUp.startMs[SLOT] = this.raft.nowMs;
		catchUp.tookMs[SLOT] = 0;
		return this.beats(1, 1024);
	}

	/** Whether the leader holds its snapshot back, and whether it slows its writers. */
	get help(): boolean[] {
		return [holdsSnapshot(this.raft), this.raft.proposals.lastAdmitted < INDEX_LAST];
	}
}

describe("the pace of a leader", () => {
	it("follows a member that gains, and forgets one that is silent", () => {
		const transfer = new Transfer();
		assert.deepEqual(transfer.help, [false, false]);
		assert.deepEqual(transfer.beats(3, 1024).help, [true, true]);
		assert.equal(holdsSnapshot(transfer.world.member(2).raft), false);
		assert.deepEqual(transfer.beats(8, null).help, [false, false]);
	});

	it("knows whether it sends its snapshot to a member that answers", () => {
		const transfer = new Transfer().beats(3, 0);
		assert.deepEqual([sendsSnapshot(transfer.raft), sendsSnapshot(transfer.world.member(2).raft)], [true, false]);
		assert.equal(sendsSnapshot(transfer.beats(8, null).raft), false);
	});

	it("frees the writers first when the member stands still, and later the snapshot", () => {
		const transfer = new Transfer().beats(3, 1024);
		assert.deepEqual(transfer.beats(17, 0).help, [true, false]);
		assert.deepEqual(transfer.beats(48, 0).help, [false, false]);
	});

	it("holds no snapshot over a full log for a member that stands still", () => {
		const transfer = new Transfer().beats(3, 1024).beats(17, 0);
		transfer.raft.storageBytes = 0;
		assert.deepEqual(transfer.help, [false, false]);
	});

	it("gives up a member that keeps the log full, or that starts over three times", () => {
		const full = new Transfer();
		full.raft.storageBytes = 0;
		assert.deepEqual(full.beats(100, 8).help, [true, true]);
		assert.deepEqual(full.beats(20, 8).help, [false, false]);
		const restless = new Transfer();
		for (const isHelped of [true, true, false])
			assert.deepEqual(restless.beats(4, 1024).beats(1, -4096).help, [isHelped, isHelped]);
	});

	it("waits for a member that waits for the hash of the snapshot", () => {
		const transfer = new Transfer();
		transfer.raft.snapshot.hash = 0;
		assert.deepEqual(transfer.beats(100, 0).help, [true, true]);
	});

	it("asks such a member with an empty append whether it is there", () => {
		const { raft, world } = new Transfer();
		const appends = () => world.heartbeat(1).filter(({ kind, to }) => kind === APPEND_REQUEST && to === SLOT).length;
		assert.equal(appends(), 0);
		raft.snapshot.hash = 0;
		assert.equal(appends(), 1);
	});

	it("holds the snapshot while a member whose state differs fetches it, unless the log is full", () => {
		const { raft } = new Transfer();
		raft.snapshot.fetchedMs = raft.nowMs;
		assert.equal(holdsSnapshot(raft), true);
		raft.storageBytes = 0;
		assert.equal(holdsSnapshot(raft), false);
	});

	it("slows no writer for a member that falls behind while it answers, unless it is then away for long", () => {
		const transfer = new Transfer().catchUp();
		assert.deepEqual(transfer.beats(20, 1024).help, [true, false]);
		assert.deepEqual(transfer.beats(63, null).beats(3, 1024).help, [true, false]);
		assert.deepEqual(transfer.beats(65, null).beats(3, 1024).help, [true, true]);
	});

	it("slows them for a member that has restarted, but not each time", () => {
		const transfer = new Transfer();
		const isHelped = (boot: number) => {
			transfer.catchUp().raft.bootConfirmed(SLOT, boot);
			transfer.raft.progress.catchUp.startMs.fill(-Infinity);
			return transfer.beats(3, 1024).help[1];
		};
		assert.deepEqual([7, 7, 8, 9, 10].map(isHelped), [true, false, true, true, false]);
	});

	it("admits the leader's own entry when writers get BUSY", () => {
		const { raft, world } = new Transfer();
		admitOne(raft);
		assert.equal(raft.proposals.lastAdmitted, INDEX_LAST);
		raft.proposals.lastAdmitted = raft.log.lastIndex;
		assert.equal(world.propose(1, 4), BUSY);
		admitOne(raft);
		assert.deepEqual([world.propose(1, 4), world.propose(1, 4)], [DONE, BUSY]);
	});
});
