import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { linkSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { format } from "../../../core/journal/boot/format.ts";
import { NodeFlash } from "../../../platform/node/drivers/flash.ts";
import { append, entry, FIRST_STREAM, IDENTITY, joined, LIMITS, readLog, same } from "../../core/journal/model.ts";
import { readyJournal } from "../../core/journal/ready.ts";
import { Scratch } from "../../stored/golden.ts";
import { watchFiles } from "./watched-files.ts";

const OPTIONS = { size: 64 * 1024, sectorSize: 1024 };

describe("flash in a file", () => {
	const scratch = new Scratch();
	let path = "";
	beforeEach(() => {
		path = scratch.path("flash");
		NodeFlash.create(path, OPTIONS.size);
	});

	it("is blank at first, and can only clear bits until an erase", () => {
		const flash = new NodeFlash(path, OPTIONS);
		const bytes = new Uint8Array(32);
		flash.read(1024, bytes, 0, 32);
		assert(bytes.every((byte) => byte === 0xff));
		flash.program(1040, Uint8Array.of(9, 0x0f, 0xf0), 1, 2);
		flash.program(1040, Uint8Array.of(0x05, 0xf0), 0, 2);
		assert.throws(() => flash.program(1040, Uint8Array.of(0x07), 0, 1), /raises a bit/);
		flash.read(1039, bytes, 3, 4);
		assert.deepEqual([...bytes.subarray(3, 7)], [0xff, 0x05, 0xf0, 0xff]);
		flash.erase(1024);
		flash.read(1040, bytes, 0, 2);
		assert.deepEqual([...bytes.subarray(0, 2)], [0xff, 0xff]);
		flash.close();
	});

	it("refuses a missing or short file, and creates none over an existing one", () => {
		assert.throws(() => new NodeFlash(scratch.path("none"), OPTIONS), /ENOENT/);
		scratch.write("short", "short");
		assert.throws(() => new NodeFlash(scratch.path("short"), OPTIONS), { code: "BAD_FLASH" });
		assert.throws(() => NodeFlash.create(path), { code: "EXISTS" });
	});

	it("can be opened only once at a time, under any of its names", () => {
		const flash = new NodeFlash(path, OPTIONS);
		linkSync(path, scratch.path("other-name"));
		symlinkSync(path, scratch.path("symbolic"));
		for (const name of [path, scratch.path("other-name"), scratch.path("symbolic")])
			assert.throws(() => new NodeFlash(name, OPTIONS), {
				code: "LOCKED",
				message: new RegExp(`^LOCKED: ${name} is in use by a process.*: stop it first`),
			});
		flash.close();
		new NodeFlash(path, OPTIONS).close();
	});

	it("keeps a journal over a restart, with and without fsync", () => {
		for (const durable of [true, false]) {
			const flash = new NodeFlash(path, { ...OPTIONS, durable });
			format(flash, LIMITS, IDENTITY, FIRST_STREAM, 0);
			const journal = readyJournal(flash, LIMITS, IDENTITY);
			const entries = [1, 2, 3].map((index) => entry(4, index, 0, 100));
			append(journal, 1, entries);
			flash.close();
			const again = new NodeFlash(path, OPTIONS);
			const found = readyJournal(again, LIMITS, IDENTITY);
			assert(same(readLog(found, 1), joined(entries)));
			again.close();
		}
	});

	it("syncs each program and erase on macOS, where a synchronous write stays in the drive's cache", () => {
		const { platform } = process;
		Object.defineProperty(process, "platform", { value: "darwin" });
		let flash: NodeFlash;
		try {
			flash = new NodeFlash(path, OPTIONS);
		} finally {
			Object.defineProperty(process, "platform", { value: platform });
		}
		const calls = watchFiles(() => {
			flash.program(0, Uint8Array.of(1), 0, 1);
			flash.erase(0);
			flash.close();
		});
		assert.equal(calls.map((call) => call.split(" ")[0]).join(" "), "write fsync write fsync close");
	});

	it("keeps every acknowledged entry when its process is killed, five times", async () => {
		let flash = new NodeFlash(path, OPTIONS);
		format(flash, LIMITS, IDENTITY, FIRST_STREAM, 0);
		flash.close();
		for (let round = 0; round < 5; round++) {
			const acknowledged = await writeUntilKilled(path, 20 + round * 7);
			flash = new NodeFlash(path, OPTIONS);
			const journal = readyJournal(flash, LIMITS, IDENTITY);
			assert(acknowledged > 0);
			assert(journal.lastIndex >= acknowledged, `${journal.lastIndex} of ${acknowledged}`);
			const target = new Uint8Array(1024);
			assert(journal.read(acknowledged, target, 0, 1024) > 0);
			flash.close();
		}
	});
});

/**
 * Lets a child process append until it has reported `lines` indexes, then kills it. @returns the last reported index
 */
function writeUntilKilled(path: string, lines: number): Promise<number> {
	const script = join(import.meta.dirname, "writer.ts");
	const child: ChildProcess = spawn(process.execPath, [script, path], {
		stdio: ["ignore", "pipe", "inherit"],
	});
	let said = "";
	return new Promise((resolve) => {
		child.stdout?.on("data", (data) => {
			said += data;
			if (said.split("\n").length > lines) child.kill("SIGKILL");
		});
		child.once("close", () => resolve(Number(said.slice(0, said.lastIndexOf("\n")).split("\n").pop())));
	});
}
