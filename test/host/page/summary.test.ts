/** The words of the overview, without a browser. */
import assert from "node:assert/strict";
import { PROBLEM_CODES } from "../../../core/wire/problems";
import { workProblems } from "../../../host/admin/work-problems";
import { BINARY_CLASSES } from "../../../host/entities/device-classes";
import { entityOf } from "../../../host/entities/entities";
import { type BoardHealth, type EntityRow, type KeysReply, visible } from "../../../host/entities/model";
import { holdingOf } from "../../../host/page/browser/overview/readings";
import { holderName, summaryOf } from "../../../host/page/browser/overview/summary";

const BOARDS: BoardHealth[] = [
	{ id: 1, name: "Cellar", role: "leader", problems: [] },
	{ id: 2, role: "follower", problems: [] },
	{ id: 3, role: "follower", problems: [] },
];

function keysWith(...entities: EntityRow[]): KeysReply {
	return { keys: [], jobs: [], entities, isCurrent: true, readMs: 1, note: "", prefix: "", mayWrite: false };
}

function sensor(device_class: string, value: string | undefined, more = {}): EntityRow {
	return { ...entityOf("k", { type: "binary_sensor", name: "Tank", device_class, ...more }, ""), value };
}

/** @returns the boards, of which the first reports these problems about "pump" */
function reporting(boards: readonly BoardHealth[], ...codes: (typeof PROBLEM_CODES)[number][]): BoardHealth[] {
	const problems = workProblems(new Map([[1, codes.map((code) => ({ code, name: "pump", text: "too warm" }))]]));
	return [{ ...boards[0], problems }, ...boards.slice(1)];
}

describe("the first line of the overview", () => {
	const toneOf = (row: EntityRow) => summaryOf(keysWith(row), BOARDS).tone;

	it("is an alarm for each class and state that means trouble, and for no other", () => {
		const alarming = (value: string, more = {}) =>
			BINARY_CLASSES.filter((kind) => toneOf(sensor(kind, value, more)) !== "well").join(" ");
		const whileOn = "battery carbon_monoxide cold gas glass_break heat moisture problem safety smoke tamper";
		const inverted = { on: "0", off: "1" };
		assert.deepEqual([alarming("on"), alarming("0", inverted)], [whileOn, whileOn]);
		assert.deepEqual([alarming("off"), alarming("1", inverted)], ["connectivity", "connectivity"]);
		const level = entityOf("k", { type: "sensor", device_class: "moisture", unit: "%" }, "");
		assert.deepEqual([toneOf(level), toneOf({ ...level, value: "on" })], ["well", "well"]);
	});

	it("warns of a sensor of trouble that has no reading, or one that it cannot have", () => {
		const rows = [sensor("smoke", undefined), sensor("smoke", "on "), sensor("door", undefined)];
		assert.deepEqual(rows.map(toneOf), ["warning", "warning", "well"]);
	});

	it("names the sensors first, and still says what else has stopped", () => {
		const { also, title, tone } = summaryOf(
			keysWith(sensor("problem", "on", { job: "pump" }), sensor("moisture", "on")),
			BOARDS,
		);
		assert.deepEqual([tone, title, also], ["alarm", "Tank: Problem", ["Tank: Wet", "Tank has stopped"]]);
		const many = keysWith(...Array.from({ length: 200 }, () => sensor("moisture", "on")));
		assert.equal(summaryOf(many, BOARDS).also?.at(-1), "and 196 more");
	});

	it("does not show an old reading as an alarm", () => {
		const old = { ...keysWith(sensor("smoke", "on")), isCurrent: false };
		assert.equal(summaryOf(old, BOARDS).title, "The present state is unknown");
	});

	it("never says that all is well beside a problem, even one that the page does not know", () => {
		for (const name of [...PROBLEM_CODES, "OF_A_LATER_RELEASE"])
			for (const more of [{}, { subject: "", detail: "" }, { subject: "pump", detail: "" }]) {
				const boards = [{ ...BOARDS[0], problems: [{ name, text: "", ...more }] }, ...BOARDS.slice(1)];
				assert.notEqual(summaryOf(keysWith(), boards).tone, "well", name);
			}
	});

	it("has alarms first, then sensors, then the work, and then the boards", () => {
		const worn = BOARDS.map((board) => ({ ...board, problems: [{ name: "FLASH_WORN", text: "" }] }));
		const keys = keysWith(sensor("smoke", "on", { job: "pump" }));
		const { also = [], title } = summaryOf(keys, reporting(worn, "JOB_FAILS", "ALARM"));
		assert.deepEqual(
			[title, ...also],
			[
				"pump: too warm",
				"Tank: Smoke detected",
				"Tank keeps failing to start",
				"The storage is worn out on boards 2 and 3",
			],
		);
	});

	it("shows an alarm without a majority, and does not call a job stopped that runs alone", () => {
		const silent = BOARDS.map((board) => (board.id > 1 ? { ...board, role: "silent" } : board));
		const keys = { ...keysWith(sensor("running", "on", { job: "pump" })), isCurrent: false };
		const { also = [], title } = summaryOf(keys, reporting(silent, "JOB_WITHOUT_MAJORITY", "ALARM"));
		assert.deepEqual(
			[title, ...also],
			[
				"pump: too warm",
				"Tank runs on a board that is cut off from the others",
				"Everything else has probably stopped",
			],
		);
	});

	it("calls the boards by their names", () => {
		const problems = [{ name: "FLASH_WORN", text: "" }];
		const worn = BOARDS.map((board) => (board.id < 3 ? { ...board, problems } : board));
		assert.equal(summaryOf(keysWith(), worn).title, "The storage is worn out on Cellar and board 2");
		const holders = ["board 1", "board 2", "board 11"].map((label) => holderName(label, BOARDS));
		assert.deepEqual(holders, ["Cellar", "board 2", "board 11"]);
	});
});

describe("a key or a value on the overview", () => {
	it("has a mark for each character that nobody sees", () => {
		assert.deepEqual([" off ", "a  b", " ", "a\tb"].map(visible), ["␣off␣", "a␣␣b", "␣", "a\\tb"]);
		for (const code of "85 a0 ad 2003 200b 200d 200e 202f 2060 2800 3000 3164 fe0f feff e0020".split(" ")) {
			const [hidden, mark] = [String.fromCodePoint(Number.parseInt(code, 16)), `\\u{${code}}`];
			assert.equal(visible(`${hidden}o${hidden}n${hidden}`), `${mark}o${mark}n${mark}`);
		}
	});

	it("is left alone if all of it can be seen", () => {
		for (const text of ["", "too warm", "größe ü", "⚠️ 👩‍🔧 a", "水 泵"]) assert.equal(visible(text), text);
	});
});

describe("a switch that is on", () => {
	it("says Running only if its job has no output that knows better", () => {
		const row = { ...entityOf("mode", { type: "switch", job: "pump" }, ""), value: "on" };
		const beside = (key: string) => holdingOf(row, [row, entityOf(key, { type: "output" }, "")]);
		assert.deepEqual([beside("fan/record"), beside("pump/record")], ["Running on", "Controlled by"]);
	});
});
