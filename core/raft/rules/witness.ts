/**
 * Witnesses: voters that keep terms and indexes but no state. Two boards and a witness go on serving when one of the
 * boards fails. What a witness is sent, and why:
 *
 *   In place of a command it is sent only the entry's header (ENTRY_WITHHELD), and in place of a snapshot one without
 *   state. It votes and acknowledges by (index, term), which is all that Raft asks of a voter. It never leads, so no
 *   node asks it for the commands that it lacks.
 *
 *   It is sent only what another voter holds durably, mostly the leader itself. Otherwise a leader could lose power
 *   with an entry that only the witness has, and come back with the shorter log:
 *
 *     board 1   1 1 2          lost power while it wrote the next entry
 *     board 2   1 1            away
 *     witness   1 1 2 2        would refuse board 1 its vote, for an entry that no board has
 *
 *   The leader's own copy does not count if the configuration removes the leader, because it will not campaign again.
 *
 * No configuration has more witnesses than other voters (`Configuration.isSound`). So in every majority there is a
 * voter that keeps the state that the majority commits. A leader always has all of it, because only voters that keep
 * the state stand for election.
 */
import { isVoting, ROLE_VOTER } from "../../configuration.ts";
import { LEADER } from "../data/role.ts";
import type { RaftState } from "../state.ts";

/** @returns the last entry that a witness may be sent: a voter that keeps the state holds it durably */
export function lastForWitness(node: RaftState): number {
	const { configuration, persistence, progress, self } = node;
	const { roles } = configuration;
	if (roles[self] === ROLE_VOTER) return persistence.durableIndex;
	let last = 0;
	for (let slot = 0; slot < configuration.count; slot++) {
		if (roles[slot] === ROLE_VOTER && progress.match[slot] > last) last = progress.match[slot];
	}
	return last;
}

/**
 * True at a leader while at most one full voter has all committed entries, so that the majority depends on witnesses.
 * If that voter fails, no other node can serve.
 */
export function isSingleCopy(node: RaftState): boolean {
	if (node.role !== LEADER || !node.hasWitnesses) return false;
	const { commitIndex, configuration, progress, self } = node;
	let copies = 0;
	let witnesses = 0;
	for (let slot = 0; slot < configuration.count; slot++) {
		if (!isVoting(configuration.roles[slot])) continue;
		if (configuration.isWitnessAt(slot)) witnesses++;
		else if ((slot === self ? node.persistence.durableIndex : progress.match[slot]) >= commitIndex) copies++;
	}
	return witnesses > 0 && copies <= 1;
}
