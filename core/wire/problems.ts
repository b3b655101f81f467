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
	"FLASH_WORN",
	"NO_SPACE",
	"NODE_FAULT",
	"NO_SPARE_PATH",
	// No list shows these (core/application/problems/site-alarms.ts).
	"SITE_RAISED",
	"SITE_CLEARED",
	"SITE_HELD",
] as const);
/** Members report the codes from this position on only at SITE_LEVEL, so an update alone opens no site's contacts. */
export const FIRST_SITE_CODE = 13;

/** An entry of the cluster's list of problems. */
export interface Problem {
	/** The kind of problem, such as `ALARM` or `JOB_FAILS`. docs/debugging.md lists the codes. */
	readonly code: string;
	/** The id of the member that has the problem; 0 for an alarm of the site, and for a full store. */
	readonly board: number;
	/** The name of the alarm, job, queue or budget; "" if the problem concerns the whole board. */
	readonly name: string;
	/** The text of the alarm, the error, or another detail. A text that was shortened ends with "…". */
	readonly text: string;
	/** True for the alarm of a board that has fallen silent. */
	readonly isLastKnown?: boolean;
}

/** The `board` of a problem that concerns all boards. */
export const THE_SITE = 0;

/** A problem in its member's own report. */
export interface Finding extends Pick<Problem, "name" | "text"> {
	readonly code: (typeof PROBLEM_CODES)[number];
}

/** The text of JOB_FAILS for an output whose rest never ends. */
export const ENDLESS_REST = "each rest is interrupted";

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
