/** A JSON file that a program imports reads alike everywhere, however an editor has saved it. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadedBy } from "../../../host/build/chip/modules.ts";
import { bundleProgram } from "../../../host/build/emulated/program.ts";
import { withJsonModules } from "../../../host/build/moddable/json-modules.ts";
import { readManifest } from "../../../host/build/moddable/manifest.ts";
import { ROOT } from "../../../host/paths.ts";
import { Boards } from "../../../host/testing/boards.ts";
import { projects } from "../testing/project.ts";

const TEXT = '{ "unit": "°C €" }\r\n';
const SAVED = {
	"UTF-8": Buffer.from(TEXT),
	"UTF-8 with a byte order mark": Buffer.from(`\ufeff${TEXT}`),
};

for (const [form, bytes] of Object.entries(SAVED))
	describe(`an imported file in ${form}`, () => {
		const project = projects();
		let [program, manifest] = ["", ""];
		before(() => {
			const code = 'import entities from "entities"; new Cluster().put("unit", entities.unit);';
			program = project(code, { modules: { "*": ["./main", "./entities"] }, preload: ["entities"] });
			manifest = join(program, "../manifest.json");
			writeFileSync(join(program, "../entities.json"), bytes);
		});

		it("reaches a simulated board", async () => {
			const boards = await Boards.start({ program, boards: 1, key: false });
			await boards.advance(5000);
			assert.equal(boards.all[0].cluster.get("unit"), "°C €");
		});

		it("reaches an emulated board, and the measurement of a chip's memory", async () => {
			assert.match((await bundleProgram(program)).code, /"°C €"/);
			const loaded = loadedBy({ ...readManifest(manifest), first: "entities" });
			assert.equal(loaded.get("entities")?.code, `export default ${TEXT}`);
		});

		it("reaches the SDK as plain UTF-8", () => {
			const built = withJsonModules(join(program, "../json"), manifest, readManifest(manifest));
			assert.equal(readFileSync(readManifest(built).modules.get("entities") ?? "", "utf8"), TEXT);
			assert.equal(built === manifest, form === "UTF-8");
		});
	});

describe("a file in JSON that TypeScript imports", () => {
	const project = projects();

	it("has a declaration for the SDK's compiler, which finds no JSON by a module's name", () => {
		const manifest = join(project("", { modules: { "*": ["./typed", "./entities"] } }), "../manifest.json");
		const write = (name: string, text: string) => writeFileSync(join(manifest, "..", name), text);
		write("entities.json", TEXT);
		write("typed.ts", 'import entities from "entities"; export const unit: number = entities.unit;');
		const built = withJsonModules(join(manifest, "../json"), manifest, readManifest(manifest));
		const paths = { entities: [join(built, "..", JSON.parse(readFileSync(built, "utf8")).modules.entities[0])] };
		const compilerOptions = { module: "preserve", lib: ["es5"], noEmit: true, paths };
		write("tsconfig.json", JSON.stringify({ compilerOptions, files: ["typed.ts"] }));
		const { stdout } = spawnSync(join(ROOT, "node_modules/.bin/tsc"), { cwd: join(manifest, ".."), encoding: "utf8" });
		assert.match(stdout, /^typed.ts.*'string' is not assignable to type 'number'.\n$/);
	});
});

describe("a module of a program", () => {
	const project = projects();
	const spoil: Record<string, (path: string) => void> = {
		NOT_UTF8: (path) => writeFileSync(path, '"°C"', "latin1"),
		TOO_LARGE: (path) => truncateSync(path, 400_000_000),
	};

	for (const file of ["other.json", "other.js"])
		for (const code of Object.keys(spoil))
			it(`such as ${file} is refused as ${code} by tests, emulated boards and builds`, async () => {
				const program = project('import "other";', { modules: { "*": ["./main", "./other"] } });
				const [path, manifest] = [join(program, "..", file), join(program, "../manifest.json")];
				writeFileSync(path, "");
				spoil[code](path);
				const refusal = new RegExp(`${code}: .*${file} `);
				await assert.rejects(Boards.start({ program, boards: 1, key: false }), refusal);
				await assert.rejects(bundleProgram(program), refusal);
				assert.throws(() => loadedBy({ ...readManifest(manifest), first: "other" }), refusal);
			});
});
