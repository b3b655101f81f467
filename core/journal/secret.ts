/**
 * The cluster's keys, in the sectors of both superblocks. Each change adds a record with all live keys, and the latest
 * record counts. The first one is written before the superblock, so a node never runs without the key that it was
 * formatted with.
 *
 *   512    513          514        515          516      520      552      584 588   592
 *   | form | current id | other id | derivation | number | secret | secret | 0 | crc | next record …
 *
 * Later versions keep the places of form and checksum, so that this build can tell their records from damage.
 *
 * A sector that runs out of room is renewed: erased, and written again with its superblock and the live keys. The other
 * sector has both meanwhile. A sector is behind the other from before its erase until it is complete:
 *
 *   step         add to the other   erase   first record   superblock   last record
 *   this one     7                  ?       0              0            8              numbers of the latest records
 *   the other    8                  8       8              8            8
 *
 * Cells of a cut operation may read right and fade later. So after a power cut, the sector that is behind is renewed
 * again, however it looks, and the other one is not erased before that.
 *
 * Everyone who reads the flash reads the keys, also earlier ones that no renewal has erased yet.
 */
import { CRC32C_RESIDUE, crc32c, isFilled } from "../bytes";
import type { Flash } from "../ports";
import { PROGRAM_UNIT } from "./medium/layout";
import { type Medium, REGION_FORMAT } from "./medium/medium";

export const SECRET_BYTES = 32;
/** Where the records begin in their sector. */
export const SECRET_PLACE = 512;
const RECORD_BYTES = 80;
const NUMBER_AT = 4;
const SECRETS_AT = 8;
const CRC_AT = 76;
/** The version of a record. */
const FORM = 1;
/** The version of what core/secure derives from the keys. A record has it less one. */
const DERIVATION = 1;
const DERIVATION_AT = 3;
const COPIES = 2;
const BLANK = 0xff;
/** A superblock ends with its checksum. In copy 0, the unit behind it says that the format ended (superblock.ts). */
const SUPERBLOCK_BYTES = 64;
/** A sector with less room is renewed. That leaves the other one room until the next change, so each erases only once. */
const SPARE_BYTES = 3 * RECORD_BYTES;

export interface Secret {
	/** 1 to 255; frames name it. */
	readonly id: number;
	/** SECRET_BYTES. */
	readonly bytes: Uint8Array;
}

/** Live keys: the one that new frames use, and perhaps another one. Empty for a cluster without a key. */
export type Secrets = readonly Secret[];

interface Found {
	readonly secrets: Secrets;
	/** Of the latest record; -1 if there is none. */
	readonly number: number;
	/** By copy: the number of its latest record, and the first place that was never programmed. */
	readonly numbers: readonly number[];
	readonly ends: readonly number[];
}

function find(flash: Flash): Found {
	const record = new Uint8Array(RECORD_BYTES);
	const view = new DataView(record.buffer);
	const numbers = [-1, -1];
	const ends = [0, 0];
	let secrets: Secrets = [];
	for (let copy = 0; copy < COPIES; copy++) {
		ends[copy] = SECRET_PLACE;
		for (let place = SECRET_PLACE; place + RECORD_BYTES <= flash.sectorSize; place += RECORD_BYTES) {
			flash.read(copy * flash.sectorSize + place, record, 0, RECORD_BYTES);
			if (isFilled(record, 0, RECORD_BYTES, BLANK)) continue;
			// A record that was cut off takes its place too.
			ends[copy] = place + RECORD_BYTES;
			if (record[0] !== FORM || !isSealed(record)) continue;
			numbers[copy] = view.getUint32(NUMBER_AT, true);
			if (numbers[copy] <= Math.max(...numbers.slice(0, copy), -1)) continue;
			const secretAt = (at: number) => ({ id: record[1 + at], bytes: secretOf(record, at) });
			secrets = record[2] === 0 ? [secretAt(0)] : [secretAt(0), secretAt(1)];
		}
	}
	return { secrets, number: Math.max(...numbers), numbers, ends };
}

function isSealed(record: Uint8Array): boolean {
	return crc32c(0, record, 0, RECORD_BYTES) === CRC32C_RESIDUE;
}

/** @returns in words what a whole record of a later version has; "" if the flash has no such record */
export function laterKeys(flash: Flash): string {
	const record = new Uint8Array(RECORD_BYTES);
	for (let copy = 0; copy < COPIES; copy++)
		for (let place = SECRET_PLACE; place + RECORD_BYTES <= flash.sectorSize; place += RECORD_BYTES) {
			flash.read(copy * flash.sectorSize + place, record, 0, RECORD_BYTES);
			if (record[0] === BLANK || !isSealed(record)) continue;
			if (record[0] !== FORM) return `key records of version ${record[0]}`;
			if (record[DERIVATION_AT] >= DERIVATION) return `a key derivation of version ${record[DERIVATION_AT] + 1}`;
		}
	return "";
}

/** @returns the version of a key file, which later versions begin with `balsa-key VERSION`; 1 for any other text */
export function keyFileVersion(text: string): number {
	return Number(/^balsa-key ([0-9]+)\b/.exec(text)?.[1] ?? 1);
}

function secretOf(record: Uint8Array, at: number): Uint8Array {
	return record.slice(SECRETS_AT + at * SECRET_BYTES, SECRETS_AT + (at + 1) * SECRET_BYTES);
}

