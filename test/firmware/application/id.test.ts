/** `cluster.id` in the first lines of a program, also without a leader. */
import assert from "node:assert/strict";
import { Boards } from "../../../host/exports/testing.ts";

const program = new URL("./id.program.js", import.meta.url);
const told = (lines: readonly string[]) => lines.filter((line) => /^(id|cluster\.id) /.test(line));

describe("cluster.id on an ESP32", () => {
	it("comes from the journal, at the first boot and at later ones", async () => {
		const boards = await Boards.start({ program, boards: 2 });
		const [, board] = boards.all;
		await boards.until(() => told(board.lines).length > 0 && board.cluster.isReady);
		board.powerOn();
		boards.split(board);
		await boards.until(() => told(board.lines).length > 1);
		assert.deepEqual(told(board.lines), ["id 2 2", "id 2 2"]);
	});

	it("is 0 on a blank board, whose console says so once", async () => {
		const boards = await Boards.start({ program, boards: 1 });
		const [board] = boards.all;
		await boards.until(() => told(board.lines).length > 0 && board.cluster.isReady);
		board.type(`wipe ${board.chip.mac}`);
		await boards.until(() => board.cluster.id === 0);
		await boards.advance(100);
		board.lines.length = 0;
		board.powerOn();
		await boards.advance(100);
		assert.match(told(board.lines).sort().join("\n"), /^cluster\.id is 0, because .*balsa adopt.*\nid 0 0$/);
	});
});
