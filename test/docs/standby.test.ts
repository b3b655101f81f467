/** Runs what docs/application.md shows for boards that are alive, but cannot be trusted. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Board, Boards, type BoardsOptions } from "../../host/exports/testing.ts";
import { suiteFolder } from "../folders.ts";
import { blocksOf } from "./references.ts";

const [FLOW, THERMAL, PUMP] = [1, 3, 4];

describe("the guide", () => {
	const folder = suiteFolder();
	let files = 0;

	function start(code: string, options: Partial<BoardsOptions> = {}): Promise<Boards> {
		const program = join(folder, `main-${++files}.mjs`);
		writeFileSync(program, code);
		return Boards.start({ program, key: false, strict: true, ...options });
	}

	it("has duty and standby pumps whose fault stays latched through a power cut, beside a fault that passes, until its reset on the page", async () => {
		const [code] = blocksOf("docs/application.md", /setFault\(/);
		assert.ok(code.trim().split("\n").length <= 25);
		const broken = new Set<Board>();
		let isHot = false;
		const model = ({ all }: Boards) => {
			for (const board of all) board.setPin(THERMAL, isHot ? 1 : 0);
			for (const board of all) board.setPin(FLOW, board.pin(PUMP) === 1 && !broken.has(board) ? 0 : 1);
		};
		const boards = await start(code, { key: true, model, rule: (each) => each.high(PUMP).length <= 1 });
		await boards.until(() => boards.high(PUMP).length === 1);
		const [duty] = boards.high(PUMP);
		broken.add(duty);
		await boards.until(() => boards.high(PUMP).length === 1 && duty.pin(PUMP) === 0, 11_000);
		for (const board of boards.all) if (board !== duty) broken.add(board);
		broken.delete(duty);
		isHot = true;
		await boards.until(() => boards.high(PUMP).length === 0, 1000);
		duty.powerOn();
		await boards.advance(5000);
		isHot = false;
		assert.equal(await boards.pass(() => duty.pin(PUMP) === 1, 90_000), false);
		broken.clear();
		await boards.usePage(duty, { "pump/reset": "PRESS" });
		const ran = new Set<Board>();
		for (const _ of boards.all) {
			await boards.until(() => boards.high(PUMP).some((board) => !ran.has(board)), 20_000);
			const [holder] = boards.high(PUMP);
			ran.add(holder);
			broken.add(holder);
		}
		await boards.advance(11_000);
		assert.equal(await boards.pass(() => boards.high(PUMP).length > 0, 20_000), false);
	});
});
