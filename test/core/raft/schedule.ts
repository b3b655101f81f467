/**
 * A random schedule: datagrams are lost, duplicated and late, nodes crash, writes take their time, and, if wanted, the
 * members change. The test checks Raft's five properties after every step (cluster.ts). At the end of a run all faults
 * end. The cluster must then agree, must have answered every call, and must take new ones.
 */
import assert from "node:assert/strict";
import { isVoting, NOBODY, ROLE_NONE } from "../../../core/configuration.ts";
import { EVENT_CONFIGURATION } from "../../../core/events.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { drain } from "../../../core/raft/hand-over.ts";
import { transferLeadership } from "../../../core/raft/rules/transfer.ts";
import { DONE } from "../../../core/reasons.ts";
import { Cluster } from "./cluster.ts";
import { configurationOf } from "./configurations.ts";
import type { Member } from "./member.ts";
import type { Watcher } from "./watcher.ts";

/** A generator that gives the same numbers for the same seed. */
class Dice {
	private state: number;
	constructor(seed: number) {
		this.state = Math.imul(seed + 1, 0x9e3779b1) >>> 0;
	}
	below(end: number): number {
		this.state = (this.state + 0x6d2b79f5) >>> 0;
		let mixed = Math.imul(this.state ^ (this.state >>> 15), this.state | 1);
		mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
		return ((mixed ^ (mixed >>> 14)) >>> 0) % end;
	}
	oneIn(many: number): boolean {
		return this.below(many) === 0;
	}
}

/** All incarnations of all nodes. */
const NODES_MAX = 12;

export class Schedule {
	readonly dice: Dice;
	readonly cluster: Cluster;
	private nextCall = 1;
	private doneIndex = 0;
	done = 0;
	reads = 0;
	followerReads = 0;
	transfers = 0;
	cut: boolean[][] = [];
	/** Half of the schedules have many elections; the others have long terms. */
	private readonly isStormy: boolean;
	/** True when members join and leave. */
	private readonly hasChanges: boolean;
	/** True in a third of the schedules. */
	private readonly hasWitnesses: boolean;
	changes = 0;
	joints = 0;

	/** @param driftPerMille the largest error of a clock, fast or slow */
	constructor(seed: number, driftPerMille: number, hasChanges: boolean, termRuns = 64) {
		this.hasChanges = hasChanges;
		this.dice = new Dice(seed);
		this.isStormy = seed % 2 === 0;
		const snapshotChunkBytes = 16 + this.dice.below(100);
		const limits = {
			commandBytes: 400,
			logBytes: 2000 + this.dice.below(3000),
			logEntries: 24 + this.dice.below(30),
			logReserveBytes: 64,
			logReserveEntries: 8,
			termRuns,
			appendsInFlight: 1 + this.dice.below(4),
			proposals: 12,
			reads: 4,
			snapshotChunkBytes,
			members: hasChanges ? 7 : 5,
		};
		const watcher: Watcher = {
			event: (_, event, _index, _voters, isJoint) => {
				if (event === EVENT_CONFIGURATION && isJoint === 1) this.joints++;
			},
		};
		// Half of the schedules use leases, as long as the allowed clock error permits.
		const numbers = { leaseMs: seed % 4 < 2 ? 1174 : 0, quietAfterMs: seed % 5 === 0 ? 400 : 0 };
		this.hasWitnesses = seed % 3 === 0;
		const witnesses = this.hasWitnesses ? (hasChanges ? 1 : 1 + (seed % 2)) : 0;
		const learners = hasChanges ? 1 : 0;
		this.cluster = new Cluster(hasChanges ? 3 : 5, learners, limits, seed, watcher, numbers, witnesses);
		for (let slot = 0; slot < NODES_MAX; slot++) {
			this.cluster.rates[slot] = 1 + (this.dice.below(2 * driftPerMille + 1) - driftPerMille) / 1000;
		}
		this.heal();
	}

	private propose(member: Member, number: number, text: string): number {
		return this.cluster.propose(member, number, text, (index) => {
			const entry = this.cluster.invariants.committed[index - 1];
			assert.ok(entry.endsWith(`:${text}`), "another entry was applied for the call");
			this.doneIndex = Math.max(this.doneIndex, index);
			this.done++;
		});
	}

	private read(member: Member, number: number): number {
		const doneBefore = this.doneIndex;
		const onDone = (index: number) => {
			assert.ok(Math.min(member.state.length, index) >= doneBefore, "a read misses a write that was done before it");
			if (member.raft.role !== LEADER) this.followerReads++;
			this.reads++;
		};
		return this.cluster.call(member, number, (raft) => raft.readHere(number), onDone);
	}

	heal(): void {
		this.cut = Array.from({ length: NODES_MAX }, () => new Array<boolean>(NODES_MAX).fill(false));
	}

