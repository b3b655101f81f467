/** Cases for the functions of core/bytes that write and read CBOR, as in bytes-cases.ts. */
import {
	findArray,
	NO_ROOM,
	NOT_CANONICAL,
	OUT_OF_RANGE,
	readArray,
	readIntegers,
	readRecord,
	SHAPE_BYTES,
	UNKNOWN_KIND,
	writeArray,
	writeIntegers,
} from "../../core/bytes.ts";
import { bytesOf, type Case, equal, hexOf, throwsRangeError } from "./bytes-cases.ts";

function rowOf(values: readonly number[]): DataView {
	const row = new DataView(new ArrayBuffer(values.length * 8));
	for (let i = 0; i < values.length; i++) row.setFloat64(i * 8, values[i], true);
	return row;
}

/** RFC 8949 appendix A, and the smallest and largest value of each head length. */
const INTEGER_VECTORS: readonly (readonly [number, string])[] = [
	[0, "00"],
	[1, "01"],
	[10, "0a"],
	[23, "17"],
	[24, "1818"],
	[25, "1819"],
	[100, "1864"],
	[255, "18ff"],
	[256, "190100"],
	[1000, "1903e8"],
	[65535, "19ffff"],
	[65536, "1a00010000"],
	[1000000, "1a000f4240"],
	[4294967295, "1affffffff"],
	[4294967296, "1b0000000100000000"],
	[1000000000000, "1b000000e8d4a51000"],
	[281474976710655, "1b0000ffffffffffff"],
	[9007199254740991, "1b001fffffffffffff"],
];

const NOT_INTEGERS: readonly string[] = [
	"",
	"18",
	"1817",
	"19",
	"1900",
	"1900ff",
	"1a0000ffff",
	"1a000100",
	"1b00000000ffffffff",
	"1b00000001000000",
	"1b0020000000000000",
	"1bffffffffffffffff",
	"1c",
	"1f",
	"20",
	"40",
	"80",
	"a0",
	"c000",
	"e0",
	"f4",
	"f90000",
	"ff",
];

function integers(): void {
	const fields = new Float64Array(4);
	const row = new DataView(fields.buffer);
	for (const [value, hex] of INTEGER_VECTORS) {
		const bytes = new Uint8Array(20).fill(0xee);
		const size = hex.length / 2;
		equal(writeIntegers(bytes, 3, 20, rowOf([9, value]), 1, 1), 3 + size, `bytes of ${value}`);
		equal(hexOf(bytes, 2, 4 + size), `ee${hex}ee`, `encoding of ${value}`);
		equal(readIntegers(bytes, 3, 3 + size, row, 2, 1), 3 + size, `reading ${value}`);
		equal(fields[2], value, "the value read");
		equal(writeIntegers(bytes, 3, 2 + size, rowOf([value]), 0, 1), NO_ROOM, `no room for ${value}`);
		equal(readIntegers(bytes, 3, 2 + size, row, 0, 1), NOT_CANONICAL, `${value} cut short`);
	}
	for (const hex of NOT_INTEGERS) {
		const bytes = bytesOf(hex);
		equal(readIntegers(bytes, 0, bytes.length, row, 0, 1), NOT_CANONICAL, `reading ${hex}`);
	}
	const all = new Uint8Array(200);
	const values = rowOf(INTEGER_VECTORS.map((vector) => vector[0]));
	const end = writeIntegers(all, 0, 200, values, 0, INTEGER_VECTORS.length);
	equal(hexOf(all, 0, end), INTEGER_VECTORS.map((vector) => vector[1]).join(""), "a run of integers");
	equal(writeIntegers(all, 5, 5, values, 0, 0), 5, "a run of no integers");
	for (const wrong of [-1, 0.5, 2 ** 53, Number.NaN, Number.POSITIVE_INFINITY])
		throwsRangeError(() => writeIntegers(all, 0, 200, rowOf([wrong]), 0, 1), `writing ${wrong}`);
	throwsRangeError(() => writeIntegers(all, 0, 200, rowOf([1]), 0, 2), "values past the end of the row");
	throwsRangeError(() => writeIntegers(all, 0, 201, rowOf([1]), 0, 1), "a limit past the end of the bytes");
	throwsRangeError(() => writeIntegers(all, 2, 1, rowOf([1]), 0, 1), "a limit before the offset");
	throwsRangeError(() => readIntegers(all, 0, 200, row, 3, 2), "reading past the end of the row");
}

