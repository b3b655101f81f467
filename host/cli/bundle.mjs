/**
 * The `balsa` command as one file, `build/balsa/command.cjs`. Compiling its TypeScript takes six times as long as most
 * commands run, so this happens only after a source has changed. The gateway, the bridge to MQTT and the launcher have
 * files of their own, because reading them takes longer than most commands, too.
 */
import { createRequire, enableCompileCache } from "node:module";
import { USER_CACHE } from "../user-folders.mjs";

const require = createRequire(import.meta.url);
// An import would also load every part of these modules that Node.js otherwise loads on demand.
const { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } = require("node:fs");
const { join } = require("node:path");

const ROOT = join(import.meta.dirname, "../../");
const FOLDER = join(ROOT, "build", "balsa");
const BUNDLE = join(FOLDER, "command.cjs");
const MAIN = join(ROOT, "host/cli/main.ts");
/** The parts that the command loads on demand. Each has the name of its source. */
const APART = {
	bridge: "host/mqtt/bridge.ts",
	gateway: "host/gateway/gateway.ts",
	launcher: "host/launcher/launcher.ts",
};
/** They build the firmware: esbuild is a native program, and Babel would make each bundling slower. */
export const NOT_BUNDLED = ["@babel/parser", "@babel/types", "esbuild"];
/** The bundle's sources, from the repository's root, each with the result of `stampOf` when the bundle was made. */
const SOURCES = join(FOLDER, "sources.json");
/** What else decides the bundle. Each start looks at each file, so the lock file stands for all libraries. */
const MAKERS = ["package-lock.json", "host/build/for-node.mjs", "host/cli/bundle.mjs"];

/** @returns the exports of main.ts, from an up-to-date bundle. An installed package has only the bundle, without sources */
export async function loadCommand() {
	const hasSources = existsSync(MAIN);
	if (hasSources && !isCurrent()) await make();
	// Compiling the bundle would take longer than most commands.
	enableCompileCache(join(hasSources ? join(ROOT, "build") : USER_CACHE, "compile-cache"));
	return require(BUNDLE);
}

function isCurrent() {
	try {
		const stamps = JSON.parse(readFileSync(SOURCES, "utf8"));
		for (const name of ["command", ...Object.keys(APART)]) statSync(join(FOLDER, `${name}.cjs`));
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
	const { build, transformSync } = await import("esbuild");
	const { beside, FOR_NODE, withConstants } = await import("../build/for-node.mjs");
	const apart = {
		name: "apart",
		setup(builder) {
			for (const name of Object.keys(APART))
				builder.onResolve({ filter: new RegExp(`/${name}\\.ts$`) }, ({ kind }) =>
					kind === "dynamic-import" ? { path: `./${name}.cjs`, external: true } : undefined,
				);
		},
	};
	const { metafile, outputFiles } = await build({
		entryPoints: { command: MAIN, ...APART },
		external: NOT_BUNDLED,
		// A bundler cannot follow the imports of that package's main file.
		alias: { "jsonc-parser": "jsonc-parser/lib/esm/main.js" },
		absWorkingDir: ROOT,
		outdir: FOLDER,
		outExtension: { ".js": ".cjs" },
		...FOR_NODE,
		format: "cjs",
		supported: { "dynamic-import": false },
		// What the sources had as ES modules.
		banner: { js: '"use strict"; const __url = require("node:url").pathToFileURL(__dirname + "/").href;' },
		define: {
			"import.meta.dirname": "__dirname",
			"import.meta.filename": "__dirname",
			"import.meta.main": "false",
			"import.meta.url": "__url",
		},
		write: false,
		metafile: true,
		logLevel: "silent",
		plugins: [apart, beside(FOLDER)],
	});
	const sources = [...MAKERS, ...Object.keys(metafile.inputs).filter((path) => !path.includes("node_modules/"))];
	const stamps = Object.fromEntries(sources.map((path) => [path, stampOf(path)]));
	// Node.js reads the whole file at each start.
	const finish = (text) => transformSync(withConstants(text), { minifyWhitespace: true, lineLimit: 200 }).code;
	const files = new Map(outputFiles.map(({ path, text }) => [path, finish(text)]));
	// The sources are written last: a bundle without them is built again.
	files.set(SOURCES, JSON.stringify(stamps));
	mkdirSync(FOLDER, { recursive: true });
	for (const [path, content] of files) {
		// Two commands may write the same bundle at once, and neither may read half of it.
		writeFileSync(`${path}.${process.pid}`, content);
		renameSync(`${path}.${process.pid}`, path);
	}
}
