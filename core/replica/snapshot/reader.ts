/** Reads a snapshot (head.ts) into a state machine. */
import { copy, crc32c, readArray } from "../../bytes.ts";
import { type Limits, limitsFingerprint } from "../../limits.ts";
import { type SlicedMachine, STATE_INTEGERS } from "../../state-machine.ts";
import {
	CONFIGURATION_BYTES_MAX,
	HEADER_BITS,
	HEADER_FIRST,
	HEADER_INDEX,
	HEADER_INTEGERS,
	HEADER_LIMITS,
	HEADER_STATE,
	HEADER_TERM,
	SNAPSHOT_WITH_KIND,
	SNAPSHOT_WITHHELD,
	versionOf,
} from "./head.ts";
import { KIND_BYTES, readKind } from "./kind.ts";

/** Returned by `SnapshotReader.take` if the stream is not a snapshot, or not one for this node. */
const SNAPSHOT_INVALID = -1;

/**
 * Reads a snapshot in slices, twice. First `begin(false)` verifies the stream without touching the state. Only if it is
 * then `done`, with the expected index and hash, `begin(true)` loads it. So a state machine never holds half of a
 * broken snapshot.
 */
export class SnapshotReader {
	/** From the head, once it was read. */
	index = 0;
	term = 0;
	/** The configuration in the first `configurationLength` bytes. */
	readonly configuration = new Uint8Array(CONFIGURATION_BYTES_MAX);
	configurationLength = 0;
	/** From the head: the fingerprint of the configuration that the cluster began with. */
	first = 0;
	/** CRC-32C of the bytes read so far; of the whole stream once `done`. */
	hash = 0;
	/** Bytes read so far, which is where the next window must begin. */
	position = 0;
	/** True once the whole stream was read. */
	done = false;

	private readonly machine: SlicedMachine;
	private readonly limits: number;
	private isLoading = false;
	private readonly numbers = new Float64Array(HEADER_INTEGERS + 2);
	private readonly row = new DataView(this.numbers.buffer);
	private readonly state = this.numbers.subarray(HEADER_STATE, HEADER_STATE + STATE_INTEGERS);
	private readonly widths = new Uint8Array(HEADER_BITS);
	private readonly isWitness: boolean;
	/** False at a witness, and before the first command: then the snapshot is only a head. */
	private hasState = false;

	/** @param isWitness true for a witness, which accepts only streams without state */
	constructor(machine: SlicedMachine, limits: Limits, isWitness = false) {
		this.machine = machine;
		this.limits = limitsFingerprint(limits);
		this.isWitness = isWitness;
	}

	/** @param load false: only verify the stream; true: clear the state machine and load the stream into it */
	begin(load: boolean): void {
		this.isLoading = load;
		this.hash = 0;
		this.position = 0;
		this.done = false;
		if (load) this.clear();
	}

	private clear(): void {
		this.machine.clear();
		this.machine.appliedIndex = 0;
	}

	/**
	 * Reads whole items from the window `bytes[offset, +length)` of the stream. The next window begins at `position`.
	 * @param last true if the stream ends with this window; any other window holds at least the next item
	 * @returns bytes read, or SNAPSHOT_INVALID; the state is then unchanged, or empty when loading
	 */
	take(bytes: Uint8Array, offset: number, length: number, last: boolean): number {
		const { machine } = this;
		const end = offset + length;
		let at = this.position === 0 ? this.readHead(bytes, offset, end) : offset;
		if (at >= 0 && this.hasState && !machine.isRead) at = machine.readItems(bytes, at, end, last);
		const isWhole = !this.hasState || machine.isRead;
		// The store stops before the end of a window when the turn's work is spent.
		if (at <= offset || (last && isWhole !== (at === end))) return this.fail();
		this.done = last && isWhole;
		this.hash = crc32c(this.hash, bytes, offset, at - offset);
		this.position += at - offset;
		if (this.done && this.isLoading) machine.appliedIndex = this.index;
		return at - offset;
	}

	private fail(): number {
		this.done = false;
		if (this.isLoading) this.clear();
		return SNAPSHOT_INVALID;
	}

	/** @returns the offset after the head, or -1 */
	private readHead(bytes: Uint8Array, at: number, end: number): number {
		const { isWitness, numbers, state } = this;
		const after = readArray(bytes, at, end, this.row, 0, HEADER_INTEGERS, 1, this.widths, 0);
		if (after < 0) return -1;
		this.index = numbers[HEADER_INDEX];
		this.term = numbers[HEADER_TERM];
		this.first = numbers[HEADER_FIRST];
		const configuration = numbers[HEADER_INTEGERS];
		this.configurationLength = numbers[HEADER_INTEGERS + 1];
		if (numbers[HEADER_LIMITS] !== this.limits || this.configurationLength > CONFIGURATION_BYTES_MAX) return -1;
		this.hasState = !isWitness && this.index > 0;
		const kind = this.hasState ? this.machine.kind : 0;
		if (numbers[0] !== (isWitness ? SNAPSHOT_WITHHELD : versionOf(kind, bytes, configuration))) return -1;
		const hasKind = numbers[0] === SNAPSHOT_WITH_KIND;
		if (hasKind && (after + KIND_BYTES > end || readKind(bytes, after) !== kind)) return -1;
		if (this.hasState) {
			if (!this.machine.beginReading(this.isLoading, state, this.index)) return -1;
		} else {
			for (let integer = 0; integer < STATE_INTEGERS; integer++) if (state[integer] !== 0) return -1;
		}
		copy(this.configuration, 0, bytes, configuration, this.configurationLength);
		if (this.isLoading) this.machine.followLevel?.(bytes, configuration, this.configurationLength);
		return hasKind ? after + KIND_BYTES : after;
	}
}
