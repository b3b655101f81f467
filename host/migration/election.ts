/**
 * Chooses the log from which the new cluster begins. No flash says which entries were committed. But a member that
 * would win an election among the given files has every committed entry (Raft §5.4), and as the leader it would commit
 * the rest of its log too.
 */
import { isVoting } from "../../core/configuration.ts";
import { holdsMore } from "../../core/replica/recover.ts";
import type { Incarnation } from "../../platform/node/client/membership.ts";
import type { OldMember } from "./old-member.ts";

export type Elector = Omit<OldMember, "snapshot" | "entries" | "clusterHigh" | "clusterLow">;

/** @returns the members that have a state, the most up-to-date log first */
export function candidatesOf<Member extends Elector>(members: readonly Member[]): Member[] {
	return members
		.filter(({ configuration, isWitness }) => !isWitness && !configuration.isBlank())
		.sort((one, other) => Number(holdsMore(other, one)) - Number(holdsMore(one, other)));
}

/**
 * A damaged flash has no vote: its member may have acknowledged more than is left.
 * @returns the voters whose votes the candidate lacks, of each half of its configuration in which it has no majority
 */
export function missingVotes(candidate: Elector, members: readonly Elector[]): Incarnation[] {
	const { count, ids, incarnations, outgoingRoles, roles } = candidate.configuration;
	const granting = members.filter((member) => member.damage === undefined && !holdsMore(member, candidate));
	const grants = (slot: number) =>
		granting.some((one) => one.id === ids[slot] && one.incarnation === incarnations[slot]);
	const missing = [roles, outgoingRoles].flatMap((half) => {
		const voters = Array.from({ length: count }, (_, slot) => slot).filter((slot) => isVoting(half[slot]));
		const silent = voters.filter((slot) => !grants(slot));
		return 2 * silent.length < voters.length ? [] : silent;
	});
	return [...new Set(missing)].map((slot) => ({ id: ids[slot], incarnation: incarnations[slot] }));
}

/** @returns the member whose log surely has every acknowledged write; undefined if the files are too few to know one */
export function winnerOf<Member extends Elector>(members: readonly Member[]): Member | undefined {
	return candidatesOf(members).find((one) => one.damage === undefined && missingVotes(one, members).length === 0);
}
