/**
 * The encrypted sessions of this node with other members, in flat arrays by row. A session has a key for each
 * direction, and lasts until one of the two nodes restarts or the sequence numbers end.
 *
 * A head is what every sealed frame begins with. Only its sequence number changes, so the sender stores the whole head:
 *
 *   0               1       2-3            4-6     7-9       10-11    12-15
 *   version, flags  key id  cluster short  sender  receiver  session  sequence number
 *                         └──────────── 13 bytes: the nonce ───────────────────┘
 *
 * The nonce begins at byte 3. It holds both nodes and the sequence number, so no two frames of a key share it.
 */
import { copy, fill } from "../bytes.ts";
import { Columns } from "../columns.ts";
import { KEY_BYTES } from "../ports.ts";

/** Bytes of a head. The next three constants are offsets in it. */
export const HEAD_BYTES = 16;
export const NONCE_AT = 3;
const SESSION_AT = 10;
export const SEQUENCE_AT = 12;
/** Bytes of a head that are the same in all frames of a session. */
export const SESSION_HEAD_BYTES = SEQUENCE_AT;
/** A session's name, which both nodes derive with its keys. Its first two bytes are in each head. */
export const NAME_BYTES = 8;
/** Bytes of a nonce of a handshake. */
export const HANDSHAKE_NONCE_BYTES = 16;
/** Size of the replay window: a late frame is accepted if it is fewer than this many frames behind the newest. */
const WINDOW = 64;

/** Bits of `flags`. The row has a session. */
export const HAS_SESSION = 1;
/** The other node has shown that it has the session too. */
export const IS_CONFIRMED = 2;
/** This node's nonce was sent to the other node, and was not used yet. */
export const HAS_NONCE = 4;
/** The new session is wanted although the present one works. */
export const IS_RENEWING = 8;
/** No frame was sent in the session yet. */
export const IS_NEW = 16;
/**
 * A frame in the other node's name had a key that this node does not have. Anyone can send one, so this flag is only
 * for the status.
 */
export const HAS_OTHER_KEY = 32;

/** The row number that means "none". */
export const NO_ROW = -1;

/** The longest frame that is kept while its session is being opened. Every message of an election fits. */
export const KEPT_BYTES = 48;

/**
 * The offsets of the parts of a row in `table`, and its size, ROW. The parts are: the heads of outgoing and incoming
 * frames, the keys for both directions, the nonces of this node and of the other node, the session's name, and the
 * length and bytes of a short frame that waits for the session. On a board, an array for each part would take too many
 * XS heap slots.
 */
export const OUTGOING = 0;
export const INCOMING = OUTGOING + HEAD_BYTES;
export const OUTGOING_KEY = INCOMING + HEAD_BYTES;
export const INCOMING_KEY = OUTGOING_KEY + KEY_BYTES;
export const OWN_NONCE = INCOMING_KEY + KEY_BYTES;
export const OTHER_NONCE = OWN_NONCE + HANDSHAKE_NONCE_BYTES;
export const NAME = OTHER_NONCE + HANDSHAKE_NONCE_BYTES;
export const KEPT_LENGTH = NAME + NAME_BYTES;
export const KEPT = KEPT_LENGTH + 1;
export const ROW = KEPT + KEPT_BYTES;

/** Bytes of the columns for one row. */
const COLUMN_BYTES = 4 * 3 + 2 * 1 + 1 * 2;
/** Rows by the lower bits of the node's id: a hint where to look first. */
const HINTS = 16;
export const HINT_MASK = HINTS - 1;

export class Sessions {
	readonly count: number;
	/** The parts of all rows; see ROW. */
	readonly table: Uint8Array;
	readonly ids: Uint8Array;
	readonly incarnations: Uint16Array;
	readonly flags: Uint8Array;
	/** By row: the highest sequence number received. */
	readonly highest: Uint32Array;
	/** By row: the newer half of the replay window. Bit n is set if frame `highest - n` was received. */
	readonly recent: Int32Array;
	/** By row: the older half of the replay window. Bit n is set if frame `highest - 32 - n` was received. */
	readonly earlier: Int32Array;
	/** By the lower bits of an id: the row where a node was found last. Look there before you call `find` or `take`. */
	readonly hints = new Uint8Array(HINTS);
	private next = 0;

