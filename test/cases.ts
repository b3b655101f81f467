/** `npm test` runs a tenth of the random cases. `npm test -- --all` and plain mocha run all of them. */

/** True for a tenth. That is too few to demand that a rare thing has happened. */
export const IS_QUICK = Boolean(process.env["BALSA_QUICK"]);

/** @returns how many of so many cases run; it also scales what a test expects of them */
export function cases(all: number): number {
	return IS_QUICK ? Math.ceil(all / 10) : all;
}
