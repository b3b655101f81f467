import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { ROOT } from "../../../../host/paths.ts";
import { type Comparison, compareShare, expectedOf } from "../../../../scripts/verify/sim-xs/compare.ts";
import { type Engine, EngineEnded, nodeEngine } from "../../../../scripts/verify/sim-xs/engines.ts";
import { itXs } from "../../../xs-tools.ts";

describe("a run in another engine", () => {
	it("is reported as different if Node.js ends in another way", async () => {
		const [first, second] = await expectedOf([10, 12]);
		const all: Comparison[] = [];
		await compareShare(nodeEngine, [{ ...second, seed: first.seed }], (comparison) => all.push(comparison));
		assert.deepEqual([all[0].isEqual, all[0].told], [false, first.line]);
	});
});

describe("an engine that stops in the middle of its runs", () => {
	const share = [1, 2, 3, 4].map((seed) => ({ seed, hash: `hash ${seed}`, calls: 1, line: `end ${seed}` }));

	/** The engine runs out of memory at seed 2, and ends without an error at seed 4. */
	const engine: Engine = {
		name: "frail",
		async ask(request, told = () => {}) {
			if (request.kind !== "runs") throw new Error("only runs are compared");
			for (const seed of request.seeds) {
				if (seed === 2) throw new EngineEnded("not enough memory");
				if (seed === 4) break;
				told(`end ${seed}`, null);
			}
			return [];
		},
	};

	it("counts only that run as failed", async () => {
		const all: Comparison[] = [];
		await compareShare(engine, share, (comparison) => all.push(comparison));
		assert.deepEqual(
			all.map(({ isEqual, seed, told }) => [seed, isEqual, told]),
			[
				[1, true, "end 1"],
				[2, false, "not enough memory"],
				[3, true, "end 3"],
				[4, false, "ended before its last run"],
			],
		);
	});

	it("does not hide other mistakes", async () => {
		const broken: Engine = { name: "broken", ask: () => Promise.reject(new Error("no compiler")) };
		await assert.rejects(
			compareShare(broken, share, () => {}),
			/no compiler/,
		);
	});
});

describe("npm run check -- sim-xs", () => {
	const run = (...words: string[]) =>
		spawnSync("node", ["scripts/verify/sim-xs.ts", ...words], {
			cwd: ROOT,
			encoding: "utf8",
			timeout: 300_000,
		});

	itXs("runs compact code with scarce memory, collects garbage, and ends as Node.js does", () => {
		const { status, stderr, stdout } = run("--seed", "3", "--memory", "scarce");
		assert.equal(status, 0, stdout + stderr);
		assert.match(stdout, /^seed 3 xs-host scarce: \w+ equal, .* [1-9]\d* collections/m);
	});

	itXs("has room in scarce memory for the checker's tables of a long history", () => {
		const { status, stderr, stdout } = run("--seed", "94", "--memory", "scarce");
		assert.equal(status, 0, stdout + stderr);
	});

	it("prints its help", () => {
		const { status, stdout } = run("--help");
		assert.equal(status, 0);
		for (const option of ["--seed", "--seeds", "--from", "--to", "--board", "--memory", "--json"])
			assert.ok(stdout.includes(option), option);
	});

	it("refuses invalid arguments", () => {
		for (const words of [
			["--seed", "0"],
			["--memory", "none"],
			["--from", "9", "--to", "8"],
			["--frob"],
			["--board", "--memory", "ample"],
		])
			assert.equal(run(...words).status, 2, words.join(" "));
	});
});
