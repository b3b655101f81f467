/** `balsa update` with five boards while a client writes. `npm run check -- updates` updates all of them, many times. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { Boards } from "../../scripts/harness/boards/boards.ts";
import { balsa } from "../../scripts/harness/boards/command.ts";
import { Writers } from "../../scripts/harness/boards/writers.ts";
import { Updates } from "../../scripts/verify/updates.ts";
import { esp32Image } from "../host/update/esp32-image.ts";

describe("an update of five boards", () => {
	let boards: Boards;
	let updates: Updates;
	let writers: Writers;
	before(async () => {
		boards = await Boards.start("update", true);
		boards.cluster.setEraseTime(undefined, 1);
		updates = await Updates.build(boards);
		await boards.leader();
		writers = await Writers.open(boards, "w", 1, 60_000);
		writers.start(50);
	});
	after(async () => {
		await writers.stop().finally(() => boards.remove());
	});

	function foreign(bytes = 5000): string {
		const path = join(boards.folder, "esp32.bin");
		writeFileSync(path, esp32Image(bytes));
		return path;
	}

	it("is refused to a client that is no administrator", async () => {
		const key = join(boards.folder, "door.key");
		await balsa(boards, "user", "add", "door", key, "--rights", "read,write");
		assert.match(await updates.send([foreign(), "--secret-file", key]), /FORBIDDEN/);
	});

	it("refuses an image that is too long or for another chip, and leaves no board draining", async () => {
		assert.match(await updates.send([foreign(3 << 20)]), /NO_SPACE/);
		assert.match(await updates.send([foreign()]), /BAD_IMAGE: member/);
		for (const status of (await boards.statuses()).values()) assert.equal(status["draining"], 0);
	});

	it("stops at the first board that crashes with the image, which returns to its old one", () =>
		updates.sendBad("crashes"));

	it("gives the leader an image that lasts, although its power is cut while it receives", async () => {
		const { id } = await boards.leader();
		const words = [updates.edition("good"), "--only", `${id}`];
		let cut: Promise<void> | undefined;
		const error = await updates.send(words, (line) => {
			if (line.includes("receives, 2")) cut ??= updates.cutPower([id]);
		});
		assert.ok(cut !== undefined);
		await cut;
		assert.equal(error, "");
		await updates.expectEdition("good", [id]);
		const again = await balsa(boards, "update", ...words, "--json");
		assert.deepEqual([again.stages, JSON.parse(again.output).isCurrent], [[], true]);
	});

	it("restarts no board that the majority needs", async () => {
		const { id: leader } = await boards.leader();
		const [id, ...absent] = MEMBERS.filter((member) => member !== leader).slice(0, 3);
		for (const member of absent) await boards.cluster.member(member).switchOff();
		const error = await updates.send([foreign(), "--only", `${id}`, "--timeout", "5000"]);
		for (const member of absent) await boards.cluster.member(member).switchOn();
		assert.match(error, /QUORUM_AT_RISK/);
	});

	it("has lost no acknowledged write", async () => {
		await writers.progress();
		await writers.stop();
		await writers.readBack(MEMBERS);
	});
});
