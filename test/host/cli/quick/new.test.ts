/** What `balsa new` leaves alone. test/boards/install.test.ts runs a whole project. */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT, VERSION } from "../../../../host/paths.ts";
import { NEW } from "../../../../scripts/build/package/projects.ts";
import { Scratch } from "../../../stored/golden.ts";
import { runCommand } from "../in-process.ts";

describe("balsa new", () => {
	const scratch = new Scratch();
	const read = (file: string, where = scratch.folder) => readFileSync(join(where, file), "utf8");

	it("writes nothing into a folder that has a program", async () => {
		scratch.write("manifest.json", "existing");
		const { code, error } = await runCommand(["new", scratch.folder]);
		assert.match(error, /EXISTS: .* has manifest.json already/);
		assert.deepEqual([code, readdirSync(scratch.folder), read("manifest.json")], [1, ["manifest.json"], "existing"]);
		assert.match((await runCommand(["new", scratch.path("manifest.json")])).error, /NO_FOLDER/);
	});

	it("keeps the files and the Balsa that a project has", async () => {
		mkdirSync(scratch.path("node_modules/balsa"), { recursive: true });
		for (const file of ["package.json", ".gitignore"]) scratch.write(file, "existing");
		const { out } = await runCommand(["new", scratch.folder]);
		assert.match(
			out,
			/^wrote main.js, main.test.mjs, manifest.json, jsconfig.json\. .*\n.*--save-dev.*\n {2}node --test main.test.mjs\n/,
		);
		assert.deepEqual([read("package.json"), read(".gitignore")], ["existing", "existing"]);
		assert.equal(read("main.js").replace(/\n\/\/ .*`servePage`.*\n$/, ""), read("examples/pump/main.js", ROOT));
		assert.match(read("main.js"), /"balsa\/page"/);
	});

	it("names the package beside the project, and the compiler that Balsa is checked with", async () => {
		scratch.write(`balsa-${VERSION}.tgz`, "existing");
		await runCommand(["new", scratch.folder]);
		const { dependencies, devDependencies } = JSON.parse(read("package.json"));
		assert.equal(read(dependencies.balsa.replace("file:", "")), "existing");
		for (const tool of ["typescript", "@moddable/typings"])
			assert.equal(devDependencies[tool], JSON.parse(read("package.json", ROOT)).devDependencies[tool]);
	});

	it("keeps the guide's rehearsal out of commits, because its folder holds a cluster key", async () => {
		scratch.write(`balsa-${VERSION}.tgz`, "existing");
		await runCommand(["new", scratch.folder]);
		const [, rehearsal] = /balsa start --folder (\S+) --blank/.exec(read("docs/esp32.md", ROOT)) ?? [];
		assert.ok(read(".gitignore").split("\n").includes(`/${rehearsal}/`));
	});

	it("gives each project the spare path, and a whole site one manifest and no pools", async () => {
		scratch.write(`balsa-${VERSION}.tgz`, "existing");
		await runCommand(["new", scratch.folder, "--site"]);
		const { config, creation, include } = JSON.parse(read("manifest.json"));
		assert.deepEqual(include, ["./node_modules/balsa/manifest-application.json"]);
		assert.deepEqual([config.sparePath, creation], ["1", undefined]);
		assert.match(read("main.test.mjs"), /well is dry.*router is off/s);
		assert.match(read("main.js"), /remindMinutes: 15/);
	});

	it("writes the manifest that the guide shows, and a test with all faults", async () => {
		scratch.write(`balsa-${VERSION}.tgz`, "existing");
		await runCommand(["new", scratch.folder]);
		const [, shown] = /```json\n(.*?)```/s.exec(read("docs/application.md", ROOT)) ?? [];
		assert.deepEqual({ ...JSON.parse(read("manifest.json")), build: { NAME: "pump" } }, JSON.parse(shown));
		assert.match(read("main.test.mjs"), /tryFaults\(/);
		assert.doesNotMatch(read("main.test.mjs"), /thorough:|strict:/);
	});

	it("lists each file of a whole site that it has written", async () => {
		scratch.write(`balsa-${VERSION}.tgz`, "existing");
		const { out } = await runCommand(["new", scratch.folder, "--site"]);
		const [, listed] = /^wrote (.*)\. Next/.exec(out) ?? assert.fail(out);
		assert.deepEqual([...listed.split(", "), `balsa-${VERSION}.tgz`].sort(), readdirSync(scratch.folder).sort());
	});

	it("has each combination of its options among the projects that are checked with the SDK", async () => {
		const options = (await runCommand(["new", "--help"])).out.match(/(?<=^ {2})--\w+/gm) ?? [];
		const all = options
			.sort()
			.reduce((lines, word) => lines.flatMap((line) => [line, [...line, word]]), [[]] as string[][])
			.filter((line) => !(line.includes("--machine") && line.includes("--site")));
		assert.deepEqual(Object.values(NEW).sort(), all.sort());
	});

	it("writes a state machine whose files import each other, and refuses it for a whole site", async () => {
		scratch.write(`balsa-${VERSION}.tgz`, "existing");
		assert.match((await runCommand(["new", scratch.folder, "--machine", "--site"])).error, /cannot be used with/);
		const { out } = await runCommand(["new", scratch.folder, "--machine", "--typescript"]);
		assert.match(
			out,
			/^wrote main.ts, tickets.ts, main.test.mjs, client.mjs, manifest.json, .*node client.mjs draw\n$/s,
		);
		for (const file of ["main.ts", "main.test.mjs", "client.mjs"]) assert.match(read(file), /from "\.\/tickets\.ts"/);
	});

	it("writes no main.ts beside a main.js", async () => {
		scratch.write("main.js", "existing");
		assert.match((await runCommand(["new", scratch.folder, "--typescript"])).error, /EXISTS: .* has main.js already/);
	});
});
