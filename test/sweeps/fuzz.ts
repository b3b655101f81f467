/**
 * `npm run check -- fuzz`: gives nearly valid bytes to every decoder of the core. Exit code 0 if all checks passed, or 1 with
 * the seed that repeats the failure.
 *
 * Each million of inputs has its own seed, so that any part can be repeated.
 */
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { Stopwatch } from "../../scripts/harness/stopwatch.ts";
import { SEALED_TARGETS, TARGETS } from "../core/fuzz/targets.ts";

const RANGE = 1_000_000;
const SHARES = 1000;

interface Options {
	inputs: number;
	seed: number;
	sealed?: boolean;
}

/** Inputs by target. */
const totals = new Map<string, { accepted: number; refused: number }>();

/** Adds the result of one seed. Throws an error with the target's name. */
function runRange(seed: number, inputs: number): void {
	for (const { name, run, share } of options.sealed ? SEALED_TARGETS : TARGETS)
		try {
			const { accepted, refused } = run(Math.ceil((inputs * share) / SHARES), seed);
			const total = totals.getOrInsert(name, { accepted: 0, refused: 0 });
			total.accepted += accepted;
			total.refused += refused;
		} catch (error) {
			throw new Error(`${name}, seed ${seed}`, { cause: error });
		}
}

function why(error: unknown): string {
	if (!(error instanceof Error)) return String(error);
	return error.cause === undefined ? error.message : `${error.message}: ${why(error.cause)}`;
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
	.parse();

const options = program.opts<Options>();
const watch = new Stopwatch();
try {
	for (let done = 0; done < options.inputs; done += RANGE) {
		if (watch.isDue()) console.log(`  ${done} of ${options.inputs} inputs, ${watch.rate(done)} inputs/s`);
		runRange(options.seed + done / RANGE, Math.min(RANGE, options.inputs - done));
	}
} catch (error) {
	console.error(`FAILED ${why(error)}`);
	process.exit(1);
}
for (const [name, { accepted, refused }] of totals)
	console.log(`${name}: ${accepted + refused} inputs, ${accepted} accepted`);
console.log(
	`${options.inputs} inputs, no failure; ${watch.seconds.toFixed(1)} s, ${watch.rate(options.inputs)} inputs/s`,
);
