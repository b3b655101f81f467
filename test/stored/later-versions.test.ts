/** What a newer Balsa stored is refused by name at each way in, and stays as it is. Damage is not taken for it. */
import assert from "node:assert/strict";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { crc32c } from "../../core/bytes.ts";
import { identitySeed } from "../../core/journal/identity.ts";
import { Layout } from "../../core/journal/medium/layout.ts";
import { Medium } from "../../core/journal/medium/medium.ts";
import { SUPERBLOCK_BYTES, Superblock } from "../../core/journal/superblock.ts";
import { checkedLine, checkedWords } from "../../firmware/board/serial/checked-line.ts";
import { LineWriter } from "../../host/admin/backup/file.ts";
import { SECTOR_BYTES } from "../../platform/node/drivers/flash.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { BalsaMember } from "../../platform/node/member/member.ts";
import { type Bench, CLUSTER, KEY } from "../firmware/board/bench.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { FIRST_RELEASE as golden, Scratch } from "./golden.ts";
import { CLUSTER_ID, PEERS, TASK_WATCHDOG } from "./samples.ts";

/** The places in these tests are those of docs/internals/flash-format.md. */
const KEY_RECORD = 512;
const SUPERBLOCKS = [0, SECTOR_BYTES];
const ADVICE = /(take|flash) a newer Balsa/;

/** Sets one byte of a structure, and gives the structure the right checksum. */
function rewrite(image: Buffer, place: number, crcAt: number, offset: number, value: number, seed = 0): void {
	image[place + offset] = value;
	image.writeUInt32LE(crc32c(seed >>> 0, image, place, crcAt), place + crcAt);
}

function journalOf(image: Buffer): { readonly layout: Layout; readonly seed: number } {
	const flash = new ImageFlash(image, image.length);
	const superblock = new Superblock();
	superblock.load(new Medium(flash, SUPERBLOCK_BYTES));
	const layout = new Layout(flash, superblock.snapshotSectors, superblock.treeSectors);
	return { layout, seed: identitySeed(superblock) };
}

/** By the words that name it: what a newer Balsa would leave. */
const LATER: { readonly [words: string]: (image: Buffer) => void } = {
	"key records of version 2": (image) => {
		for (const at of SUPERBLOCKS) rewrite(image, at + KEY_RECORD, 76, 0, 2);
	},
	// The power failed after the first copy of a record behind the known ones.
	"key records of version 3": (image) => rewrite(image, SECTOR_BYTES + KEY_RECORD + 5 * 80, 76, 0, 3),
	"a key derivation of version 2": (image) => {
		for (const at of SUPERBLOCKS) rewrite(image, at + KEY_RECORD, 76, 3, 1);
	},
	// The other copy has rotted.
	"a superblock of format 5": (image) => {
		rewrite(image, SECTOR_BYTES, 60, 4, 5);
		image[0] ^= 1;
	},
	"a hard state of a later format": (image) => {
		const place = 2 * SECTOR_BYTES + 64;
		rewrite(image, place, 60, 4, 6, journalOf(image).seed ^ place);
	},
	// The tables are unreadable too, as those of another version would be.
	"LSM tables of version 2": (image) => {
		const { layout, seed } = journalOf(image);
		image.fill(0x5a, layout.tree * SECTOR_BYTES, layout.snapshots * SECTOR_BYTES);
		rewrite(image, layout.offsetOfSlot(0), 60, 5, 1, seed ^ layout.offsetOfSlot(0));
	},
};

/** Runs a command that must fail with these words, and leave the folder as it is. */
async function assertRefused(scratch: Scratch, words: readonly string[], ...patterns: readonly RegExp[]) {
	const files = () => Buffer.concat(readdirSync(scratch.folder).map((name) => readFileSync(scratch.path(name))));
	const before = files();
	const { code, error, out } = await runCommand(words);
	for (const pattern of patterns) assert.match(out + error, pattern, `${words.join(" ")}: ${out}${error}`);
	assert.doesNotMatch(out + error, /format (it|a later)/);
	assert.equal(code, words[1] === "inspect" ? 0 : 1);
	assert.ok(files().equals(before), `${words.join(" ")} has written`);
}

