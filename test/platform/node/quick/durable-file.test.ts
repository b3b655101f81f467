import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { writeFlash } from "../../../../host/emulator/flash-file.ts";
import { NodeFlash } from "../../../../platform/node/drivers/flash.ts";
import {
	bytesWriter,
	inFolder,
	makeFolder,
	writeFiles,
	writeWhole,
} from "../../../../platform/node/files/durable-file.ts";
import { openLocked } from "../../../../platform/node/files/locked-file.ts";
import { Scratch } from "../../../stored/golden.ts";
import { watchFiles } from "../watched-files.ts";

describe("a new file is on disk when the call returns", () => {
	const scratch = new Scratch();

	const content = Uint8Array.of(1, 2, 3);
	const write = (path: string, mayReplace = true) => writeWhole(path, bytesWriter(content), mayReplace);

	it("syncs the content before the rename, and the folder before the call returns", () => {
		const calls = watchFiles(() => write(scratch.path("a")));
		assert.deepEqual(calls, [
			"open a.unfinished",
			"write a.unfinished",
			"fsync a.unfinished",
			"rename a.unfinished a",
			`open ${basename(scratch.folder)}`,
			`fsync ${basename(scratch.folder)}`,
			`close ${basename(scratch.folder)}`,
			"close a.unfinished",
		]);
		assert.deepEqual([...readFileSync(scratch.path("a"))], [1, 2, 3]);
	});

	it("also when it is a board's flash or a blank flash", () => {
		for (const make of [writeFlash, (path: string) => NodeFlash.create(path)]) {
			const path = join(scratch.folder, make.name || "blank");
			const calls = watchFiles(() => make(path, content)).map((call) => call.split(" ")[0]);
			assert.deepEqual(
				calls.filter((call) => call === "fsync" || call === "rename"),
				["fsync", "rename", "fsync"],
			);
			assert.ok(calls.lastIndexOf("write") < calls.indexOf("fsync"), "the file is not written after the first fsync");
		}
	});

	it("also when it is a new folder: the parent folder is synced", () => {
		const calls = watchFiles(() => makeFolder(join(scratch.folder, "x", "y")));
		assert.deepEqual(
			calls.filter((call) => call.startsWith("fsync")),
			[`fsync ${basename(scratch.folder)}`, "fsync x"],
		);
		assert.deepEqual(
			watchFiles(() => makeFolder(scratch.path("x"))),
			[],
		);
	});

	it("also when another program made the flash file: opening it syncs it", () => {
		const path = scratch.path("copied");
		writeFileSync(path, new Uint8Array(4096).fill(0xff));
		const calls = watchFiles(() => new NodeFlash(path, { size: 4096 }).close());
		assert.deepEqual(
			calls.filter((call) => call.startsWith("fsync")),
			["fsync copied", `fsync ${basename(scratch.folder)}`],
		);
	});

	it("leaves an existing file unchanged if it may not replace it, if it is in use, or if writing fails", () => {
		const path = scratch.path("a");
		writeFileSync(path, "old");
		assert.throws(() => write(path, false), { code: "EXISTS" });
		const lock = openLocked(path, 2);
		assert.throws(() => write(path), { code: "LOCKED" });
		assert.throws(() =>
			writeWhole(scratch.path("b"), () => {
				throw new Error("no room");
			}),
		);
		assert.equal(readFileSync(path, "utf8"), "old");
		assert.equal(existsSync(scratch.path("b")), false);
		assert.equal(existsSync(`${path}.unfinished`), false);
		assert.ok(lock > 0);
	});

	it("puts the first files back if a later one does not get its name", () => {
		const [old, added, last] = ["old", "added", "last"].map((name) => scratch.path(name));
		writeFileSync(old, "old");
		const { mode } = statSync(old);
		const files = [old, added, last].map((path) => ({ path, write: bytesWriter(content), mayReplace: true }));
		assert.throws(() => writeFiles(files, () => mkdirSync(last)), { code: "EISDIR" });
		assert.deepEqual(readdirSync(scratch.folder).sort(), ["last", "old"]);
		assert.deepEqual([readFileSync(old, "utf8"), statSync(old).mode], ["old", mode]);
	});

	it("leaves no new folder if its files are not written", () => {
		assert.throws(() => inFolder(join(scratch.folder, "x", "y"), () => assert.fail("no room")), /no room/);
		assert.deepEqual(readdirSync(scratch.folder), []);
	});
});
