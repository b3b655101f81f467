/** The arithmetic of majorities: pure, and the same for commits, reads, votes and check-quorum. */
import { Columns } from "../../columns.ts";
import { type Configuration, isVoting } from "../../configuration.ts";

/**
 * Which slots vote. While a configuration is joint, a decision needs a majority of the new voters and a majority of the
 * old voters, never one majority of both together (Raft §6, pitfall 53).
 */
export class Voters {
	/** By slot: 1 for a voter. In a joint configuration, for a voter of the new half. */
	readonly incoming: Uint8Array;
	/** By slot: 1 for a voter of the old half of a joint configuration. */
	readonly outgoing: Uint8Array;
	/** By slot: 1 for a voter of either half. */
	readonly either: Uint8Array;
	/** Slots of the configuration. */
	count = 0;
	/** How many voters of `incoming` are a majority. */
	quorum = 1;
	/** How many voters of `outgoing` are a majority; 0 if the configuration is not joint. */
	outgoingQuorum = 0;

	constructor(slots: number) {
		const columns = new Columns(slots, 3);
		this.incoming = columns.uint8();
		this.outgoing = columns.uint8();
		this.either = columns.uint8();
		columns.end();
	}

	/** Copies the voters of a configuration. */
	take(configuration: Configuration): void {
		let entered = 0;
		let left = 0;
		this.count = configuration.count;
		for (let slot = 0; slot < this.either.length; slot++) {
			const isInUse = slot < configuration.count;
			const incoming = isInUse && isVoting(configuration.roles[slot]);
			const outgoing = isInUse && isVoting(configuration.outgoingRoles[slot]);
			this.incoming[slot] = incoming ? 1 : 0;
			this.outgoing[slot] = outgoing ? 1 : 0;
			this.either[slot] = incoming || outgoing ? 1 : 0;
			if (incoming) entered++;
			if (outgoing) left++;
		}
		this.quorum = Math.floor(entered / 2) + 1;
		this.outgoingQuorum = configuration.isJoint() ? Math.floor(left / 2) + 1 : 0;
	}
}

/**
 * Finds the highest value that a quorum of voters has reached. For match indices it is the commit index
 * (Raft §5.3), for rounds it is the confirmed round (thesis §6.4).
 *
 * The search climbs from `above`, one voter's value at a time. In the usual case exactly a
 * quorum is above, and one pass without sorting is enough.
 * @param values by slot
 * @param above a value that is already known to be reached
 * @returns at least `above`
 */
export function quorumValue(values: Float64Array, voters: Voters, above: number): number {
	const count = voters.count;
	let voter = voters.incoming;
	let quorum = voters.quorum;
	let both = Infinity;
	for (;;) {
		let reached = above;
		for (;;) {
			let counted = 0;
			let least = Infinity;
			for (let slot = 0; slot < count; slot++) {
				if (voter[slot] === 0) continue;
				const value = values[slot];
				if (value <= reached) continue;
				counted++;
				if (value < least) least = value;
			}
			if (counted < quorum) break;
			reached = least;
			if (counted === quorum) break;
		}
		if (reached < both) both = reached;
		// Loops instead of calling itself for the second half: this runs for every acknowledgement, and most
		// configurations are not joint.
		if (voters.outgoingQuorum === 0 || voter === voters.outgoing) return both;
		voter = voters.outgoing;
		quorum = voters.outgoingQuorum;
	}
}

/**
 * Returns whether the votes include a quorum of voters.
 * @param votes a bit by slot; a voter counts once, however many responses it sent (pitfall 5)
 */
export function isQuorum(votes: number, voters: Voters): boolean {
	const { count, outgoingQuorum } = voters;
	if (granted(votes, voters.incoming, count) < voters.quorum) return false;
	return outgoingQuorum === 0 || granted(votes, voters.outgoing, count) >= outgoingQuorum;
}

/**
 * Counts votes in a configuration that is not in force.
 * @param votes a bit by slot in the configuration
 * @returns true if they include a majority of its voters, in both halves if it is joint
 */
export function isQuorumOf(votes: number, configuration: Configuration): boolean {
	if (!isMajorityOf(votes, configuration.roles, configuration.count)) return false;
	return !configuration.isJoint() || isMajorityOf(votes, configuration.outgoingRoles, configuration.count);
}

function isMajorityOf(votes: number, roles: Uint8Array, count: number): boolean {
	let voters = 0;
	let granted = 0;
	for (let slot = 0; slot < count; slot++) {
		if (!isVoting(roles[slot])) continue;
		voters++;
		if ((votes & (1 << slot)) !== 0) granted++;
	}
	return 2 * granted > voters;
}

/** @returns how many voters of one half are among the votes */
function granted(votes: number, voter: Uint8Array, count: number): number {
	let granted = 0;
	for (let slot = 0; slot < count; slot++) {
		if (voter[slot] === 1 && (votes & (1 << slot)) !== 0) granted++;
	}
	return granted;
}
