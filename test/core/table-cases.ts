/** Cases for the functions of core/bytes that one table each needs, as in bytes-cases.ts. */

import { writeStringHeader } from "../../core/byte-string.ts";
import { compare, copy, exchange, findEntries, gather, isFilled, probe, search } from "../../core/bytes.ts";
import { bytesOf, type Case, equal, hexOf, throwsRangeError } from "./bytes-cases.ts";

const KEYS = 40;
const KEY_BYTES = 60;

/** Pairs of a key and an empty value, at the end of each other; numbers count down, so they differ from the places. */
class Index {
	readonly pairs = new Uint8Array(KEYS * (KEY_BYTES + 3));
	readonly order = new DataView(new ArrayBuffer(2 * KEYS));
	readonly starts: DataView;
	private readonly width: number;
	private end = 0;
	count = 0;

	constructor(width: number) {
		this.width = width;
		this.starts = new DataView(new ArrayBuffer(width * KEYS));
	}

	find(key: Uint8Array, from = 0, length = key.length): number {
		return search(this.order, this.count, this.starts, this.pairs, key, from, length);
	}

	/** Adds a key above all others. */
	add(key: Uint8Array): void {
		const number = KEYS - 1 - this.count;
		if (this.width === 2) this.starts.setUint16(2 * number, this.end, true);
		else this.starts.setUint32(4 * number, this.end, true);
		this.order.setUint16(2 * this.count, number, true);
		this.count++;
		const at = writeStringHeader(this.pairs, this.end, this.pairs.length, key.length);
		copy(this.pairs, at, key, 0, key.length);
		this.pairs[at + key.length] = 0x40;
		this.end = at + key.length + 1;
	}
}

/** @returns a key that is above all keys of lower numbers; some are the start of the next one */
function keyOf(number: number): Uint8Array {
	const key = new Uint8Array(number % 3 === 0 ? 2 : number % 3 === 1 ? 3 : KEY_BYTES);
	key[1] = Math.floor(number / 3);
	if (number % 3 === 1) key[2] = 1;
	if (number % 3 === 2) key.fill(0xff, 2);
	return key;
}

function searches(): void {
	for (const width of [2, 4]) {
		const index = new Index(width);
		equal(index.find(keyOf(0)), -1, "a key in an empty index");
		for (let number = 1; number < 2 * KEYS; number += 2) index.add(keyOf(number));
		for (let number = 0; number < 2 * KEYS; number++) {
			const place = Math.floor(number / 2);
			equal(
				index.find(keyOf(number)),
				number % 2 === 1 ? place : -1 - place,
				`key ${number}, starts of ${width} bytes`,
			);
		}
		equal(index.find(new Uint8Array(300).fill(0xff)), -1 - KEYS, "a key above all others, longer than any");
		equal(index.find(new Uint8Array(0)), -1, "the empty key");
		const inside = new Uint8Array([9, 9, ...keyOf(7), 9]);
		equal(index.find(inside, 2, keyOf(7).length), 3, "a key in the middle of other bytes");
		equal(compare(keyOf(6), 0, 2, keyOf(7), 0, 3), -1, "the order of the keys");
		index.count = 2;
		equal(index.find(keyOf(7)), -3, "a key outside the part in use");
		index.count = KEYS + 1;
		throwsRangeError(() => index.find(new Uint8Array(300).fill(0xff)), "a part larger than the index");
		index.count = 1;
		throwsRangeError(() => index.find(inside, 2, inside.length - 1), "a key past the end of its bytes");
		index.order.setUint16(0, KEYS, true);
		throwsRangeError(() => index.find(keyOf(7)), "a number that no pair has");
		index.order.setUint16(0, 1, true);
		index.starts.setUint16(width, index.pairs.length, true);
		throwsRangeError(() => index.find(keyOf(7)), "a pair outside the bytes");
		index.starts.setUint16(width, index.pairs.length - 1, true);
		index.pairs[index.pairs.length - 1] = 0x42;
		throwsRangeError(() => index.find(keyOf(7)), "a pair past the end of the bytes");
	}
}

function exchanges(): void {
	const target = new Uint8Array([0, 1, 2, 3, 4, 5, 6, 7]);
	exchange(target, 0, 5, new Uint8Array([9, 8, 7, 6]), 1, 3);
	equal(target.join(), "5,6,7,3,4,8,7,6", "the old bytes at 0, the new ones at 5");
	exchange(target, 1, 0, target, 4, 2);
	equal(target.join(), "4,8,6,3,4,8,7,6", "ranges that overlap");
	exchange(target, 8, 0, target, 8, 0);
	throwsRangeError(() => exchange(target, 6, 0, new Uint8Array(3), 0, 3), "keeping past the end");
	throwsRangeError(() => exchange(target, 0, 6, new Uint8Array(3), 0, 3), "replacing past the end");
	throwsRangeError(() => exchange(target, 0, 3, new Uint8Array(3), 1, 3), "new bytes past the end");
	throwsRangeError(() => exchange(target, -1, 3, new Uint8Array(3), 0, 3), "a negative offset");
	equal(target.join(), "4,8,6,3,4,8,7,6", "what a refused exchange left");
}

