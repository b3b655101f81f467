import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ROOT } from "../../../host/paths.ts";
import { duration, HOUR_MS } from "../../../host/testing/faults/duration.ts";
import { dueOf, NAMES, openOf } from "../../../scripts/verify/long/choice.ts";
import { each, inWords, readCovered, readersOf } from "../../../scripts/verify/long/covered.ts";
import { DATA, readResults, record } from "../../../scripts/verify/long/record.ts";
import { minutesOf, runChecks } from "../../../scripts/verify/long/run.ts";
import { LARGE_ROWS, type LongCheck, ROWS, UNLISTED } from "../../../scripts/verify/long/table.ts";
import { sumLines } from "../../../scripts/verify/sim/print.ts";
import { NO_SUMS } from "../../../scripts/verify/sim/totals.ts";
import { page, rowsOf } from "../../docs/references.ts";

const RELEASED_NAMES = `site site-comparison pumps pumps-sick pumps-failing takeover cold-room fuse router router-faults
	bugs moddable releases adoptions sim sim-hints sim-engines sim-coverage sim-clocks explore mutants fuzz power-cuts
	retries histories oracle chaos chaos-small soak rolling updates updates-small attack page sim-xs sim-xs-sdk xtensa
	translator-mutants`.split(/\s+/);

const namesOf = (checks: readonly LongCheck[]) => checks.map(({ name }) => name);

