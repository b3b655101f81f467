/** Reads a flash with the numbers of docs/internals/flash-format.md alone, and compares the result with the journal's readers. */
import assert from "node:assert/strict";
import { crc32c } from "../../core/bytes.ts";
import * as types from "../../core/journal/medium/record.ts";
import { PROFILE_M } from "../../core/limits.ts";
import { reportOf } from "../../host/cli/node/flash/report.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { livedFlash, movedFlash } from "../host/cli/flash-image.ts";
import { page, rowsOf } from "./references.ts";

const PAGE = page("internals/flash-format.md");
const BYTES: { readonly [type: string]: number } = { u8: 1, u16: 2, u32: 4, u48: 6 };

interface Field {
	readonly name: string;
	readonly offset: number;
	readonly bytes: number;
	/** The only allowed value, if the page gives one. */
	readonly value?: number;
}

const HEAD = "| Offset | Type | Field | Meaning |\n";

/** @returns the tables with fields, in the order of the page */
function structures(): Field[][] {
	const tables = PAGE.split(HEAD).slice(1);
	return tables.map((text) =>
		rowsOf(HEAD + text.split("\n\n")[0]).map(([offset, type, name, meaning]) => {
			const field = { name, offset: Number(offset), bytes: BYTES[type] ?? assert.fail(`${type} is no type`) };
			const isFixed = name === "magic" || name === "format" || name === "unit";
			return isFixed ? { ...field, value: Number(meaning.split(",")[0]) } : field;
		}),
	);
}

const [SUPERBLOCK, HARD_STATE, SNAPSHOT, SECTOR, RECORD, TRAILER, ENTRY] = structures();

/** @returns the number at `#` in a sentence of the page */
function numberIn(sentence: string): number {
	const found = new RegExp(sentence.replace("#", "(\\d+)")).exec(PAGE);
	return Number(found?.[1] ?? assert.fail(`the page does not say "${sentence}"`));
}

const UNIT = numberIn("in whole program units of # bytes");
const SLOT_BYTES = numberIn("an array of slots of # bytes");
const STREAM_OFFSET = numberIn("The stream follows at offset #");
const FIRST_RECORD = numberIn("Records follow the sector's header, the first one at offset #");
const HEADER_BYTES = numberIn("A record's header has # bytes");
const TRAILER_BYTES = numberIn("The trailer has # bytes");
const ENTRY_HEADER_BYTES = numberIn("The payload follows at offset #");

type Values = { readonly [name: string]: number };

/** Reads partitions as the page says. */
class Reader {
	private readonly bytes: Buffer;
	private readonly identity: number;
	readonly superblock: Values;

	constructor(bytes: Uint8Array) {
		this.bytes = Buffer.from(bytes);
		this.superblock = this.read(SUPERBLOCK, 0, 0) ?? assert.fail("no superblock");
		const { "cluster high": high, "cluster low": low, incarnation, member } = this.superblock;
		const identity = Buffer.alloc(12);
		identity.writeUInt32LE(high, 0);
		identity.writeUInt32LE(low, 4);
		identity.writeUInt16LE(member, 8);
		identity.writeUInt16LE(incarnation, 10);
		this.identity = crc32c(0, identity, 0, 12);
	}

	/** @returns the fields, or null if a fixed value or the checksum is wrong */
	private read(fields: readonly Field[], place: number, seed: number): Values | null {
		const values: { [name: string]: number } = {};
		for (const { bytes, name, offset, value } of fields) {
			values[name] = this.bytes.readUIntLE(place + offset, bytes);
			if (value !== undefined && values[name] !== value) return null;
			if (name === "checksum" && values[name] !== crc32c(seed, this.bytes, place, offset)) return null;
		}
		return values;
	}

	private atPlace(fields: readonly Field[], place: number): Values | null {
		return this.read(fields, place, (this.identity ^ place) >>> 0);
	}

	/** First sector and number of sectors of each region. */
	get regions(): { name: string; sector: number; sectors: number }[] {
		const all = this.superblock["partition bytes"] / this.sectorBytes;
		const sizes = rowsOf(PAGE.split("## Regions")[1].split("\n## ")[0]).map(([name, size]) => ({
			name,
			sectors: size === "slot size" ? this.superblock["slot size"] : Number(size),
		}));
		const used = sizes.reduce((sum, { sectors }) => sum + (sectors || 0), 0);
		let sector = 0;
		return sizes.map(({ name, sectors }) => {
			const region = { name, sector, sectors: sectors || all - used };
			sector += region.sectors;
			return region;
		});
	}

	get sectorBytes(): number {
		return this.superblock["sector bytes"];
	}

	offsetOf(region: string): number {
		const found = this.regions.find(({ name }) => name === region) ?? assert.fail(region);
		return found.sector * this.sectorBytes;
	}

	hardState(copy: string): Values {
		let newest: Values | null = null;
		for (let slot = 0; slot < (2 * this.sectorBytes) / SLOT_BYTES; slot++) {
			const found = this.atPlace(HARD_STATE, this.offsetOf(copy) + slot * SLOT_BYTES);
			if (found !== null && found["sequence"] > (newest?.["sequence"] ?? 0)) newest = found;
		}
		return newest ?? assert.fail("no hard state");
	}

	/** @returns the sector in the log's region at which a slot begins; null if it is at home */
	private windowOf(slot: number): number | null {
		const { moves, version } = this.hardState("hard state A");
		const own = version === 3 ? 0 : Math.floor((moves + 1 - slot) / 2);
		const size = this.superblock["slot size"];
		const { sectors } = this.regions.find(({ name }) => name === "log") ?? assert.fail();
		return own === 0 ? null : ((own - slot) % Math.floor(sectors / size)) * size;
	}

