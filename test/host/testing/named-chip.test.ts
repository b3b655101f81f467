/** A simulated board has the pins, units and limits of the chip that its project names. */
import assert from "node:assert/strict";
import { Boards, type BoardsOptions } from "../../../host/exports/testing.ts";
import { startOne, untilStarted } from "./one-board.ts";
import { projects } from "./project.ts";

const [C3, C6, S3] = ["c3", "c6", "s3"].map((name) => `esp32/esp32${name}`);
const SERIAL = `let count = 0;
	new Serial({ port: 1, baud: 115200, receive: 5, onReadable() { trace(count += this.read().byteLength, "\\n"); } });`;

describe("a project that names its chip", () => {
	const project = projects();

	async function started(program: string, options: Partial<BoardsOptions> = {}): Promise<Boards> {
		const boards = await Boards.start({ program, boards: 1, key: false, ...options });
		await untilStarted(boards);
		await boards.advance(50);
		return boards;
	}

	const projectFor = (target: string | undefined, code: string) =>
		project(`const { Analog, I2C, PWM, Serial } = device.io; ${code}`, target ? { balsa: { target } } : {});
	const on = (target: string | undefined, code: string, options?: Partial<BoardsOptions>) =>
		started(projectFor(target, code), options);

	for (const [code, lacking, having, advice] of [
		["new Digital(22, Digital.Output)", C3, C6, /ESP32-C3, use pins 0 to 11 or 18 to 21/],
		["new Digital(15, Digital.Input)", "esp32/xiao_esp32c3", "esp32/m5nanoc6", /the flash needs it/],
		['new Cluster().lead("a").output(40)', C6, S3, /ESP32-C6, use pins 0 to 23/],
		["Digital.write(35, 1)", "esp32/nodemcu", S3, /pin 35 is only an input/],
		["new Analog({ pin: 5 })", C3, C6, /use pins 0 to 4/],
		["new PWM({ pin: 5, resolution: 16, hz: 50 })", C3, C6, /resolution: it must be from 1 to 14/],
		["new PWM({ pin: 5, resolution: 8, hz: 70 })", C3, S3, /from 71 to/],
		["new I2C({ data: 6, clock: 7, address: 1, hz: 1000, port: 1 })", C6, S3, /invalid port/],
	] as const)
		it(`cannot use ${code} on ${lacking}, unlike on ${having} or without a target`, async () => {
			await assert.rejects(on(lacking, code), advice);
			await on(having, code);
			await on(undefined, code);
		});

	for (const [code, advice] of [
		["new Serial({ port: 2, baud: 9600, receive: 5 })", /only port 1/],
		["new Analog({ pin: 1 }); new Analog({ pin: 2, esp32: { attenuation: 6 } })", /attenuation of pin 1/],
		['new Cluster().lead("a").output(4); Digital.write(4, 1)', /pin 4 is the output of a job/],
		["for (const pin of [0, 1, 2, 3, 4, 5, 6]) new PWM({ pin })", /only 6 PWM outputs/],
		["for (const pin of [1, 2, 3, 4, 5]) new PWM({ pin, hz: 100 * pin })", /only 4 different pairs/],
	] as const)
		it(`cannot use ${code} on any chip`, async () => {
			for (const target of [C3, undefined]) await assert.rejects(on(target, code), advice);
		});

	it("has a pull-up at a PWM output that it has closed, but not at one that another has replaced", async () => {
		assert.equal((await on(C6, "new PWM({ pin: 2 }).close();")).all[0].pin(2), 1);
		assert.equal((await on(C6, "new PWM({ from: new PWM({ pin: 2 }), hz: 500 });")).all[0].pin(2), 0);
	});

	it("has the chip's default pins, and a clock in 1970 unless the test gives a date", async () => {
		const code = 'trace(device.i2c.default.data, " ", new Date().getFullYear(), "\\n");';
		assert.ok((await on(C3, code)).all[0].lines.includes("2 1970"));
		assert.ok((await on(S3, code, { date: "2030-05-06" })).all[0].lines.includes("4 2030"));
		assert.ok((await on(undefined, code)).all[0].lines.includes("6 2026"));
	});

	/** @returns the notes of a strict test, and the lines of the board's console that are notes */
	async function notesOn(target: string, code: string): Promise<[string, string]> {
		const { board, boards, notes } = await startOne(projectFor(target, code));
		await untilStarted(boards);
		await boards.advance(50);
		return [notes.join("\n"), board.lines.filter((line) => line.startsWith("note:")).join("\n")];
	}

	for (const [target, pin, danger] of [
		[C6, 16, /pin 16 is the TX line of the serial console on an esp32c6/],
		[C3, 20, /RX line/],
		[C3, 19, /USB console/],
		[C3, 4, /^$/],
	] as const)
		it(`gets ${danger} as its note for a job's output at pin ${pin} of ${target}`, async () => {
			for (const notes of await notesOn(target, `new Cluster().lead("a").output(${pin});`)) assert.match(notes, danger);
		});

	it("gets a note in its report for a plain output at a pin of the console", async () =>
		assert.match((await notesOn(S3, "Digital.write(43, 1);"))[0], /TX line/));

	for (const [code, strapped, other] of [
		["new device.io.Digital({ pin: 0, mode: Digital.InputPullUp })", S3, C6],
		['new Cluster().lead("a").output(9)', C6, S3],
		["new PWM({ pin: 9 })", C3, S3],
		["Digital.read(12)", "esp32/nodemcu", S3],
	])
		it(`gets a note about a strapping pin for ${code} on ${strapped}, unlike on ${other}`, async () => {
			assert.match((await notesOn(strapped, code))[0], /pin \d+ is a strapping pin .* at a reset/);
			assert.equal((await notesOn(other, code))[0], "");
		});

	for (const [zone, meant] of Object.entries({ "UTC+1": /"<\+01>-1"/, "GMT-3:30": /"<-0330>3:30"/, "<+01>-1": /^$/ }))
		it(`gets ${meant} as its note for the zone ${zone}`, async () => {
			const code = `import { timeOfDay } from "balsa/recipes"; timeOfDay(new Cluster(), { zone: "${zone}" });`;
			for (const notes of await notesOn(C6, code)) assert.match(notes, meant);
		});

	it("pulls an output up when it is closed, unless the test pulls it down", async () => {
		const code = "new device.io.Digital({ pin: 4, mode: Digital.Output }).close();";
		assert.equal((await on(C6, code)).high(4).length, 1);
		assert.equal((await on(C6, code, { wire: (board) => board.setPin(4, 0) })).high(4).length, 0);
	});

	it("blocks for 400 ms in each call while a device holds the I2C bus", async () => {
		const code = `const start = Time.ticks;
			try { new I2C({ data: 6, clock: 7, address: 1, hz: 1000 }).read(1); }
			catch (error) { trace(Time.delta(start), " ", error.message, "\\n"); }`;
		const boards = await on(C6, code, { wire: (board) => board.attachI2C(2, { holdsBus: true }) });
		assert.match(boards.all[0].lines.join("\n"), /^400 read failed: .* the bus hangs/m);
	});

	it("loses all serial bytes if more than 128 arrive while it is blocked, and says why", async () => {
		const received = async (bytes: number, pauseMs: number, sentAtMs: number) => {
			const boards = await on(undefined, SERIAL, { expectedErrors: /serial port/ });
			const [board] = boards.all;
			board.pause(pauseMs);
			await boards.advance(sentAtMs);
			board.sendSerial(1, "x".repeat(bytes));
			await boards.advance(pauseMs + 200);
			return [
				Number(board.lines.findLast((line) => /^\d+$/.test(line)) ?? 0),
				board.lines.some((line) => /has lost \d+ bytes.*only 128/.test(line)),
			];
		};
		// The line carries 576 bytes in the five ticks of the pause.
		assert.deepEqual(await received(1000, 45, 0), [1000 - 576, true]);
		assert.deepEqual(await received(1000, 500, 0), [0, true]);
		assert.deepEqual(await received(1000, 500, 490), [1000, false]);
		assert.deepEqual(await received(128, 500, 0), [128, false]);
	});

	it("is told how to name it", async () => {
		const naming = (balsa: unknown) => started(project("new Digital(40, Digital.Output);", { balsa }));
		for (const wrong of ["esp32c6", { target: "c6" }, { targte: C6 }])
			await assert.rejects(naming(wrong), /in this form/);
		await assert.rejects(naming({ target: "esp32/m5dial" }), /Add "chip" beside "target"/);
		await assert.rejects(naming({ target: "esp32" }), /write "esp32\/nodemcu"/);
		await naming({ target: "esp32/m5dial", chip: "esp32s3" });
	});

	it("may make a date in a preloaded module, but not change it", async () => {
		const top = "const END = new Date(2026, 0, 1), built = Date.now(), { set } = Timer;";
		const preloaded = (code: string) => started(project(`${top} export default () => ${code};`, { preload: "main" }));
		assert.ok((await preloaded('trace(END.getFullYear(), "\\n")')).all[0].lines.includes("2026"));
		await assert.rejects(preloaded("END.setHours(6)"), /END of main.js is preloaded/);
	});
});
