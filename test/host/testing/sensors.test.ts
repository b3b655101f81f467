/** Drivers from an SDK, and the simulated hardware below them. `npm run check -- moddable` runs the real SDK's drivers. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { indexOfSource } from "../../../application/runtime/problem-sources.ts";
import type { Runtime } from "../../../application/runtime/runtime.ts";
import { bundleProgram } from "../../../host/build/emulated/program.ts";
import { type Board, Boards, type BoardsOptions } from "../../../host/exports/testing.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { readingsOf, writeSensorProject } from "../../../scripts/build/sensors-page.ts";
import { page } from "../../docs/references.ts";
import { SMALL_SDK } from "../build/moddable/small-sdk.ts";
import { SAY, startOne, untilStarted } from "./one-board.ts";
import { projects } from "./project.ts";

const QUICK = { boards: 1, key: false, strict: true };

function write(folder: string, files: Record<string, string>): void {
	for (const [name, text] of Object.entries(files)) {
		mkdirSync(dirname(join(folder, name)), { recursive: true });
		writeFileSync(join(folder, name), text);
	}
}

async function said(program: string, options: Partial<BoardsOptions> = {}): Promise<string[]> {
	const one = await startOne(program, options);
	await untilStarted(one.boards);
	return one.boards.advance(3000).then(one.said);
}

describe("a driver of the SDK", () => {
	const project = projects();
	const named = process.env["MODDABLE"];
	const PROGRAM = `import sample from "embedded:sensor/Probe"; ${SAY}\nsay(sample());`;
	const MANIFEST = { include: ["./node_modules/balsa/manifest-application.json", "$(MODULES)/drivers/probe"] };

	function install(driver: string): void {
		const modules = { "embedded:sensor/Probe": "$(HERE)/probe" };
		write((process.env["MODDABLE"] = dirname(project(""))), {
			...SMALL_SDK,
			"modules/drivers/probe/manifest.json": JSON.stringify({
				build: { HERE: "$(MODDABLE)/modules/drivers/probe" },
				modules,
			}),
			"modules/drivers/probe/probe.js": driver,
		});
	}
	beforeEach(() =>
		install(`import CRC8 from "crc"; export default () => new CRC8(0x31, 0xff).checksum(Uint8Array.of(0xbe, 0xef));`),
	);
	after(() => (named === undefined ? delete process.env["MODDABLE"] : (process.env["MODDABLE"] = named)));

	it("loads in a test and for an emulated board", async () => {
		assert.deepEqual(await said(project(PROGRAM, MANIFEST)), [String(0x92)]);
		assert.match((await bundleProgram(project(PROGRAM, MANIFEST))).code, /Uint8Array.of\(190, 239\)/);
	});

	it("gives way to a stand-in, with and without an SDK", async () => {
		for (process.env["MODDABLE"] of [process.env["MODDABLE"], dirname(project(""))])
			assert.deepEqual(
				await said(project(PROGRAM, MANIFEST), { modules: { "embedded:sensor/Probe": () => () => 7 } }),
				["7"],
			);
	});

	it("gives way to a package of the same name", async () => {
		const program = project(`import crc from "crc"; ${SAY} say(crc);`);
		write(dirname(program), { "node_modules/crc/index.js": "export default 5;" });
		assert.deepEqual(await said(program), ["5"]);
	});

	it("has its exception blamed on the program's line", () => {
		install(`export default () => { throw new Error("no device"); };`);
		return assert.rejects(
			tryQuietly({ program: project(PROGRAM, MANIFEST), ...QUICK }, false),
			/no device\n.*main.js:2/,
		);
	});

	describe("whose path has a variable", () => {
		const BY_VARIABLE = "$(PROBES)/probe/manifest.json";
		const DRIVERS = "$(MODULES)/drivers";
		const own = (value: number) => ({
			"probe/manifest.json": '{ "modules": { "embedded:sensor/Probe": "./probe" } }',
			"probe/probe.js": `export default () => ${value};`,
		});
		/** @param before a manifest in the folder lib, which is included first */
		function saidWith(manifest: object, before: object = {}): Promise<string[]> {
			const program = project(PROGRAM, { include: ["./lib/manifest.json", BY_VARIABLE], ...manifest });
			write(dirname(program), { ...own(1), "lib/manifest.json": JSON.stringify(before) });
			write(join(dirname(program), "lib"), own(2));
			return said(program);
		}
		afterEach(() => delete process.env["PROBES"]);

		it("takes it from an earlier include", async () =>
			assert.deepEqual(await saidWith({}, { build: { PROBES: DRIVERS } }), ["146"]));

		it("takes it from ?= unless the shell has it, and otherwise prefers the manifest", async () => {
			assert.deepEqual(await saidWith({ build: { "PROBES ?=": DRIVERS } }), ["146"]);
			process.env["PROBES"] = `${process.env["MODDABLE"]}/modules/drivers`;
			assert.deepEqual(await saidWith({}), ["146"]);
			assert.deepEqual(await saidWith({ build: { "PROBES ?=": "./lib" } }), ["146"]);
			assert.deepEqual(await saidWith({ build: { PROBES: "./lib" } }), ["2"]);
		});

		it("begins ./ at the manifest that defines it", async () => {
			assert.deepEqual(await saidWith({}, { build: { PROBES: "./" } }), ["2"]);
			const modules = { "embedded:sensor/Probe": "$(PROBES)/probe" };
			const manifest = { include: "./lib/manifest.json", modules };
			assert.deepEqual(await saidWith(manifest, { build: { PROBES: "./probe" } }), ["2"]);
		});

		it("names it if it has no value", () => assert.rejects(saidWith({}), /PROBES has no value/));
	});

	it("is told apart from a module of the SDK that is not simulated, and whose manifest is included", async () => {
		write(String(process.env["MODDABLE"]), {
			"modules/network/mqtt/manifest.json": '{ "modules": { "*": "$(MODULES)/network/mqtt/*" } }',
			"modules/network/mqtt/mqtt.js": 'export { default } from "socket";',
		});
		const program = project('import "mqtt";', { include: "$(MODDABLE)/modules/network/mqtt/manifest.json" });
		const saysWhy = ({ message }: Error) => /mqtt.* not simulated/.test(message) && !/add its manifest/.test(message);
		for (process.env["MODDABLE"] of [process.env["MODDABLE"], dirname(project(""))])
			for (const load of [said, bundleProgram]) await assert.rejects(load(program), saysWhy);
	});

	it("says what to do if it cannot load", async () => {
		await assert.rejects(said(project(PROGRAM)), /add its manifest to "include"/);
		await assert.rejects(
			said(project(PROGRAM, { include: "$(MODULES)/drivers/prob/manifest.json" })),
			/Correct that path/,
		);
		await assert.rejects(said(project(PROGRAM, { include: "$(MODULES)/drivers/prob" })), /Correct that path/);
		write(String(process.env["MODDABLE"]), { "tools/VERSION": "8.2.3" });
		await assert.rejects(said(project(PROGRAM, MANIFEST)), /OLD_SDK/);
		for (const driver of [
			`export default function () @ "xs_probe";`,
			`export default () => native("xs_probe").call();`,
		]) {
			install(driver);
			await assert.rejects(said(project(PROGRAM, MANIFEST)), /has functions in C.*stand-in/);
		}
		process.env["MODDABLE"] = dirname(project(""));
		for (const load of [said, bundleProgram]) await assert.rejects(load(project(PROGRAM, MANIFEST)), /Install the SDK/);
	});
});

