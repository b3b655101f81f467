/** The commands of docs/operate.md for each thing that goes wrong, typed for five emulated boards with a key. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../host/paths";
import { Boards } from "../../scripts/harness/boards/boards";
import { type Chapter, chaptersOf, Terminal } from "./transcript";

/** @returns a chapter for each section of the page that shows a terminal */
function chapters(): Chapter[] {
	const sections = readFileSync(join(ROOT, "docs/operate.md"), "utf8").split("\n## ").slice(1);
	return sections.flatMap((section) => {
		const typed = Array.from(section.matchAll(/^```console\n([\s\S]*?)^```$/gm), ([, lines]) => lines).join("");
		return typed === "" ? [] : chaptersOf(`# ${section.split("\n")[0]}\n${typed}`);
	});
}

describe("docs/operate.md", () => {
	let boards: Boards;
	let terminal: Terminal;
	before(async () => {
		boards = await Boards.start("operate", true);
		await boards.leader();
		terminal = await Terminal.open(boards);
	});
	after(() => boards.remove());

	const all = chapters();
	for (const chapter of all) it(chapter.title, () => terminal.play(chapter));

	it("has a section for each thing that goes wrong", () => assert.equal(all.length, 10));
});
