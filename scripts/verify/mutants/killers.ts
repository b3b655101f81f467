/**
 * The test that caught each mutant last time. It runs first, which saves most of a run's time. It is only a hint: if it
 * is gone or passes, all tests run.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const FILE = join(import.meta.dirname, "killers.tsv");

export interface Killer {
	/** Name of the program that has the test. */
	readonly program: string;
	/** Title of the test, behind those of its suites. */
	readonly title: string;
}

/** @returns the killers by the id of their mutant */
export function readKillers(): Map<string, Killer> {
	const lines = readFileSync(FILE, "utf8").split("\n").filter(Boolean);
	return new Map(lines.map((line) => line.split("\t")).map(([id, program, title]) => [id, { program, title }]));
}

/** @param ids of all mutants: the file has their order, and loses the lines of others */
export function writeKillers(killers: ReadonlyMap<string, Killer>, ids: readonly string[]): void {
	const lines = ids.map((id) => {
		const killer = killers.get(id);
		return killer === undefined ? "" : `${id}\t${killer.program}\t${killer.title}\n`;
	});
	writeFileSync(FILE, lines.join(""));
}