	call(member: Member): void {
		const number = this.nextCall++;
		const isRead = this.dice.oneIn(3);
		const text = `${number}${"x".repeat(this.dice.oneIn(10) ? this.dice.below(390) : this.dice.below(20))}`;
		if (isRead) this.read(member, number);
		else this.propose(member, number, text);
	}

	/** The leader hands over leadership to another member. Sometimes a node drains for a while. */
	lead(member: Member): void {
		const { cluster, dice } = this;
		if (!member.running) return;
		if (dice.oneIn(6)) drain(member.raft, !member.raft.isDraining);
		const number = this.nextCall++;
		const target = dice.oneIn(3) ? NOBODY : dice.below(cluster.members.length);
		const onDone = () => this.transfers++;
		cluster.call(member, number, (raft) => transferLeadership(raft, target, number), onDone);
		cluster.work(member);
	}

	/** One datagram arrives, is lost, is duplicated or is delayed. */
	move(): void {
		const { network } = this.cluster;
		if (network.length === 0) return;
		const [packet] = network.splice(this.dice.oneIn(4) ? this.dice.below(network.length) : 0, 1);
		if (this.cut[packet.from][packet.to] || this.dice.oneIn(12)) return;
		if (this.dice.oneIn(12)) network.splice(this.dice.below(network.length + 1), 0, packet);
		this.cluster.deliver(packet);
	}

	step(): void {
		const { cluster, dice } = this;
		const member = cluster.members[dice.below(cluster.members.length)];
		if (this.isStormy && dice.oneIn(25)) {
			this.storm();
			return;
		}
		if (this.hasChanges && dice.oneIn(12)) {
			this.change();
			return;
		}
		const choice = dice.below(100);
		if (choice < 60) for (let i = dice.below(6); i >= 0; i--) this.move();
		else if (choice < 78) cluster.advance(dice.below(dice.oneIn(10) ? 400 : 60));
		else if (choice < 90) {
			const [leader] = cluster.leaders();
			const asked = leader !== undefined && dice.oneIn(2) ? leader : member;
			if (!asked.running) return;
			if (dice.oneIn(8)) this.lead(asked);
			for (let i = dice.below(5); i >= 0; i--) this.call(asked);
			cluster.work(asked);
		} else if (choice < 92) this.crashOrStart(member);
		else if (choice < 95) {
			member.holdWrites = dice.oneIn(4);
			member.holdCompletion = dice.oneIn(4);
			if (member.running) cluster.work(member);
		} else if (choice < 97) {
			if (member.running) cluster.takeSnapshot(member, dice.below(6));
		} else if (choice < 98) this.heal();
		else this.cut[member.slot][dice.below(cluster.members.length)] = true;
	}

	/** Asks a node that believes it leads to change the members; sometimes adds a new board. */
	private change(): void {
		const { cluster, dice } = this;
		if (dice.oneIn(6) && cluster.members.length < NODES_MAX) this.join();
		const leaders = cluster.leaders();
		if (leaders.length === 0) return;
		const leader = leaders[dice.below(leaders.length)];
		const { configuration } = leader.raft;
		const words: string[] = [];
		for (const { id, incarnation, isWitness } of cluster.members) {
			const slot = configuration.slotOfIncarnation(id, incarnation);
			const role = slot === NOBODY ? ROLE_NONE : configuration.roles[slot];
			const name = `${id}.${incarnation}`;
			// An incarnation that was replaced does not come back: its flash holds the next one.
			const isOver = cluster.members.some((other) => other.id === id && other.incarnation > incarnation);
			if (role === ROLE_NONE && isOver) continue;
			// Most members keep their role; some learners become voters, some voters learners, and some members leave.
			// No node changes its kind.
			const wish = dice.below(8);
			const sign = isWitness ? "!" : "";
			if (isVoting(role) ? wish > 1 : role !== ROLE_NONE && wish > 4) words.push(`${sign}${name}`);
			else if (isVoting(role) ? wish === 1 : wish > (role === ROLE_NONE ? 5 : 1)) words.push(`${sign}~${name}`);
		}
		cluster.change(leader, this.nextCall++, configurationOf(words, configuration), configuration.index, (index) => {
			const entry = cluster.invariants.committed[index - 1];
			assert.ok(entry.includes("{"), "a change was answered with another entry");
			assert.ok(!entry.includes("|"), "a change was answered while the configuration was joint");
			this.changes++;
		});
		cluster.work(leader);
	}

	/** Starts a new board, or a board's next incarnation while the last one still runs. */
	private join(): void {
		const { members } = this.cluster;
		const id = this.dice.oneIn(3) ? members[this.dice.below(members.length)].id : members.length + 1;
		const incarnations = members.filter((member) => member.id === id).length;
		this.cluster.join(id, incarnations + 1, this.hasWitnesses && this.dice.oneIn(3));
	}

