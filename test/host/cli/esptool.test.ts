/** Flashing a board that has a partition table, over a stand-in for esptool whose port is a file with the flash. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { flashBoard } from "../../../host/cli/boards/esptool.ts";
import { ROOT } from "../../../host/paths.ts";
import { FIRST_RELEASE } from "../../stored/golden.ts";
import { runCommand } from "./in-process.ts";

/**
 * As in esptool 5: the common options come before the command, `read-flash` takes an address, a size and a file, and a
 * command ends with a reset unless `--after no-reset` keeps the chip in its boot loader.
 */
const PYTHON = `#!/bin/sh
shift 2
state=runs
while :; do case $1 in
	--port) port=$2 ;; --chip|--baud) ;; --after) [ $2 = no-reset ] && state=waits ;; *) break ;;
esac; shift 2; done
case $1 in
	read-mac) ;;
	flash-id) echo "Detected flash size: $(cat "$port.size")" ;;
	read-flash) [ ! -f "$port.deaf" ] && dd if="$port" of="$4" bs=1024 skip=$(($2 / 1024)) count=$(($3 / 1024)) 2>/dev/null || exit 2 ;;
	write-flash) shift; [ $1 = --erase-all ] && shift && : > "$port"
		while [ $# -gt 0 ]; do dd if=$2 of="$port" bs=1024 seek=$(($1 / 1024)) conv=notrunc 2>/dev/null; shift 2; done ;;
	*) exit 2 ;;
esac
echo $state > "$port.state"
`;
const TABLE_AT = 0x8000;
const FLASH_BYTES = 0x400000;
const [ONE_SLOT, SMALL, LARGE, TREE] = ["", "-ota-4mb", "-ota", "-f"].map((name) =>
	readFileSync(join(ROOT, `platform/moddable/partitions${name}.csv`), "utf8"),
);

/** @returns the table as ESP-IDF's gen_esp32part.py writes it, but without subtypes and without the digest's value */
function tableOf(csv: string): Buffer {
	const table = Buffer.alloc(0xc00, 0xff);
	const rows = csv.match(/^\w.*/gm) ?? [];
	for (const [at, [name, type, , offset, size]] of rows.map((row) => row.split(/, */)).entries()) {
		const row = table.subarray(32 * at, 32 * at + 32).fill(0);
		row.set([0xaa, 0x50, Number(type === "data")]);
		row.writeUInt32LE(Number(offset), 4);
		row.writeUInt32LE(Number(size), 8);
		row.write(name, 12);
	}
	table.writeUInt16LE(0xebeb, 32 * rows.length);
	return table;
}

describe("flashing a board", () => {
	let folder = "";
	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-esptool-"));
		writeFileSync(join(folder, "python"), PYTHON, { mode: 0o755 });
	});
	afterEach(() => rmSync(folder, { recursive: true }));

	/** @param old its flash from the table on @returns "written", or the error of a board that is unchanged */
	function flash(old: Buffer, csv: string, erases = false, imageMegabytes = 4, isForced = false): string {
		const port = join(folder, "port");
		const before = Buffer.alloc(FLASH_BYTES, 0xff);
		before.set(old, TABLE_AT);
		writeFileSync(port, before);
		writeFileSync(`${port}.state`, "runs\n");
		writeFileSync(join(folder, "partition-table.bin"), tableOf(csv));
		writeFileSync(join(folder, "bootloader.bin"), Uint8Array.of(0xe9, 3, 2, Math.log2(imageMegabytes) << 4));
		const image = { chip: "esp32c6", files: ["0x0", "bootloader.bin", "0x8000", "partition-table.bin"] };
		try {
			flashBoard({ image, folder, env: { PATH: folder + delimiter + process.env["PATH"] } }, port, erases, isForced);
		} catch (error) {
			assert.ok(readFileSync(port).equals(before));
			return (error as Error).message;
		} finally {
			assert.equal(readFileSync(`${port}.state`, "utf8"), "runs\n");
		}
		assert.deepEqual(readFileSync(port).subarray(TABLE_AT, TABLE_AT + 0xc00), tableOf(csv));
		return "written";
	}

	it("moves its journal only if it is to be erased", () => {
		const journals = [[ONE_SLOT, LARGE, TREE], [SMALL], [SMALL.replace("0x390000", "0x400000")]];
		for (const old of journals.flat())
			for (const next of journals.flat()) {
				const stays = journals.some((tables) => tables.includes(old) && tables.includes(next));
				assert.match(flash(tableOf(old), next), stays ? /^written$/ : /^OTHER_LAYOUT: .*backup.*one at a time/);
			}
		assert.match(flash(tableOf(LARGE), SMALL), /at 0x300000, and the image at 0x390000/);
		assert.match(flash(tableOf(SMALL), SMALL.replace("balsa, ", "other, ")), /^OTHER_LAYOUT/);
		assert.equal(flash(tableOf(ONE_SLOT), SMALL, true), "written");
	});

	it("erases a member only by force, in each layout, and also if its journal is damaged", () => {
		const member = FIRST_RELEASE.bytes("rotated.flash.gz").subarray(0, 0x2000);
		for (const [csv, place] of [[LARGE, 0x300000] as const, [SMALL, 0x390000] as const])
			for (const journal of [member, Buffer.from(member).fill(0xff, 0, 0x1000), Buffer.alloc(1)]) {
				const old = Buffer.concat([tableOf(csv), Buffer.alloc(place - TABLE_AT - 0xc00, 0xff), journal]);
				assert.match(flash(old, LARGE, true), /^NOT_BLANK: .*Leave out --erase.*--erase --force/);
				assert.equal(flash(old, csv), "written");
				assert.equal(flash(old, LARGE, true, 4, true), "written");
			}
	});

	it("takes that force for one board at a time", async () => {
		for (const words of ["one two --erase --force", "one --force"])
			assert.match((await runCommand(["esp32", "flash", ...words.split(" ")])).error, /one port at a time/);
	});

	it("takes one that is blank, or has another firmware or no table", () => {
		const foreign = tableOf(ONE_SLOT.replace("balsa, ", "balsa2, ").replace("factory, ", "balsa, "));
		for (const old of [Buffer.alloc(0), foreign, Buffer.alloc(0xc00), Buffer.alloc(0xc00, "aa50", "hex")])
			for (const erases of [false, true]) assert.equal(flash(old, SMALL, erases), "written");
	});

	it("refuses an image for more flash than it has, even if it is to be erased", () => {
		const outcomes = { "4MB": /^FLASH_TOO_SMALL: .* has 4 MB .* needs 8 MB/, "8MB": /^written$/, Unknown: /^written$/ };
		for (const [size, outcome] of Object.entries(outcomes)) {
			writeFileSync(join(folder, "port.size"), size);
			for (const erases of [false, true]) assert.match(flash(tableOf(ONE_SLOT), LARGE, erases, 8), outcome);
		}
	});

	it("writes nothing if its table cannot be read", () => {
		writeFileSync(join(folder, "port.deaf"), "");
		for (const erases of [false, true]) assert.match(flash(tableOf(SMALL), SMALL, erases), /^NOT_FLASHED/);
	});
});
