/**
 * `npm run check -- mutants`: measures how well the tests, the exploration and the simulator find mistakes that real
 * implementations shipped. Each mistake is put into the source while a program is bundled. Then the programs run until
 * one of them notices it.
 */
import { availableParallelism } from "node:os";
import { Command, InvalidArgumentError } from "commander";
import { Random } from "../../sim/random.ts";
import { checkCatalogue, MUTANTS } from "./mutants/catalogue.ts";
import { mutate } from "./mutants/edit.ts";
import { readKillers, writeKillers } from "./mutants/killers.ts";
import { type Mutant, MutantDrift } from "./mutants/mutant.ts";
import { printTable, type Row, summary } from "./mutants/report.ts";
import { Results, STAGES, type Stage } from "./mutants/results.ts";
import { Judge, SourceFails } from "./mutants/runner.ts";
import { TRANSLATOR_MUTANTS } from "./mutants/translator.ts";

interface Options {
	readonly only?: string[];
	readonly folder?: string;
	readonly budget: number;
	readonly sample?: number;
	readonly seeds: number;
	readonly stages: Stage[];
	readonly simulatorAlone: boolean;
	readonly jobs: number;
	readonly json: boolean;
	readonly list: boolean;
	readonly record: boolean;
	readonly translator: boolean;
}

function number(text: string): number {
	const value = Number(text);
	if (!(value > 0)) throw new InvalidArgumentError("a number above 0 is wanted");
	return value;
}

function stages(text: string): Stage[] {
	const names = text.split(",");
	const wrong = names.find((name) => !(STAGES as readonly string[]).includes(name));
	if (wrong !== undefined) throw new InvalidArgumentError(`no such stage: ${wrong}; there are ${STAGES.join(", ")}`);
	return names as Stage[];
}

function parse(): Options {
	const options = new Command("npm run check -- mutants")
		.description("Puts known mistakes into the source, and shows which test notices each one.")
		.option("--only <ids>", "only these mutants, or all of a pitfall: 15,17b", (text) => text.split(","))
		.option("--folder <path>", "only mutants that change a file in this folder: core/raft")
		.option("--budget <minutes>", "stop after this time, and list the mutants that are left", number, Infinity)
		.option("--sample <seed>", "shuffle the mutants, and finish each one that begins within the budget", number)
		.option("--seeds <count>", "largest number of simulator seeds for each mutant", number, 1000)
		.option("--stages <names>", `stages to run: ${STAGES.join(", ")}`, stages, [...STAGES])
		.option("--simulator-alone", "the same as --stages simulator", false)
		.option("--jobs <count>", "number of mutants at the same time", number, availableParallelism())
		.option("--json", "print the table as JSON", false)
		.option(
			"--translator",
			"the mutants of the translator to compact code, one at a time; --only takes a pattern of names",
			false,
		)
		.option("--record", "note the test that catches each mutant, so that it runs first from now on", false)
		.option("--list", "only print the catalogue", false)
		.parse()
		.opts<Options>();
	return options.translator ? { ...options, stages: ["tests"], simulatorAlone: false, jobs: 1 } : options;
}

function chosen({ only, folder, translator }: Options): Mutant[] {
	const isNamed = ({ id }: Mutant) => only?.some((name) => id === name || id.replace(/[a-z]$/, "") === name) ?? true;
	const isThere = (mutant: Mutant) =>
		folder === undefined || [...mutate(mutant).keys()].some((path) => path.startsWith(`${folder}/`));
	const found = translator
		? TRANSLATOR_MUTANTS.filter(({ name }) => new RegExp(only?.join(",") ?? "").test(name))
		: MUTANTS.filter((mutant) => isNamed(mutant) && isThere(mutant));
	if (found.length === 0) throw new MutantDrift(`no such mutant: ${[only, folder].flat().join(" ")}`);
	return found;
}

async function main(): Promise<number> {
	const options = parse();
	checkCatalogue();
	const mutants = chosen(options);
	if (options.list) {
		for (const { id, oracle, name, why } of mutants) console.log(`${id.padEnd(4)} ${oracle} ${name}: ${why}`);
		return 0;
	}
	const stages = options.simulatorAlone ? (["simulator"] as const) : options.stages;
	const deadlineMs = Date.now() + options.budget * 60_000;
	const killers = readKillers();
	const { sample, seeds } = options;
	const judge = new Judge({ stages, seeds, deadlineMs, finishes: sample !== undefined }, new Results(), killers);
	const rows: Row[] = [];
	const queue = sample === undefined ? [...mutants] : new Random(sample).shuffle([...mutants]);
	const work = async () => {
		for (let mutant = queue.shift(); mutant !== undefined; mutant = queue.shift()) {
			const outcome = await judge.judge(mutant);
			rows.push({ mutant, outcome });
			if (options.json) continue;
			const said = outcome.stage === undefined ? (outcome.isWhole ? "SURVIVES" : "left") : outcome.by;
			console.error(`${rows.length}/${mutants.length} ${mutant.id} ${mutant.name}: ${said}`);
		}
	};
	try {
		await Promise.all(Array.from({ length: options.jobs }, work));
	} finally {
		// After an error, only the mutants under way end.
		queue.length = 0;
	}
	if (options.record)
		writeKillers(
			killers,
			MUTANTS.map(({ id }) => id),
		);
	rows.sort((a, b) => mutants.indexOf(a.mutant) - mutants.indexOf(b.mutant));
	const sum = summary(rows);
	if (options.json) console.log(JSON.stringify({ rows, ...sum }, null, "\t"));
	else printTable(rows, sum);
	if (sample !== undefined && sum.survivors.length > 0)
		console.error(`Repeat it with: npm run check -- mutants --only ${sum.survivors} --stages ${stages}`);
	return sum.survivors.length === 0 ? 0 : 1;
}

try {
	process.exitCode = await main();
} catch (error) {
	if (!(error instanceof MutantDrift || error instanceof SourceFails)) throw error;
	console.error(error.message);
	process.exitCode = error instanceof MutantDrift ? 2 : 1;
}
