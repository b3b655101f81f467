/**
 * The `balsa` command as one file, `build/balsa/command.mjs`. Compiling its TypeScript takes six times as long as most
 * commands run, so this happens only after a source has changed. The gateway has a file of its own, because reading its
 * libraries takes longer than most commands, too.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const FOLDER = join(ROOT, "build", "balsa");
const BUNDLE = join(FOLDER, "command.mjs");
const GATEWAY = "gateway.mjs";
/** The bundle's sources, from the repository's root, each with the result of `stampOf` when the bundle was made. */
const SOURCES = join(FOLDER, "sources.json");

/** @returns the path of an up-to-date bundle. An installed package has only the bundle, without sources */
export async function commandBundle() {
	if (existsSync(join(ROOT, "core")) && !isCurrent()) await make();
	return BUNDLE;
}

function isCurrent() {
	try {
		const stamps = JSON.parse(readFileSync(SOURCES, "utf8"));
		for (const path of [BUNDLE, join(FOLDER, GATEWAY)]) statSync(path);
		return Object.entries(stamps).every(([path, stamp]) => stampOf(path) === stamp);
	} catch {
		return false;
	}
}

function stampOf(path) {
	const { mtimeMs, size } = statSync(ROOT + path);
	return `${mtimeMs} ${size}`;
}

async function make() {
	const { build } = await import("esbuild");
	const { beside } = await import("../build/beside.mjs");
	const { FOR_NODE } = await import("../build/for-node.mjs");
	const apart = {
		name: "apart",
		setup(builder) {
			builder.onResolve({ filter: /\/gateway\/gateway$/ }, ({ kind }) =>
				kind === "dynamic-import" ? { path: `./${GATEWAY}`, external: true } : undefined,
			);
		},
	};
	const { metafile, outputFiles } = await build({
		entryPoints: { command: join(ROOT, "scripts/cli/main.ts"), gateway: join(ROOT, "scripts/gateway/gateway.ts") },
		absWorkingDir: ROOT,
		outdir: FOLDER,
		outExtension: { ".js": ".mjs" },
		...FOR_NODE,
		write: false,
		metafile: true,
		// Node.js reads the whole file at each start.
		minifyWhitespace: true,
		lineLimit: 200,
		// Libraries in CommonJS call require.
		banner: { js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' },
		logLevel: "silent",
		plugins: [apart, beside(FOLDER)],
	});
	// Each start looks at each of these files, so one stands for all libraries.
	const sources = [
		"package-lock.json",
		...Object.keys(metafile.inputs).filter((path) => !path.includes("node_modules/")),
	];
	const stamps = Object.fromEntries(sources.map((path) => [path, stampOf(path)]));
	mkdirSync(dirname(BUNDLE), { recursive: true });
	// The sources are written last: a bundle without them is built again.
	for (const { path, text } of [...outputFiles, { path: SOURCES, text: JSON.stringify(stamps) }]) {
		// Two commands may write the same bundle at once, and neither may read half of it.
		writeFileSync(`${path}.${process.pid}`, text);
		renameSync(`${path}.${process.pid}`, path);
	}
}
