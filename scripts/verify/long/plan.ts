/** Works out the source of each long check, and from it the check's hash and seeds. */
import { buildSync } from "esbuild";
import { seedOf, sourceHash } from "../source-hash";
import type { LongCheck } from "./table";

/** Keeps the seeds of the large run apart from those of the short one. */
const LARGE_SEED_OFFSET = 100_000;

export interface Planned extends Omit<LongCheck, "command"> {
	/** With the seeds of this source. */
	readonly command: string;
	readonly hash: string;
	/** The name, followed by a number if this is a portion of the large run. */
	readonly title: string;
	/** If this is a portion, the commands of all portions of its check. */
	readonly portions?: readonly string[];
}

/** @returns the checks, whose sources now include what they import */
export function plan(checks: readonly LongCheck[], root: string): Planned[] {
	const programs = checks.flatMap(({ sources }) => sources.filter((path) => /\.(ts|mjs)$/.test(path)));
	const { inputs } = buildSync({
		entryPoints: [...new Set(programs)],
		absWorkingDir: root,
		bundle: true,
		// Only the list of imports is used, and this prints each module once.
		splitting: true,
		format: "esm",
		platform: "node",
		packages: "external",
		outdir: "build",
		write: false,
		metafile: true,
		logLevel: "silent",
	}).metafile;
	return checks.map((check) => {
		const found = new Set(check.sources);
		// The loop also visits what it adds.
		for (const file of found)
			for (const { external, path } of inputs[file]?.imports ?? []) if (!external) found.add(path);
		const sources = [...found];
		const hash = sourceHash(sources, root);
		return { ...check, sources, hash, title: check.name, command: check.command(seedOf(hash)) };
	});
}

/** @returns the portions of the check's large run, if it has one */
export function portionsOf(check: Planned): Planned[] {
	if (check.large === undefined) return [];
	const { command, minutes, portions: length, seeds } = check.large;
	const first = seedOf(check.hash) + LARGE_SEED_OFFSET;
	const portions = Array.from({ length }, (_, at) => command(first + at * seeds, seeds));
	return portions.map((line, at) => ({ ...check, title: `${check.name}.${at + 1}`, command: line, minutes, portions }));
}
