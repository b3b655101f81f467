/** Stores each stage's verdict on each mutant in a file, so that the next run continues where the last one ended. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Killer } from "./killers.ts";
import { ROOT } from "./mutant.ts";

/** The stages that may notice a mutant, the fastest first. */
export const STAGES = ["scenarios", "tests", "exploration", "simulator"] as const;
export type Stage = (typeof STAGES)[number];

export interface Found {
	/** A description of what noticed the mutant; null if nothing did. */
	readonly caught: string | null;
	/** Simulator: number of seeds, including the one that caught the mutant. Exploration: number of states. */
	readonly count: number;
	/** The test that failed, if one did. */
	readonly killer?: Killer;
}

export interface Verdict extends Found {
	/** Fingerprint of the program that ran; for another program the verdict is void. */
	readonly fingerprint: string;
	readonly seconds: number;
}

export class Results {
	private readonly verdicts: { [key: string]: Verdict };
	private readonly file: string;

	constructor(file = join(ROOT, "build/mutants/results.json")) {
		this.file = file;
		this.verdicts = read(file);
	}

	/** @param part a program of the stage @returns undefined if there is no verdict on exactly this program */
	get(id: string, part: string, fingerprint: string): Verdict | undefined {
		const found = this.verdicts[`${id} ${part}`];
		return found?.fingerprint === fingerprint ? found : undefined;
	}

	set(id: string, part: string, verdict: Verdict): void {
		this.verdicts[`${id} ${part}`] = verdict;
		mkdirSync(dirname(this.file), { recursive: true });
		// A rename is a single step: an interrupted run leaves the old file or the new one.
		const draft = `${this.file}.${process.pid}`;
		writeFileSync(draft, `${JSON.stringify(this.verdicts, null, "\t")}\n`);
		renameSync(draft, this.file);
	}
}

function read(file: string): { [key: string]: Verdict } {
	try {
		return JSON.parse(readFileSync(file, "utf8"));
	} catch {
		return {};
	}
}
