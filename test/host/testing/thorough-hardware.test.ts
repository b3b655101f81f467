/** `tryFaults` fails programs that cannot bear a failing device, a hang or a lost majority, and passes the others. */
import assert from "node:assert/strict";
import type { Board, Boards, FaultOptions } from "../../../host/exports/testing.ts";
import { reportText } from "../../../host/testing/faults/report.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { projects } from "./project.ts";

type Options = Partial<FaultOptions>;
/** The code has its mistake while `BUG` is true. */
type Case = readonly [what: string, code: string, message: RegExp, options: Options];

const START = `import OneWire from "onewire";
	const cluster = new Cluster(), sleep = (ms) => new Promise((done) => Timer.set(done, ms));`;
const FAN = `const job = cluster.lead("fan"), fan = job.output(4); fan.write(1);`;
const I2C = `${FAN} const i2c = new device.io.SMBus({ data: 6, clock: 7, hz: 1e5, address: 0x48 });
	const read = () => { try { return i2c.readUint8(0); } catch {} };`;
const SERIAL = `${FAN} let bytes = [], onBytes = () => {}; const ask = () => port.write(Uint8Array.of(1));
	const port = new device.io.Serial({ port: 1, receive: 2, transmit: 3, baud: 9600,
		onReadable() { bytes.push(...new Uint8Array(this.read())); onBytes(); } });`;

const goal = (boards: Boards) => boards.high(4).length === 1;
const onI2C = { wire: (board: Board) => board.attachI2C(0x48, { read: () => [20] }) };
const onSerial = {
	wire: (board: Board) => board.attachSerial(1, { write: () => board.sendSerial(1, [1, 2, 3, 4, 5]) }),
};

const DEVICES: readonly Case[] = [
	[
		"reads I2C in a timer without catch",
		`${I2C} Timer.repeat(() => (BUG ? i2c.readUint8(0) : read()), 2000);`,
		/0x48 does not acknowledge.*main.js:3.*0x48 fails to answer once/s,
		onI2C,
	],
	[
		"catches only the first call of a reading",
		`${I2C} Timer.repeat(() => read() && Timer.set(() => (BUG ? i2c.read(1) : read()), 50), 2000);`,
		/read failed/,
		onI2C,
	],
	[
		"needs its device at the boot",
		`${I2C} if (BUG) i2c.writeUint8(1, 0); Timer.repeat(read, 2000);`,
		/write failed.*with that device restart/s,
		onI2C,
	],
	[
		"throws once its reading is five minutes old",
		`${I2C} let misses = 0; Timer.repeat(() => (misses = read() ? 0 : misses + 1) > 10 && BUG && warn(), 30_000);`,
		/warn is not defined.*stops answering/s,
		onI2C,
	],
	[
		"blocks while it tries again",
		`${I2C} Timer.repeat(() => { for (let tries = BUG ? 200 : 3; tries-- && !read(); ) Timer.delay(100); }, 2000);`,
		/hangs: it blocks board 1/,
		onI2C,
	],
	[
		"spoils its average for good",
		`${I2C} let mean = 20; Timer.repeat(() => fan.write((mean = (mean + (read() ?? (BUG ? NaN : mean))) / 2) > 10), 2000);`,
		/the goal still does not hold 20 minutes after a fault of the device at I2C address 0x48/,
		{ ...onI2C, goal },
	],
	[
		"waits for a reply without a timeout",
		`${SERIAL} (async () => { for (;; await sleep(60_000)) {
			bytes = []; ask(); await new Promise((done) => { onBytes = () => bytes.length > 4 && done(); BUG || Timer.set(done, 500); });
		} })();`,
		/a board has stopped asking its device.*serial port 1 fails to answer once/s,
		onSerial,
	],
	[
		"takes each piece for a whole reply",
		`${SERIAL} Timer.repeat(ask, 2000); onBytes = () => (BUG || bytes.length > 4) && bytes.splice(0)[4].toFixed();`,
		/answers in pieces/,
		onSerial,
	],
	[
		"does not expect a reply after its timeout",
		`${SERIAL} let call; onBytes = () => { bytes = []; if (BUG || call) call.isAnswered = true; };
		Timer.repeat(() => { call = {}; ask(); Timer.set(() => (call = undefined), 1000); }, 5000);`,
		/isAnswered.*answers 2.5 s late/s,
		onSerial,
	],
	[
		"never finds the start of a message again, from a meter that only sends",
		`${SERIAL} onBytes = () => { if (!BUG) bytes.splice(0, bytes.lastIndexOf(1)); if (bytes.length > 4) fan.write(bytes.splice(0, 5)[0] === 1); };`,
		/the goal still does not hold.*stops in the middle/s,
		{ goal, model: ({ all, nowMs }) => nowMs % 2000 === 0 && all[0].sendSerial(1, [1, 2, 3, 4, 5]) },
	],
	[
		"counts on its second DS18B20",
		`${FAN} Timer.repeat(() => {
			const bus = new OneWire({ pin: 2 }), ids = bus.search(); if (BUG ? ids[0] : ids[1]) bus.select(ids[1]); bus.close();
		}, 5000);`,
		/invalid id.*DS18B20 number 1 at pin 2/s,
		{ wire: (board) => board.attachOneWire(2, [{ celsius: 1 }, { celsius: 2 }]) },
	],
	[
		"keeps its 1-Wire bus after a short",
		`${FAN} let bus = new OneWire({ pin: 2 });
		Timer.repeat(() => { if (bus.search().length === 0 && !BUG) { bus.close(); bus = new OneWire({ pin: 2 }); } }, 5000);`,
		/stopped asking its device.*has a short on its line/s,
		{ wire: (board) => board.attachOneWire(2, [{ celsius: 1 }]) },
	],
];

