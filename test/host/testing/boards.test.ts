/** `balsa/testing`, and with it the module "balsa" of an ESP32. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { PROFILE_M } from "../../../core/limits.ts";
import { checkedLine } from "../../../firmware/board/serial/checked-line.ts";
import { Boards, RuleBroken, tryFaults } from "../../../host/exports/testing.ts";
import { startFirmware } from "../../../host/testing/esp32/firmware.ts";
import { optionsOf } from "../../../scripts/verify/bugs/table.ts";
import { SIMULATED_BOARDS } from "../../../scripts/verify/source-hash.ts";
import { cases, firstSeed, IS_QUICK } from "../../cases.ts";

const PUMP = new URL("../../../examples/pump/main.js", import.meta.url);
const PIN = 4;
const pumps = (boards: Boards) => boards.high(PIN).length;
const RULES = { rule: (boards: Boards) => pumps(boards) <= 1, goal: (boards: Boards) => pumps(boards) === 1 };

function program(name: string): URL {
	return new URL(`./${name}.program.js`, import.meta.url);
}

function panels(boards: number): Promise<Boards> {
	return Boards.start({ program: program("panel"), boards, modules: { sensor: ({ id }) => ({ celsius: 20 + id }) } });
}

describe("the pump", () => {
	it("has at most 25 lines, and imports only balsa and the pins", () => {
		const text = readFileSync(PUMP, "utf8");
		assert.ok(text.trimEnd().split("\n").length <= 25);
		assert.deepEqual(text.match(/(?<=from ")[^"]+/g), ["balsa"]);
	});

	it("never runs twice under faults, and runs again soon after them", () =>
		tryFaults({
			program: PUMP,
			boards: 5,
			seed: firstSeed(SIMULATED_BOARDS),
			seeds: cases(6),
			...RULES,
			thorough: false,
		}));

	for (const profile of ["A", "M", "F"] as const)
		it(`follows its setting, and moves when its board dies, with profile ${profile}`, async () => {
			const boards = await Boards.start({ program: PUMP, profile, rule: RULES.rule });
			await boards.until(RULES.goal);
			const [first] = boards.high(PIN);
			await boards.wait(first.cluster.put("pump/mode", "off"));
			// The pump follows its setting once a second.
			await boards.until(() => pumps(boards) === 0, 1050);
			await boards.wait(first.cluster.delete("pump/mode"));
			await boards.until(RULES.goal, 1050);
			assert.deepEqual(boards.high(PIN), [first]);
			first.cutPower();
			await boards.until(RULES.goal, 12_200);
		});

	it("waits on a blank board, and runs when that is adopted", async () => {
		const boards = await Boards.start({ program: PUMP, boards: 1, wire: ({ chip }) => (chip.config = {}) });
		const [board] = boards.all;
		await boards.advance(20_000);
		assert.deepEqual([pumps(boards), board.cluster.id, board.cluster.isReady], [0, 0, false]);
		board.type(checkedLine(["1", "", "prepare", "5d1c0a7be2f94c36", "1", "1=192.168.1.11", "ab".repeat(32)]));
		board.type(checkedLine(["2", "", "commit", "5d1c0a7be2f94c36"]));
		await boards.until(RULES.goal);
	});

	it("stops when its journal is wiped", async () => {
		const boards = await Boards.start({ program: PUMP, rule: RULES.rule });
		await boards.until(RULES.goal);
		const [first] = boards.high(PIN);
		first.type(`wipe ${first.chip.mac}`);
		await boards.until(() => boards.high(PIN).some((board) => board !== first));
	});

	it("does not start on the journal of the firmware without an application", async () => {
		const boards = await Boards.start({ program: PUMP, boards: 1 });
		const [board] = boards.all;
		const { start } = board.chip;
		board.chip.flash.bytes.fill(0xff);
		board.chip.nvs.clear();
		board.chip.format(PROFILE_M);
		board.chip.start = (modules) => startFirmware("M", modules);
		board.powerOn();
		await boards.advance(3000);
		board.chip.start = start;
		board.powerOn();
		await boards.advance(3000);
		assert.match(board.lines.join("\n"), /node running.*does not start: OTHER_LIMITS: the journal is of another/s);
	});
});

describe("simulated boards", () => {
	it("find the fault in a pump that ignores onStop, and its seed repeats it", async () => {
		const options = { program: program("stubborn"), rule: RULES.rule, thorough: false };
		const error = await tryFaults(options).catch((thrown) => thrown);
		assert.ok(error instanceof RuleBroken);
		assert.match(error.message, /^seed \d+: the rule does not hold at \d+ ms.*Repeat it with the options seed: \d+/s);
		assert.match(error.message, /onStop of pump.*BALSA_SEED=\d+ /s);
		assert.equal(error.message.match(/ s: (?! |power and network are back)/g)?.length, 1, error.message);
		process.env["BALSA_SEED"] = `${error.seed}`;
		const repeated = tryFaults({ ...options, seed: 99, seeds: 5 });
		delete process.env["BALSA_SEED"];
		await assert.rejects(repeated, { message: error.message });
	});

	for (const name of IS_QUICK ? [] : ["keeps its flag in onStop", "counts twice after OUTCOME_UNKNOWN"])
		it(`find the mistake of a program that ${name}`, async () => {
			await assert.rejects(tryFaults(optionsOf(name, true)), RuleBroken);
			await tryFaults({ ...optionsOf(name, false), seeds: 2 });
		});

	it("show the keys and values of the last writes, and whether a condition was false", async () => {
		const written = new WeakSet<Boards>();
		const write = async (boards: Boards) => {
			const { cluster } = boards.all[0];
			await cluster.put("mode", "on");
			await cluster.transaction({ when: { mode: "off" }, put: { speed: "40" } });
			written.add(boards);
		};
		const workload = (boards: Boards) => void write(boards).catch(() => {});
		const rule = (boards: Boards) => !written.has(boards);
		await assert.rejects(
			tryFaults({ program: PUMP, boards: 3, workload, rule }),
			/put mode = "on": done.*transaction that puts speed = "40", whose condition was false: done/s,
		);
	});

	it("have buttons, timers, trace, other modules and console commands", async () => {
		const boards = await panels(3);
		const [first, second] = boards.all;
		first.setPin(0, 0);
		await boards.until(() => boards.high(2).length === 3);
		assert.ok(second.lines.includes("false 22"));
		second.type("help");
		second.type('say "good day"');
		await boards.until(() => second.lines.includes("said"));
		assert.ok(second.lines.some((line) => /^say +a command of the application$/.test(line)));
		assert.equal(await boards.wait(first.cluster.read("said")), "good day");
		second.type(`say ${"x".repeat(300)}`);
		await boards.until(() => second.lines.some((line) => line.startsWith("refused: VALUE_TOO_LARGE")));
	});

	it("restart with an unhealthy image only while it is on trial, and stop leading first", async () => {
		const boards = await panels(1);
		const [board] = boards.all;
		for (const isOnTrial of [false, true]) {
			board.powerOn({ isOnTrial });
			board.lines.length = 0;
			await boards.until(() => board.lines.includes("start"));
			board.type("sick");
			await boards.advance(500);
			const expected = isOnTrial ? /old one returns\nstop\ntrue\n.*started by software/ : /and stays\nfalse$/;
			assert.match(board.lines.join("\n"), expected);
		}
	});

	it("leave the radio to a program that wants it, and pass on what a program throws", async () => {
		const boards = await Boards.start({ program: program("radio"), boards: 1 });
		const [board] = boards.all;
		await assert.rejects(boards.advance(6000), /a board has only one Cluster/);
		assert.equal(board.chip.address, "");
		assert.match(board.lines.join("\n"), /joined the network as 10\.0\.0\.7.*leads term/s);
	});

	it("say what is wrong with their options", async () => {
		await assert.rejects(Boards.start({ program: "missing.js" }), /there is no program .*missing\.js/);
		await assert.rejects(Boards.start({ program: program("panel") }), /"sensor".*the option modules adds others/s);
		await assert.rejects(Boards.start({ program: PUMP, boards: 8 }), /boards must be a whole number from 1 to 7/);
		await assert.rejects(tryFaults({ program: PUMP, rules: [] } as never), /there is no option rules/);
	});
});
