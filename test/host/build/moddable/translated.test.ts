/** What a build hands to the SDK, followed from its first module. test/boards/images.test.ts also runs it. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { loadedBy, translate } from "../../../../host/build/chip/modules.ts";
import { readManifest } from "../../../../host/build/moddable/manifest.ts";
import { findObstacle } from "../../../../host/build/moddable/translated.ts";
import { shareNames } from "../../../../host/build/toolchain/names.ts";
import { ROOT } from "../../../../host/paths.ts";

const TARGET = "esp32/esp32c3";

describe("the modules of an image", () => {
	let folder = "";
	beforeEach(() => {
		folder = realpathSync(mkdtempSync(join(tmpdir(), "balsa-image-")));
	});
	afterEach(() => rmSync(folder, { recursive: true }));

	/** @returns the path of the manifest of a project with these files */
	function project(
		files: Record<string, string>,
		fields = {},
		include = "firmware/manifests/manifest-library.json",
	): string {
		const manifest = JSON.stringify({ include: join(ROOT, include), modules: { "*": "./*" }, ...fields });
		for (const [name, text] of Object.entries({ ...files, "manifest.json": manifest })) {
			mkdirSync(dirname(join(folder, name)), { recursive: true });
			writeFileSync(join(folder, name), text);
		}
		return join(folder, "manifest.json");
	}

	async function standInsOf(files: Record<string, string>): Promise<string[]> {
		const { manifest } = await translate(project(files), TARGET, join(folder, "out"));
		return [...manifest.modules].flatMap(([name, path]) => (/module-\d+\.js$/.test(path) ? name : []));
	}

	for (const name of ["pump", "sensor"])
		it(`are all there for the ${name}, in the default and in the plain form, and no class is kept from translation`, async () => {
			const path = join(ROOT, "examples", name, "manifest.json");
			const translated = await translate(path, TARGET, folder);
			// One call at the top level of a module can leave all methods to the interpreter.
			assert.deepEqual(
				translated.natives.refused.filter((line) => line.includes("the top level uses its class")),
				[],
			);
			for (const manifest of [readManifest(path, TARGET), translated.manifest]) {
				const loaded = loadedBy({ ...manifest, preload: [] });
				for (const each of ["main", "balsa", "platform/moddable/natives"]) assert.ok(loaded.get(each), each);
			}
		});

	it("keep a private name as long as the program uses it, although translations are kept", async () => {
		const hasName = async (statement: string) => {
			const main = `import { TermRuns } from "core/raft/data/term-runs"; const runs = new TermRuns(2); ${statement}`;
			await translate(project({ "main.js": main }), TARGET, join(folder, "out"));
			return /\brunOf\(/.test(readFileSync(join(folder, "out/balsa-bundle.js"), "utf8"));
		};
		const found = [await hasName(""), await hasName("runs.runOf(0);"), await hasName("const other = 1;")];
		assert.deepEqual(found, [false, true, false]);
	});

	it("are refused if a module or a native is missing", () => {
		const without = (path: string) => () =>
			loadedBy(
				readManifest(
					project({ "main.js": 'import "core/reply";' }, { modules: { main: "./main", "~": join(ROOT, path) } }),
				),
			);
		assert.throws(without("core/reply"), /NO_MODULE: main imports core\/reply/);
		assert.throws(without("platform/moddable/console.c"), /natives needs the function xs_balsa_console/);
	});

	it("follow each kind of import, and neither comments nor other strings", async () => {
		const files = {
			"main.js": `import "./core/reply.js"; // import "core/level";\nimport(\`core/entry\`); trace("core/limits");`,
			"driver.js": 'export * from "core/reasons"; class A @ "xs_a" { get b() @ "xs_b"; c(d) @ "xs_c" }',
			"table.json": '{ "a": "core/work" }',
		};
		assert.deepEqual(await standInsOf(files), ["core/entry", "core/reasons", "core/reply"]);
	});

	it("follow a program's own TypeScript, with and without the suffix", () => {
		const files = { "main.ts": 'import "./one.ts"; import "./two";', "one.ts": "", "two.ts": "" };
		const loaded = loadedBy({ ...readManifest(project(files)), preload: [] });
		assert.deepEqual([...loaded.keys()], ["main", "one", "two"]);
	});

	it("include each one that a computed import may name", async () => {
		for (const call of ["import", "Modules.importNow"]) {
			const files = { "main.js": `import name from "name"; ${call}(name);`, "name.js": 'export default "core/reply";' };
			assert.deepEqual(await standInsOf(files), ["core/reply"]);
		}
	});

	it("have only the exports that a program takes, and what those need, unless it may take any", async () => {
		const take = async (text: string) => {
			await standInsOf({ "main.js": text });
			const read = (name: string) => readFileSync(join(folder, "out", name), "utf8");
			return { exports: read("module-0.js").match(/(?<=export const )\w+/g), bundle: read("balsa-bundle.js") };
		};
		const named = 'import { reasonName as nameOf } from "core/reasons"; export { NO_SPACE } from "core/reasons";';
		assert.deepEqual((await take(named)).exports, ["NO_SPACE", "reasonName"]);
		assert.doesNotMatch((await take('import { NO_SPACE } from "core/reasons";')).bundle, /reasonName/);
		const any = ['import * as all from "core/reasons";', 'export * from "core/reasons";', 'import("core/reasons");'];
		for (const text of [...any, "import(name);"]) assert.ok((await take(named + text)).exports?.includes("BUSY"), text);
	});

	it("lack the code for a state machine of one's own, unless the program may have one", async () => {
		const hasFilter = async (main: string) => {
			const path = project({ "main.js": main }, {}, "firmware/manifests/manifest-application.json");
			await translate(path, TARGET, join(folder, "out"));
			return /\bCommandFilter\b/.test(readFileSync(join(folder, "out/balsa-bundle.js"), "utf8"));
		};
		assert.equal(await hasFilter('import Cluster from "balsa"; new Cluster();'), false);
		assert.ok(await hasFilter('import Cluster from "balsa"; new Cluster({ machine: new Counter() });'));
	});

	it("are compact for a state machine in TypeScript, which imports balsa/core and balsa/machine", async () => {
		const files = {
			"counter.ts": readFileSync(join(ROOT, "examples/counter.ts"), "utf8"),
			"tickets.ts": readFileSync(join(ROOT, "examples/tickets/tickets.js"), "utf8"),
		};
		const path = project(files);
		assert.equal(findObstacle(readManifest(path, TARGET)), undefined);
		const { manifest } = await translate(path, TARGET, join(folder, "out"));
		const loaded = loadedBy({ ...manifest, first: "counter", preload: ["tickets"] });
		for (const name of ["balsa/core", "balsa/machine"]) assert.match(`${loaded.get(name)?.code}`, /balsa-bundle/);
	});

	it("lack the site's list of problems if the program has only plain alarms", async () => {
		const hasList = async (options: string) => {
			const main = `import { alarm } from "balsa/recipes"; alarm(cluster, "door", "open", ${options});`;
			const path = project({ "main.js": main }, {}, "firmware/manifests/manifest-application.json");
			await translate(path, TARGET, join(folder, "out"));
			return readFileSync(join(folder, "out/balsa-bundle.js"), "utf8").includes("balsa/alerts/site/");
		};
		assert.deepEqual([await hasList("{}"), await hasList("{ site: true }")], [false, true]);
	});

	it("share the names of variables, but keep those that stack traces, properties and other modules need", () => {
		const code = (
			...[top, alias, unseen, first, size, second, third, error]: string[]
		) => `import { copy, fill as ${alias} } from "bytes";
			export const kept = 1, other = 2; const ${top} = kept.one.two;
			function f(${first}, { ${size} }, [${second}] = [${top}]) { const inner = () => ${unseen}(${second}); return { ${size}, last: ${first} }; }
			function ${unseen}(${third}) { try { return trace(${alias}, copy); } catch (${error}) { return ${error}[${third}]; } }`;
		const before = code("top", "alias", "unseen", "first", "size", "second", "third", "error");
		assert.equal(shareNames(before, ["unseen"]), code("size", "last", "two", "$0", "size: $1", "$2", "$0", "$1"));
	});

	it("stay as they are for a program that needs their types, or that does not parse", () => {
		const obstacle = (text: string) => findObstacle(readManifest(project({ "main.ts": text }))) ?? "";
		assert.match(obstacle('import type { Flash } from "core/ports";'), /needs the types of core\/ports/);
		assert.match(obstacle('let flash: import("core/ports").Flash;'), /needs the types of core\/ports/);
		assert.match(obstacle("\nlet = = 1"), /main.ts: .*\(2:/);
	});

	it("get the pools and the section of the project's own manifest", () => {
		const platforms = { esp32: { modules: { pins: "./any" } }, [TARGET]: { modules: { pins: "./c3" } } };
		const fields = { creation: { chunk: { initial: 1000 } }, modules: {}, platforms };
		const path = project({ "any.js": "", "c3.js": "" }, fields, "firmware/manifests/manifest-application.json");
		const { creation } = JSON.parse(readFileSync(join(ROOT, "firmware/manifests/manifest-application.json"), "utf8"));
		const { chunk, heap } = readManifest(path).creation;
		assert.deepEqual([chunk, heap], [{ initial: 1000, incremental: 0 }, creation.heap]);
		assert.equal(readManifest(path, TARGET).modules.get("pins"), join(folder, "c3.js"));
		assert.equal(readManifest(path, "esp32/esp32c6").modules.get("pins"), join(folder, "any.js"));
	});
});