function arrays(): void {
	const fields = new Float64Array(8);
	const row = new DataView(fields.buffer);
	const bytes = new Uint8Array(32);
	const widths = new Uint8Array([0, 8, 1]);
	const at = writeArray(bytes, 2, 32, rowOf([5, 200, 1]), 1, 2, 2, 3);
	equal(hexOf(bytes, 2, at), "8418c80143", "an array up to its first string");
	bytes.set([7, 8, 9, 0x41, 6], at);
	equal(readArray(bytes, 2, at + 5, row, 1, 2, 2, widths, 1), at + 5, "the array read");
	equal(
		fields.slice(1, 7).join(),
		`200,1,${at},3,${at + 4},1`,
		"integers, then the offsets and lengths of the strings",
	);
	equal(readArray(bytes, 2, at + 4, row, 0, 2, 2, widths, 1), NOT_CANONICAL, "an array cut short");
	equal(readArray(bytes, 2, at + 5, row, 0, 1, 3, widths, 1), NOT_CANONICAL, "an array with another number of strings");
	equal(readArray(bytes, 2, at + 5, row, 0, 2, 1, widths, 1), NOT_CANONICAL, "an array of another length");
	widths[1] = 7;
	equal(readArray(bytes, 2, at + 5, row, 0, 2, 2, widths, 1), OUT_OF_RANGE, "an integer wider than its field");
	widths[1] = 8;
	bytes[at - 2] = 2;
	equal(readArray(bytes, 2, at + 5, row, 0, 2, 2, widths, 1), OUT_OF_RANGE, "a flag that is 2");
	const wide = bytesOf("811b0000ffffffffffff");
	equal(readArray(wide, 0, 10, row, 0, 1, 0, new Uint8Array([48]), 0), 10, "48 bits");
	equal(fields[0], 281474976710655, "the largest index");
	equal(
		readArray(bytesOf("811b0001000000000000"), 0, 10, row, 0, 1, 0, new Uint8Array([48]), 0),
		OUT_OF_RANGE,
		"49 bits",
	);
	equal(
		readArray(bytesOf("811bffffffffffffffff"), 0, 10, row, 0, 1, 0, new Uint8Array([48]), 0),
		OUT_OF_RANGE,
		"64 bits",
	);
	equal(readArray(bytesOf("9f00ff"), 0, 3, row, 0, 1, 0, widths, 1), NOT_CANONICAL, "an indefinite array");
	equal(readArray(bytesOf("980100"), 0, 3, row, 0, 1, 0, widths, 1), NOT_CANONICAL, "a long head");
	equal(readArray(bytesOf("81580100"), 0, 4, row, 0, 0, 1, widths, 0), NOT_CANONICAL, "a string's long head");
	equal(readArray(bytesOf("8160"), 0, 2, row, 0, 0, 1, widths, 0), NOT_CANONICAL, "a text string");
	equal(
		readArray(bytesOf("815bffffffffffffffff"), 0, 10, row, 0, 0, 1, widths, 0),
		NOT_CANONICAL,
		"a string of 2^64-1 bytes",
	);
	equal(writeArray(bytes, 0, 4, rowOf([1]), 0, 1, 1, 1), 3, "an array that fits with its string");
	equal(writeArray(bytes, 0, 4, rowOf([1]), 0, 1, 1, 2), NO_ROOM, "a string without room");
	equal(writeArray(bytes, 0, 2, rowOf([1]), 0, 1, 0, 99), 2, "no string, no length");
	equal(writeArray(bytes, 0, 0, rowOf([1]), 0, 0, 0, 0), NO_ROOM, "no room at all");
	throwsRangeError(() => writeArray(bytes, 0, 9, rowOf([-1]), 0, 1, 0, 0), "an array with a negative number");
	throwsRangeError(() => writeArray(bytes, 0, 9, rowOf([1]), 0, 1, 23, 0), "an array with too many elements");
	throwsRangeError(() => readArray(bytes, 0, 9, row, 0, 3, 3, widths, 0), "reading past the end of the row");
	throwsRangeError(() => readArray(bytes, 0, 9, row, 0, 2, 0, widths, 2), "more widths than the array has");
	throwsRangeError(() => readArray(bytes, 0, 9, row, 0, 1, 0, widths, 0), "a width of 0");
}