	/**
	 * Allocates the table.
	 * @param count the maximum number of other nodes
	 */
	constructor(count: number) {
		this.count = count;
		const columns = new Columns(count, COLUMN_BYTES + ROW);
		this.highest = columns.uint32();
		this.recent = columns.int32();
		this.earlier = columns.int32();
		this.incarnations = columns.uint16();
		this.table = columns.uint8(ROW);
		this.ids = columns.uint8();
		this.flags = columns.uint8();
		columns.end();
	}

	/** @returns the row of a node, or NO_ROW */
	find(id: number, incarnation: number): number {
		const { ids, incarnations } = this;
		const hint = this.hints[id & HINT_MASK];
		if (ids[hint] === id && incarnations[hint] === incarnation) return hint;
		for (let row = 0; row < this.count; row++) {
			if (ids[row] !== id || incarnations[row] !== incarnation) continue;
			this.hints[id & HINT_MASK] = row;
			return row;
		}
		return NO_ROW;
	}

	/**
	 * Returns the row of a node. A node without a row gets a free row or a row without a session. If there is neither, it
	 * evicts another node.
	 */
	take(id: number, incarnation: number): number {
		const { count, flags, ids } = this;
		const known = this.find(id, incarnation);
		if (known !== NO_ROW) return known;
		let row = this.next;
		for (let i = 0; i < count && ids[row] !== 0 && (flags[row] & HAS_SESSION) !== 0; i++) row = (row + 1) % count;
		this.next = (row + 1) % count;
		ids[row] = id;
		this.incarnations[row] = incarnation;
		this.end(row);
		flags[row] = 0;
		this.table[row * ROW + KEPT_LENGTH] = 0;
		return row;
	}

	/** Ends the session, if there is one. */
	end(row: number): void {
		// With IS_NEW, the next frame would wait for a confirmation, and open no session.
		this.flags[row] &= ~(HAS_SESSION | IS_CONFIRMED | IS_NEW);
		fill(this.table, row * ROW + NAME, NAME_BYTES, 0);
		// No frame has such a head.
		fill(this.table, row * ROW + INCOMING, HEAD_BYTES, 0);
	}

	/**
	 * Completes the heads of a new session and resets both sequence numbers. The session's name, and each head up to
	 * SESSION_AT, must be set.
	 */
	begin(row: number): void {
		const { table } = this;
		const start = row * ROW;
		copy(table, start + OUTGOING + SESSION_AT, table, start + NAME, SEQUENCE_AT - SESSION_AT);
		copy(table, start + INCOMING + SESSION_AT, table, start + NAME, SEQUENCE_AT - SESSION_AT);
		fill(table, start + OUTGOING + SEQUENCE_AT, HEAD_BYTES - SEQUENCE_AT, 0);
		this.highest[row] = this.recent[row] = this.earlier[row] = 0;
	}

	/** @returns false if the frame is a replay, or is too old for the replay window */
	isFresh(row: number, sequence: number): boolean {
		const age = this.highest[row] - sequence;
		if (age < 0) return true;
		if (age >= WINDOW) return false;
		return ((age < 32 ? this.recent[row] : this.earlier[row]) & (1 << (age & 31))) === 0;
	}

	/** Records an authenticated frame in the replay window. */
	note(row: number, sequence: number): void {
		const { earlier, recent } = this;
		const age = this.highest[row] - sequence;
		if (age >= 0) {
			if (age < 32) recent[row] |= 1 << age;
			else earlier[row] |= 1 << (age - 32);
			return;
		}
		const shift = -age;
		this.highest[row] = sequence;
		if (shift < 32) {
			earlier[row] = (earlier[row] << shift) | (recent[row] >>> (32 - shift));
			recent[row] = (recent[row] << shift) | 1;
			return;
		}
		earlier[row] = shift < WINDOW ? recent[row] << (shift - 32) : 0;
		// The bit of the previous highest number is in `earlier` now.
		recent[row] = 1;
	}
}
