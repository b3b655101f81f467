/** Tells the owner when the cluster's level can be raised, and what that brings. */
import { OPENINGS_LEVEL } from "../../core/level";
import { MOVING_SLOTS_LEVEL } from "../../core/raft/data/levels";
import type { BalsaClient, Peer } from "../../platform/node/client/client";

const GAINS = [
	{ level: MOVING_SLOTS_LEVEL, gain: "a flash lasts longer" },
	{ level: OPENINGS_LEVEL, gain: "a client that writes once takes one entry" },
];

/** @param peers what the leader says of all members @returns a line, or none */
export async function levelNotes(client: Pick<BalsaClient, "members">, peers: readonly Peer[]): Promise<string[]> {
	const spoken = GAINS.filter(({ level }) => peers.length > 0 && peers.every((peer) => peer["level"] >= level));
	if (spoken.length === 0) return [];
	const present = (await client.members()).membership?.configuration.level ?? Infinity;
	const above = spoken.filter(({ level }) => level > present);
	if (above.length === 0) return [];
	const { level } = above[above.length - 1];
	const gains = above.map(({ gain }) => gain).join(" and ");
	return [
		`All members speak level ${level}, at which ${gains}. Once no board needs its old image: balsa member set --level ${level} (docs/update.md)`,
	];
}