describe("simulated sensors", () => {
	const project = projects();
	const BUS = `import OneWire from "onewire"; ${SAY} const bus = new OneWire({ pin: 2 });
		const send = (id, ...bytes) => (bus.select(id), bytes.forEach((byte) => bus.write(byte)));
		const read = (id) => { send(id, 0xbe); const all = bus.read(9); return OneWire.crc(all) ? "bad" : new Int16Array(all, 0, 1)[0] / 16; };
		const timed = (act, start = Time.ticks) => [act(), Time.delta(start)];`;
	const onBus = (code: string, ...sensors: Parameters<Board["attachOneWire"]>[1]) =>
		said(project(BUS + code), { wire: (board) => board.attachOneWire(2, sensors) });
	const COUNTER = `import PulseCount from "embedded:io/pulsecount"; ${SAY} new Cluster();`;

	it("have the check values of common CRCs", async () => {
		const code = `import { CRC8, CRC16, CRC32 } from "crc"; const text = ArrayBuffer.fromString("123456789");
			const all = [new CRC8(7), new CRC8(0x31, 0, true, true), new CRC16(0x8005, 0xffff, true, true), new CRC16(0x1021, 0xffff, 0, 0, 0xffff), new CRC32(0x04c11db7, -1, true, true, -1)];
			say(all.map((crc) => (crc.checksum(text.slice(0, 4)), crc.checksum(text.slice(4)).toString(16))), OneWire.crc(text));`;
		assert.deepEqual(await onBus(code), ["f4,a1,4b37,d64e,cbf43926,161"]);
	});

	it("give 85 degrees until a DS18B20 has converted, which is quicker and coarser with 9 bits", async () => {
		const code = `const ids = bus.search(); send(ids[0], 0x4e, 0, 0, 0x1f); bus.reset(); bus.write(0xcc); bus.write(0x44);
			for (const ms of [0, 100, 650]) { Timer.delay(ms); say(ids.map(read)); }`;
		assert.deepEqual(await onBus(code, { celsius: -10.125 }, { celsius: 21.8 }), ["85,85", "21.5,85", "21.5,-10.125"]);
	});

	it("block the board during a search of the 1-Wire bus, and give the ids as an ESP32 does", async () => {
		const code =
			"say(timed(() => bus.search().map(OneWire.hex)), bus.isPresent(bus.search()[0]), bus.isPresent(new ArrayBuffer(8)));";
		assert.match(`${await onBus(code, { celsius: 0, serial: 0xa1b2c3d4e5f6 })}`, /^..a1b2c3d4e5f628,104,true,false$/);
	});

	it("read ones from an empty 1-Wire bus, and after a second zeros from a shorted one", async () => {
		const code = "say(timed(() => read(new ArrayBuffer(8))));";
		assert.deepEqual([await onBus(code), await onBus(code, { celsius: 9, holdsBus: true })], [["bad,7"], ["0,1000"]]);
	});

	it("count an encoder in both directions, also while the board is blocked, up to the hardware's limit", async () => {
		const program = project(
			`${COUNTER} new PulseCount({ signal: 2, control: 3, onReadable() { say(this.read()); } }).write(100);`,
		);
		const { board, boards, said } = await startOne(program);
		await untilStarted(boards);
		for (const [cycles, ...pins] of [
			[5, 2, 3],
			[2, 3, 2],
			[8192, 2, 3],
			[9, 2],
		]) {
			board.pause(300);
			for (let half = 1; half <= 2 * cycles; half++) for (const pin of pins) board.setPin(pin, half % 2);
			await boards.advance(500);
		}
		assert.deepEqual(said(), ["120", "112", "113", "113"]);
	});

	it("warn of a PulseCount with one signal, and refuse one on a C3", async () => {
		const code = `${COUNTER} new PulseCount({ signal: 2 });`;
		await assert.rejects(said(project(code)), /counts each pulse up and down again/);
		await assert.rejects(said(project(code, { balsa: { target: "esp32/esp32c3" } })), /no hardware/);
	});
});

