/**
 * A page of a RANGE: the byte string of its response. It is a CBOR sequence (RFC 8742) of six items
 * a pair, in ascending order of keys, in deterministic form, as `View.range` writes it:
 *
 *   create revision u48, modification revision u48, version u32, lease u48, key, value
 */
import { NOT_CANONICAL, readIntegers } from "../bytes.ts";

const COLUMNS = 4;
const REVISION_MAX = 0xffffffffffff;
const VERSION_MAX = 0xffffffff;
/** The most bytes of a pair besides key and value: three u48, one u32, two string heads. */
export const PAIR_OVERHEAD_BYTES = 9 + 9 + 5 + 9 + 3 + 3;

/** The page has no further pair. */
export const PAGE_END = 0;
/** A pair was read. */
export const PAGE_PAIR = 1;
/** The rest of the page is not a pair in deterministic CBOR. Pairs read before are valid. */
export const PAGE_BROKEN = -1;

/** Reads a page pair by pair, in place. */
export class PageReader {
	createRevision = 0;
	modRevision = 0;
	version = 0;
	/** Id of the key's lease, 0 for none. */
	lease = 0;
	/** Offsets of key and value, in the bytes given to `next`. */
	keyOffset = 0;
	keyLength = 0;
	valueOffset = 0;
	valueLength = 0;
	/** The rest of the page. */
	protected at = 0;
	protected end = 0;
	protected readonly fields = new Float64Array(COLUMNS);
	protected readonly row = new DataView(this.fields.buffer);
	/** Bytes of the string that `string` found last. */
	protected length = 0;

	begin(offset: number, length: number): void {
		this.at = offset;
		this.end = offset + length;
	}

	/** @returns PAGE_PAIR with the fields set, PAGE_END or PAGE_BROKEN */
	next(bytes: Uint8Array): number {
		if (this.at === this.end) return PAGE_END;
		let at = this.numbers(bytes, this.at);
		if (at === NOT_CANONICAL) return PAGE_BROKEN;
		this.createRevision = this.fields[0];
		this.modRevision = this.fields[1];
		this.version = this.fields[2];
		this.lease = this.fields[3];
		at = this.string(bytes, at);
		if (at === NOT_CANONICAL) return PAGE_BROKEN;
		this.keyOffset = at;
		this.keyLength = this.length;
		at = this.string(bytes, at + this.length);
		if (at === NOT_CANONICAL) return PAGE_BROKEN;
		this.valueOffset = at;
		this.valueLength = this.length;
		this.at = at + this.length;
		return PAGE_PAIR;
	}

	/** Reads the numbers of a key into `fields`. @returns the offset after them, or NOT_CANONICAL */
	protected numbers(bytes: Uint8Array, offset: number): number {
		const { fields } = this;
		const at = readIntegers(bytes, offset, this.end, this.row, 0, COLUMNS);
		const isInRange =
			fields[0] <= REVISION_MAX && fields[1] <= REVISION_MAX && fields[2] <= VERSION_MAX && fields[3] <= REVISION_MAX;
		return isInRange ? at : NOT_CANONICAL;
	}

	/** Reads a byte string's head and sets `length`. @returns the offset of the string's first byte, or NOT_CANONICAL */
	protected string(bytes: Uint8Array, offset: number): number {
		const first = offset < this.end ? bytes[offset] : 0;
		let at = offset + 1;
		if (first >= 0x40 && first < 0x58) this.length = first - 0x40;
		else if (first === 0x58 && at + 1 <= this.end && bytes[at] >= 24) this.length = bytes[at++];
		else if (first === 0x59 && at + 2 <= this.end && bytes[at] > 0) {
			this.length = bytes[at] * 256 + bytes[at + 1];
			at += 2;
		} else return NOT_CANONICAL;
		return at + this.length > this.end ? NOT_CANONICAL : at;
	}
}