function gathers(): void {
	for (const width of [2, 4]) {
		const bytes = new Uint8Array([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
		const starts = new DataView(new ArrayBuffer(5 * width));
		const lengths = new DataView(new ArrayBuffer(10));
		const startAt = (place: number): number =>
			width === 2 ? starts.getUint16(2 * place, true) : starts.getUint32(4 * place, true);
		equal(gather(bytes, starts, lengths), 0, "no pieces");
		for (const [place, start, length] of [
			[0, 7, 3],
			[1, 1, 2],
			[2, 5, 0],
			[4, 4, 2],
		]) {
			starts.setUint16(width * place, start, true);
			lengths.setUint16(2 * place, length, true);
		}
		equal(gather(bytes, starts, lengths), 7, "the end of three pieces");
		equal(bytes.join(), "1,2,4,5,7,8,9,7,8,9", "the pieces in their order");
		equal([0, 1, 2, 3, 4].map(startAt).join(), "4,0,5,0,2", "where they begin");
		equal(gather(bytes, starts, lengths), 7, "pieces that are together already");
		equal(bytes.join(), "1,2,4,5,7,8,9,7,8,9", "bytes that do not move");
		lengths.setUint16(0, 7, true);
		throwsRangeError(() => gather(bytes, starts, lengths), "a piece past the end of the bytes");
		throwsRangeError(() => gather(bytes, new DataView(new ArrayBuffer(8)), lengths), "too few starts");
	}
}

function gathersMany(): void {
	const count = 300;
	const bytes = new Uint8Array(4 * count);
	const starts = new Uint16Array(count);
	const lengths = new Uint16Array(count).fill(3);
	// 7 and 300 have no common divisor, so each piece has a place of its own.
	for (let piece = 0; piece < count; piece++) {
		starts[piece] = 4 * ((piece * 7) % count);
		bytes.fill(piece & 0xff, starts[piece], starts[piece] + 3);
	}
	equal(gather(bytes, new DataView(starts.buffer), new DataView(lengths.buffer)), 3 * count, "the end of 300 pieces");
	for (let piece = 0; piece < count; piece++) {
		equal(starts[piece], 3 * ((piece * 7) % count), `the start of piece ${piece}`);
		equal(isFilled(bytes, starts[piece], 3, piece & 0xff), true, `the bytes of piece ${piece}`);
	}
}

/** Entries of the term 0xfedcba98 with payloads of 2, 0 and 1 bytes, then the first bytes of a fourth. */
const ENTRIES = ["0100020098badcfeaabb", "0000000098badcfe", "0100010098badcfecc", "01000000"];

function entries(): void {
	const term = 0xfedcba98;
	const bytes = bytesOf(`ee${ENTRIES.join("")}`);
	const starts = new Uint16Array(6);
	const row = new DataView(starts.buffer);
	const find = (offset: number, limit: number, most: number, shift = 0, longest = 9, of = term): number => {
		starts.fill(7);
		return findEntries(bytes, offset, limit, of, longest, row, 1, most, shift);
	};
	equal(find(1, bytes.length, 5), 3 * 0x10000 + 28, "three whole entries");
	equal(starts.join(), "7,1,11,19,7,7", "where they begin");
	equal(find(1, bytes.length, 5, 1000), 3 * 0x10000 + 28, "with a shift");
	equal(starts.join(), "7,1001,1011,1019,7,7", "where they begin elsewhere");
	equal(find(11, bytes.length, 5, -11), 2 * 0x10000 + 28, "the last two, with a negative shift");
	equal(starts.join(), "7,0,8,7,7,7", "where they begin before");
	equal(find(1, bytes.length, 2), 2 * 0x10000 + 19, "at most two");
	equal(find(1, 27, 5), 2 * 0x10000 + 19, "none that passes the limit");
	equal(find(1, 8, 5), 0, "no whole header");
	equal(find(1, 1, 5), 0, "no bytes");
	equal(find(1, bytes.length, 0), 0, "no room");
	equal(find(1, bytes.length, 5, 0, 1), 0, "a payload that is too long");
	equal(find(1, bytes.length, 5, 0, 9, term - 1), 0, "another term");
	bytes[19] = 2;
	equal(find(1, bytes.length, 5), 2 * 0x10000 + 19, "up to a configuration");
	throwsRangeError(() => find(1, bytes.length + 1, 5), "a limit past the end of the bytes");
	throwsRangeError(() => find(1, 0, 5), "a limit before the offset");
	throwsRangeError(() => find(1, bytes.length, 6), "starts outside their array");
	const long = new Uint8Array(0x10000);
	throwsRangeError(() => findEntries(long, 0, long.length, 0, 9, row, 0, 1, 0), "a limit that needs 17 bits");
}

function probes(): void {
	const bytes = new Uint8Array(9);
	equal(probe(bytes, 1, 60, 0x7fffffff, 6, false), false, "an empty filter");
	equal(probe(bytes, 1, 60, 0x7fffffff, 6, true), true, "setting");
	equal(probe(bytes, 1, 60, 12345, 3, true), true, "setting fewer bits");
	equal(hexOf(bytes, 0, 9), "002400001823000400", "the bits that tables on flash have");
	equal(probe(bytes, 1, 60, 0x7fffffff, 6, false), true, "a key that was set");
	equal(probe(bytes, 1, 60, 12345, 6, false), false, "a key with a bit that is missing");
	equal(hexOf(bytes, 0, 9), "002400001823000400", "looking changes nothing");
	throwsRangeError(() => probe(bytes, 2, 60, 1, 6, false), "a filter past the end of the bytes");
	throwsRangeError(() => probe(bytes, 0, 0, 1, 6, false), "no bits");
	throwsRangeError(() => probe(bytes, 0, 8, 2 ** 31, 6, false), "a hash of 32 bits");
}

export const TABLE_CASES: readonly Case[] = [
	{ name: "finds a key in a sorted index of pairs", run: searches },
	{ name: "replaces bytes and keeps the old ones", run: exchanges },
	{ name: "moves pieces together", run: gathers },
	{ name: "moves many pieces together", run: gathersMany },
	{ name: "finds entries that stand one after the other", run: entries },
	{ name: "sets and finds the bits of a key in a filter", run: probes },
];
