/** Tells the owner when the cluster's level can be raised, and what that brings. */
import { MOVING_SLOTS_LEVEL } from "../../core/raft/data/levels";
import type { BalsaClient, Peer } from "../../platform/node/client";

/** @param peers what the leader says of all members @returns a line, or none */
export async function levelNotes(client: Pick<BalsaClient, "members">, peers: readonly Peer[]): Promise<string[]> {
	if (peers.length === 0 || !peers.every((peer) => peer["level"] >= MOVING_SLOTS_LEVEL)) return [];
	const level = (await client.members()).membership?.configuration.level;
	if (level === undefined || level >= MOVING_SLOTS_LEVEL) return [];
	return [
		`All members speak level ${MOVING_SLOTS_LEVEL}, at which a flash lasts longer. Once no board needs its old image: balsa member set --level ${MOVING_SLOTS_LEVEL} (docs/update.md)`,
	];
}
