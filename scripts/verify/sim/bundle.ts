/** Bundles the simulator into one file for the processes that run it, and makes the core's marks count. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { build, type Plugin } from "esbuild";
import { ROOT } from "../../../host/paths.ts";
import { countMarks, type Mark, readMarks } from "./marks.ts";

export interface Bundle {
	readonly path: string;
	/** Marks by number, as the bundle counts them. */
	readonly marks: readonly Mark[];
}

function sources(marks: readonly Mark[], changed: ReadonlyMap<string, string>): Plugin {
	return {
		name: "sources",
		setup(builder) {
			builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
				const file = relative(ROOT, path).split(sep).join("/");
				const source = changed.get(file) ?? readFileSync(path, "utf8");
				return { contents: file.startsWith("core/") ? countMarks(file, source, marks) : source, loader: "ts" };
			});
		},
	};
}

/**
 * The file is named by a hash of its contents, so a change of the sources does not disturb a command that runs for
 * hours.
 * @param changed texts that replace files, by their paths from the repository's root: mistakes that a test makes
 * @throws Error if a source does not compile, or has a misplaced mark
 */
export async function bundleSimulator(changed: ReadonlyMap<string, string> = new Map()): Promise<Bundle> {
	const marks = readMarks();
	const result = await build({
		entryPoints: [join(ROOT, "scripts/verify/sim/worker.ts")],
		absWorkingDir: ROOT,
		bundle: true,
		write: false,
		format: "esm",
		platform: "node",
		target: "node26",
		sourcemap: "inline",
		logLevel: "silent",
		plugins: [sources(marks, changed)],
	});
	const [{ text }] = result.outputFiles;
	const name = createHash("sha256").update(text).digest("hex").slice(0, 16);
	const folder = join(ROOT, "build/sim");
	const path = join(folder, `${name}.mjs`);
	if (!existsSync(path)) {
		mkdirSync(folder, { recursive: true });
		// Two commands may write the same file at once, and neither may read half of it.
		writeFileSync(`${path}.${process.pid}`, text);
		renameSync(`${path}.${process.pid}`, path);
	}
	return { path, marks };
}
