/** A program that runs the seeds from its first argument to its second, and prints a line of JSON for each. */
import { drawOptions } from "../../../sim/options/options.ts";
import { simulate } from "../../../sim/run/run.ts";

/** @returns a one-line description of the violation, or null */
function violation(seed: number): string | null {
	try {
		simulate(drawOptions(seed));
		return null;
	} catch (error) {
		return (error instanceof Error ? error.message : String(error)).split("\n")[0];
	}
}

const [from, to] = process.argv.slice(2).map(Number);
let caught: string | null = null;
for (let seed = from; seed <= to && caught === null; seed++) {
	caught = violation(seed);
	console.log(JSON.stringify({ count: seed, caught }));
}
