/** This version writes the same bytes as the first release, so that a board can return to its old image. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Configuration } from "../../core/configuration.ts";
import { openJournal } from "../../core/journal/boot/open.ts";
import type { Journal } from "../../core/journal/journal.ts";
import { Medium } from "../../core/journal/medium/medium.ts";
import { changeSecrets, SECRET_PLACE, writeSecrets } from "../../core/journal/secret.ts";
import { DATAGRAM_BYTES, type Limits, PROFILE_F, PROFILE_M } from "../../core/limits.ts";
import { openRuns } from "../../core/lsm/manifest.ts";
import { RUNS_MAX, SNAPSHOTS } from "../../core/lsm/runs.ts";
import type { Tree } from "../../core/lsm/tree.ts";
import { findTree } from "../../core/replica/lsm/replica.ts";
import { loadSnapshot } from "../../core/replica/snapshot/load.ts";
import { SnapshotWriter } from "../../core/replica/snapshot/writer.ts";
import { Store } from "../../core/store/store.ts";
import { ConfigurationCodec } from "../../core/wire/configuration.ts";
import { backupText, readBackup } from "../../host/admin/backup/file.ts";
import { SECTOR_BYTES } from "../../platform/node/drivers/flash.ts";
import { readClientFile, readSecretFile, writeSecretFile } from "../../platform/node/files/secret-file.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { FIRST_RELEASE as golden, Scratch } from "./golden.ts";
import { settingsByState } from "./samples.ts";

function hex(bytes: Uint8Array, start = 0, end = bytes.length): string {
	return Buffer.from(bytes.subarray(start, end)).toString("hex");
}

function journalOf(flash: ImageFlash, limits: Limits): Journal {
	const journal = openJournal(flash, limits);
	return typeof journal === "number" ? assert.fail(`the journal has status ${journal}`) : journal;
}

function treeOf(flash: ImageFlash): { readonly tree: Tree; readonly stack: number } {
	const journal = journalOf(flash, PROFILE_F);
	const tree = findTree(journal, PROFILE_F) ?? assert.fail("there is no tree");
	const stack = SNAPSHOTS + journal.snapshots.newestSlot;
	assert.ok(openRuns(tree, stack));
	return { tree, stack };
}

/** Writes the records of a run to its sectors in a blank tree. @returns the sectors */
function copyRun({ merge, runs }: Tree, place: number, { writer }: Tree): number[] {
	const run = runs.stacks[place];
	const sectors = Array.from({ length: runs.counts[run] }, (_, table) => runs.sectorOf(run, table));
	let isMore = merge.seek(place, 1, false, new Uint8Array(0), 0, 0);
	for (const sector of sectors) {
		writer.begin(sector);
		for (; isMore; isMore = merge.next()) {
			const { bytes, end, key, keyLength, lease, start } = merge.top;
			if (!writer.add(bytes, start, end, key, keyLength, lease)) break;
		}
		writer.finish();
	}
	return sectors;
}

describe("this version writes the same bytes as the first release:", () => {
	const scratch = new Scratch();

	it("LSM tables, with their indexes and filters", () => {
		const image = golden.served("f");
		const [old, blank] = [0, 1].map(() => new ImageFlash(image, image.length));
		const [{ stack, tree }, target] = [treeOf(old), treeOf(blank).tree];
		blank.bytes.fill(0xff);
		const places = Array.from({ length: tree.runs.heights[stack] }, (_, at) => stack * RUNS_MAX + at);
		const sectors = places.flatMap((place) => copyRun(tree, place, target));
		assert.ok(sectors.length > 5);
		for (const at of sectors.map((sector) => tree.tables.offsetOf(sector)))
			assert.equal(hex(blank.bytes, at, at + SECTOR_BYTES), hex(image, at, at + SECTOR_BYTES));
	});

	it("snapshots, with sessions, leases, history, users and keys", () => {
		for (const image of [golden.bytes("rotated.flash.gz"), golden.served("m")]) {
			const journal = journalOf(new ImageFlash(image), PROFILE_M);
			const [store, configuration] = [new Store(PROFILE_M), new Configuration(PROFILE_M.members)];
			const window = new Uint8Array(DATAGRAM_BYTES);
			const writer = new SnapshotWriter(store, PROFILE_M);
			writer.first = loadSnapshot(journal, store, PROFILE_M, configuration, window);
			const length = new ConfigurationCodec().write(window, 0, window.length, configuration);
			writer.begin(journal.snapshotTerm, window, 0, length);
			const [old, written] = [new Uint8Array(journal.snapshotSize), new Uint8Array(writer.bytesMax())];
			journal.readSnapshot(0, old, 0, old.length);
			while (!writer.done) writer.next(written, writer.position, written.length);
			assert.equal(hex(written, 0, writer.position), hex(old));
		}
	});

	it("key records", () => {
		const [first, second] = ["first.key", "second.key"].map((name) => readSecretFile(golden.path(name)));
		const flash = new ImageFlash();
		const medium = new Medium(flash, SECTOR_BYTES);
		for (const sector of [0, 1]) writeSecrets(medium, sector, [first]);
		for (const secrets of [[first, second], [second, first], [second]]) changeSecrets(medium, secrets);
		const records = (bytes: Uint8Array) =>
			[0, SECTOR_BYTES].map((at) => hex(bytes, at + SECRET_PLACE, at + SECTOR_BYTES));
		assert.deepEqual(records(flash.bytes), records(golden.bytes("rotated.flash.gz")));
	});

	it("key files", () => {
		for (const name of ["second.key", "door-second.key"]) {
			writeSecretFile(scratch.path(name), readClientFile(golden.path(name)));
			assert.equal(readFileSync(scratch.path(name), "utf8"), golden.bytes(name).toString());
		}
	});

	it("backups", () => {
		const bytes = golden.bytes("rotated.balsa");
		assert.equal(Buffer.from(backupText(readBackup(bytes, ""))).toString(), bytes.toString());
	});

	it("the settings of an ESP32", () => assert.deepEqual(settingsByState(), golden.json("esp32-states.json")));
});
