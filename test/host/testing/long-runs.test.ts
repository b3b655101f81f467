/** `tryFaults` finds the mistakes that need time or resources, and does not fail a correct test for running longer. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Boards, FaultOptions } from "../../../host/exports/testing.ts";
import { reportText } from "../../../host/testing/faults/report.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { freeBytesOf } from "../../../host/testing/usage/memory.ts";
import { optionsOf } from "../../../scripts/verify/bugs/table.ts";
import { projects } from "./project.ts";

const MINUTE = 60_000;
const START = "const cluster = new Cluster(), sleep = (ms) => new Promise((done) => Timer.set(done, ms));";
const PUMP = `${START} cluster.lead("pump").output(4).write(1);`;
const pumps = (boards: Boards) => boards.high(4).length;

describe("tryFaults", () => {
	const project = projects();
	/** One board without a key and without faults runs fastest. */
	const QUICK = { boards: 1, key: false, seeds: 1, faults: 0, strict: false, thorough: false };
	const tried = (code: string, options: Partial<FaultOptions> = {}, manifest?: object) =>
		tryQuietly({ program: project(code, manifest), ...QUICK, ...options });
	const warnings = async (...given: Parameters<typeof tried>) => (await tried(...given)).warnings.join("\n");

	for (const [name, options, message] of [
		[
			"leaves a burner on that lights after two minutes",
			{ seed: 1 },
			/shortly after its timer at slow-programs.js:\d+/,
		],
		["leaves a burner on that lights after two minutes", { seed: 1, faults: 1 }, /shortly after its timer/],
		[
			"counts a minimum pause of ten minutes, and then never stops",
			{ seed: 1, extraMs: 22 * MINUTE },
			/the rule does not/,
		],
		["compares ticks, which wrap after 25 days", { seed: 2, extraMs: 0 }, /Time.ticks wraps/],
	] as const)
		it(`fails a program that ${name}, with ${JSON.stringify(options)}`, () =>
			assert.rejects(tryQuietly({ ...optionsOf(name, true), strict: false, key: false, ...options }), message));

	it("reports what it has exercised and what it has not", async () => {
		const code = `${PUMP} new Digital(5, Digital.Output);\nTimer.set(() => {}, 86_400_000); Timer.set(() => {}, 30_000);`;
		const report = await tried(code, { boards: 3, faults: 1, extraMs: 2 * MINUTE, strict: true });
		assert.deepEqual([report.handovers, report.idleOutputs, report.store.keys, report.flashYears], [1, [5], 3, 100]);
		assert.deepEqual(report.unreachedTimers, [{ where: "main.js:2", delayMs: 86_400_000 }]);
		assert.match(reportText(report), /1 run, .* 1 handover.*never changed: pin 5.*24 hours at main.js:2$/s);
	});

	it("counts the writes of jobs and recipes apart from those of the program", async () => {
		const code = `${PUMP} cluster.put("a", "1"); cluster.delete("b"); cluster.read("a");`;
		assert.match(
			reportText(await tried(code, { extraMs: 0 })),
			/2 writes of the program and 1 of its jobs and recipes/,
		);
	});

	for (const [what, wrong, right, warning] of [
		["a buffer", "new Float32Array(86_400).fill(1)", "new Float32Array(1440).fill(1)", /345600 bytes.*main.js:1/],
		["two arrays", "var a = Array(1000).fill(0), b = [...a]", "var a = Array(1000).fill(0), b = a", /does not fit/],
		["a global", "globalThis.a = Array(9000).fill(0)", "globalThis.a = [0]", /does not fit/],
		["a clock that is never set", "new Date().getHours()", "new Date().getHours(); Time.set(1e9)", /in 1970/],
		["a delay of a month", "Timer.set(() => {}, 26e8)", "Timer.set(() => {}, 20e8)", /overflows/],
	] as const)
		it(`warns of ${what}, and fails a strict test unless that expects it`, async () => {
			assert.match(await warnings(PUMP + wrong, { extraMs: 0 }), warning);
			await assert.rejects(tried(PUMP + wrong, { extraMs: 0, strict: true }), warning);
			await tried(PUMP + wrong, { extraMs: 0, strict: true, expectedErrors: warning });
			await tried(PUMP + right, { extraMs: 0, strict: true });
		});

	it("knows that a C6 has larger pools than a C3, and that a program may choose larger ones", () => {
		const free = (target: string, creation = {}) => freeBytesOf(project("", { balsa: { target }, creation }), "A");
		assert.equal(free("esp32/esp32c3"), freeBytesOf(project(""), "A"));
		for (const target of ["esp32/esp32c6", "esp32/m5nanoc6"]) assert.ok(free(target) >= 64_000, target);
		assert.equal(free("esp32/esp32c6", { heap: { initial: 7400 } }), free("esp32/esp32c6") + 16_000);
	});

	it("counts no table in flash, and follows the pools of the manifests", async () => {
		const code = `const bytes = new Uint8Array(50_000), all = Array(5000).fill(1); export default () => { ${PUMP} trace(bytes[0], all[0]); };`;
		await tried(code, { strict: true }, { preload: "main" });
		await tried(code, { strict: true }, { creation: { chunk: { initial: 200_000 } } });
		for (const [profile, name] of [
			["A", "application"],
			["M", "application-m"],
			["F", "application-f"],
			["client", "client"],
		] as const) {
			const manifest = JSON.parse(
				readFileSync(new URL(`../../../firmware/manifests/manifest-${name}.json`, import.meta.url), "utf8"),
			);
			assert.equal(freeBytesOf(project("", manifest), profile), freeBytesOf(project(""), profile), profile);
		}
	});

	it("warns of variables and of a store that keep growing, but not of those with a bound", async () => {
		const code = (bound: number) => `${PUMP} let text = "", count = 0;
			const log = new (class { #all = []; add() { if (this.#all.push(1) > ${bound}) this.#all.shift(); } })();
			Timer.repeat(() => { log.add(); if (++count < ${bound}) cluster.put("k" + count, (text += "a reading")[0]); }, 9000);`;
		const { store, warnings } = await tried(code(1e9), { extraMs: 5 * MINUTE });
		assert.match(warnings.join("\n"), /text at main.js:1 grows.*#all at main.js:2 grows.*the store grows by \d+ keys/s);
		assert.ok(Math.abs(store.keysPerHour - 400) < 10, `${store.keysPerHour}`);
		await tried(code(50), { extraMs: 5 * MINUTE, strict: true });
	});

	it("warns of an array and of keys that grow with each event of the workload", async () => {
		const workload = ({ all }: Boards) => [0, 1].map((level) => all[0].setPin(0, level));
		const pressing = (code: string) =>
			warnings(
				`${PUMP} const all = []; new device.io.Digital({ pin: 0, mode: 1, edge: 2, onReadable() { ${code} } });`,
				{ workload, faults: 3, extraMs: 0 },
			);
		assert.match(await pressing('cluster.put("log/" + all.push(1), "")'), /variable all at .* form log\/N/s);
		assert.equal(await pressing('if (all.push(1) > 99) all.shift(); cluster.put("log/" + all.length % 99, "")'), "");
	});

	it("warns of a timer that each start of a job leaves behind", async () => {
		const code = (onStop: string) => `${START} let job, timer;
			const options = { onStart() { timer = Timer.repeat(() => {}, 1000); }, onStop() { ${onStop} } };
			Timer.repeat(() => (job = job ? void job.close() : cluster.lead("a", options)), 1500);`;
		assert.match(await warnings(code(""), { extraMs: 0 }), /each start of the job a leaves/);
		assert.equal(await warnings(code("Timer.clear(timer)"), { extraMs: 0 }), "");
	});

	it("warns of a queue that has filled up, even if the program ignores the error", async () => {
		const code = `import { Queue } from "balsa/recipes"; ${START} const queue = new Queue(cluster, "q");
			Timer.repeat(() => queue.push("x").catch(() => {}), 200);`;
		assert.match(await warnings(code, { extraMs: 0 }), /a queue is full/);
	});

	it("fails for an exception in a worker, unless the test expects it", async () => {
		const code = `import { Queue } from "balsa/recipes"; ${START} const queue = new Queue(cluster, "q");
			queue.push("x"); queue.work(async (item) => item.finsih());`;
		await assert.rejects(tried(code, { extraMs: 0 }), /the worker of a queue has thrown.*finsih/s);
		await tried(code, { extraMs: 0, expectedErrors: /finsih/ });
	});

	it("looks into a program without changing what it does", async () => {
		const code = `${PUMP} const fail = () => null.a, trap = new Proxy({}, { getPrototypeOf: fail, ownKeys: fail });
			const loop = { get a() { fail(); } }; loop.loop = loop;
			class Sized extends Array { static #one = 1; #none; #two = new Uint8Array(new ArrayBuffer(2)); size = this.#two.length; }
			function* ones() { for (;;) do if (trap) yield 1; else yield 0; while (true); }
			if (loop) var sum = new Sized().size + ones().next().value;
			if (sum !== 3) fail();`;
		await tried(code, { strict: true });
	});

	it("gives the life of the flash, and warns of a short one", async () => {
		const writing = (ms: number) =>
			tried(`${START} Timer.repeat(() => cluster.put("a", "1"), ${ms});`, { extraMs: 20 * MINUTE });
		const [quick, slow] = [await writing(50), await writing(1000)];
		assert.match(quick.warnings.join(), /flash of every member wears out/);
		assert.deepEqual(slow.warnings, []);
		assert.ok(Math.abs(slow.flashYears / quick.flashYears - 20) < 4, `${slow.flashYears} and ${quick.flashYears}`);
	});

	it("warns of a program that has done nothing", async () => {
		assert.match(await warnings(START), /exercised nothing/);
	});

	const PUT = 'await cluster.put("a", "1");';
	for (const [code, ended] of [
		[`export default async () => { for (;;) { ${PUT} await sleep(500); } }`, ["main.js:1"]],
		[`Timer.repeat(async () => {\n await cluster.read("a"); }, 3000)`, ["main.js:2"]],
		[`Timer.repeat(() => cluster.put("a", "1"), 3000)`, []],
	] as const)
		it(`names the calls with which an outage ends a function in ${JSON.stringify(code)}`, async () => {
			const rule = (boards: Boards) => {
				if (boards.nowMs >= 8000 && boards.nowMs < 22_000) boards.all[0].setLink({ isDeaf: true });
				if (boards.nowMs === 22_000) boards.heal();
			};
			const report = await tried(PUMP + code, { boards: 2, extraMs: 0, rule });
			assert.deepEqual([report.ended, report.warnings.length], [ended, ended.length]);
		});

	it("keeps faults, failed calls and single events in the timeline, and folds what repeats", async () => {
		const code = `${START} let count = 0;
			Timer.repeat(() => cluster.put("beat", "" + ++count), 1000);
			Timer.set(() => cluster.put("big", "x".repeat(300)).catch(() => cluster.put("mode", "broken")), 4000);`;
		const { message } = await tried(code, { boards: 3, rule: ({ nowMs }) => nowMs < MINUTE }).catch((error) => error);
		assert.match(message, /put beat .* \(and \d\d more like it.*VALUE_TOO_LARGE.*put mode = "broken"/s);
		assert.ok(message.split("\n").length < 30, message);
	});

	for (const call of [
		'await cluster.put("celsius", 21)',
		'cluster.put("a", "x".repeat(300))',
		"await cluster.read(1)",
		"Timer.set(() => cluster.get(1))",
	])
		it(`names the line of ${call}`, () =>
			assert.rejects(tried(`${START} export default async () => {\n\n${call}; }`), { message: /main\.js:3:/ }));

	it("only warns of a goal that ends after the ordinary run, if the test is not strict", async () => {
		const code = `${START} Digital.write(4, 1); Timer.set(() => Digital.write(4, 0), 90_000);`;
		assert.match(await warnings(code, { goal: pumps }), /extra time of seed 1: the goal does not hold/);
	});

	it("runs the workload in the extra time only if the test asks", async () => {
		let lastMs = 0;
		const workload = ({ nowMs }: Boards) => (lastMs = nowMs);
		const code = `${PUMP} Timer.set(() => {}, 90_000);`;
		assert.ok((await tried(code, { workload })).simulatedMs > 90_000 && lastMs < 10_000);
		await tried(code, { workload, extraMs: 5 * MINUTE });
		assert.ok(lastMs > 90_000);
	});

	it("does not fail a program whose ticks must begin at 0, and leaves given ticks and dates alone", async () => {
		await tried(`${START} new Digital(4, Digital.Output).write(Time.ticks >>> 0 < 5000);`, {
			seeds: 3,
			goal: pumps,
			strict: true,
		});
		const seen = new Set<string>();
		const log = (line: string) => line.includes("> ") && seen.add(line.split("> ")[1]);
		await tried(`${PUMP} trace("> ", Time.ticks < 5000, " ", Date.now() < 5000, "\\n");`, {
			seeds: 4,
			ticks: 7,
			date: 9,
			log,
		});
		assert.deepEqual([...seen], ["true true"]);
	});
});
