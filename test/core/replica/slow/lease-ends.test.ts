import assert from "node:assert/strict";
import { revoke } from "../../../../core/client/store-calls.ts";
import { CommandReader, DELETE, ENDS_LEASE, GRANT, has, PUT, PUT_LEASED, REVOKE } from "../../../../core/command.ts";
import { ROLE_LEARNER, ROLE_VOTER } from "../../../../core/configuration.ts";
import { OPENINGS_LEVEL } from "../../../../core/level.ts";
import { PROFILE_F, PROFILE_F_PARTITION_BYTES } from "../../../../core/limits.ts";
import { MOVING_SLOTS_LEVEL } from "../../../../core/raft/data/levels.ts";
import { SNAPSHOT } from "../../../../core/raft/data/progress.ts";
import { NO_CALL } from "../../../../core/raft/data/proposals.ts";
import { transferLeadership } from "../../../../core/raft/rules/transfer.ts";
import { BUSY, DONE } from "../../../../core/reasons.ts";
import type { Member } from "../../../../core/replica/member.ts";
import { WORK_PER_TURN } from "../../../../core/work.ts";
import { NODE_CIPHER } from "../../../../platform/node/drivers/cipher.ts";
import { formatted } from "../../../../sim/bench/node.ts";
import { fullValue, keyOf, Rig, type RigNode } from "../../../../sim/bench/rig.ts";
import { MemoryFlash } from "../../../../sim/flash/memory-flash.ts";
import { SECRET } from "../../../../sim/world/sealing.ts";
import { World } from "../../../../sim/world/world.ts";
import { type SimulatedAnswer, SimulatedClient } from "../../client/simulated-client.ts";
import { encode } from "../../store/machine.ts";
import { ask, followerOf, leaderOf, OPTIONS, started } from "../asked-world.ts";
import { Grants } from "../leasing-world.ts";

const SECONDS = 100;
const LARGE = 256;
const NOTHING = new Uint8Array(0);

function flashOf(id: number): MemoryFlash {
	const founding = { level: MOVING_SLOTS_LEVEL, roles: [ROLE_VOTER, ROLE_LEARNER], secrets: [SECRET] };
	return formatted(new MemoryFlash(PROFILE_F_PARTITION_BYTES, 4096), PROFILE_F, founding, id);
}

/** A leader and a slower follower of profile F, with leases of so many keys each. */
class Leases {
	readonly rig = new Rig(PROFILE_F, NODE_CIPHER, flashOf(1), () => 0);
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
		this.follower = rig.startLearner(flashOf(2));
		for (const size of sizes) this.grant(size);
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

	grant(keys: number): void {
		const { ids, rig } = this;
		rig.command.number = SECONDS;
		rig.run(GRANT, NOTHING);
		const id = this.leader.raft.appliedIndex;
		rig.command.number = id;
		ids.push(id);
		for (let key = 0; key < keys; key++) rig.run(PUT_LEASED, keyOf(key * 16 + ids.length));
	}

	revoke(id: number): void {
		this.rig.command.number = id;
		this.rig.run(REVOKE, NOTHING);
	}

	/** @returns as `Replica.propose`, for the next command of the rig's session */
	propose(operation: number, number: number, key = ""): number {
		const { command, voter } = this.rig;
		const bytes = encode({ operation, number, session: command.session, sequence: ++command.sequence }, key);
		return voter.replica.propose(bytes, 0, bytes.length);
	}

	expire(): void {
		this.rig.nowMs += 2000 * SECONDS;
	}

	awaitEnds(): void {
		this.rig.until(() => this.leader.store.leases.count + this.follower.member.store.leases.count === 0);
	}
}

/** Three voters of profile F whose work takes the time of a board, with leases of so many keys each. */
class Boards {
	readonly world: World;
	readonly ids: number[] = [];
	#clients = 0;

