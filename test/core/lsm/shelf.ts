/** A tree on a flash in memory, with a Map as its naive twin. */
import assert from "node:assert/strict";
import { type Limits, PROFILE_S } from "../../../core/limits.ts";
import { type Cursor, RECORD_HEAD_BYTES_MAX } from "../../../core/lsm/cursor.ts";
import { PRESENT } from "../../../core/lsm/runs.ts";
import { Tree } from "../../../core/lsm/tree.ts";
import { SimulatedFlash } from "../../../sim/flash/simulated-flash.ts";

export const SECTOR_BYTES = 1024;
export const LIMITS: Limits = Object.freeze({
	...PROFILE_S,
	valueBytes: 300,
	commandKeys: 32,
	treeSectors: 160,
	memtableBytes: 600,
});

function stringOf(text: string): number[] {
	const { length } = text;
	const head = length < 24 ? [0x40 + length] : length < 256 ? [0x58, length] : [0x59, length >> 8, length & 0xff];
	return [...head, ...Buffer.from(text, "latin1")];
}

function pairOf({ bytes, end, key, keyLength }: Cursor): [string, string] {
	const value = key + keyLength;
	const text = (from: number, to: number) => Buffer.from(bytes.subarray(from, to)).toString("latin1");
	return [text(key, value), text(value + (bytes[value] < 0x58 ? 1 : bytes[value] - 0x56), end)];
}

export class Shelf {
	readonly flash: SimulatedFlash;
	readonly tree: Tree;
	readonly twin = new Map<string, string>();
	private readonly sizes = new Map<string, number>();

	constructor(limits = LIMITS, flash = new SimulatedFlash((limits.treeSectors ?? 0) * SECTOR_BYTES, SECTOR_BYTES)) {
		this.flash = flash;
		this.tree = new Tree(flash, 0, limits, 7, 3);
	}

	/** @returns what `Tree.admits` says about a record */
	admits(key: string, value: string | null): boolean {
		return this.tree.admits(1, RECORD_HEAD_BYTES_MAX + key.length + (value?.length ?? 0) + 5);
	}

	/** @param value null deletes the key */
	put(key: string, value: string | null): void {
		const { sizes, tree, twin } = this;
		const pair = new Uint8Array([...stringOf(key), ...stringOf(value ?? "")]);
		const numbers = new Float64Array(value === null ? [0, 0, 0, 0] : [1, 1, 1, 0]);
		const bytes = tree.put(new DataView(numbers.buffer), pair, 0, key.length, pair.length);
		tree.liveBytes += (value === null ? 0 : bytes) - (sizes.get(key) ?? 0);
		sizes.set(key, value === null ? 0 : bytes);
		if (value === null) twin.delete(key);
		else twin.set(key, value);
	}

	/** Lets the tree do all that is due. */
	settle(): void {
		for (let steps = 0; this.tree.step(true); steps++) assert.ok(steps < 10_000, "the tree's steps do not end");
	}

	get(key: string): string | undefined {
		const cursor = this.tree.get(Buffer.from(key, "latin1"), 0, key.length);
		return cursor === null ? undefined : pairOf(cursor)[1];
	}

	/** @returns the live pairs of a stack from a key on, `most` at most */
	scan(from = "", stack = PRESENT, most = Infinity): [string, string][] {
		const { tree } = this;
		const pairs: [string, string][] = [];
		let isMore = tree.seek(stack, Buffer.from(from, "latin1"), 0, from.length);
		for (; isMore && pairs.length < most; isMore = tree.merge.next())
			if (!tree.merge.top.isTombstone) pairs.push(pairOf(tree.merge.top));
		return pairs;
	}

	/** @returns the twin's pairs from a key on */
	expected(from = ""): [string, string][] {
		return [...this.twin].filter(([key]) => key >= from).sort(([one], [other]) => (one < other ? -1 : 1));
	}
}