describe("npm run check -- long", () => {
	let root: string;
	const write = (path: string, text: string) => writeFileSync(join(root, path), text);
	const read = (path: string) => readFileSync(join(root, path), "utf8");
	const states = () => ["a", "b"].map((name) => readResults(root)[name]?.state);
	const due = (names: string[], isLarge = false) => namesOf(dueOf(names, isLarge, root));

	function check(name: "a" | "b", line: string, more: Partial<LongCheck> = {}): LongCheck {
		const command = (seed: number) => `echo 1200 seeds; ${line.replace("SEED", `${seed}`)}`;
		return { name, minutes: 1, command, readers: { seeds: each("^# seeds") }, ...more };
	}

	async function run(checks: LongCheck[], { seed = 1, signal = new AbortController().signal } = {}) {
		const lines: string[] = [];
		const passed = await runChecks(checks, { root, jobs: 2, seed, hasSdk: false, signal, say: (l) => lines.push(l) });
		return { passed, said: lines.join("\n") };
	}

	function recordPasses(names: string[]): void {
		for (const name of names)
			record(name, { command: "true", state: "passed", version: "1.0.0", commit: "outside git", covered: {} }, root);
	}

	beforeEach(() => {
		root = mkdtempSync(join(tmpdir(), "balsa-long-"));
		mkdirSync(join(root, "docs"));
		write(DATA, "{}");
		write("package.json", '{ "version": "1.0.0" }');
	});

	afterEach(() => rmSync(root, { recursive: true }));

	it("counts a pass until the next release, whatever is edited", async () => {
		const checks = [check("a", "true")];
		await run(checks);
		assert.deepEqual(readResults(root).a?.covered, { seeds: 1200 });
		write("a.ts", "1;");
		assert.deepEqual(openOf(checks, root), []);
		write("package.json", '{ "version": "1.1.0" }');
		assert.deepEqual(openOf(checks, root), checks);
	});

	it("names the commit at a check's start, and says if the source differed from it (needs git)", async () => {
		const git = "git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false";
		const commit = `${git} add . && ${git} commit -qm test`;
		const shell = (line: string) => execFileSync("sh", ["-c", line], { cwd: root, encoding: "utf8" }).trim();
		write(".gitignore", "build");
		shell(`git init -q && ${commit}`);
		const cases = [
			[`touch README.md && ${commit}`, ""],
			[`touch a.ts && ${commit}`, " with changes"],
			["touch b.ts", " with changes"],
			["rm b.ts", " with changes"],
			["true", ""],
		];
		for (const [line, mark] of cases) {
			const head = shell("git rev-parse --short=8 HEAD");
			assert.equal((await run([check("a", line)])).passed, 1, line);
			assert.equal(readResults(root).a?.commit, `commit ${head}${mark}`, line);
		}
	});

	it("replaces a pass by a failure, and goes on with the other checks", async () => {
		const checks = [check("a", "mkdir once"), check("b", "true", { isTimed: true })];
		await run(checks.slice(0, 1));
		assert.equal((await run(checks)).passed, 1);
		assert.deepEqual(states(), ["failed", "passed"]);
		assert.deepEqual(namesOf(openOf(checks, root)), ["a"]);
	});

	it("repeats the seed of a failure until it passes", async () => {
		const checks = [check("a", "test -e fixed && echo SEED")];
		const seeds: (string | undefined)[] = [];
		for (const seed of [1, 2, 3, 4]) {
			if (seed === 3) write("fixed", "");
			await run(checks, { seed });
			seeds.push(readResults(root).a?.command.at(-1));
		}
		assert.deepEqual(seeds, ["1", "1", "1", "4"]);
	});

	it("records nothing without the SDK", async () => {
		assert.match((await run([check("a", "true", { needsSdk: true })])).said, /a: not run/);
		assert.deepEqual(readResults(root), {});
	});

	it("keeps the finished checks when it is stopped, and leaves no process", async () => {
		const line = "trap 'wait; exit 0' TERM; sh -c 'echo $$ > new; mv new pid; exec sleep 60' & wait";
		const stop = new AbortController();
		const running = run([check("a", "true"), check("b", line, { isTimed: true })], { signal: stop.signal });
		while (!existsSync(join(root, "pid"))) await sleep(10);
		stop.abort();
		await running;
		assert.throws(() => process.kill(Number(read("pid")), 0), /ESRCH/);
		assert.deepEqual(states(), ["passed", undefined]);
	});

	it("fails a check that does not say what it has covered, or has covered nothing", async () => {
		const { said } = await run([
			check("a", "", { command: () => "true" }),
			check("b", "", { command: () => "echo 0 seeds" }),
		]);
		assert.equal(said.match(/its output reports no seeds/g)?.length, 2);
		assert.deepEqual(states(), ["failed", "failed"]);
	});

	it("reads totals in any unit, and skips lines of progress", () => {
		const words = (program: string, ...lines: string[]) =>
			inWords(readCovered(readersOf(program), lines.join("\n")).covered);
		const sums = { ...NO_SUMS, seeds: 10_000, simulatedMs: 123 * HOUR_MS, crashes: 4321 };
		assert.equal(words("sim", ...sumLines(sums)), "10,000 seeds, 120 simulated hours, 4,321 crashes");
		for (const hours of [0.5, 5, 72]) {
			const summary = `0 of 50 seeds have failed, in ${duration(hours * HOUR_MS)} of simulated time`;
			assert.equal(words("site", "9 of 50 seeds have run", summary), `50 sites, ${hours} simulated hours`);
		}
		const scopes = ["  5 states, 9 transitions", "  70 states, all of them; 1 s", "  30 states, all of them; 1 s"];
		assert.equal(words("explore", ...scopes), "100 states, 2 scopes");
		assert.equal(words("releases", "  3 passing (1s)", "\x1b[92m \x1b[0m\x1b[32m 40 passing\x1b[0m"), "40 tests");
	});

	it("runs each check that a release has named, even if it has passed", () => {
		recordPasses(RELEASED_NAMES);
		for (const name of RELEASED_NAMES) assert.ok(NAMES.includes(name) && due([name]).includes(name), name);
		assert.deepEqual(due(["chaos", "chaos-small", "fuzz"]), ["chaos", "chaos-small", "fuzz"]);
	});

	it("runs only the open checks of the rows if none is named", () => {
		recordPasses(namesOf(Object.values(ROWS).flat()).filter((name) => name !== "fuse"));
		assert.deepEqual(due([]), ["fuse"]);
	});

	it("continues a large run, and begins a complete one again only if it is named", () => {
		const portions = namesOf(LARGE_ROWS.sim);
		recordPasses(namesOf(Object.values(LARGE_ROWS).flat()).filter((name) => name !== "sim.3"));
		for (const names of [[], ["sim"]]) assert.deepEqual(due(names, true), ["sim.3"]);
		recordPasses(["sim.3"]);
		assert.deepEqual(due([], true), []);
		assert.deepEqual(due(["sim"], true), portions);
	});

	it("has a large run of the sizes that the page gives, in seeds that the other checks do not use", () => {
		const seedsOf = ({ command }: LongCheck) => {
			const [, first, count = 1] = /--(?:seed|from) (\d+)(?: --seeds (\d+))?/.exec(command(1)) ?? [];
			return Array.from({ length: Number(count) }, (_, at) => Number(first) + at);
		};
		const used = new Set([...Object.values(ROWS).flat(), ...UNLISTED].flatMap(seedsOf));
		const sizes = Object.entries(LARGE_ROWS).map(
			([name, portions]) => `${name} ${new Set(portions.flatMap(seedsOf).filter((seed) => !used.has(seed))).size}`,
		);
		assert.deepEqual(sizes, ["site 2000", "takeover 1000", "sim 10000", "sim-engines 10000", "soak 1"]);
	});

	it("lists the rows of the page with their minutes, which are planned to take two hours", () => {
		const words = ["scripts/check.mjs", "long", "--list"];
		const { stderr, stdout } = spawnSync(process.execPath, words, { cwd: ROOT, encoding: "utf8" });
		const [section] = page("internals/long-checks.md").split("\n## ");
		const rows = rowsOf(section).map((cells) => `${cells[0].replaceAll("`", "")}, about ${cells.at(-1)} min`);
		assert.deepEqual(stdout.match(/^\S+, about .*/gm), rows, stderr || undefined);
		assert.ok(minutesOf(Object.values(ROWS).flat(), 2) <= 120);
	});
});
