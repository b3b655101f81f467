/**
 * Chooses the revision at which a restored or recovered cluster begins. A backup or a flash does not know what other
 * clusters were made of it, or of a later one. Only the clock knows that time has passed, so the revision comes from
 * the clock, which counts faster than a cluster writes. Indexes, and with them the ids of leases, begin there too.
 */
import { INDEX_MAX } from "../../../core/raft/data/messages.ts";
import { RECOVERY_STEP } from "../../../core/replica/recover.ts";
import { Refusal } from "../refusal.ts";

/** Never change these two: a later release must not begin below an earlier one. They last beyond the year 2100. */
const EPOCH_MS = Date.UTC(2025, 0, 1);
const REVISIONS_PER_MS = 100;
/** The sixteenth that this leaves lasts for 500 years at a thousand writes a second. */
const FIRST_MAX = INDEX_MAX - 2 ** 44;

/** The clocks of two machines may differ by so much without being wrong. */
const SKEW_MS = 60_000;
/** A wrong clock is about as likely as a backup of this age. */
const BACKUP_AGE_MS = 365 * 86_400_000;

export interface FirstRevision {
	readonly revision: number;
	/** For people, if the clock was of no use; else "". */
	readonly warning: string;
}

function clockText(nowMs: number): string {
	return `this machine's clock says ${new Date(nowMs).toISOString()}`;
}

/**
 * @param last the highest revision or index of the old state
 * @throws Refusal BAD_CLOCK or INDEX_LIMIT if too few revisions would be left
 */
export function firstRevision(last: number, nowMs = Date.now()): FirstRevision {
	const byClock = (nowMs - EPOCH_MS) * REVISIONS_PER_MS;
	const clock = clockText(nowMs);
	if (byClock > FIRST_MAX)
		throw new Refusal("BAD_CLOCK", `${clock}, which leaves too few revisions; nothing was written: set the clock`);
	// No step is added: that would run ahead of the clock, and the next restore would begin below this one.
	if (byClock > last) return { revision: byClock, warning: "" };
	if (last + RECOVERY_STEP > FIRST_MAX)
		throw new Refusal(
			"INDEX_LIMIT",
			`the old cluster has reached ${last}, which leaves too few revisions; nothing was written: format a new cluster, and put the keys there`,
		);
	return {
		revision: last + RECOVERY_STEP,
		warning: `${clock}, which is too early for the old cluster's revisions. So revisions go on a billion higher, and another cluster that was made of the same data may have used them. Check the clock`,
	};
}

/** The help of the option with which the user says that a backup's date is wrong. */
export const WRONG_DATE_HELP =
	"restore although the backup's date is in the future, because that date is wrong; the backup then counts as new";

/**
 * As `firstRevision`. It also compares the clock with the date of the backup, which is the only other time that it knows.
 * @param taken that date, in ISO 8601
 * @throws Refusal BAD_CLOCK if the clock is before that date, unless the date is wrong
 */
export function restoredRevision(last: number, taken: string, isWrongDate: boolean, nowMs = Date.now()): FirstRevision {
	const ageMs = nowMs - Date.parse(taken);
	const clock = clockText(nowMs);
	if (ageMs < -SKEW_MS && !isWrongDate)
		throw new Refusal(
			"BAD_CLOCK",
			`${clock}, which is before the backup's date, ${taken}, so revisions and fencing tokens could go back; nothing was written: set the clock. If it is right and the backup's date is wrong, give --wrong-date`,
		);
	const first = firstRevision(last, nowMs);
	if (first.warning !== "" || !(ageMs > BACKUP_AGE_MS)) return first;
	return {
		...first,
		warning: `${clock}, which is more than a year after the backup's date, ${taken}. If the clock is ahead, a later restore may give out lower revisions and fencing tokens than this cluster. If the clock is wrong, set it, and restore again before you use the new cluster`,
	};
}
