/**
 * `npm run check -- power-cuts`: cuts the power at every program and erase in the lives of a journal, and again at every
 * operation of the boots that follow. Exit code 0 if every case ended well, or 1 with the command that repeats the case
 * that did not.
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { InvalidArgumentError } from "commander";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { Stopwatch } from "../../scripts/harness/stopwatch.ts";
import { type Bundle, bundle } from "../../scripts/verify/mutants/bundle.ts";
import { missing, type Range, readVersion, type Version } from "../../scripts/verify/sim/evidence.ts";

// The tools must not depend on tests when they are installed, so the tests are loaded only here. A bundle runs faster.
const tests = (await bundle(undefined, "power-cuts", 'export * from "./test/core/journal/cuts";')) as Bundle;
const { CutFailure, CutSums, caseNamed, cutLife, nameOf } = (await import(
	tests.path
)) as typeof import("../../test/core/journal/cuts.ts");
type Sums = InstanceType<typeof CutSums>;
type CutCase = NonNullable<ReturnType<typeof caseNamed>>;

const LIVES_MAX = 1_000_000;
/** Number of lives for one line of evidence. */
const LIVES_A_LINE = 10;
const EVIDENCE = join(import.meta.dirname, "../../build/evidence/power-cuts.jsonl");

interface Line extends Sums {
	readonly commit: string;
	readonly sources: string;
	readonly from: number;
	/** Included. */
	readonly to: number;
}

interface Options {
	readonly from: number;
	readonly to?: number;
	readonly resume?: number;
	readonly case?: CutCase;
	readonly evidence?: boolean;
	readonly json?: boolean;
}

function named(text: string): CutCase {
	const found = caseNamed(text);
	if (found === null) throw new InvalidArgumentError("A case looks like 7/123/prefix or 7/123/prefix/3/bits.");
	return found;
}

const program = npmCommand(
	"check -- power-cuts",
	"Cuts the power at every program and erase in the lives of a journal, and again at every operation of the next boot. A life has 10,000 to 60,000 cases.",
)
	.option("--from <n>", "the first life", integer(1, LIVES_MAX), 1)
	.option("--to <n>", "the last life (default: 9 after the first)", integer(1, LIVES_MAX))
	.option("--resume <to>", "run the lives from 1 to this one that have no evidence yet", integer(1, LIVES_MAX))
	.option("--case <name>", "run only this case: life/operation/cut, or life/operation/cut/operation/cut", named)
	.option("--evidence", `append a line to build/evidence/power-cuts.jsonl after each ${LIVES_A_LINE} lives`)
	.option("--json", "print only a line of JSON at the end, or for the failure")
	.parse();
const options = program.opts<Options>();
const { from, to = from + 9 } = options;
if (to < from) program.error(`error: there are no lives from ${from} to ${to}`);

const isEvidence = options.evidence === true || options.resume !== undefined;
// Read at the start, because the sources loaded now are the ones that run.
const version = isEvidence ? readVersion() : undefined;
if (version?.isDirty) {
	console.error(
		"The sources differ from the commit, so the result would be no evidence. Commit or stash your changes first.",
	);
	process.exit(2);
}

/** @returns the ranges with evidence for these sources */
function done(): Line[] {
	if (!existsSync(EVIDENCE)) return [];
	const lines = readFileSync(EVIDENCE, "utf8").split("\n");
	const read = lines.filter((line) => line !== "").map((line) => JSON.parse(line) as Line);
	return read.filter(({ sources }) => sources === version?.sources);
}

const all = new CutSums();

/** Appends a line for the lives since `before`. */
function keep({ commit, sources }: Version, range: Range, before: Sums): void {
	const sums = { ...all };
	for (const name of Object.keys(sums) as (keyof Sums)[]) sums[name] -= before[name];
	mkdirSync(dirname(EVIDENCE), { recursive: true });
	appendFileSync(EVIDENCE, `${JSON.stringify({ commit, sources, ...range, ...sums } satisfies Line)}\n`);
}

const say = options.json ? () => {} : console.log;
const watch = new Stopwatch();
try {
	if (options.case !== undefined) cutLife(options.case.life, all, options.case);
	else {
		const { resume } = options;
		const ranges =
			resume === undefined ? missing(from, to, [], LIVES_A_LINE) : missing(1, resume, done(), LIVES_A_LINE);
		for (const range of ranges) {
			const before = { ...all };
			for (let life = range.from; life <= range.to; life++) {
				cutLife(life, all);
				if (watch.isDue()) say(`  life ${life}: ${all.cases} cases, ${watch.rate(all.cases)}/s`);
			}
			if (version !== undefined) keep(version, range, before);
		}
	}
} catch (error) {
	if (!(error instanceof CutFailure)) throw error;
	const name = nameOf(error.failed);
	const command = `npm run check -- power-cuts --case ${name}`;
	if (options.json) console.log(JSON.stringify({ case: name, message: error.message, command }));
	else console.error(`FAILED ${error.message}\nagain: ${command}`);
	process.exit(1);
}
const { seconds } = watch;
if (options.json) console.log(JSON.stringify({ ...all, seconds }));
say(`${all.cases} cases of ${all.lives} lives ended well; in ${all.again} the power failed again in recovery`);
say(`the snapshot slots moved ${all.moves} times`);
say(`${seconds.toFixed(1)} s, ${watch.rate(all.cases)} cases/s`);
