/** A simulated board has the hardware and the JavaScript of a chip, and a test fails where a chip would go wrong in silence. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Boards, type BoardsOptions } from "../../../host/exports/testing.ts";
import { untilStarted } from "./one-board.ts";

const IMPORTS = `import Cluster from "balsa"; import Digital from "pins/digital"; import Timer from "timer"; import Time from "time";`;
const IDLE = `${IMPORTS} new Cluster();`;

describe("a simulated board", () => {
	let folder: string;
	beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "bt "))));
	afterEach(() => rmSync(folder, { recursive: true }));

	/** @param files the first one is the program */
	function start(files: string | Record<string, string>, options: Partial<BoardsOptions> = {}): Promise<Boards> {
		const all = Object.entries(typeof files === "string" ? { "main.js": files } : files);
		for (const [name, text] of all) writeFileSync(join(folder, name), text);
		return Boards.start({ program: join(folder, all[0][0]), boards: 1, key: false, ...options });
	}

	/** @returns the lines that the program has traced with a leading "> " */
	async function traced(...given: Parameters<typeof start>): Promise<string[]> {
		const boards = await start(...given);
		await untilStarted(boards);
		await boards.advance(8000);
		return boards.all[0].lines.flatMap((line) => (line.startsWith("> ") ? [line.slice(2)] : []));
	}

	it("gives what a chip gives in each case of the table", async () => {
		const program = new URL("../../platform/simulated/cases.js", import.meta.url);
		const boards = await Boards.start({ program, boards: 1 });
		const told = () => boards.all[0].lines.filter((line) => /^differs|cases have run/.test(line));
		await boards.until(() => told().some((line) => line.endsWith("have run")));
		assert.match(told().join("\n"), /^\d\d cases have run$/);
	});

	for (const [mistake, explanation] of [
		["new Digital(4, Digital.Output).read()", /pin 4 is an output, which always reads 0/],
		["Digital.write(4, 1); Digital.read(4)", /makes the output an input/],
		["new Digital(60, Digital.Output)", /no ESP32 has a pin 60/],
		["Time.set(Date.now())", /takes seconds/],
	] as const)
		it(`fails a test for ${mistake}`, () => assert.rejects(traced(`${IMPORTS} ${mistake}`), explanation));

	it("fails a test whose serial port loses bytes, because nobody reads them", async () => {
		const boards = await start("new device.io.Serial({ port: 1, baud: 9600, receive: 17 });");
		await untilStarted(boards);
		boards.all[0].sendSerial(1, "x".repeat(129));
		await boards.advance(100);
		await assert.rejects(boards.advance(100), /holds 128 bytes, and has overflowed/);
	});

	it("refuses a pin that is no number, and a condition that is no function", async () => {
		const boards = await start(IDLE);
		assert.throws(() => boards.high("4" as never), /a pin must be a number, not "4"/);
		await assert.rejects(boards.until(false as never), /a condition must be a function, not false/);
	});

	it("fails a test for an exception in a callback, with its line of TypeScript, unless the test expects it", async () => {
		const text = `${IMPORTS}\ninterface Unused {\n}\nnew Cluster().lead("a", { onStop() {},\nonStart: (): void => drvie() });`;
		await assert.rejects(traced({ "main.ts": text }), /board 1: onStart has thrown ReferenceError.*\n.*main\.ts:5:/);
		await traced({ "main.ts": text }, { expectedErrors: /drvie is not defined/ });
	});

	it("names the program's line in the stack of an exception in a timer", () =>
		assert.rejects(traced(`${IMPORTS}\n\nTimer.set(() => null.a);`), (error: Error) =>
			/main\.js:3:/.test(`${error.stack}`),
		));

	it("fails a test for an uncaught rejection, but not for a call that an outage has ended", async () => {
		const listeners = process.listeners("unhandledRejection");
		await assert.rejects(traced("Promise.reject(new RangeError('far'));"), /nobody has caught RangeError: far/);
		const boards = await start(`${IMPORTS} new Cluster().put("a", "1");`);
		boards.setWifi(false);
		await boards.advance(15_000);
		assert.deepEqual(process.listeners("unhandledRejection"), listeners);
	});

	it("has its Cluster right after the start", async () => {
		const boards = await start(IDLE);
		await boards.wait(boards.all[0].cluster.put("a", "1"));
		assert.equal(boards.all[0].cluster.get("a"), "1");
	});

	it("has the globals of a board, and those that the program adds", async () => {
		const names = ["setTimeout", "console", "TextEncoder", "Buffer", "fetch", "process", "Intl", "globalThis.fetch"];
		const types = names.map((name) => `typeof ${name}`).join();
		const text = `trace("> ", [${types}].join(), "\\n"); globalThis.console = { log: trace }; console.log("> own\\n");`;
		assert.deepEqual(await traced(text), [names.map(() => "undefined").join(), "own"]);
		await assert.rejects(traced("setTimeout(() => {});"), /^ReferenceError: setTimeout is not defined: .*Timer\.set/);
	});

	it("repeats the numbers of Math.random with its seed", async () => {
		const drawn = (seed: number) => traced('trace("> ", Math.random(), "\\n");', { seed });
		assert.deepEqual(await drawn(1), await drawn(1));
		assert.notDeepEqual(await drawn(1), await drawn(2));
	});

	it("follows simulated time from the start that the test chooses, also in a loop that waits", async () => {
		const text = `${IMPORTS} Timer.set(() => {
			for (const start = Date.now(); Date.now() < start + 2000; );
			trace("> ", new Date().toISOString().slice(0, 19), " ", Math.round(Time.ticks / 1000), "\\n");
		}, 105_700 - Time.ticks);`;
		const [line] = await traced(text, { date: "2030-05-06T07:08:00Z", ticks: 100_200 });
		assert.equal(line, "2030-05-06T07:08:07 108");
	});

	it("is in 1970 until SNTP has answered, if the program uses that", async () => {
		const text = `${IDLE} import SNTP from "sntp";
			const year = () => trace("> ", new Date().getFullYear(), "\\n");
			year();
			new SNTP({ host: "a" }, (message, value) => (message === SNTP.time ? year(Time.set(value)) : "b"));`;
		assert.deepEqual(await traced(text), ["1970", "2026"]);
	});

	it("shows a write that follows Timer.delay when the delay is over", async () => {
		const boards = await start(`${IMPORTS} Timer.delay(3000); Digital.write(4, 1);`);
		await untilStarted(boards);
		const startMs = boards.nowMs;
		await boards.until(() => boards.high(4).length === 1);
		assert.ok(Math.abs(boards.nowMs - startMs - 3000) <= 50, `${boards.nowMs}`);
	});

	describe("with a manifest that preloads the program", () => {
		const preloaded = (text: string, others = {}) =>
			traced({ "main.js": text, "manifest.json": '{ "preload": "main" }\r\n', ...others });

		for (const [line, what] of [
			["new Cluster()", "new Cluster"],
			["new Digital(4, Digital.Output)", "pins, buses or the clock"],
			["Timer.set(() => {})", "a timer"],
			["await null", "await"],
		])
			it(`refuses ${line} at its top level`, () =>
				assert.rejects(preloaded(`${IMPORTS} ${line};`), new RegExp(`main.js is preloaded.*cannot use ${what};`)));

		for (const [made, change] of [
			["new Map()", "kept.inner.set(1, 2)"],
			["new Uint8Array(2)", "kept.inner[0] = 1"],
		])
			it(`refuses a change of ${made} that an imported module has made`, () => {
				const others = { "state.js": `export const kept = { inner: ${made} };` };
				const text = `import { kept } from "state"; export default () => { ${change} };`;
				return assert.rejects(preloaded(text, others), /kept of state.js is preloaded into flash/);
			});

		it("lets it change variables, plain objects and arrays, which a board copies to RAM", async () => {
			const text = `let count = 1; const all = { list: [] };
				export default () => trace("> ", all.list.push(++count), all.list, "\\n");`;
			assert.deepEqual(await preloaded(text), ["12"]);
		});
	});
});
