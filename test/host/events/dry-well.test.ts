/** The event log of the project of `balsa new --site`, while its well runs dry. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EVENTS } from "../../../application/events/lines.ts";
import { eventLinesAmong, eventsIn } from "../../../host/entities/events.ts";
import { VERSION } from "../../../host/paths.ts";
import { Boards } from "../../../host/testing/boards.ts";
import { runCommand } from "../cli/in-process.ts";

const MINUTE_MS = 60_000;
const FLOAT = 1;
const PREFIX = Buffer.from(EVENTS);
const DRY = "No water: the well is dry, or a float's wire is broken";
const STOPPED = "pump has no board that can run it";
const OF_BOARD = "pump cannot run on a board";
const REASON = "its float shows no water";

async function startWell(folder: string) {
	const boards = await Boards.start({ program: join(folder, "main.js"), boards: 3 });
	/** Lets the floats of these boards show no water for some minutes. */
	function dry(ids: readonly number[], minutes: number): Promise<void> {
		for (const board of boards.all) board.setPin(FLOAT, Number(ids.includes(board.id)));
		return boards.advance(minutes * MINUTE_MS);
	}
	await dry([], 0.25);
	const fromMs = boards.network.startMs + boards.nowMs;
	/** @returns the begins and ends of problems, each after its minute */
	function told(): string[] {
		const view = boards.all.find(({ isOn }) => isOn)?.runtime?.view(PREFIX);
		return eventsIn(eventLinesAmong([...(view?.entries(PREFIX) ?? [])]) ?? "")
			.filter(({ code }) => code)
			.map(({ message, utcMs }) => `${Math.floor((Number(utcMs) - fromMs + 2000) / MINUTE_MS)} ${message}`);
	}
	return { boards, dry, told };
}

describe("the event log of a well", function () {
	this.timeout(120_000);
	const ALL = [1, 2, 3];
	let folder: string;
	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "balsa-site-"));
		writeFileSync(join(folder, `balsa-${VERSION}.tgz`), "");
		await runCommand(["new", folder, "--site"]);
	});
	after(() => rmSync(folder, { recursive: true }));

	it("has four events for each dry spell", async () => {
		const { dry, told } = await startWell(folder);
		for (let spell = 0; spell < 2; spell++) {
			await dry(ALL, 2);
			await dry([], 2);
		}
		const spellAt = (at: number) => [
			`${at} ${DRY}`,
			`${at} ${STOPPED}: ${REASON}`,
			`${at + 2} Over: ${STOPPED}`,
			`${at + 2} Over: No water`,
		];
		assert.deepEqual(told(), [0, 4].flatMap(spellAt));
	});

	it("ends a board's fault when that ends, and not when it becomes part of the job's", async () => {
		const { dry, told } = await startWell(folder);
		await dry([2], 1);
		await dry(ALL, 2);
		await dry([], 2);
		assert.deepEqual(
			told()
				.filter((line) => line.includes("pump"))
				.sort(),
			[
				`0 ${OF_BOARD}: ${REASON} (board 2)`,
				`1 ${STOPPED}: ${REASON}`,
				`3 Over: ${OF_BOARD} (board 2)`,
				`3 Over: ${STOPPED}`,
			],
		);
	});

	it("says that the pump can run again, although two floats stay broken", async () => {
		const { dry, told } = await startWell(folder);
		await dry(ALL, 2);
		await dry([2, 3], 2);
		assert.deepEqual(
			told()
				.filter((line) => line.includes("pump"))
				.sort(),
			[
				`0 ${STOPPED}: ${REASON}`,
				`2 Over: ${STOPPED}`,
				`3 ${OF_BOARD}: ${REASON} (board 2)`,
				`3 ${OF_BOARD}: ${REASON} (board 3)`,
			],
		);
	});

	it("has nothing more of a dry spell after a power cut in it", async () => {
		const { boards, dry, told } = await startWell(folder);
		await dry(ALL, 1);
		for (const board of boards.all) board.powerOn();
		await dry(ALL, 2);
		await dry([], 2);
		assert.deepEqual(
			told().filter((line) => line.includes("pump")),
			[`0 ${STOPPED}: ${REASON}`, `3 Over: ${STOPPED}`],
		);
	});

	it("does not read the line that release 0.8.0 has for several boards as a stop", () => {
		const [{ message }] = eventsIn("24\t0\t1.tnq3c0\t\tpump\tjammed\n");
		assert.equal(message, `${OF_BOARD}: jammed (several boards)`);
	});
});
