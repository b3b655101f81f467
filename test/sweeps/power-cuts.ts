/**
 * `npm run check -- power-cuts`: cuts the power at every program and erase in the lives of a journal, and again at every
 * operation of the boots that follow. Exit code 0 if every case ended well, or 1 with the command that repeats the case
 * that did not.
 */
import { InvalidArgumentError } from "commander";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { Stopwatch } from "../../scripts/harness/stopwatch.ts";
import { type Bundle, bundle } from "../../scripts/verify/mutants/bundle.ts";

// The tools must not depend on tests when they are installed, so the tests are loaded only here. A bundle runs faster.
const tests = (await bundle(undefined, "power-cuts", 'export * from "./test/core/journal/cuts";')) as Bundle;
const { CutFailure, CutSums, caseNamed, cutLife, nameOf } = (await import(
	tests.path
)) as typeof import("../../test/core/journal/cuts.ts");
type CutCase = NonNullable<ReturnType<typeof caseNamed>>;

const LIVES_MAX = 1_000_000;

interface Options {
	readonly from: number;
	readonly to?: number;
	readonly case?: CutCase;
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
	.option("--case <name>", "run only this case: life/operation/cut, or life/operation/cut/operation/cut", named)
	.option("--json", "print only a line of JSON at the end, or for the failure")
	.parse();
const options = program.opts<Options>();
const { from, to = from + 9 } = options;
if (to < from) program.error(`error: there are no lives from ${from} to ${to}`);

const all = new CutSums();
const say = options.json ? () => {} : console.log;
const watch = new Stopwatch();
try {
	if (options.case !== undefined) cutLife(options.case.life, all, options.case);
	else
		for (let life = from; life <= to; life++) {
			cutLife(life, all);
			if (watch.isDue()) say(`  life ${life}: ${all.cases} cases, ${watch.rate(all.cases)}/s`);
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
