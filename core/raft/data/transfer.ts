/**
 * A transfer of leadership that is under way at the leader. The rule is in rules/transfer.ts.
 */
import { NOBODY } from "../../configuration.ts";
import { NO_CALL } from "./proposals.ts";

export class Transfer {
	/** Leader: slot of the member that must lead next, or NOBODY if no transfer is under way. */
	target = NOBODY;
	/** Leader: sequence of the TimeoutNow that it sent, or 0. It opens no round until the transfer ends. */
	sequence = 0;
	/** Candidate: sequence of the TimeoutNow that it obeys; 0 if it stands after its own election timeout. */
	obeyed = 0;
	/** Leader: when it aborts the transfer, in milliseconds. */
	deadlineMs = Infinity;
	/** Target of the last failed transfer, or NOBODY. */
	lastFailedTarget = NOBODY;
	/** A draining leader does not try another transfer before this time. */
	retryMs = -Infinity;
	/** Leader: a bit by slot for the preferred members that could lead now (rules/successors.ts). */
	preferredPeers = 0;
	/** Leader: since when `preferredPeers` has not changed. */
	stableSinceMs = 0;
	/** Leader: a bit by slot for the members that have said that they hold a job. Others make better successors. */
	holders = 0;
	/** A bit by slot for the members that clients cannot reach. The leader does not hand over to them without need. */
	offline = 0;
	/** The last term in which this node led already when an operator asked it to. */
	confirmedTerm = 0;
	/** Consecutive hand-overs to a preferred member that ended with no preferred member leading. */
	failedHandOvers = 0;
	/** Consecutive election timeouts in which a draining node has heard no leader (hand-over.ts). */
	vainTimeouts = 0;
	/** When the node last heard a leader before those timeouts. */
	vainSinceMs = -Infinity;
	/** The call that waits for the outcome, or NO_CALL. It may wait longer than this node leads. */
	call = NO_CALL;
	/** Slot of the member that the call named as next leader, or NOBODY for any. */
	asked = NOBODY;

	begin(target: number, deadlineMs: number): void {
		this.target = target;
		this.sequence = 0;
		this.deadlineMs = deadlineMs;
	}

	expect(asked: number, call: number): void {
		this.asked = asked;
		this.call = call;
	}

	/** Ends the transfer with the leader's term. Only the call that waits for its outcome stays (pitfall 68). */
	clear(): void {
		this.target = NOBODY;
		this.sequence = 0;
		this.deadlineMs = Infinity;
	}
}
