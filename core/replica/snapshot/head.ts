/**
 * The snapshot: the whole logical state at one index, as a stream of bytes. All replicas write the same stream,
 * whatever their past. It is one array in deterministic CBOR, the head, and then the items of the state machine:
 *
 *   [version = 3, index, term, (six integers of the state machine), limits, first, configuration bstr]
 *   with version 4: the kind of the state machine, as a u32 in little-endian order
 *   items, as core/state-machine.ts says; those of the key-value store are in core/store/snapshot.ts
 *
 * `limits` is the fingerprint of the limits that decide the outcome of commands. `first` is the fingerprint of the
 * configuration that the cluster began with. A node that loads a snapshot must share both. A node is formatted with the
 * snapshot of the state before the first command, which has six zeros and no items for every state machine.
 *
 * A witness gets only the head, with version 0 and without the integers of the state (`Withholding`). A snapshot is
 * identified by its index, its term and its hash, which is the CRC-32C of the stream. The stream is written and read in
 * slices of whole items. Where it is cut into slices does not change its bytes.
 */
import { copy, readArray, writeArray } from "../../bytes.ts";
import { KINDS_LEVEL, levelOf } from "../../level.ts";
import { STATE_INTEGERS } from "../../state-machine.ts";
import { KIND_BYTES, readKind } from "./kind.ts";

export const SNAPSHOT_VERSION = 3;
/** The version of a stream that names its kind. It is the highest. */
export const SNAPSHOT_WITH_KIND = 4;
/** The version of a stream that holds no state, for a witness. A node that keeps the state refuses it. */
export const SNAPSHOT_WITHHELD = 0;
/** The largest configuration that a snapshot carries. */
export const CONFIGURATION_BYTES_MAX = 512;

/** Integers of the header, and their columns. Those of the state machine begin at HEADER_STATE. */
export const HEADER_INTEGERS = 11;
export const HEADER_INDEX = 1;
export const HEADER_TERM = 2;
export const HEADER_STATE = 3;
export const HEADER_LIMITS = HEADER_STATE + STATE_INTEGERS;
export const HEADER_FIRST = HEADER_LIMITS + 1;
/** The most bytes of a CBOR integer. */
const INTEGER_BYTES = 9;

/** The most bytes of the first item. Most of its integers are shorter, which leaves room for the kind. */
export const HEADER_BYTES_MAX = 1 + HEADER_INTEGERS * INTEGER_BYTES + 3 + CONFIGURATION_BYTES_MAX;
/** Bits of the header's integers. */
export const HEADER_BITS: readonly number[] = Object.freeze([8, 48, 32, 48, 48, 8, 16, 16, 16, 32, 32]);

/**
 * @param kind of the state in the stream; 0 if it has none
 * @param offset of the stream's configuration in `bytes`
 * @returns the version of a stream that is not for a witness
 */
export function versionOf(kind: number, bytes: Uint8Array, offset: number): number {
	return kind !== 0 && levelOf(bytes, offset) >= KINDS_LEVEL ? SNAPSHOT_WITH_KIND : SNAPSHOT_VERSION;
}

/** Reads the header of a stream, and nothing after it. */
export class SnapshotHead {
	/** Result of `read`: the offset of the configuration's bytes. */
	configurationOffset = 0;
	configurationLength = 0;
	/** Result of `read`: the fingerprint of the limits. */
	limits = 0;
	/** Result of `read`: the fingerprint of the cluster's first configuration; 0 for a node that waits to be added. */
	first = 0;
	/** Result of `read`: the kind that the stream names; 0 if it names none. */
	kind = 0;
	private readonly row = new DataView(new ArrayBuffer((HEADER_INTEGERS + 2) * 8));
	private readonly widths = new Uint8Array(HEADER_BITS);

	/** @returns false unless `bytes[offset, limit)` begins with a whole header of a known version */
	read(bytes: Uint8Array, offset: number, limit: number): boolean {
		const after = readArray(bytes, offset, limit, this.row, 0, HEADER_INTEGERS, 1, this.widths, 0);
		const version = this.row.getFloat64(0, true);
		const hasKind = version === SNAPSHOT_WITH_KIND;
		if (after < 0 || version > SNAPSHOT_WITH_KIND || (hasKind && after + KIND_BYTES > limit)) return false;
		this.kind = hasKind ? readKind(bytes, after) : 0;
		this.limits = this.row.getFloat64(HEADER_LIMITS * 8, true);
		this.first = this.row.getFloat64(HEADER_FIRST * 8, true);
		this.configurationOffset = this.row.getFloat64(HEADER_INTEGERS * 8, true);
		this.configurationLength = this.row.getFloat64((HEADER_INTEGERS + 1) * 8, true);
		return true;
	}
}

/** @returns true if the stream that begins in `bytes[offset, +length)` holds no state */
export function isStateWithheld(bytes: Uint8Array, offset: number, length: number): boolean {
	return length > 1 && bytes[offset + 1] === SNAPSHOT_WITHHELD;
}

/** Turns the first item of a snapshot into the stream that a witness gets. */
export class Withholding {
	private readonly row = new DataView(new ArrayBuffer((HEADER_INTEGERS + 2) * 8));
	private readonly widths = new Uint8Array(HEADER_BITS);

	/**
	 * Replaces the first item of a snapshot by the stream without state.
	 * @param bytes the first item lies in `bytes[offset, end)`; more of the snapshot may follow it
	 * @returns bytes of the stream without state; 0 if the item has rotted so that it cannot be read
	 */
	withhold(bytes: Uint8Array, offset: number, end: number): number {
		const row = this.row;
		const after = readArray(bytes, offset, end, row, 0, HEADER_INTEGERS, 1, this.widths, 0);
		if (after < 0) return 0;
		const configuration = row.getFloat64(HEADER_INTEGERS * 8, true);
		const length = row.getFloat64(HEADER_INTEGERS * 8 + 8, true);
		row.setFloat64(0, SNAPSHOT_WITHHELD, true);
		for (let integer = 0; integer < STATE_INTEGERS; integer++) row.setFloat64((HEADER_STATE + integer) * 8, 0, true);
		// No integer becomes longer, so the written bytes end before the configuration begins.
		const at = writeArray(bytes, offset, after, row, 0, HEADER_INTEGERS, 1, length);
		copy(bytes, at, bytes, configuration, length);
		return at + length - offset;
	}
}
