/** Runs the stages for a mutant until one of them notices it. */
import { rmSync } from "node:fs";
import type { Bundle } from "./bundle.ts";
import type { Killer } from "./killers.ts";
import type { Mutant } from "./mutant.ts";
import type { Found, Results, Stage, Verdict } from "./results.ts";
import { bundleTests, narrowed, runTests, runTestsInCopy, scenarios, type TestProgram, unitTests } from "./tests.ts";
import { bundleExploration, bundleSimulator, look } from "./worlds.ts";

/** Number of seeds after which the simulator's verdict is saved, so that an interrupted run continues from there. */
const SEEDS_A_STEP = 200;

/** The first is `npm run check -- riscv`, so the report shows which mistakes that check notices by itself. */
const TRANSLATOR_TESTS = ["test/processors", "test/host/build/translator"];

export interface Plan {
	readonly stages: readonly Stage[];
	/** Largest number of simulator seeds for each mutant. */
	readonly seeds: number;
	/** Time limit, on the clock of `Date.now()`. */
	readonly deadlineMs: number;
	/** A mutant that begins in time gets all its tests. A survivor needs them all, so a short limit would hide it. */
	readonly finishes?: boolean;
}

export interface Outcome {
	/** The stage that caught the mutant, or undefined. */
	readonly stage: Stage | undefined;
	/** A description of what noticed it. */
	readonly by: string;
	/** Number of simulator seeds that ran. */
	readonly seeds: number;
	/** False if the time ran out before all stages were done. */
	readonly isWhole: boolean;
}

/** A program fails for the source without any mutant, so it says nothing about one. */
export class SourceFails extends Error {}

export class Judge {
	private readonly plan: Plan;
	private readonly results: Results;
	private readonly killers: Map<string, Killer>;
	/** By the name of a program: its verdict on the source without any mutant. */
	private readonly clean = new Map<string, Promise<Found>>();

	/** @param killers by the id of their mutant; the judge adds those that it finds */
	constructor(plan: Plan, results: Results, killers: Map<string, Killer>) {
		this.plan = plan;
		this.results = results;
		this.killers = killers;
	}

	/** @throws SourceFails if what notices the mutant also fails without it */
	async judge(mutant: Mutant): Promise<Outcome> {
		const { deadlineMs, finishes, seeds: seedsMax, stages } = this.plan;
		const programs = [
			...stages.flatMap((stage) => this.lastKiller(stage, mutant)),
			...stages.flatMap((stage) => this.programs(stage, mutant)),
		];
		let seeds = 0;
		for (const program of programs) {
			const mayStop = !finishes || program === programs[0];
			if (mayStop && Date.now() > deadlineMs) return { stage: undefined, by: "", seeds, isWhole: false };
			const { stage, ask } = program;
			const { caught, count, killer } = await ask(mutant);
			if (stage === "simulator") seeds = count;
			if (caught === null) continue;
			// One run of all scenarios takes as long as the start of a few.
			await this.checkClean(stage === "scenarios" ? this.testing(stage, scenarios()) : program);
			if (killer !== undefined) this.killers.set(mutant.id, killer);
			return { stage, by: caught, seeds, isWhole: true };
		}
		return { stage: undefined, by: "", seeds, isWhole: !stages.includes("simulator") || seeds >= seedsMax };
	}

	/** @returns a program with only the test that caught the mutant last time, if that is of this stage */
	private lastKiller(stage: Stage, mutant: Mutant): Program[] {
		const killer = this.killers.get(mutant.id);
		const tests = testsOf(stage, mutant).find(({ name }) => name === killer?.program);
		if (killer === undefined || tests === undefined) return [];
		return [this.testing(stage, narrowed(tests, killer.title))];
	}

	private programs(stage: Stage, mutant: Mutant): Program[] {
		const { plan, results } = this;
		if ("path" in mutant.edits) return stage === "tests" ? TRANSLATOR_TESTS.map(testingInCopy) : [];
		if (stage === "simulator") return [{ stage, name: stage, ask: (asked) => askSimulator(asked, plan, results) }];
		if (stage === "exploration") return [{ stage, name: stage, ask: (asked) => askExploration(asked, results) }];
		return testsOf(stage, mutant).map((tests) => this.testing(stage, tests));
	}