	/** One or two nodes time out at the same moment. A third loses its power, for a moment or longer. */
	private storm(): void {
		const { cluster, dice } = this;
		const { members } = cluster;
		const first = dice.below(members.length);
		const second = (first + 1 + dice.below(members.length - 1)) % members.length;
		const weak = members[dice.below(members.length)];
		weak.holdWrites = dice.oneIn(2);
		// An isolated leader does not know yet that it is isolated; what it answers now must still be right.
		const [alone] = cluster.leaders();
		if (alone !== undefined && dice.oneIn(2)) {
			for (const { slot } of members) {
				this.cut[alone.slot][slot] = true;
				this.cut[slot][alone.slot] = true;
			}
		}
		cluster.nowMs += 1200 + dice.below(1300);
		cluster.tick(members[first]);
		if (dice.oneIn(2)) cluster.tick(members[second]);
		for (let i = dice.below(40); i > 0; i--) this.move();
		for (let round = dice.below(3); round > 0; round--) this.askLeaders();
		if (dice.oneIn(3)) return;
		this.crashOrStart(weak);
		if (dice.oneIn(4)) return;
		this.crashOrStart(weak);
		for (let i = dice.below(40); i > 0; i--) this.move();
	}

	/** Makes calls at every node that believes it leads, at the same moment. */
	private askLeaders(): void {
		for (const member of this.cluster.leaders()) {
			this.call(member);
			this.call(member);
			this.cluster.work(member);
		}
		for (let i = this.dice.below(40); i > 0; i--) this.move();
	}

	private crashOrStart(member: Member): void {
		if (!member.running) {
			this.cluster.start(member);
			return;
		}
		if (this.cluster.members.filter((other) => !other.running).length >= (this.hasChanges ? 3 : 2)) return;
		this.cluster.crash(member, this.dice.oneIn(2));
	}

	/** Repairs all links and starts all nodes: the cluster must agree and continue. */
	finish(): void {
		const { cluster } = this;
		this.heal();
		for (const member of cluster.members) {
			member.holdWrites = false;
			member.holdCompletion = false;
			if (!member.running) cluster.start(member);
			drain(member.raft, false);
			cluster.work(member);
		}
		let proposed = 0;
		for (let i = 0; i < 4000; i++) {
			cluster.settle(400);
			for (const member of cluster.members) {
				const { terms } = member.raft.log;
				if (terms.count >= terms.capacity) cluster.takeSnapshot(member, 0);
			}
			const leader = this.leader();
			if (leader !== undefined && proposed < 3 && this.propose(leader, 1e9 + i, `end${i}`) === DONE) {
				cluster.work(leader);
				proposed++;
			}
			cluster.advance(25);
			if (proposed === 3 && this.isConverged()) return this.rest();
		}
		assert.fail("the healed cluster does not agree");
	}

	/** A cluster that may quiesce does so, sends nothing for hours, and wakes when a call arrives. */
	private rest(): void {
		const { cluster } = this;
		if (cluster.configuration.quietAfterMs === 0) return;
		// A removed member may not know that it is removed. Its timers run on, so it does not quiesce with the others.
		const { configuration } = this.leader()?.raft ?? assert.fail("nobody leads");
		const group = cluster.members.filter((one) => configuration.slotOfIncarnation(one.id, one.incarnation) !== NOBODY);
		const isQuiet = () => group.every((member) => member.raft.isQuiesced);
		for (let i = 0; i < 400 && !isQuiet(); i++) {
			cluster.advance(25);
			cluster.settle(400);
		}
		assert.ok(isQuiet(), "an idle cluster did not quiesce");
		if (group.length < cluster.members.length) return;
		cluster.advance(3_600_000);
		assert.equal(cluster.network.length, 0, "a quiescent cluster sent a message");
		const member = cluster.members[this.dice.below(cluster.members.length)];
		assert.equal(this.read(member, 2e9), DONE);
		cluster.work(member);
		for (let i = 0; i < 20 && cluster.pending.size > 0; i++) {
			cluster.settle(400);
			cluster.advance(25);
		}
		assert.equal(cluster.pending.size, 0, "a quiescent cluster did not wake");
	}

	/** @returns the leader of the highest term */
	private leader(): Member | undefined {
		const leaders = this.cluster.members.filter((member) => member.raft.role === LEADER);
		return leaders.sort((a, b) => b.raft.term - a.raft.term)[0];
	}

	/**
	 * @returns true if all members have the same log and configuration, and have applied all of it; other nodes may
	 * differ
	 */
	private isConverged(): boolean {
		const leader = this.leader();
		if (leader === undefined || leader.raft.configuration.isJoint()) return false;
		const { configuration, log } = leader.raft;
		const same = this.cluster.members.every(({ id, incarnation, raft }) => {
			if (configuration.slotOfIncarnation(id, incarnation) === NOBODY) return true;
			const isLevel = raft.appliedIndex === log.lastIndex && raft.log.lastIndex === log.lastIndex;
			return isLevel && raft.configuration.index === configuration.index;
		});
		return same && this.cluster.pending.size === 0;
	}
}
