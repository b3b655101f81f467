/**
 * What core/bytes must do, as cases without a test framework. The same cases run on V8 with the TypeScript twin
 * (test/core/bytes.test.ts) and on XS with the native twin (test/xs/bytes.xs.ts).
 */

import {
	appendCrc32c,
	asciiOf,
	CRC32C_RESIDUE,
	compare,
	copy,
	crc32c,
	fill,
	hash,
	isFilled,
	readArray,
	readIntegers,
	writeArray,
	writeIntegers,
} from "../../core/bytes.ts";
import { frames } from "./frame-cases.ts";

export interface Case {
	readonly name: string;
	readonly run: () => void;
}

export function equal(actual: unknown, expected: unknown, what: string): void {
	if (!Object.is(actual, expected)) throw new Error(`${what}: ${String(actual)} is not ${String(expected)}`);
}

export function throwsRangeError(run: () => void, what: string): void {
	try {
		run();
	} catch (error) {
		equal(error instanceof RangeError, true, `${what} throws ${String(error)}`);
		return;
	}
	throw new Error(`${what} does not throw`);
}

export function bytesOf(hex: string): Uint8Array {
	const bytes = new Uint8Array(hex.length / 2);
	for (let i = 0; i < bytes.length; i++) bytes[i] = Number.parseInt(hex.slice(2 * i, 2 * i + 2), 16);
	return bytes;
}

export function hexOf(bytes: Uint8Array, from: number, to: number): string {
	let hex = "";
	for (let i = from; i < to; i++) hex += (bytes[i] < 16 ? "0" : "") + bytes[i].toString(16);
	return hex;
}

function counting(length: number): Uint8Array {
	const bytes = new Uint8Array(length);
	for (let i = 0; i < length; i++) bytes[i] = i;
	return bytes;
}

/** RFC 3720 appendix B.4, and the check value of the CRC catalogue for "123456789". */
const CRC_VECTORS: readonly (readonly [string, number])[] = [
	["", 0],
	["00".repeat(32), 0x8a9136aa],
	["ff".repeat(32), 0x62a8ab43],
	[hexOf(counting(32), 0, 32), 0x46dd794e],
	[hexOf(counting(32).reverse(), 0, 32), 0x113fdb5c],
	["01c000000000000000000000000000001400000000000400000000140000001828000000000000000200000000000000", 0xd9963a56],
	["313233343536373839", 0xe3069283],
];

/** A digest of every outcome of a long pseudo-random run: equal on V8 and on XS. */
const DIGEST = 0x3fadc975;

function digest(): number {
	let state = 12345;
	const next = (below: number): number => {
		state = (Math.imul(state, 1103515245) + 12345) >>> 0;
		return Math.floor((state / 0x100000000) * below);
	};
	const bytes = new Uint8Array(96);
	const other = new Uint8Array(96);
	const fields = new Float64Array(12);
	const row = new DataView(fields.buffer);
	const widths = new Uint8Array(8);
	let sum = 0;
	const note = (value: number): void => {
		fields[11] = value;
		sum = crc32c(sum, new Uint8Array(fields.buffer), 88, 8);
	};
	for (let round = 0; round < 2000; round++) {
		const from = next(48);
		const to = next(48);
		const length = next(48);
		const count = next(7);
		const strings = next(3);
		for (let i = 0; i < 8; i++) {
			let power = 1;
			for (let bits = next(53); bits > 0; bits--) power *= 2;
			fields[i] = power - next(2);
			widths[i] = 1 + next(48);
		}
		note(writeIntegers(bytes, from, from + length, row, 0, count));
		note(writeArray(other, to, to + length, row, 0, count, strings, next(30)));
		copy(bytes, to, next(2) === 0 ? bytes : other, from, length);
		bytes[next(96)] = next(256);
		note(compare(bytes, from, length, other, to, next(48)));
		note(readIntegers(bytes, to, to + length, row, 0, count));
		note(readArray(other, to, to + length, row, 0, count, strings, widths, 0));
		if (next(4) === 0) fill(bytes, from, length, next(256));
		note(isFilled(bytes, from, length, bytes[from]) ? 1 : 0);
		note(crc32c(next(0x100000000), bytes, from, length));
		note(crc32c(0, other, 0, 96));
	}
	return sum;
}

