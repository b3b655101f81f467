/**
 * How often each problem has occurred lately. The counts are one string, because an object would take much more RAM, and
 * a setting keeps it across restarts. Each item, as in " 3k9zq:b", has the checksum of a problem's id and its count.
 */
import { crc32c } from "../../core/bytes.ts";
import { countedBytes } from "../../core/text/problem-report.ts";

/** A count is one digit. */
const RADIX = 36;
/** Room for 64 problems. Further ones are never counted, and so pass for rare. */
const LENGTH_MAX = 64 * 8;

/** @returns how the item of a problem begins */
export function headOf(id: string): string {
	const bytes = countedBytes(id, Infinity);
	return ` ${(crc32c(0, bytes, 0, bytes.length) >>> 8).toString(RADIX)}:`;
}

export function countIn(counts: string, head: string): number {
	const { 1: after = "0" } = counts.split(head);
	return Number.parseInt(after[0], RADIX);
}

export function withCount(counts: string, head: string, count: number): string {
	const { 0: before, 1: after = "" } = counts.split(head);
	return before.length < LENGTH_MAX ? before + head + count.toString(RADIX) + after.slice(1) : counts;
}

/** @returns the counts less `amount` each, without those that are used up */
export function lowered(counts: string, amount: number): string {
	let rest = "";
	for (const item of counts.split(" ")) {
		const count = Number.parseInt(item.slice(-1), RADIX) - amount;
		if (count > 0) rest += ` ${item.slice(0, -1)}${count.toString(RADIX)}`;
	}
	return rest;
}
