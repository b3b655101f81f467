/** The words of the overview, without a browser. */
import assert from "node:assert/strict";
import type { State } from "../../../application/page/protocol.ts";
import { recordText, type StoredState } from "../../../application/record/value.ts";
import { type Finding, PROBLEM_CODES, type Problem } from "../../../core/wire/problems.ts";
import { workProblems } from "../../../host/admin/work-problems.ts";
import { BINARY_CLASSES } from "../../../host/entities/device-classes.ts";
import { entityOf } from "../../../host/entities/entities.ts";
import { listOf } from "../../../host/entities/health.ts";
import { type EntityRow, type KeysReply, visible } from "../../../host/entities/model.ts";
import { loneSite } from "../../../host/page/browser/overview/lone.ts";
import { readingOf } from "../../../host/page/browser/overview/readings.ts";
import { holderName, type Site, siteOf } from "../../../host/page/browser/overview/site.ts";
import { boardsOf, keysOf, problemOf } from "../../../host/page/browser/overview/state.ts";
import { stateOf, summaryOf } from "../../../host/page/browser/overview/summary.ts";

const IDS = [1, 2, 3];

function siteWith(...problems: Problem[]): Site {
	return { boards: [{ id: 1, name: "Cellar" }, { id: 2 }, { id: 3 }], problems, isRecent: true };
}

const BOARDS = siteWith();

function keysWith(...entities: EntityRow[]): KeysReply {
	return { keys: [], jobs: [], entities, isCurrent: true, readMs: 1, note: "", prefix: "", mayWrite: false };
}

function sensor(device_class: string, value: string | undefined, more = {}): EntityRow {
	return { ...entityOf("k", { type: "binary_sensor", name: "Tank", device_class, ...more }, ""), value };
}

/** @returns what `balsa view` makes of these reports of boards 1, 2 and so on */
function found(...reports: Finding[][]): Problem[] {
	return listOf(workProblems(new Map(reports.map((findings, at) => [at + 1, findings]))));
}