function copies(): void {
	const bytes = counting(16);
	copy(bytes, 4, bytes, 0, 8);
	equal(hexOf(bytes, 0, 16), "000102030001020304050607" + "0c0d0e0f", "copy upwards over itself");
	const back = counting(16);
	copy(back, 0, back, 4, 8);
	equal(hexOf(back, 0, 16), "0405060708090a0b08090a0b0c0d0e0f", "copy downwards over itself");
	const shared = counting(16);
	copy(new Uint8Array(shared.buffer, 2, 10), 0, new Uint8Array(shared.buffer, 0, 10), 0, 10);
	equal(hexOf(shared, 0, 16), "000100010203040506070809" + "0c0d0e0f", "copy between two views of one buffer");
	for (let length = 0; length <= 68; length++) {
		for (let to = 0; to <= 10; to++) {
			const [found, expected] = [counting(80), counting(80)];
			copy(found, to, new Uint8Array(found.buffer, 5), 0, length);
			expected.copyWithin(to, 5, 5 + length);
			equal(hexOf(found, 0, 80), hexOf(expected, 0, 80), `copy of ${length} bytes from 5 to ${to}`);
		}
	}
	const target = new Uint8Array(100);
	copy(target, 50, counting(50), 0, 50);
	equal(hexOf(target, 48, 54), "000000010203", "copy of a long range");
	copy(target, 100, counting(4), 4, 0);
	throwsRangeError(() => copy(target, 98, counting(4), 0, 3), "a copy past the end of the target");
	throwsRangeError(() => copy(target, 0, counting(4), 2, 3), "a copy from past the end of the source");
	throwsRangeError(() => copy(target, -1, counting(4), 0, 1), "a copy to before the start of the target");
	throwsRangeError(() => copy(target, 0, counting(4), 0, -1), "a copy of negative length");
	throwsRangeError(() => copy(target, Number.NaN, counting(4), 0, 1), "a copy to NaN");
	throwsRangeError(() => copy(target, 0x100000000, counting(4), 0, 1), "a copy to an offset above 32 bits");
}

function fillsAndCompares(): void {
	const bytes = new Uint8Array(20);
	fill(bytes, 3, 15, 0xff);
	equal(hexOf(bytes, 0, 20), `000000${"ff".repeat(15)}0000`, "fill");
	equal(isFilled(bytes, 3, 15, 0xff), true, "isFilled");
	equal(isFilled(bytes, 2, 15, 0xff), false, "isFilled with another first byte");
	equal(isFilled(bytes, 3, 16, 0xff), false, "isFilled with another last byte");
	equal(isFilled(bytes, 9, 0, 7), true, "isFilled of an empty range");
	throwsRangeError(() => isFilled(bytes, 19, 2, 0), "isFilled past the end");
	throwsRangeError(() => fill(bytes, 19, 2, 0), "fill past the end");
	for (const wrong of [-1, 256, Number.NaN]) {
		throwsRangeError(() => fill(bytes, 0, 1, wrong), `fill with ${wrong}`);
		throwsRangeError(() => isFilled(bytes, 0, 1, wrong), `isFilled with ${wrong}`);
	}
	const mixed = bytesOf("0001617f80");
	equal(asciiOf(mixed, 1, 3), "\x01a\x7f", "asciiOf");
	equal(asciiOf(mixed, 5, 0), "", "asciiOf an empty range");
	equal(asciiOf(mixed, 0, 4), undefined, "asciiOf a zero byte");
	equal(asciiOf(mixed, 1, 4), undefined, "asciiOf a byte above 127");
	throwsRangeError(() => asciiOf(mixed, 4, 2), "asciiOf past the end");
	const a = bytesOf("616263");
	const b = bytesOf("61626364");
	const c = bytesOf("6162ff");
	equal(compare(a, 0, 3, b, 0, 4), -1, "a prefix sorts first");
	equal(compare(b, 0, 4, a, 0, 3), 1, "the longer one sorts after its prefix");
	equal(compare(a, 0, 3, b, 0, 3), 0, "equal parts");
	equal(compare(c, 0, 3, b, 0, 4), 1, "bytes are unsigned");
	equal(compare(a, 3, 0, b, 0, 0), 0, "two empty ranges are equal");
	equal(compare(a, 3, 0, b, 0, 1), -1, "an empty range sorts first");
	for (let at = 0; at < 11; at++) {
		const larger = counting(12);
		larger[at]++;
		larger[at + 1]--;
		equal(compare(counting(12), 0, 12, larger, 0, 12), -1, `the first difference decides, at ${at}`);
	}
	throwsRangeError(() => compare(a, 1, 3, b, 0, 1), "compare past the end");
}

