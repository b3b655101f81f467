/**
 * The replicated configuration: the members, and the settings that all members must share because the outcome of a
 * command, a lease or an election depends on them. A node uses a configuration as soon as it is in the log, and rolls
 * it back if the log is truncated (Raft §6).
 */

import { assert } from "./assert.ts";
import { Columns } from "./columns.ts";
import { HIGHEST_LEVEL } from "./level.ts";

/** Not a member. In a joint configuration: not a member of this half. */
export const ROLE_NONE = 0;
/** Votes and counts in quorums. */
export const ROLE_VOTER = 1;
/** Receives the log but counts in no quorum (thesis §4.2.1). */
export const ROLE_LEARNER = 2;
/**
 * Votes, and acknowledges entries by index and term, but keeps no state and never leads
 * (docs/internals/protocol.md#witnesses).
 */
export const ROLE_WITNESS = 3;
/** Receives what a witness receives but counts in no quorum. A new witness joins and catches up in this role. */
export const ROLE_WITNESS_LEARNER = 4;

/** The highest priority of a preferred leader. 0 means no preference. */
export const PRIORITY_MAX = 3;

/** The longest election timeout: one hour. */
const ELECTION_MS_MAX = 3_600_000;

/**
 * How far a board's clock may run too fast or too slow, in thousandths. A cheap oscillator drifts by a tenth of this.
 */
export const DRIFT_PER_MILLE = 10;

/** The slot number that means "no member". */
export const NOBODY = -1;

/** Incarnations are u16, so id and incarnation fit into one number, which sorts by id first. */
const INCARNATIONS = 0x10000;

/**
 * Computes how many peer slots a node needs. A slot must mean the same node for as long as anything refers to it. So
 * there is a slot for each member, one for the node itself in case it is removed, and one for an unknown peer whose
 * message arrives before the log entry that adds it.
 */
export function slotsFor(members: number): number {
	return members + 2;
}

/**
 * A configuration, with its members in arrays that are indexed by slot. The consensus core refers to a member by its
 * slot; people, datagrams and flash refer to it by its id.
 *
 * A configuration that a caller builds, or that is encoded, lists its members in ascending order of (id, incarnation).
 * Inside a running node, a member keeps its slot, so there may be free slots between members. A free slot has id 0.
 *
 * A joint configuration has two halves (Raft §6): the new members (C_new) and the old, outgoing members (C_old). Each
 * member has a role in each half.
 */
export class Configuration {
	/** Index of the entry that holds the configuration; 0 for the one that the node was formatted with. */
	index = 0;
	/** All slots in use are below this number. */
	count = 0;
	readonly ids: Uint8Array;
	readonly incarnations: Uint16Array;
	/** By slot: the member's role. In a joint configuration, its role in the new half. */
	readonly roles: Uint8Array;
	/** By slot: the member's role in the old half of a joint configuration; all ROLE_NONE if it is not joint. */
	readonly outgoingRoles: Uint8Array;
	/**
	 * By slot: 0 to PRIORITY_MAX. Members of a higher priority are preferred as leader (core/raft/rules/successors.ts).
	 */
	readonly priorities: Uint8Array;
	/** By slot: the IPv4 address as an unsigned number. It is only a hint, because a member may have moved. */
	readonly addresses: Uint32Array;
	/** By slot: the UDP port. */
	readonly ports: Uint16Array;
	/**
	 * The cluster level: the version of messages, entries and snapshots that all members speak
	 * (core/raft/data/levels.ts). A new cluster has the highest, and an older one raises itself.
	 */
	level: number = HIGHEST_LEVEL;
	heartbeatMs = 150;
	/** An election timeout is drawn from [electionMsMin, electionMsMax). */
	electionMsMin = 1200;
	electionMsMax = 2400;
	/** The longest stall of a member's flash, in milliseconds. */
	stallMs = 400;
	/**
	 * Length of the leader's read lease: how long it may serve reads without asking again, after it has sent a heartbeat
	 * that a quorum answers. 0 turns lease reads off (core/raft/rules/lease.ts).
	 */
	leaseMs = 0;
	/** How far a member's clock may run too fast or too slow, in thousandths. Leases rely on this bound. */
	driftPerMille = DRIFT_PER_MILLE;
	/**
	 * Idle time after which the cluster quiesces: it stops its heartbeats. 0 for never (core/raft/rules/quiescence.ts).
	 */
	quietAfterMs = 0;

