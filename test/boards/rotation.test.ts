/** Five boards get another secret key while clients write. One of them is away meanwhile. */
import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "../../host/emulator/expect.ts";
import { type Boards, withBoards } from "../../scripts/harness/boards/boards.ts";
import { balsa } from "../../scripts/harness/boards/command.ts";
import { Writers } from "../../scripts/harness/boards/writers.ts";
import { runCommand } from "../host/cli/in-process.ts";

/** Runs a command while clients with the present key write. They must meet no error, and lose nothing. */
async function underLoad(boards: Boards, name: string, ...words: string[]): Promise<void> {
	const writers = await Writers.open(boards, name, 4);
	writers.start();
	await writers.progress(5);
	await balsa(boards, ...words);
	await writers.progress(20);
	await writers.stop();
	assert.equal(
		writers.sum((writer) => writer.unknown + writer.refused),
		0,
	);
	await writers.readBack();
}

async function rotate(boards: Boards): Promise<void> {
	const id = ((await boards.leader()).id % 5) + 1;
	const power = (action: "kill" | "start") => boards.cluster.request({ command: "node", action, id });
	const next = join(boards.folder, "next.key");
	await power("kill");
	await underLoad(boards, "old", "secret", "rotate", next, "--without", `${id}`);
	copyFileSync(next, boards.cluster.state().secretFile as string);
	boards.client = await boards.open();
	await underLoad(boards, "new", "secret", "retire", "--without", `${id}`);
	await power("start");
	const status = async () => (await runCommand(["status"])).out;
	await waitFor(
		"the status to name the absent board",
		30_000,
		status,
		(text) => text.includes(`OTHER_KEY: member ${id}`),
		String,
	);
	await power("kill");
	await balsa(boards, "provision", boards.cluster.member(id).record.flash, "--secret-file", next);
	await power("start");
	await boards.settle();
}

describe("another key for five boards", () => {
	it("costs no client an error, and the absent board is named until it is provisioned", () =>
		withBoards("rotation", rotate, true));
});
