/** The layers: what each folder may import, and what modules that are frozen into flash may hold. */
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, extname, join, relative } from "node:path";

const ROOT = join(import.meta.dirname, "..");
const SUFFIX = /\.(tsx?|mjs)$/;
const SOURCES = ["core", "application", "platform", "firmware", "sim", "host", "scripts"].flatMap(filesIn);

function filesIn(folder: string): string[] {
	return readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
		.filter((name) => SUFFIX.test(name) && !name.endsWith(".d.ts"))
		.map((name) => join(folder, name));
}

interface Import {
	/** The file that imports, without its suffix. */
	readonly from: string;
	readonly specifier: string;
	/** Path from the root for a relative import, else the specifier. */
	readonly target: string;
}

function importsOf(path: string): Import[] {
	const text = readFileSync(join(ROOT, path), "utf8");
	const found: Import[] = [];
	for (const match of text.matchAll(/^(?:import|export)\s+(?:[^;"`]*?from\s+)?"([^"]+)";|\bimport\("([^"]+)"\)/gms)) {
		const specifier = match[1] ?? match[2];
		const target = specifier.startsWith(".") ? relative(ROOT, join(ROOT, dirname(path), specifier)) : specifier;
		found.push({ from: path.replace(SUFFIX, ""), specifier, target: target.replace(SUFFIX, "") });
	}
	return found;
}

const IMPORTS = SOURCES.flatMap(importsOf);

/** In a row: any package, and the modules of Node.js. */
const LIBRARIES = "libraries";

/**
 * What the files of a folder may import besides each other, one row for each layer. A row names a file without its
 * suffix, or a prefix that ends in "/" or ":". The first row that matches a file applies.
 */
const LAYERS: { readonly [folder: string]: readonly string[] } = {
	"core/raft/": [
		"core/assert",
		"core/bytes",
		"core/columns",
		"core/configuration",
		"core/entry",
		"core/events",
		"core/level",
		"core/limits",
		"core/ports",
		"core/reasons",
	],
	"core/journal/": [
		"core/assert",
		"core/bytes",
		"core/columns",
		"core/entry",
		"core/limits",
		"core/ports",
		"core/slices",
	],
	"core/lsm/": ["core/assert", "core/bytes", "core/limits", "core/ports", "core/slices", "core/work"],
	"core/store/": [
		"core/assert",
		"core/byte-string",
		"core/bytes",
		"core/columns",
		"core/command",
		"core/entry",
		"core/level",
		"core/limits",
		"core/lsm/",
		"core/opening",
		"core/program",
		"core/range-flags",
		"core/reasons",
		"core/reply",
		"core/state-machine",
		"core/user-keys",
		"core/watch-flags",
		"core/work",
	],
	"core/wire/": [
		"core/byte-string",
		"core/bytes",
		"core/columns",
		"core/configuration",
		"core/limits",
		"core/raft/data/messages",
		"core/watch-flags",
	],
	"core/client/": [
		"core/assert",
		"core/byte-string",
		"core/bytes",
		"core/columns",
		"core/command",
		"core/configuration",
		"core/limits",
		"core/opening",
		"core/program",
		"core/reasons",
		"core/user-keys",
		"core/wire/",
	],
	"core/secure/": ["core/assert", "core/bytes", "core/columns", "core/limits", "core/ports", "core/wire/"],
	"core/replica/": ["core/"],
	"core/text/": ["core/"],
	"core/exports/": ["core/"],
	"core/": [],
	"application/": ["core/"],
	"platform/node/": ["core/", "application/", "node:"],
	"platform/simulated/": ["application/access/host", "application/time/sntp"],
	"platform/qemu/": ["core/", "application/", "platform/simulated/"],
	"platform/moddable/": ["core/", "embedded:", "timer"],
	"firmware/": ["core/", "application/", "platform/", "mc/", "pins/digital", "timer"],
	"sim/": ["core/", "application/"],
	"host/page/browser/": [
		"core/client/keys",
		"application/record/value",
		"application/alerts/problem-words",
		"application/page/",
		"application/recipes/press",
		"core/wire/problems",
		"host/entities/events",
		"host/entities/model",
		"sim/",
		"preact",
		"preact/",
	],
	"host/": ["core/", "application/", "firmware/", "platform/", "sim/", LIBRARIES],
	"scripts/": ["core/", "application/", "examples/", "firmware/", "host/", "platform/", "sim/", LIBRARIES],
};

/**
 * The layers of core/raft from the ground up (core/raft/state.ts). Each layer imports only itself and the layers before
 * it.
 */
const RAFT = [
	["data/"],
	["state"],
	["rules/"],
	["adoption"],
	["roles", "commit"],
	["handlers/", "hand-over", "refusal", "faulty"],
	["receive", "tick"],
	["raft", "recovery", "effects"],
];

/** @param file without its suffix @returns the number of its layer in core/raft, or -1 */
function raftLayerOf(file: string): number {
	return RAFT.findIndex((names) => names.some((name) => isNamed(file, `core/raft/${name}`)));
}

function layerOf(path: string): string | undefined {
	return Object.keys(LAYERS).find((folder) => path.startsWith(folder));
}

function isNamed(target: string, name: string): boolean {
	if (name === LIBRARIES) return !/^(core|application|platform|firmware|sim|host|scripts|test|examples)\//.test(target);
	return /[/:]$/.test(name) ? target.startsWith(name) : target === name;
}

/** @returns the cycles of a graph, one for each edge that closes one */
function cyclesOf(edges: readonly (readonly [string, string])[]): string[] {
	const next = new Map<string, Set<string>>();
	for (const [from, to] of edges) next.set(from, (next.get(from) ?? new Set()).add(to));
	const found: string[] = [];
	const finished = new Set<string>();
	const follow = (way: readonly string[], place: string): void => {
		if (way.includes(place)) found.push([...way.slice(way.indexOf(place)), place].join(" -> "));
		else if (!finished.has(place)) {
			for (const to of next.get(place) ?? []) follow([...way, place], to);
			finished.add(place);
		}
	};
	for (const place of next.keys()) follow([], place);
	return found;
}

/** @returns the two files or folders that an import joins, in the innermost folder that holds both of its ends */
function neighboursOf({ from, target }: Import): [string, string] {
	const [source, goal] = [from, target].map((path) => `${path}.ts`.split("/"));
	const depth = source.findIndex((name, at) => name !== goal[at]) + 1;
	return [source.slice(0, depth).join("/"), goal.slice(0, depth).join("/")];
}

describe("architecture", () => {
	it("is checked with the imports of all files", () =>
		assert.ok(IMPORTS.length > 400, `${IMPORTS.length} imports were found`));

	it("a layer imports only what its row names", () => {
		const wrong = IMPORTS.filter(({ from, target }) => {
			const layer = layerOf(from);
			if (layer === undefined || layer === layerOf(target)) return false;
			return !LAYERS[layer].some((name) => isNamed(target, name));
		});
		assert.deepEqual(wrong, []);
	});

	it("each import that a layer's row allows is used", () => {
		const idle = Object.entries(LAYERS).flatMap(([layer, names]) =>
			names
				.filter((name) => !IMPORTS.some(({ from, target }) => layerOf(from) === layer && isNamed(target, name)))
				.map((name) => `${layer} -> ${name}`),
		);
		assert.deepEqual(idle, []);
	});

	it("core/raft imports from the layers below only", () => {
		const own = IMPORTS.filter(({ from }) => from.startsWith("core/raft/"));
		for (const { from } of own) assert.notEqual(raftLayerOf(from), -1, `${from} has no layer`);
		assert.deepEqual(
			own.filter(({ from, target }) => raftLayerOf(target) > raftLayerOf(from)),
			[],
		);
	});

	it("watches, jobs and recipes know the node only through application/member", () => {
		const hosts = ["member/", "access/host"].map((name) => `application/${name}`);
		const wrong = IMPORTS.filter(
			({ from, target }) =>
				from.startsWith("application/") &&
				!hosts.some((name) => isNamed(from, name)) &&
				/^core\/(raft|store|replica|journal)\//.test(target),
		);
		assert.deepEqual(wrong, []);
	});

	it("the application layer never reads the cluster's level, so that it has one behaviour", () => {
		const isOfLayer = (path: string) => /^(firmware\/)?application\//.test(path);
		const importers = IMPORTS.filter(({ from, target }) => isOfLayer(from) && /\/levels?$/.test(target));
		const readsField = (path: string) =>
			/\.level\b|\blevel\b[^{}\n]*\} = /.test(readFileSync(join(ROOT, path), "utf8"));
		assert.deepEqual([importers, SOURCES.filter(isOfLayer).filter(readsField)], [[], []]);
	});

	it("only the runtime chooses between a member and a client, and all others ask its side", () => {
		const isSide = (file: string) => /^application\/(member\/|remote\/|runtime\/runtime\b)/.test(file);
		const users = SOURCES.filter((path) => path.startsWith("application/") && !isSide(path));
		const reachesPast = /\.(node|remote)\b|\b(node|remote)\b[^{}\n]*\} = |\/(member|remote)\/(copy|side)\.ts"/;
		assert.deepEqual(
			users.filter((path) => reachesPast.test(readFileSync(join(ROOT, path), "utf8"))),
			[],
		);
	});

	it("no files import each other in a cycle, by types or dynamic imports either", () => {
		const imports = [...IMPORTS, ...filesIn("test").flatMap(importsOf)];
		assert.deepEqual(cyclesOf(imports.map(({ from, target }) => [from, target])), []);
	});

	it("no folder is in a cycle with the folders and files beside it", () => {
		assert.deepEqual(cyclesOf(IMPORTS.map(neighboursOf)), []);
	});

	it("an error on a board has its name as a field, because assigning it throws where built-ins are frozen", () => {
		const assignsName = (path: string) =>
			/extends \w*Error \{(\n(\t.*)?)*?\n\t+this\.name = /.test(readFileSync(join(ROOT, path), "utf8"));
		assert.deepEqual(
			SOURCES.filter((path) => /^(core|application|firmware|platform\/moddable)\//.test(path) && assignsName(path)),
			[],
		);
	});

	it("no folder has more than about 20 loose source files", () => {
		const folders = SOURCES.map(dirname);
		const crowded = new Set(folders.filter((folder) => folders.filter((other) => other === folder).length > 22));
		assert.deepEqual([...crowded], []);
	});

	it("relative imports name a file with its suffix, unless it is a declared module that only a board has", () => {
		const wrong = IMPORTS.filter(({ from, specifier }) => {
			const path = join(ROOT, dirname(from), specifier);
			return specifier.startsWith(".") && !existsSync(extname(path) ? path : `${path}.d.ts`);
		});
		assert.deepEqual(wrong, []);
	});

	const frozen = SOURCES.filter((path) => /^(core|application|platform\/moddable|firmware)\//.test(path));

	it("modules that are frozen into flash have no mutable state of their own", () => {
		const wrong: string[] = [];
		for (const path of frozen) {
			// core/bytes is the TypeScript twin: boards have platform/native/bytes in its place.
			if (path === "core/bytes.ts") continue;
			for (const [number, line] of readFileSync(join(ROOT, path), "utf8").split("\n").entries())
				if (/^(export )?(let|var) |^(export )?const [^=]*= new |^\s+static (?!readonly)\w+ *[=:;]/.test(line))
					wrong.push(`${path}:${number + 1}: ${line}`);
		}
		assert.deepEqual(wrong, []);
	});

	it("core, application and sim use no clock, no random numbers and no arithmetic that differs between engines", () => {
		const banned =
			/\b(Date\b|performance\b|setTimeout|setInterval|setImmediate|process\.|console\.|Math\.(random|log\w*|exp\w*|pow|sin|cos|tan|a?sinh?|a?cosh?|a?tanh?2?|cbrt|hypot|fround))|\*\*/;
		const wrong: string[] = [];
		for (const path of SOURCES.filter((name) => /^(core|application|sim)\//.test(name))) {
			let inComment = false;
			for (const [number, line] of readFileSync(join(ROOT, path), "utf8").split("\n").entries()) {
				if (/^\s*\/\*/.test(line)) inComment = true;
				const code = inComment ? "" : line.replace(/\/\/.*$/, "").replace(/"[^"]*"|`[^`]*`/g, '""');
				if (/\*\/\s*$/.test(line)) inComment = false;
				if (banned.test(code)) wrong.push(`${path}:${number + 1}: ${line.trim()}`);
			}
		}
		assert.deepEqual(wrong, []);
	});
});
