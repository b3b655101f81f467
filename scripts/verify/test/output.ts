/** Reads what the steps of `npm test` print. */

/** A test that has passed, as mocha's reporter "list" and the tests inside XS print it. */
const PASSED = /(?:^.*\r)?^ *✔ (.*): (\d+)ms\n/gm;
const SLOWEST = 3;

/** Adds up the numbers that the runners print: mocha's "12 passing", and the others' "12 passed, 0 failed". */
export function count(output: string): { passed: number; failed: number } {
	let passed = 0;
	let failed = 0;
	for (const match of output.matchAll(/^\s*(\d+) (passing|failing)\b/gm)) {
		if (match[2] === "passing") passed += Number(match[1]);
		else failed += Number(match[1]);
	}
	for (const match of output.matchAll(/^(?:\S+: )?(\d+) passed, (\d+) failed/gm)) {
		passed += Number(match[1]);
		failed += Number(match[2]);
	}
	return { passed, failed };
}

/** @returns a line for each of the slowest tests that took a second or more */
export function slowest(output: string): string[] {
	return Array.from(output.matchAll(PASSED), ([, title, ms]) => ({ title, seconds: Number(ms) / 1000 }))
		.filter(({ seconds }) => seconds >= 1)
		.sort((one, other) => other.seconds - one.seconds)
		.slice(0, SLOWEST)
		.map(({ seconds, title }) => `${seconds.toFixed(1).padStart(9)} s  ${title}`);
}

export function passedSoFar(output: string): number {
	return output.match(PASSED)?.length ?? 0;
}

/** @returns mocha's list of the failed tests; without that list, all but the tests that have passed */
export function failures(output: string): string {
	const list = [...output.matchAll(/^ +\d+ failing$/gm)].at(-1);
	return output.slice(list?.index).replace(PASSED, "");
}
