/** A board that has forgotten its promises makes a new member in the memory in which it has waited. */
import assert from "node:assert/strict";
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LOG_SECTOR, SUPERBLOCK_SECTORS } from "../../core/journal/medium/layout.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { startLocalCluster } from "../../host/emulator/local-cluster.ts";
import { SECTOR_BYTES } from "../../platform/node/drivers/flash.ts";
import { firmware } from "../../scripts/harness/boards/boards.ts";

const PATIENCE_MS = 120_000;

describe("a board with a key that has lost its hard state", () => {
	it("returns without running out of memory", async () => {
		const folder = mkdtempSync(join(tmpdir(), "ba-"));
		let output = "";
		const say = (id: number, text: string) => (output += `${id} ${text}\n`);
		const cluster = await startLocalCluster(await firmware(true), { folder, hasKey: true, members: [1, 2, 3], say });
		const until = (line: RegExp) =>
			waitFor(`${line}`, PATIENCE_MS, () => Promise.resolve(output), line.test.bind(line), String);
		try {
			await until(/^2 (leads|follows)/m);
			const board = cluster.member(2);
			await board.switchOff();
			const file = openSync(board.record.flash, "r+");
			const zeros = Buffer.alloc((LOG_SECTOR - SUPERBLOCK_SECTORS) * SECTOR_BYTES);
			writeSync(file, zeros, 0, zeros.length, SUPERBLOCK_SECTORS * SECTOR_BYTES);
			closeSync(file);
			await board.switchOn();
			await until(/^2 (returns as 2\.2|engine:)/m);
			assert.doesNotMatch(output, /^2 engine:/m);
		} finally {
			await cluster.stop();
			rmSync(folder, { recursive: true, force: true });
		}
	});
});
