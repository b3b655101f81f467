/** The habits of a chip's 1-Wire bus and serial port. */
import assert from "node:assert/strict";
import type { Board } from "../../../host/exports/testing.ts";
import { SAY, startOne, untilStarted } from "./one-board.ts";
import { projects } from "./project.ts";

describe("the buses of a simulated board", () => {
	const project = projects();
	const IMPORTS = `import OneWire from "onewire"; import Serial from "embedded:io/serial"; ${SAY}`;

	/** @returns what the program says, or its error, and the notes */
	async function outcome(code: string, wire: (board: Board) => unknown = () => {}, manifest?: object) {
		const { boards, notes, said } = await startOne(project(IMPORTS + code, manifest), { wire });
		return { said: await boards.advance(9000).then(() => said().join(" "), String), notes: notes.join("\n") };
	}

	describe("1-Wire", () => {
		const attach = (board: Board) => board.attachOneWire(2, [{ celsius: 1 }]);

		it("blocks once on a shorted line, and is dead until the program makes a new bus", async () => {
			const code = `let start = Time.ticks, bus = new OneWire({ pin: 2 }); say(bus.reset(), bus.read(), Time.delta(start) < 1500);
				Timer.set(() => { say(bus.reset()); bus.close(); say(new OneWire({ pin: 2 }).reset()); }, 5000);`;
			const { notes, said } = await outcome(code, (board) => {
				let resets = 0;
				// biome-ignore format: one line
				board.attachOneWire(2, [{ celsius: 1, get holdsBus() { return resets++ === 0; } }]);
			});
			assert.equal(said, "false,0,true false true");
			assert.match(notes, /pin 2 stays dead after a short/);
		});

		it("has two buses on a C6, and four on an S3", async () => {
			const code = "new OneWire({ pin: 1 }).close(); for (const pin of [1, 2, 6]) say(new OneWire({ pin }).reset());";
			const { said } = await outcome(code, attach, { balsa: { target: "esp32/esp32c6" } });
			assert.match(said, /can't init pin: an ESP32-C6 has only 2 buses/);
			const roomy = await outcome(code, attach, { balsa: { target: "esp32/esp32s3" } });
			assert.deepEqual(roomy, { said: "false true false", notes: "" });
		});

		it("notes that isPresent loses memory, unless it is called once", async () => {
			const code = "const bus = new OneWire({ pin: 2 }); const [id] = bus.search(); bus.isPresent(id);";
			assert.equal((await outcome(code, attach)).notes, "");
			const { notes } = await outcome(`${code} Timer.repeat(() => bus.isPresent(id), 5000);`, attach);
			assert.match(notes, /each isPresent .* loses memory/);
		});

		it("names a serial that is a text or a duplicate, and keeps one that a missing sensor would have", async () => {
			const program = project(`${IMPORTS} say(new OneWire({ pin: 2 }).search().length);`);
			const start = (first: { celsius: number } | null, serial: unknown) =>
				startOne(program, {
					wire: (board) => board.attachOneWire(2, [first, { celsius: 2, serial: serial as number }]),
				});
			for (const [serial, words] of [
				["0xa1", /the string 0xa1 as its serial/] as const,
				[1, /as another one/] as const,
			]) {
				await assert.rejects(start({ celsius: 1 }, serial), words);
			}
			const { boards, said } = await start(null, 1);
			await untilStarted(boards);
			assert.deepEqual(said(), ["1"]);
		});
	});

	describe("a serial port", () => {
		const open = (options = "") =>
			`const port = new Serial({ port: 1, receive: 22, transmit: 23, baud: 9600, ${options} });`;
		const ASK = "Digital.write(21, 1); port.write(new Uint8Array(8));";
		const REPORT = "Timer.set(() => say(port.read()?.byteLength ?? 0), 500);";
		/** An RS-485 device, which hears only while the direction pin is high, and answers with as many bytes. */
		const attach = (board: Board) =>
			board.attachSerial(1, { write: (bytes) => board.pin(21) && board.sendSerial(1, bytes) });

		it("calls onWritable before the bytes have left", async () => {
			const { notes, said } = await outcome(open("onWritable: () => Digital.write(21, 0)") + ASK + REPORT, attach);
			assert.equal(said, "0");
			assert.match(notes, /pin 21 changes in onWritable/);
		});

		for (const [name, code, said] of [
			["Timer.delay", `${open()} ${ASK} Timer.delay(9); Digital.write(21, 0);`, "8"],
			["a Timer.delay that is too short", `${open()} ${ASK} Timer.delay(7); Digital.write(21, 0);`, "0"],
			["a timer", `${open()} ${ASK} Timer.set(() => Digital.write(21, 0), 10);`, "8"],
			["a delay in onWritable", open("onWritable() { Timer.delay(10); Digital.write(21, 0); }") + ASK, "8"],
		])
			it(`shows the device the direction pin's level under ${name}`, async () => {
				assert.deepEqual(await outcome(code + REPORT, attach), { said, notes: "" });
			});

		it("receives at the baud rate while the program waits with Timer.delay", async () => {
			const code = `${open()} ${ASK} for (const ms of [10, 6, 30]) { Timer.delay(ms); say(port.read()?.byteLength ?? 0); }`;
			assert.deepEqual(await outcome(code, attach), { said: "0 3 5", notes: "" });
		});

		it("has room again after Timer.delay", async () => {
			const code = `${open()} port.write(new Uint8Array(100)); Timer.delay(105); port.write(new Uint8Array(128)); say(1);`;
			assert.equal((await outcome(code)).said, "1");
		});

		it("notes each option that the SDK ignores, unless it asks for what the SDK does", async () => {
			const { notes } = await outcome(open('parity: "even", stopBits: 2, dataBits: 8'));
			assert.deepEqual(notes.match(/(?<=ignores the option )\w+/g), ["parity", "stopBits"]);
			assert.equal((await outcome(open('parity: "none", stopBits: 1'))).notes, "");
		});
	});

	it("leave the name `devices` of a board to the test", async () => {
		const { board } = await startOne(project(""), { wire: (each) => Object.assign(each, { devices: [7] }) });
		assert.deepEqual(Reflect.get(board, "devices"), [7]);
	});
});
