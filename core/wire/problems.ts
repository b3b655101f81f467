/**
 * A member's report of its own problems (messages.cddl). Hosts read it with RECORD_PROBLEMS, and the
 * leader passes it on to the programs of the other members with OPERATION_PROBLEMS.
 */

/** A report has the position of a code in this list, so add new codes at the end. */
export const PROBLEM_CODES = Object.freeze([
	"UNKNOWN",
	"ALARM",
	"JOB_FAILS",
	"JOB_WITHOUT_MAJORITY",
	"ITEMS_SET_ASIDE",
	"WRITE_REFUSED",
	"SHARE_TOTAL",
	"PROGRAM_ERROR",
	"PROGRAM_CRASHED",
	"PROGRAM_ENDED",
	"PROGRAM_LEFT_OUT",
	"NO_ANSWER",
	"NO_MAJORITY",
	"LOAD_EXCEEDS",
	"STALE_TOTAL",
] as const);
/** Members report the codes from this position on only at SITE_LEVEL, so an update alone opens no site's contacts. */
export const FIRST_SITE_CODE = 13;

/** A problem of one member. */
export interface Finding {
	readonly code: (typeof PROBLEM_CODES)[number];
	/** Names the alarm, job, queue or budget; "" if the problem concerns the whole board. */
	readonly name: string;
	readonly text: string;
}

/** A failure after which the program goes on is a problem for so long. */
export const RECENT_FAILURE_MS = 3_600_000;

/** The longest reports for a host and for the leader. The second fits into a request of profile A. */
export const RECORD_BYTES_MAX = 1300;
export const RELAYED_BYTES_MAX = 320;

// The leader's answer has for each member its id, one of these states, two bytes of a length, and its report.

export const MEMBER_KNOWN = 0;
/** The member may be restarting, or has had no time to report to this leader. What was known of it still holds. */
export const MEMBER_UNSURE = 1;
export const MEMBER_SILENT = 2;
export const MEMBER_HEAD_BYTES = 4;
