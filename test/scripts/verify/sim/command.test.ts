import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { applyEdits } from "../../../../scripts/verify/mutants/edit.ts";
import type { Edit } from "../../../../scripts/verify/mutants/mutant.ts";
import { readSources } from "../../../../scripts/verify/mutants/sources.ts";
import { type Bundle, bundleSimulator } from "../../../../scripts/verify/sim/bundle.ts";
import { parse } from "../../../../scripts/verify/sim/command-line.ts";
import { main } from "../../../../scripts/verify/sim/main.ts";
import { propertyOf } from "../../../../scripts/verify/sim/property.ts";
import { commandOf } from "../../../../sim/options/command.ts";
import { temporaryFolder } from "../../../folders.ts";

const ROOT = join(import.meta.dirname, "../../../..");
const SOURCES = readSources("core", "sim");

/** Entries are acknowledged before they are durable (pitfall 26): every run shows this mistake. */
const EARLY_ACKNOWLEDGEMENT: Edit = {
	in: "acknowledgeAppend",
	find: "node.persistence.afterIndex(index)",
	replace: "0",
};
const PROPERTY = "entries were acknowledged before they were durable";

/** Runs of two seconds, which take only a moment. */
const BRIEF = ["--duration", "2"];

/** @param code code that the run of this seed executes before its checks */
function inSeed(seed: number, code: string): Edit {
	return {
		in: "Run.live",
		find: "this.nemesis.stop();",
		replace: `this.nemesis.stop(); if (this.options.seed === ${seed}) ${code}`,
	};
}

const bundles = new Map<string, Promise<Bundle>>();

/** A bundle takes longer than most of these runs, so each is made once. */
function bundleWith(edits: readonly Edit[]): Promise<Bundle> {
	return bundles.getOrInsertComputed(JSON.stringify(edits), () => bundleSimulator(applyEdits(edits, SOURCES)));
}

/** Runs the command in this process. @returns what it printed, and its exit code */
async function sim(parameters: string[], edits: readonly Edit[] = []): Promise<{ code: number; output: string }> {
	const lines: string[] = [];
	const { log, error } = console;
	const write = process.stderr.write;
	console.log = (line: string) => void lines.push(line);
	console.error = () => {};
	process.stderr.write = () => true;
	try {
		const code = await main(["node", "sim", ...parameters], () => bundleWith(edits));
		return { code, output: lines.join("\n") };
	} finally {
		console.log = log;
		console.error = error;
		process.stderr.write = write;
	}
}

function usage(...parameters: string[]): { code: number | null; said: string } {
	const { status, stderr, stdout } = spawnSync(process.execPath, ["scripts/verify/sim.ts", ...parameters], {
		cwd: ROOT,
		encoding: "utf8",
	});
	return { code: status, said: stdout + stderr };
}