describe("the examples of docs/sensors.md that need no SDK", () => {
	const project = projects();
	const example = (...readings: Parameters<typeof writeSensorProject>[1]) =>
		writeSensorProject(dirname(project("")), readings);

	it("hand the heating to a standby while the holder's thermometer is shorted", async () => {
		const boards = await Boards.start({ program: example("celsius"), key: false, strict: true });
		await boards.until(() => boards.high(18).length === 1);
		const [holder] = boards.high(18);
		holder.attachOneWire(2, [{ celsius: -2.5, holdsBus: true }]);
		await boards.until(() => holder.pin(18) === 0 && boards.high(18).length === 1, 45_000);
		holder.attachOneWire(2, [{ celsius: -2.5 }]);
		for (const board of boards.all) if (board !== holder) board.attachOneWire(2, []);
		await boards.until(() => holder.pin(18), 120_000);
	});

	it("raise no alarm and start no fan at a missed reading of the hygrometer, but after some", async () => {
		let humidity: number | undefined = 0.4;
		// It stands in for the SDK's driver, which `npm run check -- moddable` runs.
		class SHT3x {
			sample = () => ({ hygrometer: { humidity: humidity ?? assert.fail("no answer") } });
		}
		const modules = { "embedded:sensor/Humidity-Temperature/SHT3x": () => SHT3x };
		const program = example("humidity");
		const manifest = join(dirname(program), "manifest.json");
		const { include, ...rest } = JSON.parse(readFileSync(manifest, "utf8"));
		writeFileSync(manifest, JSON.stringify({ ...rest, include: include.filter((path: string) => path[0] !== "$") }));
		const boards = await Boards.start({ program, ...QUICK, modules });
		const [board] = boards.all;
		const hasAlarm = () => indexOfSource(board.runtime as Runtime, "ALARM", "hygrometer") >= 0;
		await boards.advance(11_000);
		humidity = undefined;
		assert.equal(await boards.pass(() => hasAlarm() || board.pin(19) === 1, 10_000), false);
		await boards.until(() => hasAlarm() && board.pin(19), 12_000);
		humidity = 0.4;
		await boards.until(() => !hasAlarm() && !board.pin(19), 6000);
		humidity = 0.95;
		await boards.until(() => !hasAlarm() && board.pin(19), 6000);
	});

	it("count each pulse once if the contact bounces for 20 ms", async () => {
		const { board, boards } = await startOne(example("flow"));
		await untilStarted(boards);
		for (let half = 0; half < 100; half++) {
			for (const level of [half, half + 1, half]) {
				board.setPin(3, level % 2);
				await boards.advance(10);
			}
			await boards.advance(220);
		}
		assert.equal(readingsOf(board), "2");
		await boards.until(() => readingsOf(board) === "", 22_000);
	});

	it("give up the charging without a meter", async () => {
		const { board, boards } = await startOne(example("watts"));
		await boards.until(() => readingsOf(board) === "1500" && board.jobs.has("charging"));
		board.attachSerial(1, null);
		await boards.until(() => readingsOf(board) === "" && !board.jobs.has("charging"), 25_000);
	});

	it("come back after each fault of their devices", async () => {
		const goal = ({ all }: Boards) => readingsOf(all[0]) === "-2.5,1500";
		const program = example("celsius", "watts");
		const report = await tryQuietly({ program, ...QUICK, goal, seeds: 1, faults: 0, extraMs: 0 });
		assert.doesNotMatch(`${report.notes}`, /serial|Serial|DS18B20|1-Wire/);
	});
});

