/** Definitions that the alerts and the list of events share. */

/** The name of the alarm of a board that cannot post. It is Balsa's own problem, and is not posted itself. */
export const OWN_ALARM = "balsa/alerts";

/**
 * @returns how long after a boot a problem is to be expected. From level 7 on, it is not posted or recorded in that
 * time
 */
export function bootDelayMsOf(code: string): number {
	return code === "JOB_WITHOUT_MAJORITY" ? 30_000 : 0;
}
