/** The commands of `balsa` that need emulated boards (commands.txt). */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Boards } from "../../scripts/harness/boards/boards.ts";
import { chaptersOf, Terminal } from "./transcript.ts";

const CHAPTERS = chaptersOf(readFileSync(join(import.meta.dirname, "commands.txt"), "utf8"));

describe("balsa with five boards", () => {
	let boards: Boards;
	let terminal: Terminal;
	before(async () => {
		boards = await Boards.start("commands");
		await boards.leader();
		terminal = await Terminal.open(boards.cluster);
	});
	after(() => boards.remove());

	for (const chapter of CHAPTERS) it(chapter.title, () => terminal.play(chapter));
});
