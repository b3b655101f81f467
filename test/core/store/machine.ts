import { CLOSE, COMPARE_AND_PUT, Command, DELETE, PUT, REGISTER } from "../../../core/command.ts";
import { ENTRY_COMMAND } from "../../../core/entry.ts";
import type { Limits } from "../../../core/limits.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { openRuns } from "../../../core/lsm/manifest.ts";
import { PRESENT } from "../../../core/lsm/runs.ts";
import { Tree, treeSectorsMin } from "../../../core/lsm/tree.ts";
import { SnapshotReader } from "../../../core/replica/snapshot/reader.ts";
import { SnapshotWriter } from "../../../core/replica/snapshot/writer.ts";
import type { Reply } from "../../../core/reply.ts";
import { TreeEngine, treeEngineOf } from "../../../core/store/lsm/engine.ts";
import { Range } from "../../../core/store/range.ts";
import { Store } from "../../../core/store/store.ts";
import { MemoryFlash } from "../../../sim/flash/memory-flash.ts";

export const SMALL: Limits = Object.freeze({
	...PROFILE_S,
	keys: 12,
	keyBytes: 40,
	valueBytes: 120,
	liveBytes: 1024,
	sessions: 4,
	sessionProtection: 8,
});

const SECTOR_BYTES = 1024;

/** @returns the limits of a node that keeps its keys on flash, with a memtable that holds little more than one record */
export function onFlash(limits: Limits): Limits {
	const memtableBytes = 40 + limits.keyBytes + limits.valueBytes;
	const treeSectors = treeSectorsMin(limits, limits.liveBytes, SECTOR_BYTES);
	return { commandKeys: 1000, ...limits, memtableBytes, treeSectors };
}

/** @returns an empty store with the engine that the limits name. @param flash of a tree; by default a blank one */
export function storeOf(limits: Limits, flash?: MemoryFlash): Store {
	if (limits.treeSectors === undefined) return new Store(limits);
	const own = flash ?? new MemoryFlash(limits.treeSectors * SECTOR_BYTES, SECTOR_BYTES);
	return new Store(limits, new TreeEngine(limits, new Tree(own, 0, limits, 1, 0)));
}

export function bytesOf(text: string): Uint8Array {
	return new TextEncoder().encode(text);
}

export type Bytes = string | Uint8Array;

function toBytes(bytes: Bytes): Uint8Array {
	return typeof bytes === "string" ? bytesOf(bytes) : bytes;
}

/** The bytes of a command as a client writes them. */
export function encode(fields: Partial<Command>, key: Bytes = "", value: Bytes = ""): Uint8Array {
	const keyBytes = toBytes(key);
	const valueBytes = toBytes(value);
	const command = new Command();
	Object.assign(command, fields, { keyLength: keyBytes.length, valueLength: valueBytes.length });
	const target = new Uint8Array(keyBytes.length + valueBytes.length + 64);
	const end = command.write(target, 0, target.length, keyBytes, valueBytes);
	if (end < 0) throw new Error("the command does not fit");
	return target.slice(0, end);
}

/** The content of a reply, copied from the reused record. */
export interface Outcome {
	reason: number;
	revision: number;
	createRevision: number;
	modRevision: number;
	version: number;
	session: number;
}

function outcomeOf(reply: Reply): Outcome {
	const { reason, revision, createRevision, modRevision, version, session } = reply;
	return { reason, revision, createRevision, modRevision, version, session };
}

/**
 * Writes a page of the keys from `from` to `to` to `target`; an empty `to` means no end.
 * @returns the offset after it
 */
export function writeRange(
	store: Store,
	from: Uint8Array,
	to: Uint8Array,
	most: number,
	target: Uint8Array,
	offset: number,
	limit: number,
	revision = 0,
): number {
	const range = new Range(from);
	range.set(from, 0, from.length, 0, 0);
	range.setOpen();
	if (to.length > 0) Object.assign(range, { endBytes: to, endLength: to.length });
	return store.view.range(range, revision, most, 0, target, offset, limit);
}

