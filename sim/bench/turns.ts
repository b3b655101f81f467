/**
 * A cluster for tests of the turns of profile F, and of whether a member catches up while clients write. The cluster has voters, which are
 * a majority alone, and a late member. Each node has its own time, which a chip's flash moves on.
 */
import { GRANT, PUT, PUT_LEASED, REGISTER, REVOKE } from "../../core/command.ts";
import { Configuration, ROLE_LEARNER, ROLE_VOTER } from "../../core/configuration.ts";
import { HIGHEST_LEVEL } from "../../core/level.ts";
import { type Limits, PROFILE_F } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { LsmReplica } from "../../core/replica/lsm/replica.ts";
import { ChipFlash } from "./chip-flash.ts";
import { BenchNetwork } from "./cluster.ts";
import { BenchNode, formatted } from "./node.ts";
import { KEY_BYTES, keyOf, STRIDE } from "./rig.ts";

/** Writes that are under way at most. */
const WRITERS = 16;
/** With it, as many keys as the profile allows have 381 KiB. */
const VALUE_BYTES = 27;
/** So many puts push an earlier record to the last level. */
const AGING_PUTS = 6500;
const SECOND = 1_000_000;
/** Time passes even in a turn that does nothing. */
const TURN_MIN = 100;
/** A learner that has not caught up after so long is starved. */
const PATIENCE = 60 * SECOND;

/** How a cluster differs from one voter and a learner of profile F. */
export interface Shape {
	readonly limits?: Limits;
	/** Voters besides the late member. */
	readonly voters?: number;
	/** The role of the late member. */
	readonly role?: number;
	readonly valueBytes?: number;
	readonly level?: number;
}

class TimedNode extends BenchNode<ChipFlash> {
	/** Microseconds at which its last turn has ended, and at which it wants the next. */
	now = 0;
	due = 0;
	/** Its turns take so many times as long as those of a usual board. */
	slowness = 1;
	readonly network: BenchNetwork;

	constructor(id: number, flash: ChipFlash, limits: Limits, network: BenchNetwork) {
		super(flash, limits, { network, entropy: { random32: () => id } });
		this.network = network;
		this.start(LsmReplica);
	}

	turn(now: number): void {
		const { microseconds } = this.flash;
		this.nowMs = Math.floor(now / 1000);
		const idleMs = this.replica.turn();
		this.now = now + Math.max(this.flash.microseconds - microseconds, TURN_MIN) * this.slowness;
		this.nowMs = Math.floor(this.now / 1000);
		this.due = this.now + idleMs * 1000;
	}
}

export class TimedCluster {
	readonly leader: TimedNode;
	/** The late member. */
	readonly learner: TimedNode;
	readonly nodes: TimedNode[] = [];
	/** Microseconds. */
	now = 0;
	/** Writes that were answered. */
	answered = 0;
	/** Writes that the leader has refused, and the most microseconds between two answers in the last call that wrote. */
	refused = 0;
	longestGap = 0;
	/** True while the late member takes no turns, and loses what is sent to it. */
	isCut = true;
	/** Writes that the leader has taken. */
	proposed = 0;
	private answeredAt = 0;
	private readonly keys: number;
	private readonly value: Uint8Array;

	constructor(flashBytes: number, shape: Shape = {}) {
		const {
			level = HIGHEST_LEVEL,
			limits = PROFILE_F,
			role = ROLE_LEARNER,
			valueBytes = VALUE_BYTES,
			voters = 1,
		} = shape;
		const networks: BenchNetwork[] = [];
		const { nodes } = this;
		this.value = new Uint8Array(valueBytes);
		this.keys = Math.min(limits.keys, Math.floor((limits.liveBytes * 0.9) / (KEY_BYTES + valueBytes)));
		const roles = [...new Array(voters).fill(ROLE_VOTER), role];
		for (let id = 1; id <= roles.length; id++) {
			const flash = formatted(new ChipFlash(flashBytes), limits, { level, roles }, id);
			networks.push(new BenchNetwork(id, networks));
			nodes.push(new TimedNode(id, flash, limits, networks[id - 1]));
		}
		this.learner = nodes[voters];
		while (nodes.every(({ member }) => member.raft.commitIndex === 0)) this.step(Infinity);
		this.leader = nodes.filter(({ member }) => member.raft.commitIndex > 0)[0];
		this.leader.replica.application = {
			answered: (_call, reason) => {
				if (reason !== DONE) throw new Error(`a command failed for reason ${reason}`);
				this.answered++;
				this.longestGap = Math.max(this.longestGap, this.now - this.answeredAt);
				this.answeredAt = this.now;
			},
		};
		this.run(REGISTER);
	}