	/**
	 * Creates a configuration without members.
	 * @param slots the maximum number of members
	 */
	constructor(slots: number) {
		const columns = new Columns(slots, 12);
		this.addresses = columns.uint32();
		this.incarnations = columns.uint16();
		this.ports = columns.uint16();
		this.ids = columns.uint8();
		this.roles = columns.uint8();
		this.outgoingRoles = columns.uint8();
		this.priorities = columns.uint8();
		columns.end();
	}

	/** @returns the slot of a member's latest incarnation, or NOBODY */
	slotOf(id: number): number {
		let found = NOBODY;
		for (let slot = 0; slot < this.count; slot++) {
			if (this.ids[slot] !== id) continue;
			if (found === NOBODY || this.incarnations[slot] > this.incarnations[found]) found = slot;
		}
		return found;
	}

	/** @returns the slot of this incarnation of a member, or NOBODY */
	slotOfIncarnation(id: number, incarnation: number): number {
		for (let slot = 0; slot < this.count; slot++) {
			if (this.ids[slot] === id && this.incarnations[slot] === incarnation) return slot;
		}
		return NOBODY;
	}

	/**
	 * Finds a member that replaces its own earlier incarnation, which is still a member too.
	 * @returns the slot of the later incarnation, or NOBODY
	 */
	successor(): number {
		for (let slot = 0; slot < this.count; slot++) {
			if (this.ids[slot] !== 0 && this.predecessorOf(slot) !== NOBODY) return slot;
		}
		return NOBODY;
	}

	/** @returns the slot of an earlier incarnation of the same node, or NOBODY */
	predecessorOf(slot: number): number {
		for (let other = 0; other < this.count; other++) {
			if (this.ids[other] === this.ids[slot] && this.incarnations[other] < this.incarnations[slot]) return other;
		}
		return NOBODY;
	}

	/**
	 * Steps through the members in ascending order of (id, incarnation).
	 * @param after the slot of the previous member, or NOBODY for the first
	 * @returns the slot of the next member, or NOBODY
	 */
	slotAfter(after: number): number {
		const identity = after === NOBODY ? 0 : this.identityOf(after);
		let found = NOBODY;
		for (let slot = 0; slot < this.count; slot++) {
			if (this.ids[slot] === 0 || this.identityOf(slot) <= identity) continue;
			if (found === NOBODY || this.identityOf(slot) < this.identityOf(found)) found = slot;
		}
		return found;
	}

	/** @returns one number for (id, incarnation) that sorts in the same order */
	identityOf(slot: number): number {
		return this.ids[slot] * INCARNATIONS + this.incarnations[slot];
	}

	/** @returns true if the member counts in a quorum, even if only in one half of a joint configuration */
	isVoter(slot: number): boolean {
		return isVoting(this.roles[slot]) || isVoting(this.outgoingRoles[slot]);
	}

	isJoint(): boolean {
		for (let slot = 0; slot < this.count; slot++) if (this.outgoingRoles[slot] !== ROLE_NONE) return true;
		return false;
	}

	/** @returns true if some member is a preferred leader */
	hasPriorities(): boolean {
		for (let slot = 0; slot < this.count; slot++) if (this.priorities[slot] !== 0) return true;
		return false;
	}

	/** @returns true if the member at `slot` is a witness or will become one, and so keeps no state */
	isWitnessAt(slot: number): boolean {
		return isWitness(this.roles[slot]) || isWitness(this.outgoingRoles[slot]);
	}

	/** @returns the number of voting members; in a joint configuration, of the new half */
	voters(): number {
		let voters = 0;
		for (let slot = 0; slot < this.count; slot++) if (isVoting(this.roles[slot])) voters++;
		return voters;
	}

	/** @returns true for the configuration of a node that was formatted to be added later: it has no voters */
	isBlank(): boolean {
		return this.index === 0 && this.voters() === 0;
	}

	/** Removes all members. */
	clear(): void {
		this.count = 0;
		this.ids.fill(0);
		this.incarnations.fill(0);
		this.roles.fill(ROLE_NONE);
		this.outgoingRoles.fill(ROLE_NONE);
		this.priorities.fill(0);
		this.addresses.fill(0);
		this.ports.fill(0);
	}

	/**
	 * Adds a member in the next slot. Members must be added in ascending order of (id, incarnation).
	 * @param outgoingRole the role in the old half of a joint configuration
	 */
	add(
		id: number,
		incarnation: number,
		role: number,
		address: number,
		port: number,
		outgoingRole: number = ROLE_NONE,
		priority = 0,
	): void {
		const slot = this.count;
		assert(slot < this.ids.length, "more members than the limit");
		this.set(slot, id, incarnation, role, address, port, outgoingRole, priority);
		assert(slot === 0 || this.identityOf(slot - 1) < this.identityOf(slot), "member ids do not ascend");
	}

