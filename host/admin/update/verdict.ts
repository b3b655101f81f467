/** The rules for the trial of a program, which `balsa update` and `balsa/testing` share. */

/** Time for a program to fail, or to declare its image unhealthy. */
export const TRIAL_SECONDS = 10;
/** The jobs reach the new image only at the last board, and no later trial can show a fault that takes a while. */
export const LAST_TRIAL_SECONDS = 25;

/**
 * Whether the error with which `main` has ended speaks against the image. A failed call does not, because the update itself
 * may have caused the outage.
 */
export function isMistake(error: string): boolean {
	return !error.startsWith("ClusterError: ");
}
