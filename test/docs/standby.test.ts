/** Runs what docs/application.md shows for boards that are alive, but cannot be trusted. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Board, Boards, type BoardsOptions } from "../../host/exports/testing";
import { blocksOf } from "./references";

const [FLOW, RESET, PUMP] = [1, 2, 4];

describe("the guide", () => {
	let folder: string;
	let files = 0;
	before(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-standby-"));
	});
	after(() => rmSync(folder, { recursive: true }));

	function start(code: string, options: Partial<BoardsOptions> = {}): Promise<Boards> {
		const program = join(folder, `main-${++files}.mjs`);
		writeFileSync(program, code);
		return Boards.start({ program, key: false, strict: true, ...options });
	}

	it("has duty and standby pumps whose fault stays latched through a power cut, until its reset", async () => {
		const [code] = blocksOf("docs/application.md", /setFault\(/);
		assert.ok(code.trim().split("\n").length <= 35);
		const broken = new Set<Board>();
		const model = ({ all }: Boards) => {
			for (const board of all) board.setPin(FLOW, board.pin(PUMP) === 1 && !broken.has(board) ? 0 : 1);
		};
		const boards = await start(code, { model, rule: (each) => each.high(PUMP).length <= 1 });
		await boards.until(() => boards.high(PUMP).length === 1);
		const [duty] = boards.high(PUMP);
		broken.add(duty);
		await boards.until(() => boards.high(PUMP).length === 1 && duty.pin(PUMP) === 0, 11_000);
		for (const board of boards.all) if (board !== duty) broken.add(board);
		broken.delete(duty);
		duty.powerOn();
		assert.equal(await boards.pass(() => duty.pin(PUMP) === 1, 70_000), false);
		duty.setPin(RESET, 0);
		await boards.until(() => duty.pin(PUMP) === 1, 2000);
	});
});
