/** Every command of `balsa` and every option, as a process, with five members that are processes too (commands.txt). */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Place, placesOf } from "../../../host/cli/completion.ts";
import { program } from "../../../host/cli/main.ts";
import type { Cluster } from "../../../host/emulator/cluster.ts";
import { startLocalCluster } from "../../../host/emulator/local-cluster.ts";
import { PROCESS_INPUT } from "../../../host/terminal/input.ts";
import { PROCESS_OUTPUT } from "../../../host/terminal/output.ts";
import { chaptersOf, Terminal } from "../../boards/transcript.ts";
import { LATER, typedLines } from "../../core/store/command-samples.ts";

const [CHAPTERS, ON_BOARDS] = [".", "../../boards"].map((folder) =>
	chaptersOf(readFileSync(join(import.meta.dirname, folder, "commands.txt"), "utf8")),
);
/** They do the same for every command, so it is enough to use them once. */
const SHARED = ["--cluster", "--cluster-id", "--secret-file", "--timeout"];

/** @returns each command line of the text, also those inside of others, by its words after `balsa` */
function* typed(): Generator<string[]> {
	for (const { command } of [...CHAPTERS, ...ON_BOARDS].flatMap(({ lines }) => lines)) {
		const inner = Array.from(command.matchAll(/\$\(([^()]*)\)/g), ([, text]) => text);
		for (const line of [command.replace(/\$\([^()]*\)/g, "$"), ...inner])
			for (const [, text] of line.matchAll(/\bbalsa ([^|;&]*)/g)) yield text.split(" ");
	}
	// test/host/cli/each-store-command.test.ts runs these lines.
	for (const line of LATER.flatMap(typedLines)) yield line.split(" ");
}

/** @returns the names of commands and of options that no line of the text uses */
function unused(places: readonly Place[]): string[] {
	const used = new Set<string>();
	for (const words of typed()) {
		let name = "";
		for (const word of words) {
			if (places.some((place) => place.name === `${name} ${word}`)) name += ` ${word}`;
			else if (word.startsWith("--")) used.add(`${name} ${word}`).add(word);
		}
		used.add(name);
	}
	return places.flatMap(({ commands, name, options }) => [
		...(commands.length > 0 || used.has(name) ? [] : [name]),
		...options
			.filter(({ text }) => text !== "--help" && !used.has(SHARED.includes(text) ? text : `${name} ${text}`))
			.map(({ text }) => `${name} ${text}`),
	]);
}

describe("balsa with five processes", () => {
	let cluster: Cluster;
	let terminal: Terminal;
	before(async () => {
		cluster = await startLocalCluster(undefined, { folder: mkdtempSync(join(tmpdir(), "bc-")) });
		terminal = await Terminal.open(cluster);
		await terminal.type("balsa member list --timeout 120000");
	});
	after(async () => {
		await cluster.stop();
		rmSync(cluster.folder, { recursive: true });
	});

	for (const chapter of CHAPTERS) it(chapter.title, () => terminal.play(chapter));
});

describe("the command lines of the tests", () => {
	it("leave out no command and no option of balsa", () => {
		const advice = "use these in test/host/cli/commands.txt, or in `typed` of the store command's sample";
		assert.deepEqual(unused(placesOf(program(PROCESS_OUTPUT, PROCESS_INPUT))), [], advice);
	});
});
