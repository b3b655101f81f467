/**
 * A command of the state machine in an entry's payload: one array in deterministic
 * CBOR (RFC 8949 §4.2), integers first. A client encodes it once, the leader copies it verbatim
 * into the log, and the store reads it in place.
 *
 *   [operation, session, sequence, number?, key?, value?]
 *
 * COMMANDS says which of these a command has, and core/wire/messages.cddl names them. A REGISTER has a nonce in place of
 * session and sequence, and the leader's own commands have a lease and its remaining seconds.
 *
 * `session` is the log index of the session's REGISTER entry (Raft thesis §6.3), and `lease` that of its GRANT.
 *
 * Before a command of a session may stand its position in the client's window, as an integer from 1 to 15 in one byte: so
 * many commands before it may still be open (docs/internals/design.md#a-window-of-writes). Or an opening stands there
 * (core/opening.ts).
 */
import { assert } from "./assert.ts";
import { writeStringHeader } from "./byte-string.ts";
import { copy, readRecord, SHAPE_BYTES, writeArray } from "./bytes.ts";
import { OPENING, OPENING_BYTES } from "./opening.ts";
import { FORBIDDEN, INDEX_LIMIT, KEY_HELD, LEVEL_NOT_SPOKEN } from "./reasons.ts";

/** Opens a session. A repeated command with the same nonce of 64 random bits opens no second one. */
export const REGISTER = 1;
export const PUT = 2;
export const DELETE = 3;
/** Puts a value only if the key's modification revision is `expected`; 0 means that the key must not exist. */
export const COMPARE_AND_PUT = 4;
/** Closes a session. If the session is unknown, the command still succeeds. */
export const CLOSE = 5;
/** Puts a value and attaches the key to a lease. Every other put detaches the key. */
export const PUT_LEASED = 6;
/** Deletes the keys from its first string to its second (core/store/range.ts). */
export const DELETE_RANGE = 7;
/** Applies the program that is its string (core/program.ts). */
export const TRANSACTION = 8;
/** Forgets the history up to a revision. */
export const COMPACT = 9;
/** Begins a lease. */
export const GRANT = 10;
/** Ends a lease and deletes its keys. */
export const REVOKE = 11;
/** As REVOKE, by the leader when the lease's time is up. A client never sends it. */
export const EXPIRE = 12;
/** Notes how long a lease still lives, 0 for its full time, so that the next leader continues from there. By the leader. */
export const CHECKPOINT = 13;

/**
 * The field in which a command returns a number of its own, such as the id of a new lease: `reply[RESULT] = sum`. The
 * number is an unsigned integer of at most 48 bits. A board reads it as `call[RESULT]`, and `BalsaClient` with `resultAs`.
 *
 * A response and a session's row in a snapshot never get another column, so the result shares the column of
 * `createRevision`. Writing a key fills that column too, so set the result last.
 */
export const RESULT = "createRevision";

/** The most commands of a session that are under way at once. */
export const WINDOW = 16;

export const U32_MAX = 0xffffffff;
export const U48_MAX = 0xffffffffffff;

// What a command is. The store, its engines and the rights of clients ask these traits, and never compare numbers.

/** It changes the one key that is its first string. */
export const CHANGES_KEY = 1;
/** Its second string becomes the value. A command that adds to its key in another way may leave the longest value. */
export const PUTS_VALUE = 2;
/** It may change many keys, over several turns (core/store/long-command.ts). */
export const CHANGES_MANY_KEYS = 4;
export const ENDS_LEASE = 8;
/** It may add a value or a lease. A leader whose flash is worn out refuses it. */
export const ADDS = 16;
/** Only a leader proposes it. It belongs to no session. */
export const OF_LEADER = 32;

interface Kind {
	/** How many integers the command has, its operation included, and how many byte strings follow them. */
	readonly integers: number;
	readonly strings: number;
	/** A leader refuses the command until the cluster has this level (core/level.ts). */
	readonly level: number;
	readonly traits: number;
}