/** @returns the live keys of the flash */
export function readSecrets(flash: Flash): Secrets {
	return find(flash).secrets;
}

function encode(secrets: Secrets, number: number): Uint8Array {
	const record = new Uint8Array(RECORD_BYTES);
	const view = new DataView(record.buffer);
	record[0] = FORM;
	record[DERIVATION_AT] = DERIVATION - 1;
	for (const [at, { bytes, id }] of secrets.entries()) {
		record[1 + at] = id;
		record.set(bytes, SECRETS_AT + at * SECRET_BYTES);
	}
	view.setUint32(NUMBER_AT, number, true);
	view.setUint32(CRC_AT, crc32c(0, record, 0, CRC_AT), true);
	return record;
}

/** Writes the first record into the sector of a superblock, which is erased. */
export function writeSecrets(medium: Medium, sector: number, secrets: Secrets): void {
	if (secrets.length === 0) return;
	const place = sector * medium.sectorSize + SECRET_PLACE;
	// A node that formats itself again erases the other sector next. If that is cut off, earlier records may stay there.
	const record = encode(secrets, Math.max(find(medium.flash).number, 0));
	medium.program(place, record, 0, RECORD_BYTES);
	medium.confirm(place, record, 0, RECORD_BYTES);
}

/** @param end the first free place in the sector @returns false if there is no room, or the record does not read back */
function add(medium: Medium, copy: number, end: number, record: Uint8Array): boolean {
	if (end + RECORD_BYTES > medium.sectorSize) return false;
	return medium.write(copy * medium.sectorSize + end, record, 0, RECORD_BYTES);
}

/** @returns what stands before the records of a sector; null if its superblock is not whole */
function headOf(flash: Flash, copy: number, length: number): Uint8Array | null {
	const head = new Uint8Array(length);
	flash.read(copy * flash.sectorSize, head, 0, length);
	return crc32c(0, head, 0, SUPERBLOCK_BYTES) === CRC32C_RESIDUE ? head : null;
}

/** Writes the head of an erased sector, the superblock last. Blank units stay free for notes (remains.ts). */
function writeHead(medium: Medium, copy: number, head: Uint8Array): boolean {
	const place = copy * medium.sectorSize;
	if (copy === 0 && !medium.write(SUPERBLOCK_BYTES, new Uint8Array(PROGRAM_UNIT), 0, PROGRAM_UNIT)) return false;
	for (let at = SUPERBLOCK_BYTES + PROGRAM_UNIT; at < head.length; at += PROGRAM_UNIT)
		if (!isFilled(head, at, PROGRAM_UNIT, BLANK) && !medium.write(place + at, head, at, PROGRAM_UNIT)) return false;
	return medium.write(place, head, 0, SUPERBLOCK_BYTES);
}

/** Erases a sector and writes it again. After a failure the sector is behind, so the next change tries again. */
function renew(medium: Medium, copy: number, { ends, number, secrets }: Found): void {
	const other = 1 - copy;
	const superblock = headOf(medium.flash, other, SUPERBLOCK_BYTES);
	if (superblock === null) return;
	const head = headOf(medium.flash, copy, SECRET_PLACE) ?? superblock;
	const hasKeys = secrets.length > 0;
	const last = encode(secrets, number + 1);
	// The other sector's latest record may be one that a power cut left.
	const hasRoom = ends[other] + RECORD_BYTES <= medium.sectorSize;
	if (hasKeys && hasRoom && !add(medium, other, ends[other], last)) return;
	if (!medium.tryErase(copy * medium.sectorSize, REGION_FORMAT)) return;
	if (hasKeys && !add(medium, copy, SECRET_PLACE, encode(secrets, 0))) return;
	if (writeHead(medium, copy, head) && hasKeys) add(medium, copy, SECRET_PLACE + RECORD_BYTES, last);
}

/** Renews one sector if one is damaged or behind, or has fewer free bytes than `room`. */
function renewWorse(medium: Medium, room: number): void {
	const { flash } = medium;
	const found = find(flash);
	const { ends, numbers } = found;
	for (let copy = 0; copy < COPIES; copy++)
		if (headOf(flash, copy, SUPERBLOCK_BYTES) === null) return renew(medium, copy, found);
	if (numbers[0] !== numbers[1]) return renew(medium, numbers[0] < numbers[1] ? 0 : 1, found);
	// Of two full sectors, copy 1 got its last record first, so that one is complete.
	const fuller = ends[1] > ends[0] ? 1 : 0;
	if (ends[fuller] + room > medium.sectorSize) renew(medium, fuller, found);
}

/** @returns true if both sectors have the keys now */
function addToBoth(medium: Medium, secrets: Secrets): boolean {
	const { ends, number } = find(medium.flash);
	const record = encode(secrets, number + 1);
	return add(medium, 1, ends[1], record) && add(medium, 0, ends[0], record);
}

/** @returns false if a sector is worn out: then the flash has the keys of before or the new ones */
export function changeSecrets(medium: Medium, secrets: Secrets): boolean {
	renewWorse(medium, SPARE_BYTES);
	// Both sectors may be full, and a record may fail on cells that a power cut left.
	for (let tries = 0; tries < COPIES; tries++) {
		renewWorse(medium, RECORD_BYTES);
		if (addToBoth(medium, secrets)) return true;
	}
	return false;
}

/** Renews a sector if the power failed while it was written: its cells may fade. */
export function settleSecrets(medium: Medium): void {
	renewWorse(medium, 0);
}
