/** Today's commands read the files that a release wrote on a computer, or told its users to write. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { hasSparePath, targetIn } from "../../../host/build/project.ts";
import { program } from "../../../host/cli/main.ts";
import { currentFolder } from "../../../host/emulator/project.ts";
import { ensureSettings, writeSettings } from "../../../host/emulator/settings-file.ts";
import { statePath } from "../../../host/emulator/state.ts";
import { readEntities } from "../../../host/entities/entities-file.ts";
import { tokensIn } from "../../../host/page/server/share.ts";
import { ROOT } from "../../../host/paths.ts";
import { PROCESS_INPUT } from "../../../host/terminal/input.ts";
import { PROCESS_OUTPUT } from "../../../host/terminal/output.ts";
import { Golden, Scratch } from "../golden.ts";

for (const golden of Golden.having("links.json"))
	describe(`the files of ${golden.name}`, () => {
		const scratch = new Scratch();
		const copy = (name: string, as = name) => scratch.write(as, golden.bytes(name));

		it("keep the links of the page", () => assert.deepEqual(tokensIn(copy("links.json")), golden.json("links.json")));

		it("name the target, the chip and the spare path of a project", () => {
			copy("project.json", "manifest.json");
			const { chip, sparePath = false, target } = golden.json<Record<string, unknown>>("project-read.json");
			assert.deepEqual([targetIn(scratch.folder), hasSparePath(scratch.folder)], [{ chip, target }, sparePath]);
		});

		it("lead a project's commands to its cluster in another folder", () => {
			const [elsewhere, before] = [scratch.path("boards"), process.cwd()];
			for (const folder of [elsewhere, scratch.path("build")]) mkdirSync(folder);
			copy("project.json", "manifest.json");
			// The note counts only while the process that it names runs in the folder that it names.
			const note = `${golden.bytes("cluster-elsewhere.json")}`.replace(/\d+/, `${process.pid}`);
			scratch.write("build/cluster-elsewhere.json", note.replace('"/srv/boards"', JSON.stringify(elsewhere)));
			scratch.write(statePath("boards"), JSON.stringify({ pid: process.pid }));
			process.chdir(scratch.folder);
			try {
				assert.equal(currentFolder(), elsewhere);
			} finally {
				process.chdir(before);
			}
		});

		for (const name of ["view", "mqtt"])
			it(`give the service balsa-${name} its cluster and its options`, () => {
				const lines = `${golden.bytes("site.env")}`.matchAll(/^(\w+)=(.*)$/gm);
				const site = new Map(Array.from(lines, ([, variable, value]) => [variable, value]));
				const unit = readFileSync(join(ROOT, `ops/balsa-${name}.service`), "utf8");
				assert.match(unit, /^EnvironmentFile=\/etc\/balsa\/site\.env$/m);
				const [, variable] = /^ExecStart=.* \$(\w+)$/m.exec(unit) ?? assert.fail(unit);
				const command = program(PROCESS_OUTPUT, PROCESS_INPUT).commands.find((each) => each.name() === name)!;
				const words = site.get(variable)?.split(" ") ?? assert.fail(`site.env has no ${variable}`);
				assert.deepEqual([command.parseOptions(words).unknown, command.opts()["prefix"]], [[], "pump/"]);
				for (const [variable, value] of [...site].filter(([each]) => each.startsWith("BALSA_")))
					assert.ok(command.options.find(({ envVar }) => envVar === variable)?.parseArg?.(value, undefined), variable);
			});
	});

for (const golden of Golden.having("entities.json"))
	describe(`the entities file of ${golden.name}`, () => {
		it("means the same", () =>
			assert.deepEqual(readEntities(golden.path("entities.json"), ""), golden.json("entities-read.json")));
	});

describe("the settings of an emulated board of 0.5.0", () => {
	const scratch = new Scratch();

	it("are accepted, and have the bytes that today's code gives the same texts", () => {
		const bytes = gunzipSync(readFileSync(join(import.meta.dirname, "../emulated/04afc065/flash/1.settings.gz")));
		const pairs = Array.from(`${bytes}`.matchAll(/([^\0]+)\0([^\0]*)\0/g), (match) => match.slice(1));
		assert.ok(pairs.length > 0);
		scratch.write("1.settings", bytes);
		ensureSettings(scratch.path("1.flash"));
		writeSettings(scratch.path("2.flash"), Object.fromEntries(pairs));
		for (const name of ["1.settings", "2.settings"]) assert.ok(readFileSync(scratch.path(name)).equals(bytes), name);
	});
});
