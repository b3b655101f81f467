/**
 * `npm run check -- fuzz`: gives nearly valid bytes to every decoder of the core. Exit code 0 if all checks passed, or 1 with
 * the seed that repeats the failure.
 *
 * Each million of inputs has its own seed, so that any part can be repeated.
 */
import { appendFileSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { crc32c } from "../../core/bytes.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { Stopwatch } from "../../scripts/harness/stopwatch.ts";
import { readVersion, type Version } from "../../scripts/verify/sim/evidence.ts";

/** The tools must not depend on tests when they are installed, so the tests are loaded only here at run time. */
const TESTS = "../../test/core/fuzz/targets";
const { SEALED_TARGETS, TARGETS } = (await import(TESTS)) as typeof import("../../test/core/fuzz/targets.ts");

const RANGE = 1_000_000;
const EVIDENCE = join(import.meta.dirname, "../../build/evidence/fuzz.jsonl");
/** Number of ranges for one line of evidence. */
const RANGES_A_LINE = 10;
const SHARES = 1000;

interface Options {
	inputs: number;
	seed: number;
	json?: boolean;
	evidence?: boolean;
	sealed?: boolean;
}

/** The result of some ranges. */
interface Line {
	/** First and last seed of the ranges, and the number of their inputs. */
	from: number;
	to: number;
	inputs: number;
	/** Results by target. */
	accepted: { [target: string]: number };
	refused: { [target: string]: number };
	/** Digest of every answer to every input, in order. */
	digest: number;
}

function blank(seed: number): Line {
	return { from: seed, to: seed, inputs: 0, accepted: {}, refused: {}, digest: 0 };
}

/** Adds the result of one seed. Throws an error with the target's name. */
function runRange(line: Line, seed: number, inputs: number): void {
	const digests = new Uint32Array(targets.length);
	for (const [at, { name, run, share }] of targets.entries()) {
		const count = Math.ceil((inputs * share) / SHARES);
		try {
			const { accepted, refused, digest } = run(count, seed);
			line.accepted[name] = (line.accepted[name] ?? 0) + accepted;
			line.refused[name] = (line.refused[name] ?? 0) + refused;
			line.inputs += count;
			digests[at] = digest;
		} catch (error) {
			throw new Error(`${name}, seed ${seed}`, { cause: error });
		}
	}
	line.to = seed;
	line.digest = crc32c(line.digest, new Uint8Array(digests.buffer), 0, digests.byteLength);
}

function why(error: unknown): string {
	if (!(error instanceof Error)) return String(error);
	return error.cause === undefined ? error.message : `${error.message}: ${why(error.cause)}`;
}

function keep(line: Line, { commit, sources }: Version): void {
	mkdirSync(dirname(EVIDENCE), { recursive: true });
	appendFileSync(EVIDENCE, `${JSON.stringify({ commit, sources, ...line })}\n`);
}

const program = npmCommand(
	"check -- fuzz",
	"Gives random and mutated bytes to every decoder. A decoder must throw nothing, read no byte outside its input, and accept only the canonical encoding.",
)
	.option("--inputs <n>", "total number of inputs", integer(SHARES, 1_000_000_000_000), RANGE)
	.option(
		"--seed <n>",
		"seed of the first million inputs; each further million has the next seed",
		integer(0, 0xffffffff),
		0,
	)
	.option("--sealed", "give a node that has a key forged datagrams instead; it must obey none")
	.option("--json", "print only a line of JSON at the end")
	.option("--evidence", "append the result to build/evidence/fuzz.jsonl; needs sources without uncommitted changes")
	.parse();

const options = program.opts<Options>();
const targets = options.sealed ? SEALED_TARGETS : TARGETS;
// Checked at the start, because the sources loaded now are the ones that run.
const version = options.evidence ? readVersion() : undefined;
if (version?.isDirty) {
	console.error(
		"The sources differ from the commit, so the result would be no evidence. Commit or stash your changes first.",
	);
	process.exit(2);
}
const say = options.json ? () => {} : console.log;
const watch = new Stopwatch();
let inputs = 0;
let line = blank(options.seed);
const lines: Line[] = [line];
try {
	const ranges = Math.ceil(options.inputs / RANGE);
	for (let range = 0; range < ranges; range++) {
		if (range > 0 && range % RANGES_A_LINE === 0) {
			line = blank(options.seed + range);
			lines.push(line);
		}
		const wanted = Math.min(RANGE, options.inputs - range * RANGE);
		runRange(line, options.seed + range, wanted);
		inputs += wanted;
		const isWhole = range === ranges - 1 || (range + 1) % RANGES_A_LINE === 0;
		if (version !== undefined && isWhole) keep(line, version);
		if (watch.isDue()) say(`  ${inputs} of ${options.inputs} inputs, ${watch.rate(inputs)} inputs/s`);
	}
} catch (error) {
	console.error(`FAILED ${why(error)}`);
	process.exit(1);
}
const { seconds } = watch;
if (options.json) console.log(JSON.stringify({ inputs, seconds, lines }));
for (const { name } of targets) {
	let accepted = 0;
	let refused = 0;
	for (const one of lines) {
		accepted += one.accepted[name];
		refused += one.refused[name];
	}
	say(`${name}: ${accepted + refused} inputs, ${accepted} accepted`);
}
say(`${inputs} inputs, no failure; ${seconds.toFixed(1)} s, ${Math.round(inputs / seconds)} inputs/s`);
