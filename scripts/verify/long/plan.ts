/** Works out the source of each long check, and from it the check's hash and seeds. */
import { buildSync } from "esbuild";
import { seedOf, sourceHash } from "../source-hash";
import type { LongCheck } from "./table";

export interface Planned extends Omit<LongCheck, "command"> {
	/** With the seeds of this source. */
	readonly command: string;
	readonly hash: string;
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
		return { ...check, sources, hash, command: check.command(seedOf(hash)) };
	});
}
