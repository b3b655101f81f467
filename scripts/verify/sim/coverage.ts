/**
 * Checks that the simulated world was rough enough. Each fault must have happened in each state of a node, and each
 * rare path of the core must have run. A gap is a failure, and so is an event that is listed as impossible but
 * happened.
 */

import { IMPOSSIBLE, whyImpossible } from "../../../sim/faults/impossible.ts";
import { STATES } from "../../../sim/faults/states.ts";
import { FAULTS } from "../../../sim/options/names.ts";
import type { Mark } from "./marks.ts";
import type { Totals } from "./totals.ts";

const NAME_WIDTH = 24;

export interface Coverage {
	readonly lines: readonly string[];
	/** What is missing, or happened against expectation; empty if there is no problem. */
	readonly gaps: readonly string[];
}

/** @param hasTrees true for runs with `--engines`. These must walk the paths of the LSM tree, and other runs all the rest */
export function coverage(totals: Totals, marks: readonly Mark[], hasTrees = false): Coverage {
	const table = matrixLines(totals);
	const walked = markLines(totals, marks, hasTrees);
	return { lines: [...table.lines, "", ...walked.lines], gaps: [...(hasTrees ? [] : table.gaps), ...walked.gaps] };
}

function matrixLines({ matrix }: Totals): Coverage {
	const gaps: string[] = [];
	const widths = STATES.map((state) => Math.max(7, ...state.split(" ").map((word) => word.length)));
	const lines = headings(widths);
	for (const fault of FAULTS) {
		let line = fault.padEnd(NAME_WIDTH) + String(matrix.total(fault)).padStart(9);
		if (matrix.total(fault) === 0) gaps.push(`${fault} never happened`);
		for (let i = 0; i < STATES.length; i++) {
			const cell = matrix.cell(fault, STATES[i]);
			const why = whyImpossible(fault, STATES[i]);
			line += (cell === 0 && why !== null ? "-" : String(cell)).padStart(widths[i] + 2);
			if (cell === 0 && why === null) gaps.push(`${fault} never struck in the state "${STATES[i]}"`);
			if (cell > 0 && why !== null)
				gaps.push(`${fault} struck in the state "${STATES[i]}", said to be impossible: ${why}`);
		}
		lines.push(line);
	}
	if (IMPOSSIBLE.length > 0) lines.push("", "- is impossible:");
	for (const { faults, reason, states } of IMPOSSIBLE)
		lines.push(`  ${faults.join(", ")} in ${states.map((state) => `"${state}"`).join(", ")}: ${reason}`);
	return { lines, gaps };
}

/** The names of the states, one word in each line. */
function headings(widths: readonly number[]): string[] {
	const words = STATES.map((state) => state.split(" "));
	const height = Math.max(...words.map((each) => each.length));
	return Array.from({ length: height }, (_, row) => {
		const first = row === height - 1 ? "fault".padEnd(NAME_WIDTH) + "in all".padStart(9) : " ".repeat(NAME_WIDTH + 9);
		return first + words.map((each, i) => (each[row + each.length - height] ?? "").padStart(widths[i] + 2)).join("");
	});
}

function markLines({ marks: hits }: Totals, marks: readonly Mark[], hasTrees: boolean): Coverage {
	const gaps: string[] = [];
	const lines: string[] = [];
	for (let i = 0; i < marks.length; i++) {
		const { file, line, words } = marks[i];
		const needsTree = file.includes("/lsm/") || words.includes("LSM tree");
		if (needsTree !== hasTrees) continue;
		lines.push(`${String(hits[i] ?? 0).padStart(12)}  ${words}  (${file}:${line})`);
		if ((hits[i] ?? 0) === 0) gaps.push(`never walked: ${words} (${file}:${line})`);
	}
	return { lines, gaps };
}
