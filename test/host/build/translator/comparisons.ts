/**
 * Programs for the compact code, each with the lines that it prints in V8. They run on any target, for example:
 *
 *   const { expected, program } = await randomComparison();
 *   assertLines(await program.run("riscv", TRANSLATED), expected);
 */
import { pathToFileURL } from "node:url";
import { allCases, FORMS, moduleOf, PICKS } from "./cases.ts";
import { runCases } from "./operands.ts";
import { TestProgram } from "./programs.ts";
import { randomModule } from "./random-programs.ts";
import { runPrograms } from "./random-runs.ts";

export interface Comparison {
	readonly program: TestProgram;
	readonly expected: readonly string[];
}

export const FIRST_SEED = Number(process.env["FIRST_SEED"] ?? 1);
export const PROGRAMS = Number(process.env["PROGRAMS"] ?? 30);

const RUNNERS = { runCases, runPrograms };
const RANDOM_FUNCTIONS = 150;
let imports = 0;

async function compare(name: string, subject: string, runner: keyof typeof RUNNERS): Promise<Comparison> {
	const program = new TestProgram(name, subject, `${runner}(subject, board.print)`);
	const expected: string[] = [];
	// Without the query, Node would return an earlier subject with the same path.
	RUNNERS[runner](await import(`${pathToFileURL(program.subject)}?${imports++}`), (line) => expected.push(line));
	return { program, expected };
}

/** Each operator and form of cases.ts, with each pair of the operands of operands.ts. */
export const operatorComparison = (): Promise<Comparison> =>
	compare("natives", PICKS + moduleOf([...allCases(RANDOM_FUNCTIONS), ...FORMS]), "runCases");

/** Random programs with consecutive seeds. Each prints one line, which begins with its seed. */
export const randomComparison = (): Promise<Comparison> =>
	compare("random", randomModule(FIRST_SEED, PROGRAMS), "runPrograms");