function records(): void {
	const fields = new Float64Array(9);
	const row = new DataView(fields.buffer);
	const shapes = new Uint8Array(4 * SHAPE_BYTES);
	shapes.set([2, 0, 8, 16], 1 * SHAPE_BYTES);
	shapes.set([3, 2, 8, 48, 1], 3 * SHAPE_BYTES);
	const read = (hex: string): number => {
		const bytes = bytesOf(`ee${hex}ee`);
		return readRecord(bytes, 1, bytes.length - 1, row, 5, shapes);
	};
	equal(read("820119ffff"), 1, "a kind without strings");
	equal(fields[1], 65535, "its integer");
	fields[3] = 77;
	equal(read("85031b0000ffffffffffff0142aabb40"), 3, "a kind with two strings");
	equal(
		fields.join(),
		"3,281474976710655,1,77,0,14,2,17,0",
		"the integers come first, then the strings' places from the given index on",
	);
	equal(read("820119ffff00"), NOT_CANONICAL, "one byte too many");
	equal(read("820119ff"), NOT_CANONICAL, "one byte too few");
	equal(read("82011a00010000"), OUT_OF_RANGE, "too wide");
	equal(read("8301190100" + "00"), NOT_CANONICAL, "one element too many");
	equal(read("8202190100"), UNKNOWN_KIND, "a kind without a shape");
	equal(read("8204190100"), UNKNOWN_KIND, "a kind past the end of the table");
	equal(read("821801190100"), UNKNOWN_KIND, "a kind with a long head");
	equal(read("80"), NOT_CANONICAL, "an empty array");
	equal(read(""), NOT_CANONICAL, "nothing");
	equal(read("4201"), NOT_CANONICAL, "no array");
	equal(read("9f0119ffffff"), NOT_CANONICAL, "an indefinite array");
	throwsRangeError(() => readRecord(bytesOf("820100"), 0, 4, row, 5, shapes), "a record past the end of the bytes");
	throwsRangeError(() => readRecord(bytesOf("820100"), 0, 3, row, 1, shapes), "places that overlap the integers");
	throwsRangeError(() => readRecord(bytesOf("8503"), 0, 2, row, 6, shapes), "places past the end of the row");
	throwsRangeError(() => readRecord(bytesOf("820100"), 0, 3, row, 10, shapes), "places outside the row");
}

function passes(): void {
	// [1, 7, h'07'] at 1, [2, 2^32, h''] at 6, [3, h'07'] at 18, [4, 7] at 22
	const bytes = bytesOf("ee" + "8301074107" + "83021b000000010000000040" + "82034107" + "820407");
	equal(findArray(bytes, 1, 25, 1, 7), 1, "the first array");
	equal(findArray(bytes, 6, 25, 1, 7), 22, "the last array");
	equal(findArray(bytes, 1, 25, 1, 2 ** 32), 6, "a long integer");
	equal(findArray(bytes, 1, 25, 0, 3), 18, "another column");
	equal(findArray(bytes, 1, 25, 1, 1), 25, "the length of a string is no integer");
	equal(findArray(bytes, 1, 25, 1, 0), 25, "all bits count");
	equal(findArray(bytes, 6, 22, 1, 7), 22, "none before the limit");
	equal(findArray(bytes, 6, 6, 1, 7), 6, "no bytes");
	equal(findArray(bytes, 6, 21, 1, 7), 18, "a string that passes the limit");
	equal(findArray(bytes, 1, 12, 1, 9), 6, "an integer that passes the limit");
	for (const hex of ["01", "8120", "811801", "818100", "8261610000", `9818${"00".repeat(24)}`])
		equal(findArray(bytesOf(`80${hex}`), 0, 1 + hex.length / 2, 1, 7), 1, hex);
	throwsRangeError(() => findArray(bytes, 1, 26, 1, 7), "a limit past the end of the bytes");
	throwsRangeError(() => findArray(bytes, 2, 1, 1, 7), "a limit before the offset");
	throwsRangeError(() => findArray(bytes, 1, 25, 1, 0.5), "no integer");
}

export const CBOR_CASES: readonly Case[] = [
	{ name: "writes and reads integers in their shortest form only", run: integers },
	{ name: "writes and reads only arrays of the given shape", run: arrays },
	{ name: "reads a record by the shape of its kind", run: records },
	{ name: "finds the first array with an integer in a column", run: passes },
];
