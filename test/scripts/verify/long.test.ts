import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ROOT } from "../../../host/paths";
import { plan } from "../../../scripts/verify/long/plan";
import { PAGE, stateOf } from "../../../scripts/verify/long/record";
import { minutesOf, runChecks } from "../../../scripts/verify/long/run";
import { LONG_CHECKS, type LongCheck } from "../../../scripts/verify/long/table";

describe("npm run check -- long", () => {
	let root: string;
	const write = (path: string, text: string) => writeFileSync(join(root, path), text);
	const read = (path: string) => readFileSync(join(root, path), "utf8");
	const states = (checks: LongCheck[]) => plan(checks, root).map((each) => stateOf(each, root));

	function check(name: "a" | "b", line: string, more: Partial<LongCheck> = {}): LongCheck {
		return { name, minutes: 1, sources: [`${name}.ts`], command: (seed) => line.replace("SEED", `${seed}`), ...more };
	}

	async function run(checks: LongCheck[], signal = new AbortController().signal): Promise<string> {
		const lines: string[] = [];
		await runChecks(plan(checks, root), { root, jobs: 2, hasSdk: false, signal, say: (line) => lines.push(line) });
		return lines.join("\n");
	}

	beforeEach(() => {
		root = mkdtempSync(join(tmpdir(), "balsa-long-"));
		mkdirSync(join(root, "docs"));
		write(PAGE, "| `a` | One holds. | none | Earlier. |\n| `b` | Two holds. | none | |\n");
		write("a.ts", 'import "./imported";');
		for (const path of ["b.ts", "imported.ts"]) write(path, "");
	});

	afterEach(() => rmSync(root, { recursive: true }));

	it("counts a pass until an imported file or the command changes, and then takes new seeds", async () => {
		const checks = [check("a", "echo SEED"), check("b", "true")];
		await run(checks);
		assert.match(
			read(PAGE),
			/^\| `a` \| One holds. \| `echo \d+` \*\*passed\*\* with source \w{12} .* \| Earlier. \|\n/,
		);
		assert.deepEqual(states(checks), ["passed", "passed"]);
		assert.deepEqual(states([check("b", "true --longer")]), ["stale"]);
		const seed = read("build/evidence/a.log");
		write("imported.ts", "1;");
		assert.deepEqual(states(checks), ["stale", "passed"]);
		await run(checks);
		assert.notEqual(read("build/evidence/a.log"), seed);
	});

	it("replaces a pass by a failure, and goes on with the other checks", async () => {
		const checks = [check("a", "mkdir once"), check("b", "true", { isTimed: true })];
		await run(checks.slice(0, 1));
		await run(checks);
		assert.deepEqual(states(checks), ["failed", "passed"]);
	});

	it("records nothing without the SDK, or if the source changes during the run", async () => {
		const page = read(PAGE);
		const said = await run([check("a", "echo 1 > a.ts"), check("b", "true", { needsSdk: true })]);
		assert.match(said, /a: passed, but does not count/);
		assert.match(said, /b: not run/);
		assert.equal(read(PAGE), page);
	});

	it("keeps the finished checks when it is stopped, and leaves no process", async () => {
		const line = "trap 'wait; exit 0' TERM; sh -c 'echo $$ > new; mv new pid; exec sleep 60' & wait";
		const checks = [check("a", "true"), check("b", line, { isTimed: true })];
		const stop = new AbortController();
		const running = run(checks, stop.signal);
		while (!existsSync(join(root, "pid"))) await sleep(10);
		stop.abort();
		await running;
		assert.throws(() => process.kill(Number(read("pid")), 0), /ESRCH/);
		assert.deepEqual(states(checks), ["passed", "stale"]);
	});

	it("lists the rows of the evidence, which are planned to take two hours", () => {
		const words = ["scripts/check.mjs", "long", "--list"];
		const { stderr, stdout } = spawnSync(process.execPath, words, { cwd: ROOT, encoding: "utf8" });
		const [ofChecks] = readFileSync(join(ROOT, PAGE), "utf8").split("### The hardware check");
		const rows = ofChecks.match(/(?<=^\| `)[\w-]+(?=` \|)/gm) ?? [];
		assert.deepEqual(stdout.match(/^\S+(?= +(?:passed|failed|stale) )/gm), rows, stderr || undefined);
		assert.ok(minutesOf(LONG_CHECKS, 2) <= 120);
	});
});