	/** Puts a member at `slot`. */
	set(
		slot: number,
		id: number,
		incarnation: number,
		role: number,
		address: number,
		port: number,
		outgoingRole: number,
		priority = 0,
	): void {
		this.ids[slot] = id;
		this.incarnations[slot] = incarnation;
		this.roles[slot] = role;
		this.outgoingRoles[slot] = outgoingRole;
		this.priorities[slot] = priority;
		this.addresses[slot] = address;
		this.ports[slot] = port;
		if (slot >= this.count) this.count = slot + 1;
	}

	/** Copies another configuration completely, with its slots and its index. */
	copyFrom(other: Configuration): void {
		assert(other.count <= this.ids.length, "more members than the limit");
		this.clear();
		for (let slot = 0; slot < other.count; slot++) {
			this.ids[slot] = other.ids[slot];
			this.incarnations[slot] = other.incarnations[slot];
			this.roles[slot] = other.roles[slot];
			this.outgoingRoles[slot] = other.outgoingRoles[slot];
			this.priorities[slot] = other.priorities[slot];
			this.addresses[slot] = other.addresses[slot];
			this.ports[slot] = other.ports[slot];
		}
		this.count = other.count;
		this.index = other.index;
		this.copyNumbers(other);
	}

	/** Copies the cluster level and the timing settings of another configuration, but not its members. */
	copyNumbers(other: Configuration): void {
		this.level = other.level;
		this.heartbeatMs = other.heartbeatMs;
		this.electionMsMin = other.electionMsMin;
		this.electionMsMax = other.electionMsMax;
		this.stallMs = other.stallMs;
		this.leaseMs = other.leaseMs;
		this.driftPerMille = other.driftPerMille;
		this.quietAfterMs = other.quietAfterMs;
	}

	/**
	 * Checks the configuration:
	 * - every majority includes a voter that keeps the state;
	 * - no two incarnations of a node vote, and no member is a witness in one half only;
	 * - a stall of the flash and three lost heartbeats do not look like a dead leader;
	 * - a read lease ends before a vote may be granted, however clocks drift within `driftPerMille`.
	 * @returns true if all of this holds
	 */
	isSound(): boolean {
		if (!this.isHalfSound(this.roles) || this.level < 1) return false;
		if (this.isJoint() && !(this.isHalfSound(this.outgoingRoles) && this.areKindsFixed())) return false;
		if (this.heartbeatMs < 10 || this.electionMsMax < this.electionMsMin + this.heartbeatMs) return false;
		if (this.driftPerMille > 500 || this.electionMsMax > ELECTION_MS_MAX) return false;
		if (this.leaseMs * (1000 + this.driftPerMille) > (this.electionMsMin - 2) * (1000 - this.driftPerMille))
			return false;
		return this.electionMsMin >= this.stallMs + 3 * this.heartbeatMs + 50;
	}

	private isHalfSound(roles: Uint8Array): boolean {
		let keepers = 0;
		let witnesses = 0;
		for (let slot = 0; slot < this.count; slot++) {
			if (roles[slot] === ROLE_VOTER) keepers++;
			if (this.priorities[slot] > PRIORITY_MAX) return false;
			if (!isVoting(roles[slot])) continue;
			if (isWitness(roles[slot])) witnesses++;
			for (let other = 0; other < slot; other++) {
				if (this.ids[other] === this.ids[slot] && isVoting(roles[other])) return false;
			}
		}
		// With more witnesses than full voters, witnesses alone could commit an entry whose command no voter holds.
		return keepers > 0 && witnesses <= keepers;
	}

	/** @returns true if no member is a witness in one half and keeps the state in the other */
	private areKindsFixed(): boolean {
		for (let slot = 0; slot < this.count; slot++) {
			const role = this.roles[slot];
			const outgoing = this.outgoingRoles[slot];
			if (role !== ROLE_NONE && outgoing !== ROLE_NONE && isWitness(role) !== isWitness(outgoing)) return false;
		}
		return true;
	}
}

/** @returns true for a role that keeps no state. Whether a node is a witness never changes within an incarnation. */
export function isWitness(role: number): boolean {
	return role >= ROLE_WITNESS;
}

/** @returns true for a role that counts in quorums */
export function isVoting(role: number): boolean {
	return role === ROLE_VOTER || role === ROLE_WITNESS;
}