describe("npm run sim", () => {
	it("gives the same result with any number of processes", async () => {
		const one = await sim(["--seeds", "12", ...BRIEF, "--jobs", "1"]);
		const three = await sim(["--seeds", "12", ...BRIEF, "--jobs", "3"]);
		assert.equal(one.code, 0, one.output);
		assert.equal(three.output, one.output);
		assert.match(one.output, /^12 runs of /);
		assert.notEqual((await sim(["--from", "2", "--seeds", "12", ...BRIEF])).output, one.output);
	});

	it("writes the history of a seed, and prints each step", async () => {
		using folder = temporaryFolder();
		const path = join(folder.path, "history.jsonl");
		const { code, output } = await sim(["--seed", "7", "--verbose", "--history", path]);
		assert.equal(code, 0, output);
		assert.match(output, /node 1 {2}boots \(boot number 1\)/);
		const operations = readFileSync(path, "utf8").trim().split("\n");
		assert.ok(operations.length > 10 && operations.every((line) => JSON.parse(line).outcome !== undefined));
	});

	it("finds the first failure, and prints the command that repeats it", async () => {
		const one = await sim(["--seeds", "40", "--jobs", "1"], [EARLY_ACKNOWLEDGEMENT]);
		const two = await sim(["--seeds", "40", "--jobs", "2"], [EARLY_ACKNOWLEDGEMENT]);
		assert.equal(one.code, 1);
		assert.equal(two.output, one.output);
		assert.ok(one.output.includes(PROPERTY), one.output);
		const command = /again: {3}npm run sim -- (.*)/.exec(one.output)?.[1] ?? "";
		const again = await sim(command.split(" "), [EARLY_ACKNOWLEDGEMENT]);
		assert.equal(again.code, 1);
		assert.equal(again.output, one.output);
	});

	it("shrinks a failure to a smaller run that violates the same property", async () => {
		const found = await sim(["--seeds", "40", "--json"], [EARLY_ACKNOWLEDGEMENT]);
		const { command, seed } = JSON.parse(found.output.split("\n")[0]);
		assert.equal(command, `npm run sim -- --seed ${seed}`);
		const shrunk = await sim(["--seed", String(seed), "--shrink", "--json"], [EARLY_ACKNOWLEDGEMENT]);
		assert.equal(shrunk.code, 1);
		const { smallest } = JSON.parse(shrunk.output.split("\n").at(-1) ?? "");
		const parameters = smallest.replace("npm run sim -- ", "").split(" ");
		const { overrides } = parse(["node", "sim", ...parameters]);
		assert.deepEqual(overrides.only, []);
		assert.equal(overrides.nodes, 2);
		assert.equal(overrides.clients, 1);
		assert.ok((overrides.durationMs ?? Infinity) < 5000);
		const again = await sim([...parameters, "--json"], [EARLY_ACKNOWLEDGEMENT]);
		assert.equal(again.code, 1);
		assert.equal(JSON.parse(again.output.split("\n")[0]).property, PROPERTY);
	});

	it("counts failures by property, and names a seed that never ends and one that kills its process", async () => {
		const hang = inSeed(3, "for (;;);");
		const { code, output } = await sim(["--seeds", "6", ...BRIEF, "--timeout", "5", "--keep-going"], [hang]);
		assert.equal(code, 1);
		assert.match(output, /^5 runs of /);
		assert.match(
			output,
			/1 of 6 seeds failed:\n +1 {2}took longer than the time limit {2}\(npm run sim -- --seed 3 --duration 2\)/,
		);
		const dead = await sim(
			["--seeds", "6", ...BRIEF, "--keep-going"],
			[inSeed(4, "globalThis.process['kill'](globalThis.process['pid'], 9);")],
		);
		assert.equal(dead.code, 1);
		assert.match(dead.output, /1 {2}the process that ran it died {2}\(npm run sim -- --seed 4 --duration 2\)/);
		const first = await sim(["--seeds", "6", ...BRIEF, "--jobs", "2"], [inSeed(4, "globalThis.process['exit'](7);")]);
		assert.match(first.output, /^seed 4: the process that ran it died: with 7/);
	});

	it("prints the table of faults by states, and fails if a cell is empty", async () => {
		const { code, output } = await sim(["--seeds", "5", "--coverage"]);
		assert.equal(code, 1);
		assert.match(output, /^cut in recovery +\d+ +- /m);
		assert.match(output, /\d+ gaps:\n/);
		assert.match(output, /never walked: .* \(core\//);
	});

	it("refuses invalid arguments with exit code 2, and lists the faults", () => {
		const unknown = usage("--only", "gremlins");
		assert.equal(unknown.code, 2);
		assert.match(unknown.said, /one-way isolation/);
		assert.equal(usage("--seed", "1", "--to", "4").code, 2);
		assert.equal(usage("--verbose").code, 2);
		assert.equal(usage("--help").code, 0);
	});

	it("turns overrides into a command that can be parsed again", () => {
		const overrides = {
			nodes: 3,
			clients: 2,
			durationMs: 1234,
			only: ["crash", "one-way cut"],
			wildClocks: true,
		} as const;
		const command = commandOf(9, overrides);
		assert.equal(
			command,
			'npm run sim -- --seed 9 --nodes 3 --clients 2 --duration 1.234 --only crash --only "one-way cut" --wild-clocks',
		);
		const words = command.match(/"[^"]*"|\S+/g)?.map((word) => word.replaceAll('"', "")) ?? [];
		assert.deepEqual(parse(["node", "sim", ...words.slice(4)]).overrides, overrides);
	});

	it("names the violated property without the details that differ from run to run", () => {
		assert.equal(propertyOf("election safety: nodes 1 and 2 both lead term 5"), "election safety");
		assert.equal(propertyOf("liveness: not healed in time: 1 is dead; 2 role 0"), "liveness: not healed in time");
		assert.equal(
			propertyOf("liveness: a majority does not write (no answer): 1 role 3"),
			"liveness: a majority does not write",
		);
		assert.equal(propertyOf("memory has grown from 10 to 12 fields"), "memory has grown from N to N fields");
	});
});
