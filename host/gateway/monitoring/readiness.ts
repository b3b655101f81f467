/** Whether a node can serve, as its status tells. */
import { Configuration, ROLE_NONE } from "../../../core/configuration.ts";
import { READY, statusName } from "../../../core/journal/status.ts";
import { reasonName } from "../../../core/reasons.ts";
import { UNFORMATTED_ROLE } from "../../../core/wire/status.ts";
import type { Status } from "../../../platform/node/client/client.ts";

/** A node that hears no leader for so long begins an election. */
const ELECTION_MS_MAX = new Configuration(1).electionMsMax;

/** @param status undefined if the node did not answer @returns why the node cannot serve; empty if it can */
export function whyNotReady(status: Status | undefined): string {
	if (status === undefined) return "NO_ANSWER";
	const { journal, leader, leaderAgeMs, memberRole, quiet, refusal, role } = status;
	if (journal > READY) return statusName(journal);
	if (role === UNFORMATTED_ROLE || memberRole === ROLE_NONE) return "NOT_A_MEMBER";
	if (refusal > 0) return reasonName(refusal);
	// The members of a cluster at rest hear nothing, and wake for the first request.
	if (leader === 0 || (quiet !== 1 && leaderAgeMs > ELECTION_MS_MAX)) return "NO_LEADER";
	return "";
}
