/** `tryFaults` fails programs that cannot bear a dead board, a failed write or a setting, and passes their corrections. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Boards, FaultOptions } from "../../../host/exports/testing.ts";
import { reportText } from "../../../host/testing/faults/report.ts";
import { entitiesIn } from "../../../host/testing/faults/thorough/values.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { projects } from "./project.ts";

const MINUTE = 60_000;
const START = `import { add, pulseCounter, Queue, share, update } from "balsa/recipes"; import { servePage } from "balsa/page";
	const cluster = new Cluster(), sleep = (ms) => new Promise((done) => Timer.set(done, ms)), now = () => String(Date.now());`;
const PUMP = `cluster.lead("pump").output(4).write(1);`;

type Options = Partial<FaultOptions> & { readonly entities?: object };
/** The code has its mistake while `BUG` is true. */
type Case = readonly [what: string, code: string, message: RegExp, options?: Options];

const pumps = (count: number) => (boards: Boards) => boards.high(4).length === count;
const stored = ({ all }: Boards, key: string) => all.find(({ isCutOff }) => !isCutOff)?.cluster.get(key);
const isFresh = (withinMs: number) => (boards: Boards) =>
	boards.nowMs - (Number(stored(boards, "at")) - Date.UTC(2026, 0) || 0) < withinMs;

const DEATHS: readonly Case[] = [
	[
		"asks for a resting pump on one board",
		`if (!BUG || cluster.id === 2) cluster.lead("pump").output(4, { restMs: 60_000 }).write(1);`,
		/the goal does not hold.*board 2: the power fails for 87/s,
		{ boards: 3, goal: pumps(1), goalMs: 75_000 },
	],
	[
		"has no spare board for a share",
		`if (!BUG || cluster.id > 1) share(cluster, "fuse", { total: 2, amount: 1 }).output(4).write(1);`,
		/the goal does not hold/,
		{ boards: 3, goal: pumps(2), goalMs: 30_000 },
	],
	[
		"reports from one board, without a job",
		`if (!BUG || cluster.id === 3) Timer.repeat(() => cluster.put("at", now()), 20_000);`,
		/the goal does not hold.*board 3: the power fails/s,
		{ boards: 3, goal: isFresh(30_000), goalMs: 35_000 },
	],
];

/** A function `save` whose flag stays set after an error. */
const saving = (write: string) => `let isSaving = false;
	async function save() {
		if (isSaving) return;
		isSaving = true;
		try { await ${write}; } catch { if (BUG) return; }
		isSaving = false;
	}`;
const SAVE = saving(`cluster.put("at", now())`);
const STUCK = /the write at main.js:\d.* has not written there again/;

const WRITES: readonly Case[] = [
	[
		"keeps a flag set in a job that writes every ten minutes",
		`const job = cluster.lead("pump"); job.output(4).write(1); ${SAVE} Timer.repeat(() => job.token && save(), 600_000);`,
		/the goal does not hold.*the write at main.js:6.* fails, because its request is lost/s,
		{ goal: isFresh(32 * MINUTE), extraMs: 11 * MINUTE, strict: false },
	],
	[
		"keeps a flag set on all boards",
		`${PUMP} ${SAVE} Timer.repeat(save, 40_000);`,
		/the goal does/,
		{ boards: 3, goal: isFresh(2 * MINUTE), goalMs: 45_000 },
	],
	["keeps a flag set in a daily write", `${PUMP} ${SAVE} Timer.repeat(save, 86_400_000);`, STUCK],
	...[
		`cluster.put("a", now(), { ttlSeconds: 900 })`,
		`queue.push("a").then(() => queue.take()).then((item) => item.finish({}, { timeoutMs: 2000 }))`,
		`update(cluster, "a", now, { timeoutMs: 2000 })`,
		`queue.push("a", { timeoutMs: 2000 })`,
		"(pulses.add(), pulses.flush({ timeoutMs: 2000 }))",
	].map(
		(write): Case => [
			`does not expect an error of ${write}`,
			`const queue = new Queue(cluster, "q"), pulses = pulseCounter(cluster, "p"); ${PUMP}
		Timer.set(() => ${write}.catch((error) => BUG && error.reason.length), 18e6);`,
			/TypeError.*the write at main.js:3 fails/s,
		],
	),
	[
		"keeps a flag set in one of two callers of a function",
		`${PUMP} const put = (key) => cluster.put(key, now()); Timer.repeat(() => put("b").catch(() => {}), 30_000);
		${saving(`put("a")`)} Timer.repeat(save, 40_000);`,
		/the write at main.js:2, called from main.js:7 has failed once/,
	],
	[
		"does not expect its second attempt to fail",
		`${PUMP} Timer.set(() => cluster.delete("a").catch(() =>
			cluster.transaction({ put: { a: "" } }).catch((error) => BUG && error.reason.length)), 18e6);`,
		/main.js:2 fails.*main.js:3 fails/s,
	],
	[
		"takes an input for saved although the write has failed",
		`const input = new Digital(0, Digital.Input); let saved;
		Timer.repeat(() => {
			if (saved !== input.read()) cluster.put("v" + cluster.id, String((saved = input.read()))).catch(() => BUG || (saved = -1));
		}, 200);`,
		/atEnd does not hold/,
		{
			boards: 2,
			workload: ({ all, notes }, random) => random(5) === 0 && all[0].setPin(0, (notes["level"] = random(2))),
			atEnd: (boards) => stored(boards, "v1") === String(boards.notes["level"] ?? 0),
		},
	],
	[
		"does not repeat its write at the next start of a job",
		`${SAVE} const pump = cluster.lead("pump", { onStart: () => void (pump.write(!isSaving), save()), onStop() {} }).output(4);`,
		/the goal does not hold.*is lost.*cut off/s,
		{ boards: 3, goal: pumps(1) },
	],
	[
		"adds again after a lost answer",
		`${PUMP} const count = () => add(cluster, "n", 1, BUG ? { timeoutMs: 20_000 } : {}).catch(count);
		cluster.read("n").then((n) => n === undefined && count(), () => {});`,
		/the rule does not hold.*its answer is lost/s,
		{ rule: (boards) => stored(boards, "n") !== "2" },
	],
];