	private testing(stage: Stage, tests: TestProgram): Program {
		const name = tests.only ?? tests.name;
		return { stage, name, ask: (asked) => askTests(asked, name, tests, this.results) };
	}

	/** Runs a program without a mutant, once. Programs that notice no mutant need no such run. */
	private async checkClean({ name, ask }: Program): Promise<void> {
		const verdict = this.clean.get(name) ?? ask(undefined);
		this.clean.set(name, verdict);
		const { caught } = await verdict;
		if (caught !== null) throw new SourceFails(`${name} fails for the source without any mutant: ${caught}`);
	}
}

interface Program {
	readonly stage: Stage;
	readonly name: string;
	/** @param mutant undefined for the unchanged source */
	readonly ask: (mutant: Mutant | undefined) => Promise<Found>;
}

function testsOf(stage: Stage, mutant: Mutant): TestProgram[] {
	if (stage === "scenarios") return [scenarios()];
	return stage === "tests" ? unitTests(mutant) : [];
}

function testingInCopy(name: string): Program {
	return { stage: "tests", name, ask: (asked) => runTestsInCopy(asked, name) };
}

const UNSEEN: Verdict = { fingerprint: "", caught: null, count: 0, seconds: 0 };

async function askExploration(mutant: Mutant | undefined, results: Results): Promise<Verdict> {
	const built = await bundleExploration(mutant);
	return built === undefined ? UNSEEN : ask(mutant, "exploration", built, results, () => look(built));
}

async function askTests(
	mutant: Mutant | undefined,
	name: string,
	program: TestProgram,
	results: Results,
): Promise<Verdict> {
	const built = await bundleTests(mutant, program);
	if (built === undefined) return UNSEEN;
	return ask(mutant, name, built, results, () => runTests(mutant, program, built));
}

/** Runs the program, unless its verdict is already known. */
async function ask(
	mutant: Mutant | undefined,
	part: string,
	built: Bundle,
	results: Results,
	question: () => Promise<Found>,
): Promise<Verdict> {
	const id = mutant?.id ?? "none";
	const known = results.get(id, part, built.fingerprint);
	const started = Date.now();
	const found = known ?? (await question());
	// The bundles of all mutants would take a gigabyte.
	rmSync(built.path);
	if (known !== undefined) return known;
	const verdict = { fingerprint: built.fingerprint, ...found, seconds: (Date.now() - started) / 1000 };
	// A failure of the unchanged source may be an accident of the machine, so the program runs again.
	if (mutant !== undefined || found.caught === null) results.set(id, part, verdict);
	return verdict;
}

async function askSimulator(mutant: Mutant | undefined, plan: Plan, results: Results): Promise<Verdict> {
	const built = await bundleSimulator(mutant);
	if (built === undefined) return UNSEEN;
	const most = mutant === undefined ? Math.min(plan.seeds, SEEDS_A_STEP) : plan.seeds;
	const id = mutant?.id ?? "none";
	const { fingerprint } = built;
	let verdict = results.get(id, "simulator", fingerprint) ?? { ...UNSEEN, fingerprint };
	while (verdict.caught === null && verdict.count < most && Date.now() < plan.deadlineMs) {
		const started = Date.now();
		const from = verdict.count + 1;
		const found = await look(built, from, Math.min(most, verdict.count + SEEDS_A_STEP));
		verdict = { fingerprint, ...found, seconds: verdict.seconds + (Date.now() - started) / 1000 };
		if (mutant !== undefined || found.caught === null) results.set(id, "simulator", verdict);
	}
	// A later seed than the requested ones caught the mutant, so it does not count.
	if (verdict.caught !== null && verdict.count > most) return { ...verdict, caught: null, count: most };
	return verdict;
}