/** The commands, by operation. */
export const COMMANDS = table({
	[REGISTER]: { integers: 3, strings: 0, level: 1, traits: 0 },
	[PUT]: { integers: 3, strings: 2, level: 1, traits: CHANGES_KEY | PUTS_VALUE | ADDS },
	[DELETE]: { integers: 3, strings: 1, level: 1, traits: CHANGES_KEY },
	[COMPARE_AND_PUT]: { integers: 4, strings: 2, level: 1, traits: CHANGES_KEY | PUTS_VALUE | ADDS },
	[CLOSE]: { integers: 3, strings: 0, level: 1, traits: 0 },
	[PUT_LEASED]: { integers: 4, strings: 2, level: 1, traits: CHANGES_KEY | PUTS_VALUE | ADDS },
	[DELETE_RANGE]: { integers: 3, strings: 2, level: 1, traits: CHANGES_MANY_KEYS },
	[TRANSACTION]: { integers: 3, strings: 1, level: 1, traits: CHANGES_MANY_KEYS | ADDS },
	[COMPACT]: { integers: 4, strings: 0, level: 1, traits: 0 },
	[GRANT]: { integers: 4, strings: 0, level: 1, traits: ADDS },
	[REVOKE]: { integers: 4, strings: 0, level: 1, traits: CHANGES_MANY_KEYS | ENDS_LEASE },
	[EXPIRE]: { integers: 2, strings: 0, level: 1, traits: CHANGES_MANY_KEYS | ENDS_LEASE | OF_LEADER },
	[CHECKPOINT]: { integers: 3, strings: 0, level: 1, traits: OF_LEADER },
});

/** @returns the rows, frozen so that a board keeps them in flash. The empty row 0 is for bytes that are no command */
function table(rows: Record<number, Kind>): readonly Kind[] {
	const none = { integers: 0, strings: 0, level: 0, traits: 0 };
	return Object.freeze([none].concat(Object.values(rows)).map((row) => Object.freeze(row)));
}

/** @returns true if a command has one of these traits */
export function has(operation: number, traits: number): boolean {
	return (COMMANDS[operation].traits & traits) !== 0;
}

/** Columns of a command's row. First the integers, in the order of the command. */
export const SESSION = 1;
export const SEQUENCE = 2;
export const NONCE_HIGH = 1;
export const NONCE_LOW = 2;
/** Of the leader's own commands. */
export const ENDING_LEASE = 1;
export const REMAINING_SECONDS = 2;
/** The expected revision, lease, revision to compact or seconds. */
export const NUMBER = 3;
/**
 * After the integers: offset and length of the key and of the value, in the bytes that were read. The program of a
 * TRANSACTION stands in place of the key, and the end of a DELETE_RANGE in place of the value.
 */
export const KEY_OFFSET = 4;
export const KEY_LENGTH = 5;
export const VALUE_OFFSET = 6;
export const VALUE_LENGTH = 7;
const COLUMNS = 8;

/** Bits of each integer: REGISTER has a nonce, all other operations have a session and a sequence number. */
const NONCE_BITS: readonly number[] = Object.freeze([8, 32, 32]);
const SESSION_BITS: readonly number[] = Object.freeze([8, 48, 32, 48]);

/** Reads commands in place: `readRecord(bytes, offset, limit, view, KEY_OFFSET, shapes)` returns the operation. */
export class CommandReader {
	/**
	 * The command that was read, by column. It is a row and not fields, because every node reads every entry:
	 * copying six numbers into fields takes an interpreter longer than reading them.
	 */
	readonly row: Float64Array;
	/** The row's memory, and the shapes of all commands, for `readRecord`. */
	readonly view: DataView;
	readonly shapes = new Uint8Array(COMMANDS.length * SHAPE_BYTES);

	constructor() {
		this.row = new Float64Array(COLUMNS);
		this.view = new DataView(this.row.buffer);
		this.view.setFloat64(0, 1, true);
		assert(this.row[0] === 1, "a big-endian machine");
		for (let operation = 1; operation < COMMANDS.length; operation++) {
			const { integers, strings } = COMMANDS[operation];
			const shape = operation * SHAPE_BYTES;
			const bits = operation === REGISTER ? NONCE_BITS : SESSION_BITS;
			this.shapes[shape] = integers;
			this.shapes[shape + 1] = strings;
			this.shapes.set(bits.slice(0, integers), shape + 2);
		}
	}

