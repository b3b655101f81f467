/** The modules of examples/drivers, on simulated boards whose buses behave as a chip's. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import type { Board } from "../../host/exports/testing.ts";
import { ROOT } from "../../host/paths.ts";
import { copyDrivers } from "../../scripts/build/sensors-page.ts";
import { SAY, startOne, untilStarted } from "../host/testing/one-board.ts";
import { projects } from "../host/testing/project.ts";

describe("the modules of examples/drivers", () => {
	const project = projects();

	/** @param readings an expression. `shown` gives its last value, and `seen` all that it has had, in their order */
	async function start(code: string, readings: string, wire: (board: Board) => unknown) {
		const program = project(`import Thermometers from "ds18b20"; import Modbus from "modbus"; ${SAY} ${code};
			let last; Timer.repeat(() => last === (last = String([${readings}])) || say(last), 100);`);
		copyDrivers(dirname(program));
		const { board, boards, notes, said } = await startOne(program, { wire });
		const seen = async (milliseconds: number) => {
			await untilStarted(boards);
			await boards.advance(milliseconds);
			assert.deepEqual(notes, []);
			return said();
		};
		return { board, boards, seen, shown: async (milliseconds: number) => (await seen(milliseconds)).pop() };
	}

	it("pass the type check of a project", () => {
		const { status, stdout } = spawnSync(join(ROOT, "node_modules/.bin/tsc"), ["-p", join(ROOT, "examples/drivers")]);
		assert.equal(status, 0, String(stdout));
	});

	describe("ds18b20", () => {
		const ONE = "const one = new Thermometers({ pin: 2 }).add()";
		const startWith = (sensor: { celsius: number }) =>
			start(ONE, "one.celsius", (board) => board.attachOneWire(2, [sensor]));

		it("has no reading on a shorted line, and recovers", async () => {
			const sensor = { celsius: -2.5, holdsBus: false };
			const { seen } = await startWith(sensor);
			await seen(2000);
			sensor.holdsBus = true;
			await seen(30_000);
			sensor.holdsBus = false;
			assert.deepEqual(await seen(6000), ["", "-2.5", "", "-2.5"]);
		});

		it("blocks its board for at most a quarter of the time on a shorted line, at any interval", async () => {
			const code = `new Thermometers({ pin: 2, intervalMs: 1000 }).add(); let turns = 0; Timer.repeat(() => turns++, 10)`;
			const { shown } = await start(code, "turns", (board) => board.attachOneWire(2, [{ celsius: 1, holdsBus: true }]));
			assert.ok(Number(await shown(60_000)) > 0.75 * 6000);
		});

		it("keeps its bus while a sensor is only missing", async () => {
			const code = `import OneWire from "onewire"; let closes = 0; const { close } = OneWire.prototype;
				OneWire.prototype.close = function () { closes++; close.call(this); }; ${ONE}`;
			assert.equal(await (await start(code, "closes", (board) => board.attachOneWire(2, []))).shown(30_000), "0");
		});

		it("does not read 0 degrees if a short begins within a reading", async () => {
			let resets = 0;
			const sensor = Object.defineProperty({ celsius: 7 }, "holdsBus", { get: () => ++resets % 5 === 0 });
			const code = "const bus = new Thermometers({ pin: 2 }); const one = bus.add({ id: bus.search()[0] })";
			const { seen } = await start(code, "one.celsius", (board) => board.attachOneWire(2, [sensor]));
			assert.deepEqual([...new Set(await seen(60_000))], ["", "7"]);
		});

		it("keeps its reading through three misses of each kind, and not through four", async () => {
			const sensor = { celsius: 1 };
			const { board, seen } = await startWith(sensor);
			await seen(2000);
			for (const misses of [3, 4])
				for (const wrong of [[{ celsius: 85 }], [{ celsius: 125 }], [], [sensor, { celsius: 30, serial: 9 }]]) {
					board.attachOneWire(2, wrong);
					assert.equal((await seen(5000 * misses)).pop(), misses === 3 ? "1" : "");
					board.attachOneWire(2, [sensor]);
					await seen(5000);
				}
			assert.deepEqual([...new Set(await seen(0))], ["", "1"]);
		});

		it("follows a boiler through 85 degrees", async () => {
			const sensor = { celsius: 84.5 };
			const { seen } = await startWith(sensor);
			await seen(2000);
			sensor.celsius = 85;
			assert.deepEqual(await seen(30_000), ["", "84.5", "85"]);
		});

		it("reads each sensor of a bus by its id, also one whose id has the checksum 0x10", async () => {
			const code = `import OneWire from "onewire"; const bus = new Thermometers({ pin: 2 });
				const ids = bus.search().sort(); const all = ids.map((id) => bus.add({ id, highest: 60 }))`;
			const serial = [...Array(256).keys()].find((each) => crcOf([0x28, each, 0, 0, 0, 0, 0], 0, 0x8c) === 0x10);
			const sensors = [{ celsius: 1, serial: Number(serial) }, { celsius: -10.125 }, { celsius: 61 }];
			const wire = (board: Board) => board.attachOneWire(2, sensors);
			const { board, shown } = await start(code, "ids[0].slice(0, 2), all.map((one) => one.celsius)", wire);
			assert.equal(await shown(2000), "10,1,,-10.125");
			board.attachOneWire(2, [sensors[0]]);
			assert.equal(await shown(25_000), "10,1,,");
		});

		it("refuses a mistyped id", async () => {
			const { seen } = await start(`new Thermometers({ pin: 2 }).add({ id: "ff00000000000128" })`, "", () => {});
			await assert.rejects(seen(1000), /is not the id of a DS18B20/);
		});
	});

	describe("modbus", () => {
		const BUS = "const bus = new Modbus({ receive: 22, transmit: 23 });";
		const add = (device: number, register: number, type = "float32", more = "") =>
			`bus.add({ device: ${device}, table: "input", register: ${register}, type: "${type}", ${more} })`;
		const ONE = `${BUS} const all = [${add(1, 12)}]`;
		const VALUES = "all.map(({ value }) => value)";
		const WATTS = [0x44, 0xbb, 0x80, 0];
		const framed = (...bytes: number[]) => [...bytes, crcOf(bytes) & 0xff, crcOf(bytes) >> 8];
		const reply = ([device, code]: number[], data = WATTS) => framed(device, code, data.length, ...data);

		/** Answers each whole request. A transceiver loses the bytes that leave while its direction pin is low. */
		function answering(answer: (request: number[], board: Board) => number[], direction?: number) {
			return (board: Board) => {
				let heard: number[] = [];
				board.attachSerial(1, {
					write(bytes) {
						if (direction === undefined || board.pin(direction)) heard = [...heard, ...bytes].slice(-8);
						if (heard.length === 8 && crcOf(heard) === 0) board.sendSerial(1, answer(heard.splice(0), board));
					},
				});
			};
		}

		const answeringAtOnce = (direction?: number) => answering((request) => reply(request), direction);

		it("finds a reply behind an echo, between zero bytes, and behind another device's frame", async () => {
			const answer = (request: number[]) => [...request, ...reply([2, 4], [1, 2, 3, 4]), 0, ...reply(request), 0];
			assert.deepEqual(await (await start(ONE, VALUES, answering(answer))).seen(9000), ["1500"]);
		});

		for (const [name, answer] of Object.entries<(request: number[]) => number[]>({
			"another device's reply": () => reply([2, 4]),
			"another function's reply": () => reply([1, 3]),
			NaN: (request) => reply(request, [0x7f, 0xc0, 0, 0]),
			"a bad checksum": (request) => [...reply(request).slice(0, -1), 0],
			"an exception": () => framed(1, 0x84, 2),
			"an echo that has the form of a reply": (request) => [...request, 0],
		}))
			it(`takes no reading from ${name}`, async () => {
				const { seen } = await start(`${BUS} const all = [${add(1, 0x400)}]`, VALUES, answering(answer));
				assert.deepEqual(await seen(5000), [""]);
			});

		it("keeps its reading through three misses, and not through four", async () => {
			const plan = [..."+---+----+"];
			const answer = (request: number[]) => (plan.shift() === "-" ? [] : reply(request));
			assert.deepEqual(await (await start(ONE, VALUES, answering(answer))).seen(20_000), ["1500", "", "1500"]);
		});

		it("decodes each type, and reads the other devices beside a dead one", async () => {
			const types = ["int16", "uint16", "int32", "uint32"].map((type) => add(1, 0, type));
			const more = [add(2, 0), add(3, 0, "uint32", "isSwapped: true"), add(3, 0, "int16", "lowest: 0")];
			const answer = (request: number[]) =>
				request[0] === 2 ? [] : reply(request, [0xff, 0xfe, 0, 1].slice(0, 2 * request[5]));
			const { shown } = await start(`${BUS} const all = [${types}, ${more}]`, VALUES, answering(answer));
			assert.equal(await shown(9000), "-2,65534,-131071,4294836225,,131070,");
		});

		for (const lateMs of [700, 1200, 1700, 3200])
			it(`gives a reply that is ${lateMs} ms late to no other register`, async () => {
				let isBusy = false;
				const answer = (request: number[]) => (isBusy ? [] : reply(request, [0, request[3]]));
				const code = `${BUS} const all = [${[1, 2, 3].map((register) => add(1, register, "int16"))}]`;
				const { board, boards, seen } = await start(code, VALUES, answering(answer));
				await seen(1000);
				isBusy = true;
				// The next round has begun by then.
				await boards.advance(200 + lateMs);
				board.sendSerial(1, reply([1, 4], [0, 1]));
				isBusy = false;
				const all = await seen(15_000);
				assert.equal(all.at(-1), "1,2,3");
				for (const values of all) assert.match(values, /^1?,2?,3?$/);
			});

		it("waits for the second reply of a slow device that answers both tries", async () => {
			const waiting: number[][] = [];
			const code = `${BUS} const all = [${[1, 2].map((register) => add(1, register, "int16"))}]`;
			const wire = answering((request) => {
				waiting.push(reply(request, [0, request[3]]));
				return [];
			});
			const { board, seen } = await start(code, VALUES, wire);
			await seen(1200);
			for (let step = 0; step < 90; step++) {
				board.sendSerial(1, waiting.shift() ?? []);
				await seen(100);
			}
			assert.deepEqual(await seen(0), [",", "1,", "1,2"]);
		});

		for (const [name, lateMsAt] of Object.entries<(request: number) => number>({
			"700 ms": () => 700,
			"1.5 s": () => 1500,
			"2.6 s": () => 2600,
			"8 s": () => 8000,
			"anything up to 4 s": (request) => (request * 1700) % 4100,
		}))
			it(`never gives a register another's value, if each reply takes ${name}`, async () => {
				const code = `${BUS} const all = [${[31, 230].map((register) => add(1, register, "int16"))}]`;
				const due = new Map<number, number[]>();
				let [step, requests] = [0, 0];
				const wire = answering((request) => {
					due.set(step + lateMsAt(requests++) / 100 + 1, reply(request, [0, request[3]]));
					return [];
				});
				const { board, seen } = await start(code, VALUES, wire);
				for (; step < 1200; step++) {
					board.sendSerial(1, due.get(step) ?? []);
					await seen(100);
				}
				for (const values of await seen(0)) assert.match(values, /^(31)?,(230)?$/);
				if (lateMsAt(1) < 2000) assert.ok((await seen(0)).includes("31,230"));
			});

		it("tells a wrong register from a broken wire, and reads the others beside one that gets no reply", async () => {
			const code = `${BUS} const all = [${[1, 2, 3].map((register) => add(1, register, "int16"))}]`;
			const answer = (request: number[]) => [framed(1, 0x84, 2), [], reply(request, [0, 3])][request[3] - 1];
			const { seen } = await start(code, "all.map(({ error, value }) => value ?? error)", answering(answer));
			assert.equal((await seen(60_000)).pop(), "exception 2,no reply,3");
		});

		it("writes a request at once", async () => {
			const code = `import Serial from "embedded:io/serial"; let writes = 0; const { write } = Serial.prototype;
				Serial.prototype.write = function (data) { writes++; write.call(this, data); }; ${ONE}`;
			const { shown } = await start(code, "writes", answeringAtOnce());
			assert.equal(await shown(500), "1");
		});

		for (const baud of [1200, 9600, 38_400, 115_200])
			it(`holds the direction pin for a request at ${baud} baud`, async () => {
				// Another driver blocks in the same turn.
				const code = `Timer.repeat(() => Timer.delay(30), 1); ${ONE.replace("23", `23, direction: 21, baud: ${baud}`)}`;
				assert.equal(await (await start(code, VALUES, answeringAtOnce(21))).shown(9000), "1500");
			});

		it("frees the line within the 1.75 ms after which a fast device may answer", async () => {
			const code = `import Output from "embedded:io/digital"; let rose = 0, heldMs = 0; const { write } = Output.prototype;
				Output.prototype.write = function (level) {
					if (level) rose = Time.ticks; else heldMs = Time.delta(rose);
					write.call(this, level);
				};
				${ONE.replace("23", "23, direction: 21, baud: 38400")}`;
			const { shown } = await start(code, "heldMs", answeringAtOnce(21));
			const heldMs = Number(await shown(500));
			const requestMs = 80_000 / 38_400;
			assert.ok(heldMs > requestMs && heldMs < requestMs + 1.75, `${heldMs} ms`);
		});

		it("refuses an option that it cannot send", async () => {
			for (const wrong of [add(0, 1), add(1, 400_001), add(1, 1, "float")])
				await assert.rejects((await start(BUS + wrong, "", () => {})).seen(1000), /RangeError|must be/);
		});
	});
});

/** By default that of Modbus. */
function crcOf(bytes: readonly number[], initial = 0xffff, polynomial = 0xa001): number {
	const shifted = (crc: number, bits: number): number =>
		bits === 0 ? crc : shifted((crc >> 1) ^ (crc & 1 ? polynomial : 0), bits - 1);
	return bytes.reduce((crc, byte) => shifted(crc ^ byte, 8), initial);
}