describe("a flash of a newer Balsa", () => {
	const scratch = new Scratch();

	for (const [words, change] of Object.entries(LATER))
		it(`with ${words} is refused by a member and by each command`, async () => {
			const image = words.startsWith("LSM") ? golden.served("f") : golden.bytes("rotated.flash.gz");
			change(image);
			const path = scratch.write("1.flash", image);
			const pattern = new RegExp(`${words}.*${ADVICE.source}`);
			const peers = [{ id: 1, address: "127.0.0.1", port: 0 }];
			const opened = BalsaMember.open({ id: 1, data: scratch.folder, peers, waitsToReturn: () => false });
			await assert.rejects(
				opened.then((member) => member.close()),
				{ code: "UNKNOWN_FORMAT", message: pattern },
			);
			assert.ok(image.equals(readFileSync(path)));
			const known = scratch.write("2.flash", golden.bytes("rotated.flash.gz"));
			for (const command of [
				["flash", "inspect", path],
				["flash", "verify", path],
				["recover", path],
				["recover", path, "--force", "--cluster-id", CLUSTER_ID],
				["provision", known, path, "--secret-file", scratch.path("new.key")],
			])
				await assertRefused(scratch, command, /UNKNOWN_FORMAT/, pattern);
		});

	it("is not what a flash with a rotten version looks like", async () => {
		const statusAfter = async (...places: number[]) => {
			const image = golden.bytes("rotated.flash.gz");
			for (const place of places) image[place] ^= 4;
			const { out } = await runCommand(["flash", "verify", scratch.write("1.flash", image), "--json"]);
			return JSON.parse(out).status;
		};
		const { layout } = journalOf(golden.bytes("rotated.flash.gz"));
		for (const place of [4, KEY_RECORD, KEY_RECORD + 3, layout.offsetOfSlot(0) + 5])
			assert.equal(await statusAfter(place), "READY");
		assert.equal(await statusAfter(KEY_RECORD, SECTOR_BYTES + KEY_RECORD), "READY");
		assert.equal(await statusAfter(4, SECTOR_BYTES + 20), "SUPERBLOCK_DAMAGED");
	});
});

describe("a file of a newer Balsa", () => {
	const scratch = new Scratch();
	/** Stands where the clients expect a member. */
	let socket: Socket;
	let client: string[];
	before(async () => {
		socket = createSocket("udp4").bind(0, "127.0.0.1");
		await once(socket, "listening");
		client = ["--cluster", `127.0.0.1:${socket.address().port}`, "--cluster-id", CLUSTER_ID];
	});
	after(() => void socket.close());
	const restore = (path: string) => ["restore", path, "--peers", PEERS, "--data", scratch.path("new")];
	/** @returns the golden backup with another first line, and the right checksums */
	const backupWith = (text: string, instead: string) => {
		const writer = new LineWriter();
		const lines = golden.bytes("rotated.balsa").toString().replace(text, instead).trimEnd().split("\n");
		return Buffer.concat(lines.map((line) => writer.next(line.slice(9))));
	};

	it("is refused as a key file", async () => {
		const key = ["--secret-file", scratch.write("later.key", `balsa-key 2\n7 ${KEY}\n`)];
		for (const command of [
			["get", "colour", ...client],
			["format", "--id", "1", "--peers", PEERS, "--data", scratch.path("new")],
			["provision", scratch.write("1.flash", golden.bytes("rotated.flash.gz"))],
			restore(golden.path("rotated.balsa")),
		])
			await assertRefused(scratch, [...command, ...key], /UNKNOWN_VERSION: .* key file of version 2/, ADVICE);
		const damaged = ["--secret-file", scratch.write("damaged.key", `v2 ${KEY}\n`)];
		await assertRefused(scratch, ["get", "colour", ...client, ...damaged], /NO_KEY/);
	});

	it("is refused as a backup, whatever follows its first line", async () => {
		const later = Buffer.concat([new LineWriter().next('{"balsaBackup":2}'), Buffer.of(0x1f, 0x8b, 0x0a, 0)]);
		const path = scratch.write("cluster.balsa.partial", later);
		for (const command of [["backup", "verify", path], restore(path), ["backup", path.slice(0, -8), ...client]])
			await assertRefused(scratch, command, /UNKNOWN_VERSION: .* backup of version 2/, ADVICE);
	});

	it("is refused as a backup of a later level", async () => {
		const path = scratch.write("cluster.balsa", backupWith('"level":1', '"level":40'));
		await assertRefused(scratch, restore(path), /LEVEL_NOT_SPOKEN: .* level 40/, ADVICE);
	});

	it("is not what a backup with a rotten version looks like", async () => {
		const text = golden.bytes("rotated.balsa").toString().replace('"balsaBackup":1', '"balsaBackup":3');
		await assertRefused(scratch, ["backup", "verify", scratch.write("rotten", text)], /NO_BACKUP.*another copy/);
	});
});

