/** What the commands do about a cluster that is below the base level or the highest level (core/level.ts). */
import { BASE_LEVEL, HIGHEST_LEVEL } from "../../core/level.ts";
import type { Peer } from "../../platform/node/client/answers.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import type { Membership } from "../../platform/node/client/membership.ts";
import { CommandFailure } from "../terminal/exit.ts";
import { Administration } from "./administration.ts";

const INCOMPLETE =
	"The update is not complete: start and update each member, or remove one that is dead (docs/update.md)";
const LAST_STEP = `The update is not complete: run \`balsa member set --level ${HIGHEST_LEVEL}\` to get all that this release brings. After that, no member can return to the previous release (docs/update.md)`;

export function isBelowBase(membership: Membership | undefined): boolean {
	return membership !== undefined && membership.configuration.level < BASE_LEVEL;
}

/**
 * @param peers the leader's rows. A member reports its level once, so a lost datagram must not hide the last step: the
 * raise asks each member again
 * @param namesOldMembers false after an update of some members, whose user knows of the others
 * @returns the line of `balsa status` and `balsa update` about such a cluster, or none
 */
export async function updateNotes(
	client: Pick<BalsaClient, "members">,
	peers: readonly Peer[],
	namesOldMembers = true,
): Promise<string[]> {
	if (peers.length === 0) return [];
	const { membership } = await client.members();
	if (isBelowBase(membership)) return [INCOMPLETE];
	const hasOldMember = peers.some(({ level }) => level > 0 && level < HIGHEST_LEVEL);
	if (hasOldMember) return namesOldMembers ? [INCOMPLETE] : [];
	return membership && membership.configuration.level < HIGHEST_LEVEL ? [LAST_STEP] : [];
}

/**
 * Raises the cluster before its first board gets an image, so that each trial runs at the level that the image will keep.
 * @returns why that has failed, or undefined
 */
export async function raiseToBase(client: BalsaClient, timeoutMs: number): Promise<CommandFailure | undefined> {
	try {
		await new Administration(client, { timeoutMs, stage: () => {} }).set({ level: BASE_LEVEL });
		return undefined;
	} catch (error) {
		if (error instanceof CommandFailure) return error;
		throw error;
	}
}

/**
 * Asks each member which level it speaks at most. The cluster's level does not tell, because it may lag behind them all.
 * @returns the members that answer, and run a release before the previous one
 */
export async function outdatedMembers(client: BalsaClient, members: readonly number[], timeoutMs: number) {
	const answers = await Promise.all(members.map((id) => client.peers(id, timeoutMs)));
	return members.filter((id, at) => answers[at].peers.some((peer) => peer.id === id && peer.level < BASE_LEVEL));
}
