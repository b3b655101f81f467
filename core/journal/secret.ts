/**
 * Stores the cluster keys in the sectors of both superblocks. Each change adds a record with all live keys, and the
 * record with the highest number is valid. The first record is written before the superblock, so a node never runs
 * without the key that it was formatted with.
 *
 *   512    513          514        515          516      520      552      584 588   592
 *   | form | current id | other id | derivation | number | secret | secret | 0 | crc | next record …
 *
 * Later versions must keep the offsets of form and checksum, so that this build can distinguish their records from
 * damage.
 *
 * A sector that runs out of room is renewed: it is erased, and written again with its superblock and the live keys. The
 * other sector holds both meanwhile. From before its erase until it is complete, the renewed sector is behind, which
 * means that its latest record has a lower number than that of the other sector:
 *
 *   step         add to the other   erase   first record   superblock   last record
 *   this one     7                  ?       0              0            8              numbers of the latest records
 *   the other    8                  8       8              8            8
 *
 * Cells of an interrupted operation may read correctly and fade later. So after a power cut, the sector that is behind
 * is renewed again even if it looks intact, and the other sector is not erased before that.
 *
 * Anyone who can read the flash can read the keys, including earlier keys that no renewal has erased yet.
 */
import { CRC32C_RESIDUE, crc32c, isFilled } from "../bytes.ts";
import type { Flash } from "../ports.ts";
import { PROGRAM_UNIT } from "./medium/layout.ts";
import { type Medium, REGION_FORMAT } from "./medium/medium.ts";

export const SECRET_BYTES = 32;
/** The offset in their sector at which the records begin. */
export const SECRET_PLACE = 512;
const RECORD_BYTES = 80;
const NUMBER_AT = 4;
const SECRETS_AT = 8;
const CRC_AT = 76;
/** The version of a record. */
const FORM = 1;
/** The version of the key derivation in core/secure. A record stores this number minus one. */
const DERIVATION = 1;
const DERIVATION_AT = 3;
const COPIES = 2;
const BLANK = 0xff;
/** A superblock ends with its checksum. In copy 0, the next unit confirms that the format completed (superblock.ts). */
const SUPERBLOCK_BYTES = 64;
/**
 * A sector with less room than this is renewed. The other sector then still has room until the next change, so each
 * change erases only once.
 */
const SPARE_BYTES = 3 * RECORD_BYTES;

export interface Secret {
	/** 1 to 255. Frames refer to the key by this id. */
	readonly id: number;
	/** The key, SECRET_BYTES long. */
	readonly bytes: Uint8Array;
}

/** Live keys: the one that new frames use, and perhaps another one. Empty for a cluster without a key. */
export type Secrets = readonly Secret[];

