import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ROOT } from "../../../host/paths";
import { duration, HOUR_MS } from "../../../host/testing/faults/duration";
import { each, inWords, readCovered, readersOf } from "../../../scripts/verify/long/covered";
import { withResults } from "../../../scripts/verify/long/page";
import { type Planned, plan, portionsOf } from "../../../scripts/verify/long/plan";
import { DATA, PAGE, readResults, stateOf } from "../../../scripts/verify/long/record";
import { minutesOf, runChecks } from "../../../scripts/verify/long/run";
import { LONG_CHECKS, type LongCheck } from "../../../scripts/verify/long/table";
import { sumLines } from "../../../scripts/verify/sim/print";
import { NO_SUMS } from "../../../scripts/verify/sim/totals";

describe("npm run check -- long", () => {
	let root: string;
	const write = (path: string, text: string) => writeFileSync(join(root, path), text);
	const read = (path: string) => readFileSync(join(root, path), "utf8");
	const states = (checks: LongCheck[]) => plan(checks, root).map((one) => stateOf(one, root));

	function check(name: "a" | "b", line: string, more: Partial<LongCheck> = {}): LongCheck {
		const command = (seed: number) => `echo 1200 seeds; ${line.replace("SEED", `${seed}`)}`;
		return { name, minutes: 1, sources: [`${name}.ts`], command, readers: { seeds: each("^# seeds") }, ...more };
	}

	const run = (checks: LongCheck[], signal?: AbortSignal) => runPlanned(plan(checks, root), signal);

	async function runPlanned(checks: Planned[], signal = new AbortController().signal): Promise<string> {
		const lines: string[] = [];
		await runChecks(checks, { root, jobs: 2, hasSdk: false, signal, say: (line) => lines.push(line) });
		return lines.join("\n");
	}

	beforeEach(() => {
		root = mkdtempSync(join(tmpdir(), "balsa-long-"));
		mkdirSync(join(root, "docs"));
		const rows = "| `a` | One holds. | | not run |\n| `b` | Two holds. | | not run |\n";
		write(PAGE, `${rows}<!-- large run -->\n<!-- end of large run -->\n`);
		write(DATA, '{ "short": {}, "large": {} }');
		write("a.ts", 'import "./imported";');
		for (const path of ["b.ts", "imported.ts"]) write(path, "");
	});

	afterEach(() => rmSync(root, { recursive: true }));

	it("counts a pass until an imported file or the command changes, and then takes new seeds", async () => {
		const checks = [check("a", "echo SEED"), check("b", "true")];
		await run(checks);
		assert.match(read(PAGE), /^\| `a` \| One holds. \| 1,200 seeds \| passed \(outside git\) \|\n/);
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

	it("fails a check that does not say what it has covered, or has covered nothing", async () => {
		const said = await run([
			check("a", "", { command: () => "true" }),
			check("b", "", { command: () => "echo 0 seeds" }),
		]);
		assert.equal(said.match(/failed, because its output reports no seeds/g)?.length, 2);
		assert.equal(read(PAGE).match(/\| \| \*\*failed\*\*/g)?.length, 2);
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

	describe("--large", () => {
		const command = (seed: number, seeds: number) => `echo ${seeds} seeds from ${seed}; test ! -e broken`;
		const checks = [check("a", "true", { large: { portions: 3, seeds: 500, minutes: 1, command } })];
		const open = () =>
			plan(checks, root)
				.flatMap(portionsOf)
				.filter((portion) => stateOf(portion, root) !== "passed");

		it("continues in a copy of the files, and adds the portions up", async () => {
			await runPlanned(open().slice(1, 2));
			assert.match(read(PAGE), /`a` is \*\*unfinished\*\* .* 1 of 3 portions .* 500 seeds/);
			const first = root;
			root = `${first}-copy`;
			cpSync(first, root, { recursive: true, filter: (path) => !path.endsWith("/build") });
			rmSync(first, { recursive: true });
			assert.deepEqual(
				open().map(({ title }) => title),
				["a.1", "a.3"],
			);
			await runPlanned(open());
			assert.match(read(PAGE), /`a` passed .* 3 of 3 portions .* 1,500 seeds/);
		});

		it("begins again after a change, and keeps the complete run until the next is complete", async () => {
			await runPlanned(open());
			write("imported.ts", "1;");
			await run(checks);
			await runPlanned(open().slice(0, 2));
			write("imported.ts", "2;");
			await runPlanned(open().slice(0, 1));
			assert.deepEqual(read(PAGE).match(/\d of 3/g), ["3 of 3", "1 of 3"]);
			await runPlanned(open());
			assert.deepEqual(read(PAGE).match(/\d of 3/g), ["3 of 3"]);
		});

		it("neither counts nor forgets a failed portion", async () => {
			write("broken", "");
			await runPlanned(open().slice(0, 1));
			assert.match(read(PAGE), /`a` \*\*failed\*\* .* 0 of 3 portions/);
			rmSync(join(root, "broken"));
			await runPlanned(open());
			assert.match(read(PAGE), /`a` passed .* 1,500 seeds. Failed attempts: 1/);
		});

		it("has the sizes that the page gives, in seeds that the short runs do not use", () => {
			const seedsOf = ({ command }: Planned) => {
				const [, first, count = 1] = /--(?:seed|from) (\d+)(?: --seeds (\d+))?/.exec(command) ?? [];
				return Array.from({ length: Number(count) }, (_, at) => Number(first) + at);
			};
			const large = LONG_CHECKS.filter((one) => one.large).map((one) => ({ ...one, sources: ["a.ts"] }));
			const sizes = plan(large, root).map((one) => {
				const short = new Set(seedsOf(one));
				const seeds = portionsOf(one).flatMap(seedsOf);
				return `${one.name} ${new Set(seeds.filter((seed) => !short.has(seed))).size}`;
			});
			assert.deepEqual(sizes, ["site 2000", "takeover 1000", "sim 10000", "sim-engines 10000", "soak 1"]);
		});
	});

	it("has the results of the data file on its page", () => {
		const page = readFileSync(join(ROOT, PAGE), "utf8");
		assert.equal(page, withResults(page, readResults(ROOT)));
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
