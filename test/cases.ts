/** `npm test` runs a tenth of the random cases. `npm test -- --all` and plain mocha run all of them. */

/** @returns how many of so many cases run; it also scales what a test expects of them */
export function cases(all: number): number {
	return process.env["BALSA_QUICK"] ? Math.ceil(all / 10) : all;
}
