import assert from "node:assert/strict";
import { CommandReader, ENDS_LEASE, GRANT, has, PUT, PUT_LEASED, REVOKE } from "../../../core/command";
import { Configuration, ROLE_LEARNER, ROLE_VOTER } from "../../../core/configuration";
import { PROFILE_F, PROFILE_F_PARTITION_BYTES } from "../../../core/limits";
import { MOVING_SLOTS_LEVEL } from "../../../core/raft/data/levels";
import { formatNode } from "../../../core/replica/format";
import { OPERATION_WRITE } from "../../../core/wire/client-messages";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher";
import { CLUSTER, keyOf, Rig, type RigNode } from "../../../sim/bench/rig";
import { MemoryFlash } from "../../../sim/flash/memory-flash";

const SECONDS = 100;
const LARGE = 256;
const NOTHING = new Uint8Array(0);

function formatted(id: number): MemoryFlash {
	const flash = new MemoryFlash(PROFILE_F_PARTITION_BYTES, 4096);
	const configuration = new Configuration(PROFILE_F.members);
	configuration.level = MOVING_SLOTS_LEVEL;
	configuration.add(1, 1, ROLE_VOTER, 1, 1);
	configuration.add(2, 1, ROLE_LEARNER, 2, 1);
	formatNode(flash, PROFILE_F, { ...CLUSTER, id }, configuration, 0, []);
	return flash;
}

/** A leader and a slower follower of profile F, with leases of so many keys each. */
class Leases {
	readonly rig = new Rig(PROFILE_F, NODE_CIPHER, formatted(1), () => 0);
	readonly leader = this.rig.voter.member;
	readonly follower: RigNode;
	readonly ids: number[] = [];
	/** The indexes of the entries that end a lease. */
	readonly ends: number[] = [];
	/** The most ends that a boot of the leader, and of the follower, would have applied. */
	readonly most = [0, 0];

	constructor(sizes: readonly number[]) {
		const { ends, rig } = this;
		const { raft } = this.leader;
		rig.applyLog();
		rig.register();
		this.follower = rig.startLearner(formatted(2));
		for (const size of sizes) this.grant(size, SECONDS);
		rig.until(() => this.follower.member.raft.appliedIndex === raft.appliedIndex);
		this.follower.member.work.perTurn /= 2;
		const propose = raft.propose.bind(raft);
		const reader = new CommandReader();
		raft.propose = (type, bytes, offset, length, call) => {
			if (has(reader.read(bytes, offset, length), ENDS_LEASE)) ends.push(raft.log.lastIndex + 1);
			return propose(type, bytes, offset, length, call);
		};
		rig.onTurn = () => {
			for (const [at, { member }] of [rig.voter, this.follower].entries()) {
				const { lastIndex, snapshotIndex } = member.journal;
				this.most[at] = Math.max(this.most[at], ends.filter((end) => end > snapshotIndex && end <= lastIndex).length);
			}
		};
	}

	grant(keys: number, seconds: number): number {
		const { ids, rig } = this;
		rig.command.number = seconds;
		rig.run(GRANT, NOTHING);
		const id = this.leader.raft.appliedIndex;
		rig.command.number = id;
		ids.push(id);
		for (let key = 0; key < keys; key++) rig.run(PUT_LEASED, keyOf(key * 16 + ids.length));
		return id;
	}

	revoke(id: number): void {
		this.rig.command.number = id;
		this.rig.run(REVOKE, NOTHING);
	}

	expire(): void {
		this.rig.nowMs += 2000 * SECONDS;
	}

	awaitEnds(): void {
		this.rig.until(() => this.leader.store.leases.count + this.follower.member.store.leases.count === 0);
	}
}

describe("the ends of leases in a tree", () => {
	const sizes = [LARGE, LARGE, LARGE, LARGE];

	it("leave a boot one of them when leases expire together", () => {
		const leases = new Leases(sizes);
		leases.expire();
		leases.awaitEnds();
		assert.deepEqual(leases.most, [1, 1]);
	});

	it("leave a boot one of them when leases are revoked together", () => {
		const leases = new Leases(sizes);
		leases.rig.isSaturated = true;
		for (const id of leases.ids) leases.revoke(id);
		leases.awaitEnds();
		assert.deepEqual(leases.most, [1, 1]);
	});

	it("leave the boot of a follower one of them under a leader that admits all at once", () => {
		const leases = new Leases(sizes);
		leases.leader.requests.answers.leaseEnds = null;
		leases.expire();
		leases.awaitEnds();
		assert.deepEqual([...leases.most, leases.follower.member.snapshots.installed], [4, 1, 0]);
	});

	it("keep a client's revocation out of the log while another end is under way", () => {
		const { ends, ids, rig } = new Leases([LARGE, LARGE]);
		rig.isSaturated = true;
		rig.command.number = ids[0];
		rig.run(REVOKE, NOTHING);
		rig.call.take(1, OPERATION_WRITE, REVOKE, Infinity);
		rig.call.expected = ids[1];
		rig.ask();
		assert.equal(ends.length, 1);
	});

	it("come right behind a snapshot if they are large, and wait for none if they are small", () => {
		const leases = new Leases([LARGE, 1]);
		const { applier, raft, snapshots } = leases.leader;
		for (let key = 5000; !snapshots.opening; key++) leases.rig.run(PUT, keyOf(key));
		const { taken } = snapshots;
		leases.rig.isSaturated = true;
		leases.revoke(leases.ids[1]);
		assert.equal(snapshots.taken, taken);
		leases.rig.isSaturated = false;
		leases.rig.until(() => snapshots.taken > taken);
		while (applier.replayWork < 8000) leases.rig.run(PUT, keyOf(5000));
		leases.rig.isSaturated = true;
		leases.revoke(leases.ids[0]);
		assert.equal(leases.ends[1], raft.snapshot.index + 1);
	});

	it("come after two election timeouts if no snapshot can be taken", () => {
		const leases = new Leases(sizes);
		const { comparison, raft, store } = leases.leader;
		comparison.isInDoubt = () => true;
		leases.expire();
		const startMs = leases.rig.nowMs;
		leases.rig.until(() => store.leases.count === 0);
		assert.ok(leases.rig.nowMs - startMs < 3 * raft.configuration.electionMsMax);
	});

	it("let a revocation in between expiries", () => {
		const leases = new Leases(sizes);
		const id = leases.grant(1, 100 * SECONDS);
		leases.expire();
		leases.rig.until(() => leases.ends.length > 0);
		leases.revoke(id);
		assert.equal(leases.leader.store.leases.count, 3);
	});
});
