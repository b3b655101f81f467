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
 * Everyone who reads the flash reads the keys, also those that are no longer used. An ESP32 can encrypt its flash.
 */
import { CRC32C_RESIDUE, crc32c, isFilled } from "../bytes";
import type { Flash } from "../ports";
import type { Medium } from "./medium";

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
	const record = encode(secrets, 0);
	medium.program(place, record, 0, RECORD_BYTES);
	medium.confirm(place, record, 0, RECORD_BYTES);
}

/** @returns false if there is no room for another record, or if it does not read back: then the old keys count */
export function changeSecrets(medium: Medium, secrets: Secrets): boolean {
	const { ends, number } = find(medium.flash);
	const record = encode(secrets, number + 1);
	let written = 0;
	for (let copy = COPIES - 1; copy >= 0; copy--) {
		if (ends[copy] + RECORD_BYTES > medium.sectorSize) continue;
		const place = copy * medium.sectorSize + ends[copy];
		medium.program(place, record, 0, RECORD_BYTES);
		if (medium.matches(place, record, 0, RECORD_BYTES)) written++;
	}
	return written === COPIES;
}

/** Writes the latest record again if the power failed during it: its cells may fade. */
export function settleSecrets(medium: Medium): void {
	const { numbers, secrets } = find(medium.flash);
	if (numbers[0] !== numbers[1]) changeSecrets(medium, secrets);
}
