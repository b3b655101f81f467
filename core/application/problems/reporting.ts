/** What the posts and the events agree on. */

/** The name of the alarm of a board that cannot post. It is Balsa's own problem, and is not posted itself. */
export const OWN_ALARM = "balsa/alerts";

/** @returns for how long after a boot a problem is ordinary, so that its post and its event wait at level 7 */
export function bootDelayMsOf(code: string): number {
	return code === "JOB_WITHOUT_MAJORITY" ? 30_000 : 0;
}
