/** Runs the programs of random-programs.ts on any engine, and prints digests of their results, side effects and errors. */
import { Digest, numbers } from "./operands.ts";

interface Sample {
	readonly x: unknown;
	readonly y: unknown;
	readonly late?: unknown;
	readonly row: ArrayLike<unknown>;
	readonly list: ArrayLike<unknown>;
}

interface RandomProgram {
	readonly seed: number;
	readonly classes: readonly (new (x: unknown, link?: Sample) => Sample)[];
	run(o: Sample, a: unknown, b: unknown): unknown;
}

export interface RandomModule {
	/** @param note what the programs call for a side effect */
	begin(note: (value: unknown) => unknown): void;
	/** @returns an object that a board has in flash */
	frozen(): Sample;
	programs(): readonly RandomProgram[];
}

const RUNS = 24;
/** Loops and calls multiply, so a run ends with an error after this many side effects. */
const NOTES_MAX = 200;

function runOnce({ begin, frozen }: RandomModule, { classes, run, seed }: RandomProgram, round: number): string {
	const values = [...numbers(), 3, 5, -7, 100, undefined, null, true];
	const value = (step: number) => values[(seed + round * step) % values.length];
	const last = round % 8 === 7 ? frozen() : undefined;
	const second = new classes[(round >> 2) % classes.length](value(5), last);
	const first = new classes[round % classes.length](value(11), round % 5 === 4 ? undefined : second);
	if (round % 12 === 11) Object.freeze(second);
	const digest = new Digest([first, second]);
	let notes = 0;
	begin((noted) => {
		if (++notes > NOTES_MAX) throw new RangeError("too many side effects");
		digest.add(noted);
		return noted;
	});
	let end = "=";
	try {
		digest.add(run(first, value(1), value(7)));
	} catch (error) {
		digest.add(error instanceof Error ? error.name : error);
		end = "!";
	}
	for (const { late, list, row, x, y } of [first, second]) {
		for (const field of [x, y, late, list.length]) digest.add(field);
		for (let i = 0; i < 6; i++) digest.add(row[i]).add(list[i]);
	}
	return `${end}${digest.take()}`;
}

/** Prints a line for each program. It has a digest for each run, behind `=` if the run returned and `!` if it threw. */
export function runPrograms(module: RandomModule, print: (line: string) => void): void {
	for (const program of module.programs()) {
		const digests = Array.from({ length: RUNS }, (_, round) => runOnce(module, program, round));
		print(`seed ${program.seed} gives ${digests.join(" ")}`);
	}
}