	private placeInLog(at: number): number {
		for (const slot of [0, 1]) {
			const within = at - (this.windowOf(slot) ?? Infinity);
			if (within >= 0 && within < this.superblock["slot size"])
				return this.offsetOf(`snapshot ${slot}`) + within * this.sectorBytes;
		}
		return this.offsetOf("log") + at * this.sectorBytes;
	}

	snapshot(slot: number): Values {
		const window = this.windowOf(slot);
		const place =
			window === null ? this.offsetOf(`snapshot ${slot}`) : this.offsetOf("log") + window * this.sectorBytes;
		const found = this.atPlace(SNAPSHOT, place) ?? assert.fail("no snapshot");
		assert.equal(crc32c(0, this.bytes, place + STREAM_OFFSET, found["size"]), found["stream checksum"]);
		return found;
	}

	/** @returns index and term of each entry */
	log(): [number, number][] {
		const region = this.regions.find(({ name }) => name === "log") ?? assert.fail();
		const sectors: { place: number; header: Values }[] = [];
		for (let at = 0; at < region.sectors; at++) {
			const place = this.placeInLog(at);
			const header = this.read(SECTOR, place, this.identity);
			if (header !== null && header["sequence"] % region.sectors === at) sectors.push({ place, header });
		}
		sectors.sort((one, other) => one.header["sequence"] - other.header["sequence"]);
		const entries: [number, number][] = [];
		for (const [at, { header, place }] of sectors.entries())
			this.readSector(place, header, sectors[at + 1]?.header["link"], entries);
		return entries;
	}

	private readSector(place: number, header: Values, link: number | undefined, entries: [number, number][]): void {
		const number = Buffer.alloc(4);
		number.writeUInt32LE(header["sequence"]);
		const seed = crc32c(this.identity, number, 0, 4);
		let name = header["checksum"];
		for (let at = FIRST_RECORD; name !== link && at + HEADER_BYTES + TRAILER_BYTES <= this.sectorBytes;) {
			const record = this.read(RECORD, place + at, (seed ^ at) >>> 0);
			if (record === null) break;
			assert.equal(record["previous"], name);
			const units = Math.ceil(record["length"] / UNIT);
			let entryAt = place + at + HEADER_BYTES;
			assert.equal(crc32c(0, this.bytes, entryAt, record["length"]), record["entries checksum"]);
			const trailerAt = at + HEADER_BYTES + units * UNIT;
			const trailer = this.read(TRAILER, place + trailerAt, (seed ^ trailerAt) >>> 0) ?? assert.fail("no trailer");
			assert.equal(trailer["units"], units);
			for (let index = record["first index"]; index < record["first index"] + record["count"]; index++) {
				const entry = this.read(ENTRY, entryAt, 0) ?? assert.fail("no entry");
				entries.push([index, entry["term"]]);
				entryAt += ENTRY_HEADER_BYTES + entry["length"];
			}
			name = trailer["checksum"];
			at = trailerAt + TRAILER_BYTES;
		}
	}
}

describe("docs/internals/flash-format.md", () => {
	it("has every type of record", () => {
		const rows = rowsOf(`| Type | Meaning |\n${PAGE.split("| Type | Meaning |\n")[1].split("\n\n")[0]}`);
		const named = rows.map(([type, meaning]) => [`RECORD_${/^\w+/.exec(meaning)?.[0].toUpperCase()}`, Number(type)]);
		const isType = (name: string) => name.startsWith("RECORD_") && name !== "RECORD_MAGIC";
		assert.deepEqual(
			named,
			Object.entries(types)
				.filter(([name]) => isType(name))
				.sort(([, one], [, other]) => Number(one) - Number(other)),
		);
	});

	it("is enough to read a flash whose slots have moved", () => {
		const bytes = movedFlash();
		const reader = new Reader(bytes);
		const { content, recovery } = reportOf(new ImageFlash(bytes), PROFILE_M);
		assert.deepEqual(
			[0, 1].map((slot) => reader.snapshot(slot)["index"]),
			content?.snapshots.map(({ index }) => index),
		);
		const { lastIndex = 0, snapshotIndex = 0 } = recovery;
		const needed = reader.log().filter(([index]) => index > snapshotIndex);
		assert.deepEqual([needed.length, needed.at(-1)?.[0]], [lastIndex - snapshotIndex, lastIndex]);
	});

	it("is enough to read a flash", () => {
		const bytes = livedFlash(2);
		const reader = new Reader(bytes);
		const { content, recovery } = reportOf(new ImageFlash(bytes), PROFILE_M);
		assert.ok(content);
		assert.deepEqual(reader.regions, content.regions);
		for (const { boots, copy, term, write } of content.hardState) {
			const found = reader.hardState(`hard state ${copy}`);
			assert.deepEqual([found["sequence"], found["term"], found["boot epoch"]], [write, term, boots]);
		}
		for (const { bytes: size, index, number, slot, term } of content.snapshots) {
			const found = reader.snapshot(slot);
			assert.deepEqual([found["sequence"], found["index"], found["term"], found["size"]], [number, index, term, size]);
		}
		const entries = reader.log();
		assert.deepEqual(entries[0], [recovery.firstIndex, 3]);
		assert.deepEqual(entries.at(-1), [recovery.lastIndex, recovery.lastTerm]);
		assert.equal(entries.length, (recovery.lastIndex ?? 0) - (recovery.firstIndex ?? 0) + 1);
	});
});
