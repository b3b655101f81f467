/** Which members must agree: a majority of the voters, in both halves while a configuration is joint. */
import { type Configuration, isVoting, NOBODY } from "../../core/configuration.ts";
import type { SimulatedNode } from "./node.ts";

/**
 * @param holds whether the node with this id and incarnation agrees
 * @returns true if the agreeing nodes are a majority in each half
 */
export function isMajority(
	configuration: Configuration,
	holds: (id: number, incarnation: number, slot: number) => boolean,
): boolean {
	const halves = configuration.isJoint() ? [configuration.roles, configuration.outgoingRoles] : [configuration.roles];
	for (const roles of halves) {
		let voters = 0;
		let holders = 0;
		for (let slot = configuration.slotAfter(NOBODY); slot !== NOBODY; slot = configuration.slotAfter(slot)) {
			if (!isVoting(roles[slot])) continue;
			voters++;
			if (holds(configuration.ids[slot], configuration.incarnations[slot], slot)) holders++;
		}
		if (2 * holders <= voters) return false;
	}
	return true;
}

/** @returns true if a member that keeps the state holds it */
export function isKept(configuration: Configuration, holds: (id: number, incarnation: number) => boolean): boolean {
	for (let slot = configuration.slotAfter(NOBODY); slot !== NOBODY; slot = configuration.slotAfter(slot)) {
		if (!configuration.isVoter(slot) || configuration.isWitnessAt(slot)) continue;
		if (holds(configuration.ids[slot], configuration.incarnations[slot])) return true;
	}
	return false;
}

/**
 * @returns true if the log on the flash of `one` is at least as complete as that of `other` (Raft §5.4.1), so that `one`
 * can lead even after a power cut; both have power now
 */
export function isAsComplete(one: SimulatedNode, other: SimulatedNode): boolean {
	const journal = one.replica?.member?.journal;
	const than = other.replica?.member?.raft.log;
	if (journal === undefined || than === undefined) return false;
	return than.isUpToDate(journal.lastIndex, journal.lastTerm) || than.isUpToDate(0, journal.hardState.adoptedTerm);
}

/** @returns true if this board's current incarnation is a member */
export function hasMember(configuration: Configuration, { id, incarnation }: SimulatedNode): boolean {
	return configuration.slotOfIncarnation(id, incarnation) !== NOBODY;
}

/** @returns true if this board's current incarnation is a voter */
export function hasVoter(configuration: Configuration, { id, incarnation }: SimulatedNode): boolean {
	const slot = configuration.slotOfIncarnation(id, incarnation);
	return slot !== NOBODY && configuration.isVoter(slot);
}

/**
 * @returns true if the leader's configuration is not changing, and all its members use it and know that it is committed
 */
export function isAgreed(nodes: readonly SimulatedNode[], configuration: Configuration | undefined): boolean {
	if (configuration === undefined || configuration.isJoint()) return false;
	return nodes.every((node) => {
		if (!hasMember(configuration, node)) return true;
		const raft = node.replica?.member?.raft;
		// A leader may have accepted a change that waits for answers before it is appended.
		if (raft === undefined || raft.change.isWaiting) return false;
		return raft.configuration.index === configuration.index && raft.commitIndex >= configuration.index;
	});
}

/** @returns true if all nodes have applied the same entries and hold no others */
export function areEven(nodes: readonly SimulatedNode[]): boolean {
	const applied = nodes[0]?.replica?.member?.raft.appliedIndex;
	return nodes.every((node) => {
		const raft = node.replica?.member?.raft;
		if (raft === undefined || raft.appliedIndex !== applied || raft.faultyIndex !== Infinity) return false;
		return raft.commitIndex === raft.appliedIndex && raft.log.lastIndex === raft.appliedIndex;
	});
}