	/**
	 * Reads the command that fills `bytes[offset, +length)` exactly.
	 * @returns its operation, or 0 if the bytes are not a command in deterministic CBOR; `row` is then undefined
	 */
	read(bytes: Uint8Array, offset: number, length: number): number {
		if (length >= OPENING_BYTES && bytes[offset] === OPENING) return this.readOpened(bytes, offset, offset + length);
		const hasPosition = length > 0 && bytes[offset] > 0 && bytes[offset] < WINDOW;
		const start = hasPosition ? offset + 1 : offset;
		const operation = readRecord(bytes, start, offset + length, this.view, KEY_OFFSET, this.shapes);
		if (operation < 0 || (hasPosition && (operation === REGISTER || has(operation, OF_LEADER)))) return 0;
		return operation;
	}

	/** An opening without a command counts as a REGISTER. */
	private readOpened(bytes: Uint8Array, offset: number, end: number): number {
		const start = offset + OPENING_BYTES;
		this.row[0] = REGISTER;
		if (start === end) return REGISTER;
		const operation = readRecord(bytes, start, end, this.view, KEY_OFFSET, this.shapes);
		return operation < 0 || operation === REGISTER || operation === CLOSE || has(operation, OF_LEADER) ? 0 : operation;
	}
}

/** A command to be written. The operation decides which fields count. */
export class Command {
	operation = 0;
	/** REGISTER: the nonce's halves, u32 each. */
	nonceHigh = 0;
	nonceLow = 0;
	/**
	 * All but REGISTER: the session, u48, and the command's number in it, u32 from 1 on, ascending by one. EXPIRE and
	 * CHECKPOINT: the lease, and the remaining seconds.
	 */
	session = 0;
	sequence = 0;
	/** The fourth integer, u48: an expected modification revision, a lease, a revision to compact, or seconds. */
	number = 0;
	/** The first string: the key, or the program of a transaction. */
	keyOffset = 0;
	keyLength = 0;
	/** The second string: the value, or the end of a range. */
	valueOffset = 0;
	valueLength = 0;
	private readonly row = new Float64Array(4);
	private readonly view = new DataView(this.row.buffer);

	/**
	 * Writes the command that the fields describe at `offset` of `target`.
	 * @param key the bytes that `keyOffset` and `keyLength` point into
	 * @param value the bytes that `valueOffset` and `valueLength` point into
	 * @param limit the offset that must not be passed
	 * @returns the offset after the command, or -1 if it does not fit
	 * @throws RangeError if a number is not an unsigned integer
	 */
	write(target: Uint8Array, offset: number, limit: number, key: Uint8Array, value: Uint8Array): number {
		const operation = this.operation;
		assert(operation > 0 && operation < COMMANDS.length, "an unknown operation");
		const row = this.row;
		row[0] = operation;
		row[SESSION] = operation === REGISTER ? this.nonceHigh : this.session;
		row[SEQUENCE] = operation === REGISTER ? this.nonceLow : this.sequence;
		row[NUMBER] = this.number;
		const { integers, strings } = COMMANDS[operation];
		let at = writeArray(target, offset, limit, this.view, 0, integers, strings, this.keyLength);
		if (at < 0 || strings === 0) return at;
		copy(target, at, key, this.keyOffset, this.keyLength);
		at += this.keyLength;
		if (strings === 1) return at;
		at = writeStringHeader(target, at, limit, this.valueLength);
		if (at < 0) return -1;
		copy(target, at, value, this.valueOffset, this.valueLength);
		return at + this.valueLength;
	}
}

/** @returns true for a final refusal that the leader makes before the log, and that an earlier copy need not have met */
export function isChangeable(reason: number): boolean {
	return reason === FORBIDDEN || reason === KEY_HELD || reason === LEVEL_NOT_SPOKEN || reason === INDEX_LIMIT;
}