/** @returns a rule that a condition never lasts for so long */
function atMost(limitMs: number, holds: (boards: Boards) => boolean) {
	return (boards: Boards) => {
		if (!holds(boards)) boards.notes["sinceMs"] = boards.nowMs;
		return boards.nowMs - (boards.notes["sinceMs"] ?? 0) <= limitMs;
	};
}
const fanRuns = atMost(20_000, (boards) => boards.high(4).length === 0 && boards.all.some(({ isOn }) => isOn));

const OUTPUTS: readonly Case[] = [
	[
		"doses through a plain pin, once and for half a minute",
		`const job = cluster.lead("dose"), pump = BUG ? new Digital(4, Digital.Output) : job.output(4); job.output(5);
		sleep(70_000).then(() => (pump.write(1), sleep(30_000))).then(() => pump.write(0));`,
		/the rule does not hold.*its program hangs while pin 4 is 1.*isHanging/s,
		{ extraMs: 150_000, rule: atMost(36_000, goal) },
	],
	[
		"switches a plain pin by the token of a job that has an output",
		`const write = (level) => BUG && Digital.write(4, level); write(0);
		const job = cluster.lead("pump"); Timer.repeat(() => write(job.token ? 1 : 0), 10); job.output(BUG ? 5 : 4).write(!BUG);`,
		/the rule does not hold.*boards\.high\(4\).*its program hangs/s,
		{
			boards: 3,
			rule: (boards) => boards.high(4).length <= 1 && boards.all.filter(({ jobs }) => jobs.size).length <= 1,
		},
	],
	[
		"needs a majority for a fan that must run",
		`cluster.lead("fan", BUG ? {} : { allowManyHoldersAfterMs: 4000 }).output(4).write(1);`,
		/all other members are without power.*board 1 was the last one alive/s,
		{ boards: 3, rule: fanRuns },
	],
	[
		"waits for the store after a boot, on one board",
		`if (BUG && cluster.id === 3) await cluster.ready(); cluster.lead("fan", { allowManyHoldersAfterMs: 4000 }).output(4).write(1);`,
		/board 3: it restarts, and all other members.*board 3 was the last one alive/s,
		{ boards: 3, rule: fanRuns },
	],
];

const CORRECT: readonly (readonly [what: string, code: string, options: Options])[] = [
	["uses its device only at the boot", `${I2C} read();`, onI2C],
	[
		"uses its device only in its first minute",
		`${I2C} Timer.repeat(() => Time.ticks < 60_000 && read(), 2000);`,
		onI2C,
	],
	["backs off for ten minutes", `${I2C} (async () => { for (;;) await sleep(read() ? 2000 : 600_000); })();`, onI2C],
	[
		"stops its fan without a reading, against the rule",
		`${I2C} Timer.repeat(() => fan.write(read() === 20), 2000);`,
		{ ...onI2C, goal, rule: fanRuns },
	],
	[
		"reads only as the holder, and gives the job up without a reading",
		`${I2C} let mine = cluster.lead("read");
		Timer.repeat(() => { if (mine.token && !read()) { mine.close(); mine = cluster.lead("read"); } }, 5000);`,
		{ ...onI2C, boards: 3, goal },
	],
	[
		"gives its device up for good, as its test allows",
		`${I2C} Timer.repeat((timer) => read() || Timer.clear(timer), 2000);`,
		{ ...onI2C, expectedErrors: /stopped asking/ },
	],
];

describe("tryFaults, with faulty hardware,", () => {
	const project = projects();
	// Mocha records whole stack traces, and node:test does not.
	const { stackTraceLimit } = Error;
	before(() => (Error.stackTraceLimit = 10));
	after(() => (Error.stackTraceLimit = stackTraceLimit));
	function tried(code: string, options: Options) {
		const quick = { boards: 1, key: false, seeds: 1, faults: 0, extraMs: 0 };
		return tryQuietly({ program: project(START + code), ...quick, ...options });
	}

	for (const [what, code, message, options] of [...DEVICES, ...OUTPUTS])
		it(`fails a program that ${what}, and passes its correction`, async () => {
			await assert.rejects(tried(`const BUG = true; ${code}`, options), message);
			assert.deepEqual((await tried(`const BUG = false; ${code}`, options)).notes, []);
		});

	for (const [what, code, options] of CORRECT)
		it(`passes a program that ${what}`, async () => assert.deepEqual((await tried(code, options)).notes, []));

	it("shows lines with which a rule excuses the survivor", async () => {
		const code = `if (cluster.id !== 2) cluster.lead("fan", { allowManyHoldersAfterMs: 4000 }).output(4).write(1);`;
		const message = await tried(code, { boards: 3, rule: fanRuns }).then(() => "", String);
		const excuse = new Function("boards", `${message.match(/^ {2}if .*/gm)?.join("")}`);
		const report = await tried(code, { boards: 3, rule: (boards) => [fanRuns(boards), excuse(boards)].includes(true) });
		assert.match(reportText(report), /0 failing devices, 1 hang, 3 lone survivors/);
	});

	it("has a note for a device that the program never uses", async () =>
		assert.match(`${(await tried(FAN, onI2C)).notes}`, /0x48 has not failed/));

	it("refuses another word", () => assert.rejects(tried(FAN, { thorough: "All" as never }), /boolean, or "all"/));
});