describe("the wiring of docs/application.md for a machine that must not stop", () => {
	const project = projects();

	/** A pit that floods in two minutes, under a program that throws on all boards while pin 3 is high. */
	async function crash(hasRelay: boolean): Promise<void> {
		const [code] = /(?<=```js\n)[^`]*faultContact[^`]*/.exec(page("application.md")) ?? [];
		const program = project(
			`const cluster = new Cluster(); ${code} Timer.repeat(() => (Digital.read(3) ? bug() : pump.write(Digital.read(1))), 5000);`,
		);
		const pit = { level: 0, bypassMs: 0 };
		function model(boards: Boards, stepMs: number): void {
			const isBypassed = hasRelay && boards.high(5).length === 0;
			const pumps = boards.high(4).length > 0 || (isBypassed && pit.level > 60);
			pit.level = Math.max(0, pit.level + ((pumps ? -3 : 1) * stepMs) / 1000);
			pit.bypassMs += isBypassed ? stepMs : 0;
			for (const board of boards.all) board.setPin(1, Number(pit.level > 30));
		}
		const boards = await Boards.start({
			program,
			key: false,
			model,
			rule: () => pit.level < 120,
			expectedErrors: /bug/,
		});
		await boards.advance(150_000);
		assert.ok(pit.bypassMs < 10_000);
		for (const board of boards.all) board.setPin(3, 1);
		await boards.advance(600_000);
	}

	it("is needed, because a crash stops a job that runs without a majority", () =>
		assert.rejects(crash(false), /the rule does not hold/));

	it("keeps the pit dry while the program crashes on all boards", () => crash(true));
});
