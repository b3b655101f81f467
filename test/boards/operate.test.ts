/** Follows the advice of docs/operate.md for each thing that goes wrong, on five emulated boards (operate.txt). */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Boards } from "../../scripts/harness/boards/boards.ts";
import { page } from "../docs/references.ts";
import { chaptersOf, Terminal } from "./transcript.ts";

const CHAPTERS = chaptersOf(readFileSync(join(import.meta.dirname, "operate.txt"), "utf8"));

describe("docs/operate.md", () => {
	let boards: Boards;
	let terminal: Terminal;
	before(async () => {
		boards = await Boards.start("operate", true);
		await boards.leader();
		terminal = await Terminal.open(boards);
	});
	after(() => boards.remove());

	for (const chapter of CHAPTERS) it(chapter.title, () => terminal.play(chapter));

	it("has a section for each thing that goes wrong", () => {
		const titles = CHAPTERS.map(({ title }) => title);
		const [, failures] = page("operate.md").split("\n## When something goes wrong\n");
		assert.deepEqual(failures.match(/(?<=^### ).*/gm), titles);
	});
});