interface Found {
	readonly secrets: Secrets;
	/** The number of the latest record; -1 if there is none. */
	readonly number: number;
	/** By copy: the number of its latest record. */
	readonly numbers: readonly number[];
	/** By copy: the offset of the first free record in its sector. */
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
		for (let offset = SECRET_PLACE; offset + RECORD_BYTES <= flash.sectorSize; offset += RECORD_BYTES) {
			flash.read(copy * flash.sectorSize + offset, record, 0, RECORD_BYTES);
			if (isFilled(record, 0, RECORD_BYTES, BLANK)) continue;
			// A torn record takes up room too.
			ends[copy] = offset + RECORD_BYTES;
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

/** @returns a description of an intact record that a later version wrote; "" if the flash has no such record */
export function laterKeys(flash: Flash): string {
	const record = new Uint8Array(RECORD_BYTES);
	for (let copy = 0; copy < COPIES; copy++)
		for (let offset = SECRET_PLACE; offset + RECORD_BYTES <= flash.sectorSize; offset += RECORD_BYTES) {
			flash.read(copy * flash.sectorSize + offset, record, 0, RECORD_BYTES);
			if (record[0] === BLANK || !isSealed(record)) continue;
			if (record[0] !== FORM) return `key records of version ${record[0]}`;
			if (record[DERIVATION_AT] >= DERIVATION) return `a key derivation of version ${record[DERIVATION_AT] + 1}`;
		}
	return "";
}

/** @returns the version of a key file: VERSION if the text begins with `balsa-key VERSION`, else 1 */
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
	const flashOffset = sector * medium.sectorSize + SECRET_PLACE;
	// A node that formats itself again erases the other sector next. If that erase is interrupted, earlier records may
	// survive there, so this record must not have a lower number.
	const record = encode(secrets, Math.max(find(medium.flash).number, 0));
	medium.program(flashOffset, record, 0, RECORD_BYTES);
	medium.confirm(flashOffset, record, 0, RECORD_BYTES);
}

/**
 * Appends a record to the sector of one copy.
 * @param end the first free offset in the sector
 * @returns false if there is no room, or if the record does not read back
 */
function add(medium: Medium, copy: number, end: number, record: Uint8Array): boolean {
	if (end + RECORD_BYTES > medium.sectorSize) return false;
	return medium.write(copy * medium.sectorSize + end, record, 0, RECORD_BYTES);
}

/** @returns the first `length` bytes of a copy's sector, its head; null if its superblock is not intact */
function headOf(flash: Flash, copy: number, length: number): Uint8Array | null {
	const head = new Uint8Array(length);
	flash.read(copy * flash.sectorSize, head, 0, length);
	return crc32c(0, head, 0, SUPERBLOCK_BYTES) === CRC32C_RESIDUE ? head : null;
}

/** Writes the head of an erased sector, with the superblock last. Blank units stay free for notes (remains.ts). */
function writeHead(medium: Medium, copy: number, head: Uint8Array): boolean {
	const sectorStart = copy * medium.sectorSize;
	if (copy === 0 && !medium.write(SUPERBLOCK_BYTES, new Uint8Array(PROGRAM_UNIT), 0, PROGRAM_UNIT)) return false;
	for (let at = SUPERBLOCK_BYTES + PROGRAM_UNIT; at < head.length; at += PROGRAM_UNIT)
		if (!isFilled(head, at, PROGRAM_UNIT, BLANK) && !medium.write(sectorStart + at, head, at, PROGRAM_UNIT))
			return false;
	return medium.write(sectorStart, head, 0, SUPERBLOCK_BYTES);
}

/** Erases a sector and writes it again. After a failure the sector is behind, so the next change tries again. */
function renew(medium: Medium, copy: number, { ends, number, secrets }: Found): void {
	const other = 1 - copy;
	const superblock = headOf(medium.flash, other, SUPERBLOCK_BYTES);
	if (superblock === null) return;
	const head = headOf(medium.flash, copy, SECRET_PLACE) ?? superblock;
	const hasKeys = secrets.length > 0;
	const last = encode(secrets, number + 1);
	// The other sector's latest record may have been interrupted by a power cut, so give that sector a new record first.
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
	// If both sectors are equally full, renew copy 0: copy 1 got its last record first, so that record is complete.
	const fuller = ends[1] > ends[0] ? 1 : 0;
	if (ends[fuller] + room > medium.sectorSize) renew(medium, fuller, found);
}

/** @returns true if both sectors have the keys now */
function addToBoth(medium: Medium, secrets: Secrets): boolean {
	const { ends, number } = find(medium.flash);
	const record = encode(secrets, number + 1);
	return add(medium, 1, ends[1], record) && add(medium, 0, ends[0], record);
}

/**
 * Stores new cluster keys in both sectors.
 * @returns false if a sector is worn out; the flash then has either the old keys or the new keys
 */
export function changeSecrets(medium: Medium, secrets: Secrets): boolean {
	renewWorse(medium, SPARE_BYTES);
	// Both sectors may be full, and a record may fail on cells that a power cut left.
	for (let tries = 0; tries < COPIES; tries++) {
		renewWorse(medium, RECORD_BYTES);
		if (addToBoth(medium, secrets)) return true;
	}
	return false;
}

/** Renews a sector if the power failed while it was written, because its cells may fade. */
export function settleSecrets(medium: Medium): void {
	renewWorse(medium, 0);
}