function crcs(): void {
	for (const [hex, crc] of CRC_VECTORS) {
		const bytes = bytesOf(hex);
		equal(crc32c(0, bytes, 0, bytes.length), crc, `crc32c of ${hex}`);
		const half = Math.floor(bytes.length / 2);
		const first = crc32c(0, bytes, 0, half);
		equal(crc32c(first, bytes, half, bytes.length - half), crc, `crc32c of ${hex} in pieces`);
		const sealed = new Uint8Array(bytes.length + 6);
		copy(sealed, 1, bytes, 0, bytes.length);
		appendCrc32c(77, sealed, 1, bytes.length);
		equal(crc32c(77, sealed, 1, bytes.length + 4), CRC32C_RESIDUE, `residue of ${hex}`);
		equal(sealed[0] + sealed[sealed.length - 1], 0, "bytes around the CRC");
	}
	throwsRangeError(() => crc32c(0, new Uint8Array(4), 1, 4), "a CRC past the end");
	throwsRangeError(() => appendCrc32c(0, new Uint8Array(7), 0, 4), "a CRC without room");
}

/** FNV-1a and fmix32 by hand; the two halves of the seed come first. */
const HASH_VECTORS: readonly (readonly [number, string, number])[] = [
	[0, "", 0x18b6b1bd],
	[0x100000001, "616263", 0x51e78b59],
	[Number.MAX_SAFE_INTEGER, "ff0080", 0x7eb7663c],
];

function hashes(): void {
	for (const [seed, hex, expected] of HASH_VECTORS) {
		const bytes = bytesOf(`ee${hex}ee`);
		equal(hash(seed, bytes, 1, hex.length / 2), expected, `hash of ${hex} with ${seed}`);
	}
	const bytes = counting(40);
	let sum = 0;
	for (let length = 0; length <= 40; length++) {
		const seed = (length * 0x123456789a) % 0x1000000000000;
		sum = (sum * 31 + hash(seed, bytes, 40 - length, length)) % 0x100000000;
	}
	equal(sum, 0xba8f50a3, "the hash of many hashes");
	throwsRangeError(() => hash(0, bytes, 1, 40), "a hash past the end");
	throwsRangeError(() => hash(-1, bytes, 0, 1), "a negative seed");
	throwsRangeError(() => hash(0.5, bytes, 0, 1), "a fractional seed");
	throwsRangeError(() => hash(2 ** 53, bytes, 0, 1), "a seed above 2^53-1");
}

export const BYTES_CASES: readonly Case[] = [
	{ name: "copies, overlapping or not, only inside the arrays", run: copies },
	{ name: "fills, compares and recognizes filled ranges", run: fillsAndCompares },
	{ name: "computes CRC-32C as RFC 3720 does", run: crcs },
	{ name: "makes and recognizes frames", run: frames },
	{ name: "hashes seed and bytes", run: hashes },
	{ name: "gives the same outcomes on V8 and on XS", run: () => equal(digest(), DIGEST, "digest") },
];
