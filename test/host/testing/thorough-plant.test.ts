/** `tryFaults` excuses no broken rule, and tries what a plant does, but judges only what a program can keep. */
import assert from "node:assert/strict";
import type { Board, Boards, FaultOptions } from "../../../host/exports/testing.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { MISTAKES } from "../../../scripts/verify/bugs/plants/mistakes.ts";
import { plantOptions } from "../../../scripts/verify/bugs/plants/tests.ts";
import { projects } from "./project.ts";

type Options = Partial<FaultOptions>;
/** The code has its mistake while `BUG` is true. */
type Case = readonly [what: string, code: string, message: RegExp, options: Options];

const MINUTE = 60_000;
const START = `import { timeOfDay } from "balsa/recipes"; const cluster = new Cluster();`;
/** A board asks for the pump while `may` holds. */
const PUMP = `function pumpWhile(may, options) { let job; Timer.repeat(() => {
	if (job && !may()) job = void job.close();
	else if (!job && may()) (job = cluster.lead("pump", options)).output(4).write(1);
}, 1000); }
const ALONE = { allowManyHoldersAfterMs: 4000 };`;
const I2C = `const i2c = new device.io.SMBus({ data: 6, clock: 7, hz: 1e5, address: 0x48 });
	const read = () => { try { return i2c.readUint8(0); } catch {} };`;
const onI2C = (board: Board) => board.attachI2C(0x48, { read: () => [20] });

/** A tank that bridges so long without water, and a pump that takes a second to deliver it. */
function tank(bridgedMs: number, isExcused = (_: Boards) => false): Options {
	return {
		boards: 3,
		model(boards, stepMs) {
			const { notes } = boards;
			notes["steps"] = boards.high(4).length > 0 ? Math.min((notes["steps"] ?? 0) + 1, 10) : 0;
			if (notes["steps"] === 10) notes["drainedMs"] = 0;
			else if (!isExcused(boards)) notes["drainedMs"] = (notes["drainedMs"] ?? 0) + stepMs;
		},
		rule: ({ notes }) => (notes["drainedMs"] ?? 0) < bridgedMs,
	};
}
const hasNoMajority = ({ all }: Boards) => all.every(({ isCutOff }) => isCutOff);

const METER = `let count = 0, was = 1, timer; Digital.write(4, 0);
	const look = () => { if (was > meter.read()) Digital.write(4, ++count % 2); was = meter.read(); };
	const { Digital: Input } = device.io, meter = new Input({ pin: 3, mode: Input.InputPullUp, edge: 3,
		onReadable() { Timer.clear(timer); if (BUG) look(); else timer = Timer.set(look, 30); } });`;
/** Pin 4 toggles at each pulse. */
const pulses: Options = {
	model: ({ all, nowMs }) => all[0].setPin(3, Number(nowMs % 4000 < 2000)),
	rule: ({ all: [board], nowMs }) =>
		board.boots > 1 || board.isHanging || nowMs % 2000 !== 1000 || board.pin(4) === Math.floor(nowMs / 4000 + 0.5) % 2,
};

const LEVEL = `const level = new device.io.Analog({ pin: 1 }); Digital.write(4, 0);`;
const atVolts = (volts: number): Options => ({
	wire: (board) => board.setAnalog(1, volts),
	rule: (boards) => boards.high(4).length === 0,
	strict: false,
});

const CASES: readonly Case[] = [
	[
		"has no standby, behind a tank that bridges twelve minutes",
		`pumpWhile(() => !BUG || cluster.id === 2, ALONE);`,
		/the rule does not hold.*board 2: the power fails, and stays away.*the work of board 2/s,
		tank(12 * MINUTE),
	],
	[
		"counts on a majority, behind such a tank",
		`pumpWhile(() => true, BUG ? {} : ALONE);`,
		/all other members are without power from now on.*board 1 was the last one alive/s,
		tank(12 * MINUTE),
	],
	[
		"lets a board take the pump back after each brown-out",
		`const isYielding = () => BUG && cluster.id !== 1 && cluster.get("duty") && Time.delta(seen) < 30_000; let seen = 0;
		cluster.watch("duty", () => (seen = Time.ticks)); pumpWhile(() => !isYielding());
		if (cluster.id === 1) Timer.set(() => cluster.put("duty", "1").catch(() => {}), 0, 25_000);`,
		/board 1: from now on, a brown-out comes whenever pin 4 goes on.*impairment is "brown-out"/s,
		tank(2 * MINUTE, hasNoMajority),
	],
	[
		"notes its one dose only afterwards",
		`const job = cluster.lead("dose"), pump = job.output(4), note = () => cluster.put("done", "1"); let isBusy;
		Timer.repeat(async () => {
			if (isBusy || !job.token || Time.ticks < 10_000) return;
			isBusy = true;
			try {
				if (await cluster.read("done")) return;
				if (!BUG) await note();
				pump.write(1); await new Promise((done) => Timer.set(done, 1000)); pump.write(0);
				if (BUG) await note();
			} catch { isBusy = false; }
		}, 1000);`,
		/board 1, 2, 3: from now on, a brown-out comes/,
		{
			boards: 3,
			rule(boards) {
				const { notes } = boards;
				if (boards.high(4).length > notes["running"]) notes["doses"] = (notes["doses"] ?? 0) + 1;
				notes["running"] = boards.high(4).length;
				return (notes["doses"] ?? 0) < 5;
			},
		},
	],
	[
		"keeps its job without a reading",
		`${I2C} if (!BUG) pumpWhile(read);
		else { const pump = cluster.lead("pump").output(4); Timer.repeat(() => pump.write(read() > 0), 1000); }`,
		/the power fails, and stays away.*0x48 stops answering.*impairment is "device"/s,
		{ ...tank(MINUTE, hasNoMajority), wire: onI2C },
	],
	["counts each edge of a contact", METER, /each change of a digital input bounces.*impairment is "bounce"/s, pulses],
	[
		"takes a broken wire for an empty tank",
		`${LEVEL} Timer.repeat(() => Digital.write(4, level.read() < 1000 && (BUG || level.read() > 200)), 1000);`,
		/the rule does not hold.*analog input 1 stays at 0 V.*impairment is "analog"/s,
		atVolts(1),
	],
	[
		"throws at the top of an analog input",
		`${LEVEL} Timer.repeat(() => Array(BUG ? Math.ceil(100 / (4095 - level.read())) : level.read()), 1000);`,
		/Invalid array length.*analog input 1 stays at 3.3 V/s,
		atVolts(2.4),
	],
];

