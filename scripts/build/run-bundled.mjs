/**
 * Runs a TypeScript program from a bundle, which is made again only after a source has changed:
 *
 *   node scripts/build/run-bundled.mjs PROGRAM.ts [ARGUMENT...]
 *
 * Node.js compiles each file alone, so it cannot put the value of an imported constant in its place.
 */
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";

const ROOT = join(import.meta.dirname, "../..");
const FOLDER = join(ROOT, "build/bundles");
/** What decides a bundle besides its sources. */
const MAKERS = ["package-lock.json", "host/build/for-node.mjs", "scripts/build/run-bundled.mjs"];
/** Begins a bundle's last line, which has its sources, each with the result of `stampOf`. */
const SOURCES = "\n// ";

function stampOf(path) {
	const { mtimeMs, size } = statSync(resolve(ROOT, path));
	return `${mtimeMs} ${size}`;
}

function isCurrent(bundle) {
	try {
		const text = readFileSync(bundle, "utf8");
		const stamps = JSON.parse(text.slice(text.lastIndexOf(SOURCES) + SOURCES.length));
		return Object.entries(stamps).every(([path, stamp]) => stampOf(path) === stamp);
	} catch {
		return false;
	}
}

async function make(program, bundle) {
	const { build } = await import("esbuild");
	const { beside, FOR_NODE, withConstants } = await import("../../host/build/for-node.mjs");
	const { metafile, outputFiles } = await build({
		entryPoints: [program],
		absWorkingDir: ROOT,
		write: false,
		metafile: true,
		...FOR_NODE,
		packages: "external",
		plugins: [beside(FOLDER)],
	});
	const stamps = Object.fromEntries([...MAKERS, ...Object.keys(metafile.inputs)].map((path) => [path, stampOf(path)]));
	mkdirSync(FOLDER, { recursive: true });
	// Two runs may write the same bundle at once, and neither may read half of it.
	writeFileSync(`${bundle}.${process.pid}`, withConstants(outputFiles[0].text) + SOURCES + JSON.stringify(stamps));
	renameSync(`${bundle}.${process.pid}`, bundle);
}

const program = resolve(process.argv.splice(2, 1)[0]);
const bundle = join(FOLDER, `${relative(ROOT, program).replaceAll("/", "+")}.mjs`);
if (!isCurrent(bundle)) await make(program, bundle);
await import(pathToFileURL(bundle).href);