const NUMBER = { type: "number", min: 0, max: 9 };
const SETTINGS: readonly Case[] = [
	[
		"throws at a limit of its page",
		`${PUMP} servePage(cluster, "pump", { n: ${JSON.stringify(NUMBER)} });
		Timer.repeat(() => Array(Number(cluster.get("n") ?? 1) - BUG), 1000);`,
		/Invalid array length.*the key n is set to "0"/s,
	],
	[
		"forgets a choice in a slow timer",
		`${PUMP} Timer.repeat(() => ({ a: [], b: [], c: BUG ? null : [] })[cluster.get("s") ?? "a"].length, 600_000);`,
		/the key s is set to "c"/,
		{ entities: { s: { type: "select", options: ["a", "b", "c"] } } },
	],
	[
		"throws when it boots with a switch off",
		`${PUMP} cluster.read("s").then((value) => BUG && value === "off" && stop(), () => {});`,
		/the key s is set to "off".*all boards restart/s,
		{ entities: { s: { type: "switch" } } },
	],
	[
		"throws when a key is deleted",
		`${PUMP} cluster.watch("s", (key, value) => (BUG ? value : (value ?? "")).length);`,
		/the key s is deleted/,
		{ entities: { s: { type: "binary_sensor" } } },
	],
	[
		"loops forever with a step of 0 in one mode",
		`${PUMP} cluster.watch("", () => { const step = Number(cluster.get("n") ?? 1) || 1 - BUG;
			if (cluster.get("s") === "on") try { for (let at = 0; at < 9; ) at += step; } catch {}
		});`,
		/hangs: the loop at main.js:3/,
		{ entities: { n: NUMBER, s: { type: "switch" } } },
	],
	[
		"blocks for as long as a setting says",
		`${PUMP} cluster.watch("n", (key, value) => (BUG ? Timer.delay(2000 * (value ?? 0)) : 0));`,
		/hangs: it blocks board.*set to "9"/s,
		{ entities: { n: NUMBER } },
	],
];

describe("a thorough tryFaults", () => {
	const project = projects();
	/** One board without a key and without other faults runs fastest. */
	function tried(code: string, { entities, ...options }: Options = {}) {
		const program = project(START + code);
		if (entities) writeFileSync(join(dirname(program), "entities.json"), JSON.stringify(entities));
		const quick = { boards: 1, key: false, seeds: 1, faults: 0, extraMs: 0 };
		return tryQuietly({ program, ...quick, ...options });
	}

	for (const [what, code, message, options] of [...DEATHS, ...WRITES, ...SETTINGS])
		it(`fails a program that ${what}, and passes its correction`, async () => {
			await assert.rejects(tried(`const BUG = true; ${code}`, options), message);
			const { notes, warnings } = await tried(`const BUG = false; ${code}`, options);
			assert.deepEqual([notes, warnings], [[], []]);
		});

	it("fails the writes of a client board", async () => {
		const client = project(`new Cluster().put("a", "1").catch((error) => error.mayHaveHappened && stop());`);
		await assert.rejects(tried(PUMP, { key: true, clients: { program: client } }), /board 101: .* its answer is lost/);
	});

	it("reads an entities file as editors save it", () => {
		const path = project("");
		const text = '\ufeff{ // the "pump\r\n"boards": { "1": "a" }, "é//b,}": { "type": "switch", /* on */ }, }';
		writeFileSync(path, text);
		assert.deepEqual(
			entitiesIn(path).map(({ key }) => key),
			["é//b,}"],
		);
	});

	it("lets a program back off for minutes after a failed write", () =>
		tried(`(async () => { for (;;) await sleep(await cluster.put("a", "").then(() => 5000, () => 300_000)); })();`));

	it("does not judge the goal or the model under a setting, and reports what it has tried", async () => {
		const code = `const pump = cluster.lead("pump").output(4); Timer.repeat(() => pump.write(!cluster.get("s")), 500);`;
		const model = (boards: Boards) => assert.equal(stored(boards, "s"), undefined);
		const report = await tried(code, { boards: 3, goal: pumps(1), model, entities: { s: { type: "switch" } } });
		assert.match(reportText(report), /further runs: 3 long power cuts, failed writes at 0 places, 3 settings/);
	});

	for (const [what, code, note, options] of [
		["a write that no run reaches", `if (cluster.id > 7) cluster.put("a", "");`, /reached the write at main.js:2/],
		["a wrong entities file", "", /entities.json is not tested: .*"type"/, { entities: { a: {} } }],
		["a goal for the first minute", "", /also fails without it/, { boards: 3, goal: ({ nowMs }) => nowMs < MINUTE }],
		["a goal that asks a dead board", "", /while board 1 is off/, { boards: 3, goal: ({ all }) => all[0].cluster.id }],
		[
			"a timeout that throws if it fires early",
			"const timeout = Timer.set(() => stop(), 20_000); Timer.repeat(() => Timer.schedule(timeout, 20_000), 5000);",
			/firing them early fails/,
			{ entities: { n: NUMBER } },
		],
	] satisfies Case[] as Case[])
		it(`passes with a note for ${what}`, async () =>
			assert.match(`${(await tried(PUMP + code, options)).notes}`, note));
});