/** A store that applies real entries, each with the next index. */
export class Machine {
	readonly store: Store;
	readonly limits: Limits;

	constructor(limits: Limits = SMALL, store = storeOf(limits)) {
		this.limits = limits;
		this.store = store;
	}

	/**
	 * Applies a payload from the middle of a larger buffer, and then overwrites the buffer: the store must not keep
	 * references into it.
	 */
	apply(payload: Uint8Array, type = ENTRY_COMMAND): Outcome {
		const buffer = new Uint8Array(payload.length + 20).fill(0xee);
		buffer.set(payload, 7);
		const reply = this.store.apply(this.store.appliedIndex + 1, type, buffer, 7, payload.length);
		buffer.fill(0xdd);
		return outcomeOf(reply);
	}

	register(nonceHigh: number, nonceLow: number): Outcome {
		return this.apply(encode({ operation: REGISTER, nonceHigh, nonceLow }));
	}

	put(session: number, sequence: number, key: Bytes, value: Bytes): Outcome {
		return this.apply(encode({ operation: PUT, session, sequence }, key, value));
	}

	delete(session: number, sequence: number, key: Bytes): Outcome {
		return this.apply(encode({ operation: DELETE, session, sequence }, key));
	}

	compareAndPut(session: number, sequence: number, expected: number, key: Bytes, value: Bytes): Outcome {
		return this.apply(encode({ operation: COMPARE_AND_PUT, session, sequence, number: expected }, key, value));
	}

	close(session: number, sequence: number): Outcome {
		return this.apply(encode({ operation: CLOSE, session, sequence }));
	}

	/** @returns the value as text, or undefined */
	get(key: Bytes): string | undefined {
		const bytes = toBytes(key);
		if (!this.store.view.get(bytes, 0, bytes.length, 0)) return undefined;
		const { valueOffset, valueLength } = this.store.view.found;
		return new TextDecoder().decode(this.store.keys.bytes.slice(valueOffset, valueOffset + valueLength));
	}

	/** @returns the whole snapshot, written in slices of `slice` bytes */
	snapshot(term = 3, configuration = bytesOf("configuration"), slice = 4096): Uint8Array {
		treeEngineOf(this.store)?.tree.flush();
		const writer = new SnapshotWriter(this.store, this.limits);
		writer.begin(term, configuration, 0, configuration.length);
		const buffer = new Uint8Array(slice);
		const parts: number[] = [];
		while (!writer.done) {
			const length = writer.next(buffer, 0, slice);
			for (let i = 0; i < length; i++) parts.push(buffer[i]);
		}
		return new Uint8Array(parts);
	}

	/** Verifies and loads a snapshot in windows; @returns the reader, or undefined if it is invalid */
	restore(stream: Uint8Array, window = 4096): SnapshotReader | undefined {
		const reader = new SnapshotReader(this.store, this.limits);
		return readAll(reader, stream, window, false) && readAll(reader, stream, window, true) ? reader : undefined;
	}

	/** @returns a store that starts from this one's snapshot, and from a copy of its flash if it has a tree */
	copy(): Machine {
		const { limits, store } = this;
		const stream = this.snapshot();
		const flash = (treeEngineOf(store)?.tree.tables.flash as MemoryFlash | undefined)?.copy();
		const other = new Machine(limits, storeOf(limits, flash));
		if (other.restore(stream) === undefined) throw new Error("the store refuses its own snapshot");
		const engine = treeEngineOf(other.store);
		if (engine !== null && !openRuns(engine.tree, PRESENT)) throw new Error("a run is damaged");
		return other;
	}
}

export function readAll(reader: SnapshotReader, stream: Uint8Array, window: number, load: boolean): boolean {
	reader.begin(load);
	while (!reader.done) {
		const rest = stream.length - reader.position;
		const length = Math.min(rest, window);
		// The bytes are in the middle of a buffer: an offset wrongly taken as 0 would show.
		const buffer = new Uint8Array(length + 5);
		buffer.set(stream.subarray(reader.position, reader.position + length), 5);
		if (reader.take(buffer, 5, length, length === rest) < 0) return false;
	}
	return true;
}
