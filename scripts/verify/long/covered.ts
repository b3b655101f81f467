/** Reads from the output of a check how much it has covered. */
import { stripVTControlCharacters } from "node:util";

/** Amounts by their unit, such as `{ seeds: 400 }`. */
export type Covered = Readonly<Record<string, number>>;

/** Finds the numbers in an output that add up to one amount. */
type Reader = (output: string) => number[];
/** A reader for each unit. The first one gives the size of the run. */
export type Readers = Readonly<Record<string, Reader>>;

const HOURS_PER_UNIT = { s: 1 / 3600, minutes: 1 / 60, hours: 1, days: 24, years: 365 * 24 };

/** @param pattern a regular expression, in which # stands for the number */
export function each(pattern: string, factor = 1): Reader {
	const expression = new RegExp(pattern.replace("#", "(\\d+(?:[,.]\\d+)*)"), "gm");
	return (output) => Array.from(output.matchAll(expression), ([, text]) => factor * Number(text.replaceAll(",", "")));
}

function lines(expression: RegExp): Reader {
	return (output) => Array.from(output.matchAll(expression), () => 1);
}

const seeds = each("\\d of # seeds have failed");
const writes = each("# writes? acknowledged");
const mutants = each("^# of \\d+ caught$");
/** A test may print the summary of another run of Mocha, so only the last summary counts. */
const tests: Reader = (output) => each("^ +# passing")(output).slice(-1);
const siteHours: Reader = (output) =>
	Object.entries(HOURS_PER_UNIT).flatMap(([unit, hours]) => each(`, in # ${unit} of simulated time`, hours)(output));

const READERS: Readonly<Record<string, Readers>> = {
	adoptions: { seeds: each("^# passed, \\d+ failed") },
	attack: { datagrams: each("# datagrams of \\d+ kinds: none was obeyed") },
	bugs: { programs: lines(/\| passes \|$/gm) },
	chaos: { "rounds of power cuts": each("# rounds: \\d+ leaders"), writes },
	explore: { states: each("# states, all of them"), scopes: lines(/ states, all of them/g) },
	fuzz: { inputs: each("^# inputs, no failure") },
	histories: { histories: each("^# histories, ") },
	machines: { seeds },
	moddable: { builds: each("^# cases: ") },
	mutants: { mutants },
	oracle: { commands: each("^# commands: .* agree") },
	page: { tests },
	"power-cuts": { "power cuts": each("^# cases of \\d+ lives"), "lives of a journal": each("of # lives ended well") },
	pumps: { seeds },
	releases: { tests },
	retries: { retries: each('"retries":#'), writes: each('"writes":#') },
	rolling: { writes },
	router: { seeds },
	sim: {
		seeds: each("^# runs of \\S+ simulated hours"),
		"simulated hours": each("runs of # simulated hours"),
		crashes: each("entries committed, # crashes"),
	},
	"sim-xs": { runs: each("^# runs equal those of Node") },
	site: { sites: seeds, "simulated hours": siteHours },
	"site-comparison": { nights: each("\\d of # nights are clearly worse") },
	soak: { "minutes of faults": each("# hours, seed ", 60), faults: each("# × "), writes },
	takeover: { seeds, "starts of a job": each("jobs have started # times") },
	"translator-mutants": { mutants },
	updates: { updates: each("# updates?, \\d+ bad image"), "power cuts": each("bad images?, # power cut"), writes },
	xtensa: { tests },
};

/** @param words a command, without `npm run` or `npm run check --` */
export function readersOf(words: string): Readers {
	const [program] = words.split(" ");
	if (program in READERS) return READERS[program];
	throw new Error(`Nothing reads what "${program}" has covered. Add it to scripts/verify/long/covered.ts.`);
}

/** @returns the amounts, and the units that the output lacks. A size of 0 counts as lacking. */
export function readCovered(readers: Readers, output: string): { covered: Covered; lacking: string[] } {
	const text = stripVTControlCharacters(output);
	const units = Object.keys(readers);
	const covered = sumOf(units.flatMap((unit) => readers[unit](text).map((amount) => ({ [unit]: amount }))));
	return { covered, lacking: units.filter((unit, at) => !(unit in covered) || (at === 0 && covered[unit] === 0)) };
}

function sumOf(all: readonly Covered[]): Covered {
	const sums: Record<string, number> = {};
	for (const [unit, amount] of all.flatMap(Object.entries)) sums[unit] = (sums[unit] ?? 0) + amount;
	return sums;
}

export function inWords(covered: Covered): string {
	// Checks print their hours rounded, so a sum has no more than two good digits.
	const format = (unit: string) => (unit.endsWith("hours") ? { maximumSignificantDigits: 2 } : {});
	return Object.entries(covered)
		.map(([unit, amount]) => `${amount.toLocaleString("en-US", format(unit))} ${unit}`)
		.join(", ");
}
