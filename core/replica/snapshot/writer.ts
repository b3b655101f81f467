/** Writes a snapshot (head.ts): the head, and then the items of the state machine. */
import { assert } from "../../assert.ts";
import { copy, crc32c, writeArray } from "../../bytes.ts";
import { type Limits, limitsFingerprint } from "../../limits.ts";
import { STATE_INTEGERS, type StateMachine } from "../../state-machine.ts";
import {
	CONFIGURATION_BYTES_MAX,
	HEADER_BYTES_MAX,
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
import { KIND_BYTES, writeKind } from "./kind.ts";

/**
 * Writes the snapshot of a state machine, slice by slice. No entry may be applied between `begin` and the first slice.
 * From then until the last slice, an entry may be applied only if the state machine admits it.
 */
export class SnapshotWriter {
	/** CRC-32C of the bytes written so far; of the whole stream once `done`. */
	hash = 0;
	/** Bytes written so far. */
	position = 0;
	/** True once the whole stream was written. */
	done = true;
	/** Fingerprint of the configuration that the cluster began with. Set it before `begin`. */
	first = 0;
	private readonly machine: StateMachine;
	private readonly limits: number;
	private configuration: Uint8Array = new Uint8Array(0);
	private configurationOffset = 0;
	private configurationLength = 0;
	private index = 0;
	private readonly numbers = new Float64Array(HEADER_INTEGERS);
	private readonly row = new DataView(this.numbers.buffer);
	private readonly state = this.numbers.subarray(HEADER_STATE, HEADER_STATE + STATE_INTEGERS);
	private readonly isWitness: boolean;
	/** False at a witness, and before the first command: then the snapshot is only a head. */
	private hasState = false;

	/** @param isWitness true for a witness: its state machine is empty, and the snapshot holds no state */
	constructor(machine: StateMachine, limits: Limits, isWitness = false) {
		this.machine = machine;
		this.limits = limitsFingerprint(limits);
		this.isWitness = isWitness;
	}

	/** @returns an upper bound for the bytes of a snapshot of the present state */
	bytesMax(): number {
		return HEADER_BYTES_MAX + (this.isWitness ? 0 : this.machine.stateBytesMax());
	}

	/**
	 * Begins a snapshot of the present state.
	 * @param term of the entry applied last
	 * @param configuration the bytes of the configuration in force at that index; they must not change before the first slice
	 */
	begin(term: number, configuration: Uint8Array, offset: number, length: number): void {
		assert(length <= CONFIGURATION_BYTES_MAX, "the configuration is larger than a snapshot carries");
		const { machine, numbers } = this;
		this.configuration = configuration;
		this.configurationOffset = offset;
		this.configurationLength = length;
		this.index = machine.appliedIndex;
		this.hasState = !this.isWitness && this.index > 0;
		numbers.fill(0);
		numbers[0] = this.isWitness
			? SNAPSHOT_WITHHELD
			: versionOf(this.hasState ? machine.kind : 0, configuration, offset);
		numbers[HEADER_INDEX] = this.index;
		numbers[HEADER_TERM] = term;
		numbers[HEADER_LIMITS] = this.limits;
		numbers[HEADER_FIRST] = this.first;
		if (this.hasState) machine.beginWriting(this.state);
		this.done = false;
		this.hash = 0;
		this.position = 0;
	}

	/**
	 * Writes as many whole items as fit into `target[offset, limit)`.
	 * @returns bytes written, 0 only when `done`
	 */
	next(target: Uint8Array, offset: number, limit: number): number {
		if (this.done) return 0;
		const { hasState, machine } = this;
		const isPatient = machine.admits !== undefined || machine.appliedIndex === this.index;
		assert(isPatient, "a state machine without `admits` has applied an entry during its snapshot");
		let at = this.position === 0 ? this.writeHead(target, offset, limit) : offset;
		if (hasState && !machine.isWritten) at = machine.writeItems(target, at, limit);
		assert(at > offset, "a slice is too small for an item");
		this.done = !hasState || machine.isWritten;
		this.hash = crc32c(this.hash, target, offset, at - offset);
		this.position += at - offset;
		return at - offset;
	}

	/** @returns the offset after the head */
	private writeHead(target: Uint8Array, offset: number, limit: number): number {
		const { configurationLength } = this;
		const at = writeArray(target, offset, limit, this.row, 0, HEADER_INTEGERS, 1, configurationLength);
		assert(at > 0, "a slice is too small for an item");
		copy(target, at, this.configuration, this.configurationOffset, configurationLength);
		const end = at + configurationLength;
		if (this.numbers[0] !== SNAPSHOT_WITH_KIND) return end;
		assert(end + KIND_BYTES <= limit, "a slice is too small for an item");
		return writeKind(target, end, this.machine.kind);
	}
}
