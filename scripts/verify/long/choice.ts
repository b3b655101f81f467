/** Chooses the long checks that a command line asks for. */
import { readResults, versionOf } from "./record.ts";
import { LARGE_ROWS, type LongCheck, ROWS, UNLISTED } from "./table.ts";

const CHECKS = [...Object.values(ROWS).flat(), ...UNLISTED];
export const NAMES = [...new Set([...Object.keys(ROWS), ...CHECKS.map(({ name }) => name)])];

/** @returns the checks of a row, or the one check of that name */
function checksOf(name: string, isLarge: boolean): readonly LongCheck[] {
	return isLarge ? LARGE_ROWS[name] : (ROWS[name] ?? CHECKS.filter((check) => check.name === name));
}

/** @returns the checks of each name, or of each row if there are no names */
export function choose(names: readonly string[], isLarge: boolean): [string, readonly LongCheck[]][] {
	if (names.length === 0) return Object.entries(isLarge ? LARGE_ROWS : ROWS);
	return names.map((name) => [name, checksOf(name, isLarge)]);
}

/** @returns the checks that have not passed since the last release. No edit makes a pass stale. */
export function openOf(checks: readonly LongCheck[], root: string): LongCheck[] {
	const results = readResults(root);
	const version = versionOf(root);
	return checks.filter(({ name }) => results[name]?.state !== "passed" || results[name].version !== version);
}

/** @returns the open checks, and also those that are named. A named large run is completed before it begins again. */
export function dueOf(names: readonly string[], isLarge: boolean, root: string): LongCheck[] {
	const due = choose(names, isLarge).flatMap(([, checks]) => {
		const open = openOf(checks, root);
		return names.length === 0 || (isLarge && open.length > 0) ? open : checks;
	});
	return [...new Set(due)];
}