/** @returns these problems of the first board about "pump" */
function reporting(...codes: Finding["code"][]): Problem[] {
	return found(codes.map((code) => ({ code, name: "pump", text: "too warm" })));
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

	it("only warns of the crashes of an outage, and names the job whose output stays off", () => {
		const lineWith = (...problems: Problem[]) => summaryOf(keysWith(), siteWith(...problems));
		const crashes = IDS.map((board) => ({ code: "PROGRAM_CRASHED", board, name: "", text: "TIMEOUT" }));
		assert.equal(lineWith(...crashes).tone, "alarm");
		assert.equal(lineWith(...crashes.map((crash) => ({ ...crash, isWarning: true }))).tone, "warning");
		const leftOff = lineWith(
			...found([{ code: "PROGRAM_ERROR", name: "pump", text: "pin 4 is off", isWarning: true }]),
		);
		assert.deepEqual([leftOff.tone, leftOff.title], ["warning", "“pump” has an output that stays off"]);
	});

	it("does not show an old reading as an alarm", () => {
		const old = { ...keysWith(sensor("smoke", "on")), isCurrent: false };
		assert.equal(summaryOf(old, BOARDS).title, "The present state is unknown");
	});

	it("never says that all is well beside a problem, even one that the page does not know", () => {
		for (const code of [...PROBLEM_CODES, "OF_A_LATER_RELEASE"])
			for (const name of ["", "pump"])
				for (const board of [0, 1, 9])
					assert.notEqual(summaryOf(keysWith(), siteWith({ code, board, name, text: "" })).tone, "well", code);
	});

	it("has alarms first, then sensors, then the work, and then the boards", () => {
		const worn = [2, 3].map((id) => problemOf("FLASH_WORN", id));
		const keys = keysWith(sensor("smoke", "on", { job: "pump" }));
		const { also = [], title } = summaryOf(keys, siteWith(...worn, ...reporting("JOB_FAILS", "ALARM")));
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
		const silent = [2, 3].map((id) => problemOf("NO_ANSWER", id));
		const keys = { ...keysWith(sensor("running", "on", { job: "pump" })), isCurrent: false };
		const { also = [], title } = summaryOf(keys, siteWith(...silent, ...reporting("JOB_WITHOUT_MAJORITY", "ALARM")));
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
		const worn = siteWith(problemOf("FLASH_WORN", 1), problemOf("FLASH_WORN", 2));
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

describe("what `balsa view` makes of the boards' reports", () => {
	const statesOf = (site: Site) => IDS.map((id) => stateOf(id, site));

	it("is one alarm of the site that blames no board, whether the boards raise it or only keep it", () => {
		const dry = (code: Finding["code"], text: string) => [{ code, name: "dry", text }];
		for (const first of ["SITE_RAISED", "SITE_CLEARED"] as const) {
			const site = siteWith(...found(dry(first, "no water"), dry("SITE_HELD", "no water"), dry("SITE_HELD", "no w…")));
			assert.deepEqual(site.problems, [{ code: "ALARM", board: 0, name: "dry", text: "no water" }]);
			assert.deepEqual(statesOf(site), ["healthy", "healthy", "healthy"]);
		}
	});

	it("is a mere warning for an alarm that is one, which yields to a silent board", () => {
		const report: Finding[] = [{ code: "ALARM", name: "balsa/alerts", text: "no URL", isWarning: true }];
		const problems = found(report, report, report);
		const { title, tone } = summaryOf(keysWith(), siteWith(...problems));
		assert.deepEqual([tone, title, stateOf(1, siteWith(...problems))], ["warning", "balsa/alerts: no URL", "healthy"]);
		const { title: later } = summaryOf(keysWith(), siteWith(...problems, problemOf("NO_ANSWER", 3)));
		assert.equal(later, "No answer from board 3");
	});

	it("is one problem for a job that no board can run", () => {
		const fault = (text: string): Finding[] => [{ code: "JOB_FAULT", name: "pump", text, isStopped: true }];
		const site = siteWith(...found(fault("dry"), fault("hot"), fault("dry")));
		const { also, title, tone } = summaryOf(keysWith(sensor("running", "off", { job: "pump" })), site);
		assert.deepEqual(
			[tone, title, also],
			["alarm", "Tank has no board that can run it: dry (board 1, 3); hot (board 2)", []],
		);
	});

	it("keeps the alarm of a board that has fallen silent, until that board answers", () => {
		const silence = { code: "NO_ANSWER", message: "", members: [1], isClusterWide: false };
		const later = listOf([silence], listOf([silence], reporting("ALARM")));
		assert.equal(summaryOf(keysWith(), siteWith(...later)).title, "pump: too warm (last known)");
		assert.deepEqual(listOf([], later), []);
	});
});

describe("what the boards' page makes of a state", () => {
	/** @returns the headline, the state of board 2, and the reading of a motor whose record says that it runs */
	function shown(holder: string | undefined, more: Partial<State>, sinceMs = 0, stored: StoredState = "on") {
		const value = recordText({ state: stored, starts: 1, seconds: 0, holder: 7, enrolled: 7 });
		const entities = [
			{ ...entityOf("pump/record", { type: "output" }, ""), value, front: 7, ...(holder && { holder }) },
		];
		const members = IDS.map((id) => ({ id, address: "" }));
		const state: State = { name: "", uptimeMs: 0, mayWrite: false, members, problems: [], entities, ...more };
		const [keys, site] = [keysOf(state), siteOf(boardsOf(state), sinceMs)];
		return [summaryOf(keys, site).title, stateOf(2, site), readingOf(keys.entities[0], keys, site)];
	}

	it("has no good news without recent word, nor once that word is six seconds old", () => {
		const [well, unknown] = [
			["All is well", "healthy", "Running"],
			["Waiting for an answer…", undefined, "Unknown"],
		];
		assert.deepEqual(shown("board 2", { waitedMs: 0, unheard: [] }, 2000), well);
		assert.deepEqual(shown("board 2", { waitedMs: 0, unheard: [] }, 3000), unknown);
		assert.deepEqual(shown("board 2", { waitedMs: 1000, unheard: [] }, 3000), well);
		assert.deepEqual(shown("board 2", { unheard: [] }), unknown);
	});

	it("does not call an output running whose start is only announced", () => {
		assert.equal(shown("board 2", { waitedMs: 0, unheard: [] }, 0, "starting")[2], "Starting");
	});

	it("does not show the output of an unheard board, nor one that may be that board's", () => {
		const readings = (more: Partial<State>) =>
			["board 2", "board 1", "a label of the program", undefined].map((holder) => shown(holder, more)[2]);
		assert.deepEqual(shown("board 2", { waitedMs: 0, unheard: [2] }), [
			"“pump” has probably stopped",
			"no answer",
			"Unknown",
		]);
		assert.deepEqual(readings({ waitedMs: 0, unheard: [2] }), ["Unknown", "Running", "Unknown", "Unknown"]);
		const problems = [problemOf("NO_ANSWER", 2)];
		assert.deepEqual(readings({ waitedMs: 0, unheard: [2], problems }), ["Unknown", "Running", "Running", "Running"]);
	});

	it("calls a board silent without a majority only if each board that answers has said which one it is", () => {
		const states = [{ board: { id: 2 }, members: IDS.map((id) => ({ id, address: "" })), problems: [], jobs: [] }];
		const statesOf = (isWhole: boolean) => IDS.map((id) => stateOf(id, loneSite({ states, isWhole })));
		assert.deepEqual(statesOf(true), ["no answer", "waits for the others", "no answer"]);
		assert.deepEqual(statesOf(false), [undefined, "waits for the others", undefined]);
	});
});