describe("an ESP32 that a newer Balsa has run on", () => {
	const typed = (bench: Bench, line: string) => bench.type(bench.chips[0], line, 200);
	const assertRefuses = (bench: Bench, lines: readonly string[], name: RegExp) => {
		for (const line of lines) assert.match(typed(bench, line), new RegExp(`${name.source}.*${ADVICE.source}`), line);
	};
	const adopted = (bench: Bench) => {
		const output = typed(bench, checkedLine(["1", "", "prepare", CLUSTER, "1", "1=192.168.1.11", KEY]));
		return checkedWords(output.trim().split("\r\n").at(-1) ?? "").join(" ");
	};
	const WRITES = [`key ${KEY}`, "bind 1", "format new 1 1=192.168.1.11", `join ${CLUSTER} 1.2`];

	it("writes neither to settings of a later version nor to its flash", () => {
		const later = { version: "2", adoption: "PREPARED", crashes: "9" };
		const bench = golden.board(later, undefined, TASK_WATCHDOG);
		const [chip] = bench.chips;
		const lines = ["show", ...WRITES, "wifi other", "ip dhcp", "syslog off", `wipe ${chip.mac}`];
		assertRefuses(bench, lines, /UNKNOWN_VERSION: the settings are of version 2/);
		assert.match(adopted(bench), /refused UNKNOWN_VERSION/);
		typed(bench, "restart");
		assert.deepEqual(Object.fromEntries(chip.nvs), { ...golden.json<object>("esp32-settings.json"), ...later });
		assert.ok(golden.bytes("esp32.flash.gz").equals(chip.flash.bytes));
	});

	for (const [words, change] of Object.entries(LATER))
		it(`does not write to a flash with ${words}`, () => {
			const image = golden.bytes("esp32.flash.gz");
			change(image);
			const bench = golden.board({}, image);
			// The console reads only the first two sectors itself. The node finds the rest.
			const isInConsole = /key|superblock/.test(words);
			if (isInConsole) {
				assertRefuses(bench, ["show", ...WRITES], new RegExp(`UNKNOWN_FORMAT: the journal has ${words}`));
				assert.match(adopted(bench), /refused UNKNOWN_FORMAT/);
			} else assertRefuses(bench, ["show", `key ${KEY}`], /UNKNOWN_FORMAT/);
			assert.ok(image.equals(bench.chips[0].flash.bytes));
		});

	it("refuses the line of a later key file", () =>
		assertRefuses(golden.board(), [`key balsa-key 2 7 ${KEY}`], /UNKNOWN_VERSION: the key file is of version 2/));
});
