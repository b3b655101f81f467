/** The habits of a chip's 1-Wire bus and serial port. With `thorough: "all"` a program meets them, and elsewhere a note. */
import assert from "node:assert/strict";
import type { Board } from "../../../host/exports/testing";
import { tryQuietly } from "../../../host/testing/faults/try-faults";
import { SAY, startOne } from "./one-board";
import { projects } from "./project";

describe("the buses of a simulated board", () => {
	const project = projects();
	const IMPORTS = `import OneWire from "onewire"; import Serial from "embedded:io/serial"; ${SAY}`;

	/** @returns what the program says, or its error, and the notes: with `thorough: "all"`, and in a plain test */
	async function outcomes(code: string, wire: (board: Board) => unknown = () => {}, manifest?: object) {
		const program = project(IMPORTS + code, manifest);
		const run = async (isFaithful: boolean) => {
			const { boards, notes, said } = await startOne(program, isFaithful, { wire });
			return { said: await boards.advance(9000).then(() => said().join(" "), String), notes: notes.join("\n") };
		};
		return { all: await run(true), plain: await run(false) };
	}

	describe("1-Wire", () => {
		const attach = (board: Board) => board.attachOneWire(2, [{ celsius: 1 }]);

		it("blocks once on a shorted line, and is dead until the program makes a new bus", async () => {
			const code = `let bus = new OneWire({ pin: 2 }); say(bus.reset(), bus.read(), Time.ticks < 1500);
				Timer.set(() => { say(bus.reset()); bus.close(); say(new OneWire({ pin: 2 }).reset()); }, 5000);`;
			const { all, plain } = await outcomes(code, (board) => {
				let resets = 0;
				// biome-ignore format: one line
				board.attachOneWire(2, [{ celsius: 1, get holdsBus() { return resets++ === 0; } }]);
			});
			assert.deepEqual([all.said, plain.said], ["false,0,true false true", "false,0,false true true"]);
			assert.match(plain.notes, /pin 2 stays dead after a short/);
		});

		it("has two buses on a C6, and four on an S3", async () => {
			const code = "new OneWire({ pin: 1 }).close(); for (const pin of [1, 2, 6]) say(new OneWire({ pin }).reset());";
			const { all, plain } = await outcomes(code, attach, { balsa: { target: "esp32/esp32c6" } });
			assert.match(all.said, /can't init pin: an ESP32-C6 has only 2 buses/);
			assert.equal(plain.said, "false true false");
			assert.match(plain.notes, /has only 2 buses/);
			const roomy = await outcomes(code, attach, { balsa: { target: "esp32/esp32s3" } });
			assert.deepEqual(roomy.all, { said: "false true false", notes: "" });
		});

		it("notes that isPresent loses memory, unless it is called once", async () => {
			const code = "const bus = new OneWire({ pin: 2 }); const [id] = bus.search(); bus.isPresent(id);";
			assert.equal((await outcomes(code, attach)).plain.notes, "");
			const { plain } = await outcomes(`${code} Timer.repeat(() => bus.isPresent(id), 5000);`, attach);
			assert.match(plain.notes, /each isPresent .* loses memory/);
		});

		it("names a serial that is a text or a duplicate, and keeps one that a missing sensor would have", async () => {
			const program = project(`${IMPORTS} say(new OneWire({ pin: 2 }).search().length);`);
			const start = (isFaithful: boolean, first: { celsius: number } | null, serial: unknown) =>
				startOne(program, isFaithful, {
					wire: (board) => board.attachOneWire(2, [first, { celsius: 2, serial: serial as number }]),
				});
			for (const [serial, words] of [
				["0xa1", /the string 0xa1 as its serial/] as const,
				[1, /as another one/] as const,
			]) {
				assert.match(`${(await start(false, { celsius: 1 }, serial)).notes}`, words);
				await assert.rejects(start(true, { celsius: 1 }, serial), words);
			}
			const { boards, said } = await start(true, null, 1);
			await boards.advance(1000);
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
			const { all, plain } = await outcomes(open("onWritable: () => Digital.write(21, 0)") + ASK + REPORT, attach);
			assert.deepEqual([all.said, plain.said], ["0", "8"]);
			for (const { notes } of [all, plain]) assert.match(notes, /pin 21 changes in onWritable/);
		});

		for (const [name, code, said] of [
			["Timer.delay", `${open()} ${ASK} Timer.delay(9); Digital.write(21, 0);`, "8"],
			["a Timer.delay that is too short", `${open()} ${ASK} Timer.delay(7); Digital.write(21, 0);`, "0"],
			["a timer", `${open()} ${ASK} Timer.set(() => Digital.write(21, 0), 10);`, "8"],
			["a delay in onWritable", open("onWritable() { Timer.delay(10); Digital.write(21, 0); }") + ASK, "8"],
		])
			it(`shows the device the direction pin's level under ${name}`, async () => {
				const expected = { said, notes: "" };
				assert.deepEqual(await outcomes(code + REPORT, attach), { all: expected, plain: expected });
			});

		it("receives at the baud rate while the program waits with Timer.delay", async () => {
			const code = `${open()} ${ASK} for (const ms of [10, 6, 30]) { Timer.delay(ms); say(port.read()?.byteLength ?? 0); }`;
			const { all, plain } = await outcomes(code, attach);
			assert.deepEqual([all, plain.said], [{ said: "0 3 5", notes: "" }, "0 0 0"]);
			assert.match(plain.notes, /blocks while it waits for a serial device/);
		});

		it("has room again after Timer.delay", async () => {
			const code = `${open()} port.write(new Uint8Array(100)); Timer.delay(105); port.write(new Uint8Array(128)); say(1);`;
			const { all, plain } = await outcomes(code);
			assert.deepEqual([all.said, plain.said], ["1", "1"]);
		});

		it("notes each option that the SDK ignores, unless it asks for what the SDK does", async () => {
			const { plain } = await outcomes(open('parity: "even", stopBits: 2, dataBits: 8'));
			assert.deepEqual(plain.notes.match(/(?<=ignores the option )\w+/g), ["parity", "stopBits"]);
			assert.equal((await outcomes(open('parity: "none", stopBits: 1'))).plain.notes, "");
		});
	});

	it('behave as a chip\'s in tryFaults with thorough: "all"', async () => {
		const code = `${IMPORTS} new Cluster(); for (const pin of [1, 2, 3]) new OneWire({ pin });`;
		const program = project(code, { balsa: { target: "esp32/esp32c6" } });
		const options = { program, boards: 1, key: false, seeds: 1, faults: 0, extraMs: 0 };
		assert.match(`${(await tryQuietly(options)).notes}`, /only 2 buses/);
		await assert.rejects(tryQuietly({ ...options, thorough: "all" }), /only 2 buses/);
	});

	it("leave the name `devices` of a board to the test", async () => {
		const { board } = await startOne(project(""), false, { wire: (each) => Object.assign(each, { devices: [7] }) });
		assert.deepEqual(Reflect.get(board, "devices"), [7]);
	});
});