describe("tryFaults, on a plant,", () => {
	const project = projects();
	function tried(code: string, options: Options) {
		const quick = { boards: 1, key: false, seeds: 1, faults: 0, extraMs: 0 };
		const program = project(START + PUMP + code);
		return tryQuietly({ program, ...quick, ...options }, false);
	}

	for (const [what, code, message, options] of CASES)
		it(`fails a program that ${what}, and passes its correction`, async () => {
			await assert.rejects(tried(`const BUG = true; ${code}`, options), message);
			assert.deepEqual((await tried(`const BUG = false; ${code}`, options)).notes, []);
		});

	it("does not blame a program for the only board that has a pump", async () => {
		const options = tank(MINUTE, ({ all }) => !all[0].isOn);
		const { notes } = await tried(
			`${I2C} Timer.repeat(() => Digital.write(4, cluster.id === 1 && read() > 0), 1000);
			Digital.write(4, 0);`,
			{ ...options, wire: onI2C },
		);
		assert.match(`${notes}`, /not judged under a brown-out at pin 4 of board 1.*under a failure of .*0x48 of board 1/);
	});

	it("does not judge an end of the range that the input also reaches otherwise", async () => {
		const code = `${LEVEL} Timer.repeat(() => Digital.write(4, level.read() < 100), 100);`;
		const isEmpty = (nowMs: number) => nowMs % MINUTE > 50_000;
		const model = ({ all, nowMs }: Boards) => all[0].setAnalog(1, isEmpty(nowMs) ? 0 : 1);
		const rule = ({ all: [board], nowMs }: Boards) =>
			!board.pin(4) || board.isHanging || (nowMs - 1000) % MINUTE > 45_000;
		assert.equal((await tried(code, { model, rule, strict: false })).thorough?.inputs, 1);
	});

	it("lets a rule excuse an impairment", () =>
		tried(`const BUG = true; ${METER}`, {
			...pulses,
			rule: (boards) => boards.all[0].impairment === "bounce" || pulses.rule?.(boards),
		}));

	describe("with a defrost beside the compressor,", () => {
		const DEFROST = `const job = cluster.lead("cold"), heater = job.output(5), clock = timeOfDay(cluster, { zone: "UTC0" });
			job.output(4).write(1); Timer.repeat(() => heater.write(clock.now()?.hour === 2), 5000);`;
		const rule = (boards: Boards) => boards.high(4).length + boards.high(5).length < 2;
		const SAYS_SO = /the rule does not hold.*also fails without .*extraMs/s;
		const unlimited = { rule, date: "2026-01-01T01:50Z", extraMs: undefined as never, faults: undefined as never };

		for (const [what, options] of [
			[
				"a strict test, whose run lasts that long only because of its faults",
				{ date: "2026-01-01T01:48Z", extraMs: 10 * MINUTE },
			],
			["a test that is neither strict nor thorough", { strict: false, thorough: false }],
		] as const)
			it(`fails ${what}, and says that no fault is needed`, () =>
				assert.rejects(tried(DEFROST, { ...unlimited, ...options }), SAYS_SO));

		it("fails a test that reaches it only in a further run", () =>
			assert.rejects(tried(DEFROST, { rule, date: "2026-01-01T01:57Z" }), SAYS_SO));

		it("passes if extraMs ends the runs before it", () =>
			tried(DEFROST, { ...unlimited, date: "2026-01-01T01:30Z", extraMs: 5 * MINUTE }));
	});

	it("finds one of the mistakes that `npm run check -- bugs --plants` tries", () =>
		assert.rejects(
			tryQuietly({ ...plantOptions("water-tower", MISTAKES["water-tower"][3]), seeds: 1, extraMs: 0 }, false),
			/the tank is empty.*stays away/s,
		));

	it("fails a crash that needs no fault", () =>
		assert.rejects(
			tried(`pumpWhile(() => Time.ticks < 3 * ${MINUTE} || stop());`, {}),
			/stop is not defined.*also fails without/s,
		));

	it("judges the rule under a long death, although the goal is only for the first minute", () =>
		assert.rejects(
			tried(`pumpWhile(() => cluster.id === 1, ALONE);`, { ...tank(2 * MINUTE), goal: ({ nowMs }) => nowMs < MINUTE }),
			/the rule does not hold.*board 1: the power fails, and stays away/s,
		));
});
