/**
 * The logs of a cluster's leaders, one leader after the other, under Raft's one promise: each later leader has every
 * committed entry (figure 3). Other entries may be lost with a leader. A naive twin of the state machine computes the
 * state after each committed index.
 */
import type { Configuration } from "../../../core/configuration.ts";
import { ENTRY_HEADER_BYTES, entryLength, entryTerm, entryType } from "../../../core/entry.ts";
import type { Limits } from "../../../core/limits.ts";
import { firstFingerprint } from "../../../core/replica/format.ts";
import { CONFIGURATION_BYTES_MAX } from "../../../core/replica/snapshot/head.ts";
import { SnapshotWriter } from "../../../core/replica/snapshot/writer.ts";
import { Store } from "../../../core/store/store.ts";
import { ConfigurationCodec } from "../../../core/wire/configuration.ts";
import type { Random } from "../../../sim/random.ts";
import { noOp, put, register } from "./lone-follower.ts";

export interface Snapshot {
	/** Index, term, size and hash, as in a SNAPSHOT_REQUEST. */
	readonly name: readonly number[];
	readonly bytes: Uint8Array;
}

/** Index of the entry that registers the one session. */
const SESSION = 2;

export class History {
	term = 0;
	/** The leader's log: the entry at index i is at i - 1. */
	entries: Uint8Array[] = [];
	commitIndex = 0;
	/** By committed index, from 0: the hash of the state. */
	readonly hashes: number[];
	readonly snapshots: Snapshot[] = [];
	private readonly store: Store;
	private readonly limits: Limits;
	private readonly configuration: Configuration;
	private readonly random: Random;
	private readonly valueBytes: number;
	private sequence = 0;

	/** @param valueBytes maximum size of a value */
	constructor(limits: Limits, configuration: Configuration, random: Random, valueBytes: number) {
		this.store = new Store(limits);
		this.limits = limits;
		this.hashes = [this.store.stateHash()];
		this.configuration = configuration;
		this.random = random;
		this.valueBytes = valueBytes;
		this.elect(0, 1);
		this.grow(2);
	}

	get lastIndex(): number {
		return this.entries.length;
	}

	termAt(index: number): number {
		return index === 0 ? 0 : entryTerm(this.entries[index - 1], 0);
	}

	/** Starts the next leader's term. Its log is the old one up to `kept`, which is not below the commit index. */
	elect(kept: number, term: number): void {
		this.entries = this.entries.slice(0, kept);
		this.term = term;
		this.entries.push(noOp(term));
	}

	/** The leader appends this many commands. */
	grow(count: number): void {
		for (let i = 0; i < count; i++) {
			if (this.lastIndex < SESSION) this.entries.push(register(this.term));
			else {
				const value = "v".repeat(this.random.below(this.valueBytes));
				this.entries.push(put(this.term, SESSION, ++this.sequence, `key${this.random.below(20)}`, value));
			}
		}
	}

	commitTo(index: number): void {
		while (this.commitIndex < index) {
			const bytes = this.entries[this.commitIndex++];
			this.store.apply(this.commitIndex, entryType(bytes, 0), bytes, ENTRY_HEADER_BYTES, entryLength(bytes, 0));
			this.hashes.push(this.store.stateHash());
		}
	}

	/** The leader takes a snapshot of everything that is committed. */
	takeSnapshot(): Snapshot {
		const configuration = new Uint8Array(CONFIGURATION_BYTES_MAX);
		const length = new ConfigurationCodec().write(configuration, 0, configuration.length, this.configuration);
		const writer = new SnapshotWriter(this.store, this.limits);
		writer.first = firstFingerprint(this.configuration);
		writer.begin(this.termAt(this.commitIndex), configuration, 0, length);
		const stream = new Uint8Array(64 * 1024);
		while (!writer.done) writer.next(stream, writer.position, stream.length);
		const name = [this.commitIndex, this.termAt(this.commitIndex), writer.position, writer.hash];
		const snapshot = { name, bytes: stream.slice(0, writer.position) };
		this.snapshots.push(snapshot);
		return snapshot;
	}
}
