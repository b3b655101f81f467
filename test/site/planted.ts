/**
 * A copy of the firmware that has many mistakes, each behind a switch. A copy for each mistake would have to be bundled, and
 * optimized by V8, again and again, which takes longer than its site.
 */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../../host/paths.ts";
import { applyEdits } from "../../scripts/verify/mutants/edit.ts";
import type { Edit } from "../../scripts/verify/mutants/mutant.ts";
import { readSources, Source, Sources } from "../../scripts/verify/mutants/sources.ts";
import type { Plan } from "./plan.ts";
import { type Outcome, type RunOptions, runSite } from "./run.ts";

/** The global variable with the index of the mistake that is switched on. */
const SWITCH = "plantedMistake";

/** @returns one edit for each piece of code, which chooses among that code and its replacements */
function switched(edits: readonly Edit[]): Edit[] {
	const byCode = new Map<string, Edit>();
	for (const [at, edit] of edits.entries()) {
		const { find, replace } = edit;
		const choice = byCode.getOrInsert(`${edit.in} ${find}`, { ...edit, replace: find });
		const text = find.endsWith(";")
			? `if (${SWITCH} === ${at}) { ${replace} } else { ${choice.replace} }`
			: `${SWITCH} === ${at} ? (${replace}) : (${choice.replace})`;
		Object.assign(choice, { replace: text });
	}
	return [...byCode.values()];
}

export class PlantedFirmware {
	readonly #root = mkdtempSync(join(tmpdir(), "balsa-mutant-"));
	readonly #edits: readonly Edit[];

	/** @param edits each changes an expression, or statements that declare nothing, within a function */
	constructor(edits: readonly Edit[]) {
		this.#edits = edits;
		for (const path of ["core", "application", "firmware", "platform", "package.json", "tsconfig.json"])
			cpSync(join(ROOT, path), join(this.#root, path), { recursive: true });
		// A replacement may use only names that occur in the sources, and only variables that exist.
		const { files } = readSources("core", "application", "firmware");
		Reflect.set(globalThis, SWITCH, -1);
		for (const [path, text] of applyEdits(switched(edits), new Sources([...files, new Source("", SWITCH)])))
			writeFileSync(join(this.#root, path), text);
	}

	/** Runs a site with one of the mistakes, or with none. */
	run(mistake: Edit | undefined, plan: Plan, options?: RunOptions): Promise<Outcome> {
		Reflect.set(globalThis, SWITCH, mistake ? this.#edits.indexOf(mistake) : -1);
		return runSite(plan, { ...options, sources: this.#root });
	}

	remove(): void {
		rmSync(this.#root, { recursive: true });
	}
}
