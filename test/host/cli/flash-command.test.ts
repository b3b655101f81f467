import assert from "node:assert/strict";
import { closeSync, constants, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { FlashContent, FlashReport } from "../../../host/cli/node/flash/report.ts";
import { openLocked } from "../../../platform/node/files/locked-file.ts";
import { suiteFolder } from "../../folders.ts";
import { livedFlash, wornFlash } from "./flash-image.ts";
import { type Outcome, runCommand } from "./in-process.ts";

const SECTOR = 4096;

describe("balsa flash", () => {
	const folder = suiteFolder();
	const path = join(folder, "1.flash");
	let whole: Uint8Array;
	before(() => {
		whole = livedFlash(2);
	});

	/** Runs a command on a file with these bytes, which must not change. */
	async function flash(command: string, bytes: Uint8Array, ...more: string[]): Promise<Outcome> {
		writeFileSync(path, bytes);
		const { mtimeMs } = statSync(path);
		const outcome = await runCommand(["flash", command, path, ...more]);
		assert.ok(readFileSync(path).equals(bytes), "the file has changed");
		assert.equal(statSync(path).mtimeMs, mtimeMs);
		return outcome;
	}

	async function contentOf(bytes: Uint8Array): Promise<FlashReport & { content: FlashContent }> {
		const { code, error, out } = await flash("inspect", bytes, "--json");
		assert.equal(code, 0, error);
		return JSON.parse(out);
	}

	/** @returns a copy of the flash with a flipped bit */
	function rotten(place: number): Uint8Array {
		const bytes = whole.slice();
		bytes[place] ^= 4;
		return bytes;
	}

	it("shows regions, hard state, snapshots, and what the next boot would decide", async () => {
		const { code, out } = await flash("inspect", whole);
		assert.equal(code, 0);
		assert.match(out, /member 1\.1 of cluster 0000000100000002\nformat \d+, 256 sectors of 4,096 bytes/);
		assert.match(out, / 2-3 +hard state A +write \d+: term 5, no vote, 2 boots/);
		assert.match(out, / log +[\d,]+ records in \d+ sectors, from index 1; erased 1×/);
		assert.match(out, / snapshot 0 +number 3, up to index 3881 of term 3, [\d,]+ bytes, whole/);
		assert.match(out, /finds the snapshot at index 3881, and a log with entries 1 to 3890, the last of term 5\./);
		assert.match(out, /Most worn: snapshots, erased 2×, which is 0% of its life\. The snapshot slots have not moved\./);
		assert.match(out, /The node can start\./);
	});

	it("lists each record, whose entries follow one another", async () => {
		const { content, recovery } = await contentOf(whole);
		let next = 1;
		for (const { isInUse, records } of content.log) {
			assert.ok(isInUse);
			for (const { entries, firstIndex, isConfirmed, isWhole } of records) {
				assert.deepEqual([firstIndex, isWhole, isConfirmed], [next, true, true]);
				next += entries;
			}
		}
		assert.equal(next, (recovery.lastIndex ?? 0) + 1);
		const { out } = await flash("inspect", whole, "--records");
		assert.match(out, /\n {4}2 in sector 8, from index 1: \d+ records\n {6}at 32: entries 1 of term 3, \d+ bytes\n/);
	});

	it("reads the spare sector in place of a worn one, and names that", async () => {
		const { content, damage, recovery } = await contentOf(wornFlash());
		assert.equal(content.log.flatMap(({ records }) => records).length, recovery.lastIndex);
		assert.deepEqual(damage, ["sector 9 is worn out, and the spare one stands for it; replace the board"]);
	});

	it("verifies a whole flash, also after a power cut in the middle of a record", async () => {
		assert.deepEqual(await flash("verify", whole), { code: 0, out: `${path}: whole\n`, error: "" });
		const { content } = await contentOf(whole);
		const head = content.log.at(-1);
		const last = head?.records.at(-1);
		assert.ok(head && last);
		const torn = whole.slice();
		const place = head.sector * SECTOR + last.offset;
		torn.fill(0xff, place + last.bytes - 20, place + last.bytes);
		assert.equal((await flash("verify", torn)).code, 0);
		const after = await contentOf(torn);
		assert.equal(after.recovery.lastIndex, last.firstIndex - 1);
	});

	it("finds damage, and exits with 1", async () => {
		const { content } = await contentOf(whole);
		const region = (name: string) => (content.regions.find((each) => each.name === name)?.sector ?? 0) * SECTOR;
		const cases: [number, RegExp][] = [
			[10, /copy 0 of the superblock has rotted; the next boot repairs it/],
			[content.log[5].sector * SECTOR + 9, /the header of sector \d+ of the log has rotted/],
			[region("snapshot 1") + 500, /the snapshot in slot 1 does not match its checksum/],
			[content.log[5].sector * SECTOR + 70, /a record has rotted: entries \d+/],
			[region("hard state A") + ((content.hardState[0].write % 128) * 64 + 8), /copy A of the hard state has lost/],
		];
		for (const [place, message] of cases) {
			const { code, error } = await flash("verify", rotten(place));
			assert.equal(code, 1);
			assert.match(error, message);
			assert.equal((await flash("inspect", rotten(place))).code, 0, "it shows also what is damaged");
		}
		// Behind the snapshot, the node needs the entry.
		const last = content.log.at(-1);
		const { out: shown } = await flash("inspect", rotten((last?.sector ?? 0) * SECTOR + 70));
		assert.match(shown, /Entry 38\d\d has rotted\. The node gets it from another member.*\nThe node can start\./);
		const { code, out } = await flash("verify", rotten(cases[2][0]), "--json");
		assert.equal(code, 1);
		assert.equal(JSON.parse(out).damage.length, 1);
		const blind = whole.slice().fill(0, 0, 2 * SECTOR);
		assert.match((await flash("verify", blind)).error, /SUPERBLOCK_DAMAGED: the flash does not say whose it is/);
	});

	it("explains a wrong file, size or cluster", async () => {
		const cases: [Uint8Array, string[], RegExp][] = [
			[Buffer.from("no flash"), [], /BAD_FLASH: .* has 8 bytes, and a flash has 1048576 or more: it is another kind/],
			[whole.slice(0, 500_000), [], /BAD_FLASH: .* has 500000 bytes, but its flash had 1048576: .* cut short/],
			[whole, ["--cluster-id", "1111111111111111"], /OTHER_CLUSTER: .* is of cluster 0000000100000002, not 1{16}/],
			[new Uint8Array(1048576).fill(0xff), [], /UNFORMATTED: it was never formatted/],
		];
		for (const [bytes, options, message] of cases) {
			const { code, error } = await flash("verify", bytes, ...options);
			assert.equal(code, 1);
			assert.match(error, message);
		}
		const missing = await runCommand(["flash", "inspect", join(folder, "none")]);
		assert.match(missing.error, /NO_FLASH: .*none cannot be opened/);
		assert.match((await runCommand(["flash", "inspect", folder])).error, /NO_FLASH: .* is not a file/);
	});

	it("refuses a file from which a node runs", async () => {
		writeFileSync(path, whole);
		const file = openLocked(path, constants.O_RDWR);
		try {
			const { code, error } = await runCommand(["flash", "inspect", path]);
			assert.equal(code, 1);
			assert.match(error, /LOCKED: .* is in use by a process.*: stop it first, or copy the file/);
		} finally {
			closeSync(file);
		}
	});
});
