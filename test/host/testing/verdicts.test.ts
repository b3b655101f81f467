/** What fails a test, and what does not. */
import assert from "node:assert/strict";
import { Boards, type FaultOptions } from "../../../host/exports/testing.ts";
import { tryQuietly } from "../../../host/testing/faults/try-faults.ts";
import { projects } from "./project.ts";

const MINUTE = 60_000;
const PUMP = `const pump = new Cluster().lead("pump").output(4); pump.write(1);`;
/** The lamp is on for half a minute after each press. */
const LAMP = `new Cluster(); Digital.write(4, 0); let timer;
	new device.io.Digital({ pin: 0, mode: Digital.Input, edge: 1, onReadable() {
		Digital.write(4, 1); Timer.clear(timer); timer = Timer.set(() => Digital.write(4, 0), 30_000);
	} });`;
const holder = ({ all }: Boards) => all.find((board) => board.pin(4));
const isOn = (boards: Boards) => boards.high(4).length > 0;
const press = ({ all }: Boards) => [1, 0].map((level) => all[0].setPin(0, level));

describe("the verdict of a test", () => {
	const project = projects();
	const tried = (code: string, options: Partial<FaultOptions>) =>
		tryQuietly({ program: project(code), boards: 1, key: false, seeds: 1, ...options }, false);
	const SHORT = { faults: 0, extraMs: 0, thorough: false };

	for (const answer of [0, null, "", Number.NaN])
		for (const name of ["rule", "goal", "atEnd"])
			it(`fails for a ${name} that gives ${answer === "" ? '""' : answer}`, () =>
				assert.rejects(tried(PUMP, { ...SHORT, strict: false, [name]: () => answer }), /does not hold/));

	it("fails for a goal that finds no board, and passes one that does", async () => {
		const stops = `${PUMP} Timer.set(() => pump.write(0), 5000);`;
		await assert.rejects(tried(stops, { ...SHORT, goal: holder }), /the goal does not hold.*returned undefined/s);
		await tried(PUMP, { ...SHORT, goal: holder });
	});

	it("fails for a rule that gives undefined after a value", async () => {
		const rule = ({ all }: Boards) => all.find((board) => !board.pin(4));
		const boards = await Boards.start({ program: project(PUMP), boards: 1, key: false, rule });
		await assert.rejects(boards.advance(MINUTE), /the rule does not hold.*returned undefined/s);
	});

	for (const [what, rule] of Object.entries({
		"returns only false": (boards: Boards) => (boards.all[0].boots > 1 ? false : undefined),
		"finds nothing at first": ({ all, nowMs }: Boards) => all.find(({ boots }) => nowMs > 100 && boots === 1),
	}))
		it(`blames the fault, and not the start, for a rule that ${what}`, () => {
			const options = { ...SHORT, program: project(PUMP), boards: 1, key: false, seeds: 1, faults: 10, rule };
			return assert.rejects(tryQuietly(options), ({ message }) => {
				assert.match(message, /the rule does not hold at [1-9]/);
				assert.doesNotMatch(message, /without faults/);
				return true;
			});
		});

	it("fails for an atEnd that has given a value in an earlier run", () => {
		const answers = [true];
		return assert.rejects(tried(PUMP, { ...SHORT, seeds: 2, atEnd: () => answers.pop() }), /seed 2: atEnd does not/);
	});

	it("passes a rule and an atEnd that only assert", () =>
		tried(PUMP, { ...SHORT, rule: ({ all }) => assert.ok(all), atEnd: (boards) => assert.ok(isOn(boards)) }));

	it("refuses async conditions, and lets until wait for a truthy answer", async () => {
		for (const name of ["rule", "goal", "atEnd"])
			await assert.rejects(tried(PUMP, { ...SHORT, [name]: async () => false }), /cannot be async/);
		const boards = await Boards.start({ program: project("new Cluster();"), boards: 1, key: false });
		await assert.rejects(boards.until(holder, 1000), /still does not hold.*returned undefined/s);
		await assert.rejects(
			boards.until(async () => false),
			/cannot be async/,
		);
	});

	for (const options of [{}, { strict: false, thorough: false }])
		for (const [what, act, message] of [
			["rule that breaks", "Digital.write(5, 1)", /the rule does not hold/],
			["crash", "stop()", /stop is not defined/],
		] as const)
			it(`fails for a ${what} after ten minutes, with ${JSON.stringify(options)}`, () => {
				const code = `${PUMP} Timer.set(() => ${act}, ${10 * MINUTE});`;
				const rule = (boards: Boards) => boards.high(5).length === 0;
				return assert.rejects(tried(code, { rule, workload() {}, ...options }), message);
			});

	it("is strict and thorough without options", async () => {
		await assert.rejects(tried(`${PUMP} new Date().getHours();`, { extraMs: 0 }), /in 1970.*strict test/s);
		for (const options of [{}, { thorough: true }, { thorough: "all", strict: true }] as const)
			assert.equal((await tried(PUMP, { faults: 0, extraMs: 0, ...options })).thorough?.hangs, 1);
		assert.equal((await tried(PUMP, SHORT)).thorough, undefined);
	});

	for (const name of ["goal", "atEnd"]) {
		it(`passes a program whose ${name} needs the workload, which stops before the extra time`, async () => {
			const { notes } = await tried(LAMP, { workload: press, [name]: isOn });
			assert.match(`${notes}`, new RegExp(`${name} needs the workload`));
		});

		it(`fails for a missed ${name} that the workload does not bring back`, () => {
			const code = `${PUMP} Timer.repeat(() => pump.write(Date.now() < Date.UTC(2026) + ${3 * MINUTE}), 1000);`;
			const options = { workload: press, [name]: isOn, thorough: false };
			return assert.rejects(tried(code, options), new RegExp(`extra time of seed 1: .*${name} does not hold`));
		});
	}

	it("passes a goal that counts on the usual start at midnight, but not a mistake at the end of a year", async () => {
		const pumping = (when: string) =>
			`${PUMP} Timer.repeat(() => pump.write(${when}), 1000); Time.set(Date.now() / 1000);`;
		const options = { ...SHORT, seed: 4, goal: isOn };
		await tried(pumping("new Date().getHours() < 6"), options);
		await assert.rejects(tried(pumping("new Date().getDate() < 31"), options), /starts at 2026-12-31/);
	});
});