	constructor(sizes: readonly number[]) {
		const pace = { workPerTurn: WORK_PER_TURN, startsInSlices: true } as const;
		const flashBytes = PROFILE_F_PARTITION_BYTES;
		this.world = started(
			new World({ ...OPTIONS, nodes: 3, level: OPENINGS_LEVEL, limits: PROFILE_F, flashBytes, pace }),
		);
		const grants = new Grants(this.world);
		for (const [at, size] of sizes.entries()) {
			this.ids.push(grants.grant(SECONDS));
			for (let key = 0; key < size; key++) grants.attach(this.ids[at], `${1000 + key}/${at}`);
		}
	}

	get leader(): Member {
		const member = leaderOf(this.world).replica?.member;
		assert.ok(member);
		return member;
	}

	client(): SimulatedClient {
		return new SimulatedClient(this.world, ++this.#clients, 1);
	}

	/** Lets a new client revoke each lease. @returns a list to which their answers are added as they come */
	revoke(ids: readonly number[]): SimulatedAnswer[] {
		const answers: SimulatedAnswer[] = [];
		for (const id of ids)
			this.client().call(
				(client, call) => revoke(client, call, id),
				(answer) => answers.push(answer),
			);
		return answers;
	}

	until(isSo: () => boolean): void {
		assert.ok(this.world.runUntil(isSo, this.world.nowMs + 2000 * SECONDS));
	}
}

/** Keeps a node from taking snapshots, so that the end of a large lease waits as long as it may. */
function holdSnapshots({ applier, comparison, storage }: Member): void {
	comparison.isInDoubt = () => true;
	applier.replayWork += storage.replayWorkMax + 1;
}

describe("the ends of large leases in a tree", () => {
	const sizes = [LARGE, LARGE, LARGE, LARGE];

	it("leave a boot only one of them when the leases expire together", () => {
		const leases = new Leases(sizes);
		leases.expire();
		leases.awaitEnds();
		assert.deepEqual(leases.most, [1, 1]);
	});

	it("leave a boot only one of them when the application proposes all revocations at once", () => {
		const leases = new Leases(sizes);
		leases.rig.voter.replica.application = { answered: (_call, reason) => assert.equal(reason, DONE) };
		for (const id of leases.ids) assert.ok(leases.propose(REVOKE, id) > 0);
		leases.awaitEnds();
		assert.deepEqual(leases.most, [1, 1]);
	});

	it("leave the boot of a follower only one of them under a released leader, which has no queue", () => {
		const leases = new Leases(sizes);
		leases.leader.requests.answers.leaseEnds = null;
		leases.expire();
		leases.awaitEnds();
		assert.deepEqual([...leases.most, leases.follower.member.snapshots.installed], [4, 1, 0]);
	});

	it("come right behind a snapshot", () => {
		const leases = new Leases([LARGE]);
		const { applier, raft, snapshots } = leases.leader;
		const { taken } = snapshots;
		while (snapshots.taken === taken || applier.replayWork < 8000) leases.rig.run(PUT, keyOf(5000));
		const { lastIndex } = raft.log;
		leases.revoke(leases.ids[0]);
		assert.ok(raft.snapshot.index >= lastIndex);
		assert.equal(snapshots.taken, taken + 2);
	});

	it("come right behind a snapshot also while a member that needs one is away", () => {
		const leases = new Leases([]);
		const { applier, raft, snapshots } = leases.leader;
		const { rig } = leases;
		rig.learner = null;
		// The tree becomes so large that its hash is not ready before the next snapshot is due.
		for (let key = 5000; key < 14_500; key++) rig.run(PUT, keyOf(key), fullValue(PROFILE_F));
		leases.grant(LARGE);
		const { taken } = snapshots;
		while (snapshots.taken === taken || applier.replayWork < 8000) rig.run(PUT, keyOf(5000));
		assert.deepEqual([raft.progress.state.includes(SNAPSHOT), raft.snapshot.hash], [true, 0]);
		const { lastIndex } = raft.log;
		assert.ok(leases.propose(REVOKE, leases.ids[0]) > 0);
		rig.until(() => leases.ends.length > 0);
		assert.deepEqual(leases.ends, [lastIndex + 1]);
		assert.equal(raft.snapshot.index, lastIndex);
	});

	it("wait two election timeouts in all if no snapshot can be taken", () => {
		const leases = new Leases(sizes);
		const { raft, store } = leases.leader;
		holdSnapshots(leases.leader);
		leases.expire();
		const startMs = leases.rig.nowMs;
		leases.rig.until(() => store.leases.count === 0);
		assert.equal(Math.floor((leases.rig.nowMs - startMs) / raft.configuration.electionMsMax), 2);
	});

	it("keep their order among the commands of the application", () => {
		const leases = new Leases([8, 1, 8]);
		const reasons: number[] = [];
		leases.rig.voter.replica.application = { answered: (_call, reason) => reasons.push(reason) };
		for (const id of leases.ids) assert.ok(leases.propose(REVOKE, id) > 0);
		assert.ok(leases.propose(PUT, 0, "key") > 0);
		leases.awaitEnds();
		assert.deepEqual(reasons, [DONE, DONE, DONE, DONE]);
	});

	it("are overtaken neither by a key for their lease nor by a change of a user", () => {
		const leases = new Leases([8]);
		const { leaseEnds } = leases.leader.storage;
		holdSnapshots(leases.leader);
		leases.expire();
		leases.rig.until(() => leaseEnds?.count === 1);
		assert.equal(leases.propose(PUT_LEASED, leases.ids[0], "key"), -BUSY);
		assert.ok(leases.propose(DELETE, 0, "\0u\0\x01") > 0);
		assert.deepEqual(leases.ends, [leases.leader.raft.log.lastIndex - 1]);
	});

	for (const isReleased of [false, true])
		it(`answer 16 clients within their timeout under a leader ${isReleased ? "without" : "with"} a queue`, () => {
			const boards = new Boards(new Array(16).fill(100));
			if (isReleased) boards.leader.requests.answers.leaseEnds = null;
			const answers = boards.revoke(boards.ids);
			boards.until(() => answers.length === 16);
			assert.deepEqual(new Set(answers.map(({ reason }) => reason)), new Set([DONE]));
		});

	it("do not delay the end of a lock's lease while they wait", () => {
		const boards = new Boards([8, 1]);
		holdSnapshots(boards.leader);
		const large = boards.revoke([boards.ids[0]]);
		boards.until(() => boards.leader.storage.leaseEnds?.count === 1);
		const small = boards.revoke([boards.ids[1]]);
		const startMs = boards.world.nowMs;
		boards.until(() => small.length > 0);
		assert.deepEqual([small[0].reason, large.length], [DONE, 0]);
		assert.ok(small[0].atMs - startMs < 50);
	});

	for (const how of ["close", "abandon"])
		it(`keep their sessions while other clients ${how} theirs`, () => {
			const boards = new Boards([8]);
			const { world } = boards;
			holdSnapshots(boards.leader);
			const answers = boards.revoke(boards.ids);
			boards.until(() => boards.leader.storage.leaseEnds?.count === 1);
			while (answers.length === 0) {
				const client = boards.client();
				const put = () => assert.equal(ask(world, (answered) => client.put("key", "", answered)).reason, DONE);
				put();
				if (how === "abandon") continue;
				put();
				assert.equal(ask(world, (answered) => client.close(answered)).reason, DONE);
			}
			assert.equal(answers[0].reason, DONE);
		});

	it("leave the queue with their leader's term, because a new leader gives each lease its full time", () => {
		const boards = new Boards([8]);
		const { leader, world } = boards;
		const first = leaderOf(world);
		holdSnapshots(leader);
		boards.until(() => leader.storage.leaseEnds?.count === 1);
		for (const next of [followerOf(world), first]) {
			const { raft } = boards.leader;
			transferLeadership(raft, raft.configuration.slotOf(next.id), NO_CALL);
			world.wake(leaderOf(world), 0);
			boards.until(() => world.leader() === next);
			world.run(world.nowMs + 500);
		}
		const startMs = world.nowMs;
		boards.until(() => leader.store.leases.count === 0);
		assert.equal(Math.floor((world.nowMs - startMs) / (1000 * SECONDS)), 1);
	});
});
