/** Rules for reporting problems that apply both to posts and to the event log. */

/**
 * The name of the alarm that Balsa raises when a board cannot deliver its posts. This alarm counts as
 * Balsa's own problem rather than the program's, and no post is sent for it.
 */
export const OWN_ALARM = "balsa/alerts";

/** @returns for how long after a boot a problem with this code is normal, and so causes no alert and no event */
export function bootDelayMsOf(code: string): number {
	return code === "JOB_WITHOUT_MAJORITY" ? 30_000 : 0;
}
