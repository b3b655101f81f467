import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HIGHEST_LEVEL } from "../../../core/level.ts";
import { BoundedLog } from "../../../host/emulator/bounded-log.ts";
import { ensureFlash, FLASH_FILE_BYTES, writeEraseTime, writeSeed } from "../../../host/emulator/flash-file.ts";
import { ensureIdentity } from "../../../host/emulator/identity.ts";
import { readState, statePath } from "../../../host/emulator/state.ts";
import { PARTITION_BYTES } from "../../../platform/node/drivers/flash.ts";
import { Scratch } from "../../stored/golden.ts";

describe("cluster: files", () => {
	const scratch = new Scratch();

	it("creates a flash file of exactly 16 MiB, with its content at the start and the rest of the partition blank", () => {
		const path = scratch.path("1.flash");
		ensureFlash(path, () => new Uint8Array([1, 2, 3]));
		const bytes = readFileSync(path);
		assert.equal(bytes.length, FLASH_FILE_BYTES);
		assert.deepEqual(bytes.subarray(0, 4), Buffer.from([1, 2, 3, 0xff]));
		assert.ok(bytes.subarray(3, PARTITION_BYTES).every((byte) => byte === 0xff));
		assert.equal(bytes[PARTITION_BYTES], 0);
		assert.ok(statSync(path).blocks * 512 < 2 * PARTITION_BYTES, "the blank rest must take no room on the disk");
	});

	it("never overwrites an existing flash", () => {
		const path = scratch.path("1.flash");
		ensureFlash(path, () => new Uint8Array([1]));
		ensureFlash(path, () => assert.fail("formatted twice"));
		assert.equal(readFileSync(path)[0], 1);
	});

	it("refuses a file of another size, and leaves no file behind if formatting fails", () => {
		const path = scratch.path("1.flash");
		const failing = () => {
			throw new Error("no");
		};
		assert.throws(() => ensureFlash(path, failing), /no/);
		assert.equal(existsSync(path), false);
		writeFileSync(path, "short");
		assert.throws(() => ensureFlash(path, failing), { code: "BAD_FLASH" });
	});

	it("writes only the seed and the erase time into the board's words", () => {
		const path = scratch.path("1.flash");
		ensureFlash(path, () => new Uint8Array(0));
		const before = readFileSync(path);
		writeEraseTime(path, 400);
		writeSeed(path);
		const first = readFileSync(path);
		const control = FLASH_FILE_BYTES - 4096;
		assert.equal(first.readUInt32LE(control), 400);
		assert.notDeepEqual(first.subarray(control + 16, control + 32), Buffer.alloc(16));
		before.copy(first, control, control, control + 32);
		assert.deepEqual(first, before);
	});

	it("gives a new cluster the highest level, and leaves an older one the level of its first members", () => {
		const first = ensureIdentity(scratch.folder, [1]);
		assert.equal(first.level, HIGHEST_LEVEL);
		writeFileSync(scratch.path("identity.json"), JSON.stringify({ ...first, level: 3 }));
		assert.equal(ensureIdentity(scratch.folder, [1]).level, 3);
	});

	it("keeps the identity of a folder, and refuses the folder for other members", () => {
		const first = ensureIdentity(scratch.folder, [1, 2, 3]);
		assert.ok(first.clusterHigh >= 0 && first.clusterHigh <= 0xffffffff && Number.isInteger(first.clusterLow));
		assert.deepEqual(ensureIdentity(scratch.folder, [1, 2, 3]), first);
		assert.throws(() => ensureIdentity(scratch.folder, [1, 2]), { code: "OTHER_CLUSTER" });
		scratch.write("identity.json", "{");
		assert.throws(() => ensureIdentity(scratch.folder, [1, 2, 3]), { code: "BAD_IDENTITY" });
	});

	it("keeps a log file within its size limit, with the newest lines last", () => {
		const log = new BoundedLog(scratch.path("log"), 1000);
		for (let i = 0; i < 500; i += 1) log.write(Buffer.from(`line ${i}\n`));
		log.write(Buffer.alloc(5000, "x"));
		log.write(Buffer.from("the end\n"));
		const sizes = statSync(log.path).size + statSync(`${log.path}.old`).size;
		assert.ok(sizes <= 1000, `${sizes} bytes`);
		assert.match(readFileSync(log.path, "utf8"), /the end\n$/);
	});

	it("continues without a log file if the disk accepts none", () => {
		const log = new BoundedLog(join(scratch.folder, "gone", "log"), 1000);
		log.write(Buffer.from("lost\n"));
		mkdirSync(scratch.path("gone"));
		log.write(Buffer.from("kept\n"));
		assert.equal(readFileSync(log.path, "utf8"), "kept\n");
	});

	it("ignores an incomplete state file", () => {
		writeFileSync(statePath(scratch.folder), '{"clusterHigh": 1');
		assert.equal(readState(scratch.folder), undefined);
	});
});
