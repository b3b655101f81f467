/**
 * A witness has no store, so it knows no client keys, and answers only the cluster key. For a command with a client key,
 * the leader's table of peers says whether the witness lives.
 */
import { Configuration, isWitness } from "../../core/configuration.ts";
import { READY } from "../../core/journal/status.ts";
import { FOLLOWER } from "../../core/raft/data/role.ts";
import type { Peer, Status } from "../../platform/node/client/client.ts";

/** A leader that has not heard a member for an election timeout counts it as lost. */
const SILENT_MS_MAX = new Configuration(1).electionMsMax;

/**
 * @param peers what the leader says of the members
 * @returns the part of a witness's status that the leader knows; undefined unless `id` is a witness that the leader hears
 */
export function witnessStatus(id: number, leader: Status | undefined, peers: readonly Peer[]): Status | undefined {
	if (leader === undefined) return undefined;
	// A quiesced leader hears nobody, and it has quiesced only because all members had answered.
	const isHeard = ({ silentMs }: Peer) => leader.quiet === 1 || silentMs <= SILENT_MS_MAX;
	const peer = peers.find((one) => one.id === id && isWitness(one.role) && isHeard(one));
	if (peer === undefined) return undefined;
	const { incarnation, role: memberRole, silentMs: leaderAgeMs } = peer;
	const { quiet, term } = leader;
	return {
		id,
		incarnation,
		journal: READY,
		role: FOLLOWER,
		memberRole,
		witness: 1,
		term,
		leader: leader.id,
		leaderAgeMs,
		quiet,
	};
}