	/** Gives a turn to the node that is due first, unless that is after `until`. */
	private step(until: number): void {
		const { learner, nodes } = this;
		if (this.isCut) learner.network.count = 0;
		const dueOf = (node: TimedNode) => Math.max(node.network.count > 0 ? node.now : node.due, this.now);
		let node = nodes[0];
		for (const other of nodes) if (dueOf(other) < dueOf(node) && !(other === learner && this.isCut)) node = other;
		const due = dueOf(node);
		this.now = Math.min(due, until);
		if (due <= until) node.turn(due);
	}

	/** @returns false if the leader has no room for the command now */
	private propose(operation: number, key?: Uint8Array, value = this.value): boolean {
		const { leader } = this;
		const isTaken = leader.offer(operation, key, value) >= 0;
		if (isTaken) {
			this.proposed++;
			leader.due = leader.now;
		} else this.refused++;
		return isTaken;
	}

	private run(operation: number, key?: Uint8Array, value?: Uint8Array): void {
		while (!this.propose(operation, key, value)) this.step(Infinity);
		while (this.answered < this.proposed) this.step(Infinity);
	}

	/** Puts keys until `isDone`. @param perSecond the most puts in a second */
	write(perSecond: number, isDone: () => boolean): void {
		let next = this.now;
		this.answeredAt = this.now;
		this.longestGap = 0;
		while (!isDone()) {
			while (next <= this.now && this.proposed - this.answered < WRITERS) {
				if (!this.propose(PUT, keyOf((this.proposed * STRIDE) % this.keys))) break;
				next += SECOND / perSecond;
			}
			this.step(next > this.now ? next : Infinity);
		}
		this.longestGap = Math.max(this.longestGap, this.now - this.answeredAt);
	}

	/** Writes all keys, as fast as the leader takes them. The learner hears nothing of it. */
	fill(puts = PROFILE_F.keys): void {
		const end = this.proposed + puts;
		this.write(Infinity, () => this.proposed >= end);
	}

	/**
	 * Lets the learner hear the leader, which goes on writing.
	 * @returns seconds until it has a snapshot and all entries after it; Infinity if it is starved
	 */
	catchUp(perSecond: number): number {
		const { leader, learner } = this;
		return this.admit(
			perSecond,
			() => learner.member.raft.appliedIndex + 2 * WRITERS >= leader.member.raft.commitIndex,
		);
	}

	/** As `catchUp`. @returns seconds until it has stored all entries, so that commits can count on it */
	store(perSecond: number): number {
		const { persistence } = this.learner.member.raft;
		return this.admit(perSecond, () => persistence.durableIndex + 2 * WRITERS >= this.leader.member.raft.commitIndex);
	}

	/** As `catchUp`, and asks the leader all the time to promote the learner. @returns seconds until it votes */
	promote(perSecond: number): number {
		const { member, replica } = this.leader;
		const { raft } = this.learner.member;
		const next = new Configuration(raft.limits.members);
		next.level = member.raft.configuration.level;
		for (let id = 1; id <= this.nodes.length; id++) next.add(id, 1, ROLE_VOTER, id, 1);
		let isAsked = false;
		return this.admit(perSecond, () => {
			if (!isAsked && replica.changeConfiguration(next, 0) >= 0) {
				isAsked = true;
				this.proposed++;
			}
			const { commitIndex, configuration } = member.raft;
			return raft.voter[raft.self] === 1 && commitIndex >= configuration.index;
		});
	}

	private admit(perSecond: number, isDone: () => boolean): number {
		const start = this.now;
		this.isCut = false;
		this.write(perSecond, () => isDone() || this.now > start + PATIENCE);
		return isDone() ? (this.now - start) / SECOND : Infinity;
	}

	grant(seconds: number): void {
		this.leader.command.number = seconds;
		this.run(GRANT);
	}

	/** Ends so many leases at once. Each has old keys at even distances, from one of the first to one of the last. */
	revokeWideLeases(leases: number, keys: number): void {
		const { command } = this.leader;
		const { ids } = this.leader.member.store.leases;
		const distance = Math.floor((PROFILE_F.keys - leases) / (keys - 1));
		for (let lease = 1; lease <= leases; lease++) {
			this.grant(0xffff);
			command.number = ids[lease];
			for (let key = 0; key < keys; key++) this.run(PUT_LEASED, keyOf(key * distance + lease - 1));
		}
		for (let put = 0; put < AGING_PUTS; put++) {
			const number = (put * STRIDE) % PROFILE_F.keys;
			if (number % distance >= leases) this.run(PUT, keyOf(number));
		}
		for (let lease = 1; lease <= leases; lease++) {
			command.number = ids[lease];
			while (!this.propose(REVOKE)) this.step(Infinity);
		}
		while (this.answered < this.proposed) this.step(Infinity);
	}
}
