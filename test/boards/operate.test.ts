/** What an operator does to five emulated boards with a key, beginning with the drills of docs/operate.md (operate.txt). */
import assert from "node:assert/strict";
import { closeSync, copyFileSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { LOG_SECTOR, SUPERBLOCK_SECTORS } from "../../core/journal/medium/layout.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { statePath } from "../../host/emulator/state.ts";
import { SECTOR_BYTES } from "../../platform/node/drivers/flash.ts";
import { Boards } from "../../scripts/harness/boards/boards.ts";
import { HostProcess } from "../../scripts/harness/boards/host-process.ts";
import { Writers } from "../../scripts/harness/boards/writers.ts";
import { commandsIn } from "../docs/commands.ts";
import { page } from "../docs/references.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { balsa, PATIENCE_MS, PATIENTLY } from "./launcher.ts";
import { chaptersOf, Terminal } from "./transcript.ts";

const CHAPTERS = chaptersOf(readFileSync(join(import.meta.dirname, "operate.txt"), "utf8"));

describe("five boards with a key", () => {
	let boards: Boards;
	let terminal: Terminal;
	before(async () => {
		boards = await Boards.start("operate", true);
		await boards.leader();
		terminal = await Terminal.open(boards.cluster);
		process.env["BALSA_STATE"] = statePath(boards.folder);
	});
	after(() => {
		delete process.env["BALSA_STATE"];
		return boards.remove();
	});

	const follower = async () => ((await boards.leader(boards.alive, 1, PATIENCE_MS)).id % 5) + 1;
	const until = (line: RegExp, ask: () => string | Promise<string>) =>
		waitFor(`${line}`, PATIENCE_MS, ask, (text) => line.test(text));

	/** Runs a command while clients with the present key write. They must meet no error, and lose nothing. */
	async function underLoad(name: string, ...words: (string | number)[]): Promise<void> {
		const writers = await Writers.open(boards, name, 4);
		writers.start();
		await writers.progress(5);
		await balsa(...words);
		await writers.progress(20);
		await writers.stop();
		const errors = writers.sum((writer) => writer.unknown + writer.refused);
		assert.equal(errors, 0);
		await writers.readBack();
	}

	for (const chapter of CHAPTERS) it(`follow the drill "${chapter.title}"`, () => terminal.play(chapter));

	it("have a drill for each section on something that goes wrong", () => {
		const titles = CHAPTERS.map(({ title }) => title);
		const [, failures] = page("operate.md").split("\n## When something goes wrong\n");
		assert.deepEqual(failures.match(/(?<=^### ).*/gm), titles);
	});

	it("add, replace and remove a board as docs/operate.md says", async () => {
		let text = "";
		for (const block of ["node renew", "member list"])
			for (const words of commandsIn("docs/operate.md", block))
				text += `${await balsa(...words, ...(words[0] === "member" ? PATIENTLY : []))}\n`;
		assert.match(text, /6\.1 votes.*2\.4 has replaced 2\.3.*^2 +4 +voter/ms);
	});

	it("take a board back that has lost its hard state, in the memory in which it has waited", async () => {
		const board = boards.cluster.member(4);
		await board.switchOff();
		const file = openSync(board.record.flash, "r+");
		const zeros = Buffer.alloc((LOG_SECTOR - SUPERBLOCK_SECTORS) * SECTOR_BYTES);
		writeSync(file, zeros, 0, zeros.length, SUPERBLOCK_SECTORS * SECTOR_BYTES);
		closeSync(file);
		await board.switchOn();
		await until(/^(returns as 4\.2|engine:)/m, () => readFileSync(board.record.log, "utf8"));
		assert.deepEqual(boards.consoles.crashes, []);
		await until(/^4 +2 +voter.*^configuration \d+, committed/ms, () => balsa("member", "list", ...PATIENTLY));
	});

	it("get another key without an error for any client, and name an absent board until it is provisioned", async () => {
		const id = await follower();
		const next = join(boards.folder, "next.key");
		await balsa("node", "kill", id);
		await underLoad("old", "secret", "rotate", next, "--without", id);
		copyFileSync(next, boards.cluster.state().secretFile as string);
		boards.client = await boards.open();
		await underLoad("new", "secret", "retire", "--without", id);
		await balsa("node", "start", id);
		await until(new RegExp(`OTHER_KEY: member ${id}`), async () => (await runCommand(["status"])).out);
		await balsa("node", "kill", id);
		await balsa("provision", boards.cluster.member(id).record.flash, "--secret-file", next);
		await balsa("node", "start", id);
		await boards.settle();
	});

	it("let a process of the host go on with the flash of a board", async () => {
		const id = await follower();
		await balsa("node", "kill", id);
		await balsa("put", "missed", "yes", ...PATIENTLY);
		const host = await HostProcess.takeOver(boards.cluster, id);
		try {
			await boards.settle();
			assert.equal((await boards.statuses([id])).get(id)?.slotsAllocated, 0);
		} finally {
			await host.end();
		}
	});
});
