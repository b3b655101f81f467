/**
 * The replicated state machine: etcd's model at microcontroller size. It has one revision counter. Each
 * key has the revision that created it, the revision that changed it last, and its version. Sessions
 * make sure that a repeated command is applied once.
 *
 * The store is deterministic: no clock, no randomness, no order that depends on history. The store decides whether
 * there is room when it applies a command, and applies it completely or not at all. A command that changes nothing
 * takes no revision. Applying allocates nothing, and a put makes few calls: every node applies every entry.
 */

import { assert } from "../assert";
import { stringHeaderBytes } from "../byte-string";
import { crc32c, readRecord, search } from "../bytes";
import {
	CLOSE,
	COMPACT,
	COMPARE_AND_PUT,
	CommandReader,
	DELETE,
	DELETE_RANGE,
	EXPIRE,
	GRANT,
	KEY_LENGTH,
	KEY_OFFSET,
	mayAdd,
	NONCE_HIGH,
	NONCE_LOW,
	NUMBER,
	PUT,
	PUT_LEASED,
	REGISTER,
	REVOKE,
	SEQUENCE,
	SESSION,
	STRINGS,
	TRANSACTION,
	U32_MAX,
	U48_MAX,
	VALUE_LENGTH,
	WINDOW,
} from "../command";
import { ENTRY_COMMAND, ENTRY_CONFIGURATION, ENTRY_NO_OP } from "../entry";
import { DATAGRAM_BYTES, type Limits } from "../limits";
import { OPENING, OPENING_BYTES, openingHigh, openingLow } from "../opening";
import {
	BAD_REQUEST,
	CONFLICT,
	DONE,
	KEY_NOT_FOUND,
	KEY_TOO_LARGE,
	LEASE_LIMIT,
	NO_SPACE,
	NOT_READY,
	OUT_OF_ORDER,
	SESSION_EXPIRED,
	SESSION_LIMIT,
	VALUE_TOO_LARGE,
} from "../reasons";
import { Reply } from "../reply";
import type { StateMachine } from "../state-machine";
import { Contents } from "./contents";
import { Growth } from "./growth";
import type { History } from "./history";
import { type Keys, NONE } from "./keys";
import { NO_LEASE } from "./leases";
import { LongCommand } from "./long-command";
import type { Session } from "./session";
import { LINES } from "./sessions";
import { storeItemBytes } from "./snapshot";
import { StoreReader } from "./snapshot-reader";
import { StoreWriter } from "./snapshot-writer";
import { Transaction } from "./transaction";
import type { View } from "./view";

export class Store extends Contents implements StateMachine {
	readonly reader = new CommandReader();
	/** The command that is being applied: columns of `core/command.ts`. */
	protected readonly command = this.reader.row;
	private readonly commandView = this.reader.view;
	private readonly commandShapes = this.reader.shapes;
	/** A pair of at most this many bytes has no value that is too large, whatever its key. */
	private readonly pairBytesSafe: number;
	readonly limits: Limits;
	readonly transaction: Transaction;
	/** The reply to commands whose reply no session keeps. */
	private readonly answer = new Reply();
	protected writer = new StoreWriter(this);
	private readonly growth: Growth;
	protected readonly long: LongCommand;
	/** The reply to a command that is half applied; else null. */
	unfinished: Reply | null = null;
	/** The last entry with an opening and a command, and its session: the client learns the id with the reply. */
	openedIndex = 0;
	openedSession = 0;
	protected stateReader: StoreReader;
	readonly kind = 0;

	constructor(limits: Limits, keys?: Keys, history?: History, view?: View) {
		super(limits, keys, history, view);
		assert(storeItemBytes(limits) <= DATAGRAM_BYTES, "a slice of a snapshot does not hold the largest item");
		this.stateReader = new StoreReader(this, limits);
		this.limits = limits;
		this.pairBytesSafe = limits.valueBytes + 2;
		this.transaction = new Transaction(this.work, limits);
		this.long = new LongCommand(this, this.command, this.transaction, limits);
		this.growth = new Growth(this, this.reader, this.transaction);
	}

	override clear(): void {
		super.clear();
		this.long.clear();
		this.unfinished = null;
	}

	/**
	 * Checks a command before the leader proposes it. The leader answers a refusal without an entry.
	 * @returns DONE; BAD_REQUEST (not a command of a client, an empty key, or a transaction that changes a key twice);
	 * KEY_TOO_LARGE, VALUE_TOO_LARGE or TOO_MANY_OPERATIONS. A command that passes may still be refused when it is
	 * applied. A command that does not pass must never be proposed, because applying it stops every node.
	 */
	check(bytes: Uint8Array, offset: number, length: number): number {
		let operation = readRecord(bytes, offset, offset + length, this.commandView, KEY_OFFSET, this.commandShapes);
		if (operation < 0) {
			operation = this.reader.read(bytes, offset, length);
			if (operation > 0 && bytes[offset] === OPENING && !this.hasOpenings) return NOT_READY;
			// Without its position the command may fit, so this attempt must not be refused for good.
			if (operation > 0 && length > this.limits.commandBytes) return OUT_OF_ORDER;
		}
		if (operation <= 0 || operation >= EXPIRE) return BAD_REQUEST;
		if (operation === TRANSACTION) {
			const reason = this.transaction.read(bytes, this.command[KEY_OFFSET], this.command[KEY_LENGTH]);
			return reason === DONE && this.transaction.isAmbiguous() ? BAD_REQUEST : reason;
		}
		return STRINGS[operation] === 0 ? DONE : this.checkSizes(operation);
	}

	adds(bytes: Uint8Array, offset: number, length: number): boolean {
		return mayAdd(this.reader.read(bytes, offset, length));
	}

	/**
	 * Applies the committed entry `index`, which follows the one applied last. Its payload is
	 * `bytes[offset, +length)`. No-ops and configurations only move the applied index: the replica
	 * acts on them. A committed command that the store does not understand stops the node, because skipping it would
	 * make this replica differ from the others.
	 * @returns the command's reply, valid until the next call
	 */
	apply(index: number, type: number, bytes: Uint8Array, offset: number, length: number): Reply {
		assert(index === this.appliedIndex + 1, "an entry is applied out of order");
		this.appliedIndex = index;
		if (type !== ENTRY_COMMAND) {
			assert(type === ENTRY_NO_OP || type === ENTRY_CONFIGURATION, "a committed entry of an unknown type");
			if (type === ENTRY_CONFIGURATION) this.followLevel(bytes, offset, length);
			return this.refuse(DONE);
		}
		const end = offset + length;
		// The same as `CommandReader.read`, without the cost of its call.
		const start = bytes[offset] < WINDOW ? offset + 1 : offset;
		const operation = readRecord(bytes, start, end, this.commandView, KEY_OFFSET, this.commandShapes);
		if (operation <= REGISTER) return operation === REGISTER ? this.register(index) : this.open(bytes, offset, end);

		// Raft thesis §6.3: the session's next command is applied, its last command gets the stored reply.
		const row = this.command;
		const id = row[SESSION];
		// A lease may have the id of a session, if the entry of its grant had an opening.
		if (operation >= EXPIRE) return this.applyOfLeader(operation, id, bytes);
		let session: Session | undefined = this.sessions.lines[id % LINES];
		if (session.id !== id) session = this.sessions.find(id);
		// A command of an unknown session is never applied: the session's history is lost, so the command might run twice.
		if (session === undefined) {
			// Mark: a command arrives from a session that no longer exists
			return this.refuse(operation === CLOSE ? DONE : SESSION_EXPIRED);
		}
		const sequence = row[SEQUENCE];
		const request = crc32c(0, bytes, start, end - start);
		if (sequence <= session.sequence) return this.sessions.repeat(session, sequence, request, this.refuse(DONE));
		if (start === offset) session.kept = 0;
		else if (!this.sessions.advance(session, sequence, bytes[offset], index)) return this.refuse(OUT_OF_ORDER);
		if (operation === CLOSE) {
			this.sessions.close(session);
			return this.refuse(DONE);
		}
		session.sequence = sequence;
		session.request = request;
		session.lastIndex = index;
		this.execute(session, operation, bytes, end);
		return session;
	}

	/** Goes on with the command that is `unfinished`. The parameters are those of `apply`. */
	resume(bytes: Uint8Array, offset: number, length: number): Reply {
		const reply = this.unfinished;
		assert(reply !== null, "no command is half applied");
		this.applyLong(reply, this.reader.read(bytes, offset, length), bytes);
		return reply;
	}

	private applyLong(reply: Reply, operation: number, bytes: Uint8Array): void {
		assert(this.revision < U48_MAX, "the last revision is reached");
		this.unfinished = this.long.apply(reply, operation, bytes) ? null : reply;
	}

	private refuse(reason: number, session = 0): Reply {
		this.answer.set(reason, this.revision);
		this.answer.session = session;
		return this.answer;
	}

	private register(index: number): Reply {
		const session = this.sessions.register(index, this.command[NONCE_HIGH], this.command[NONCE_LOW]);
		if (session === undefined) {
			// Mark: no session can be evicted for a new one
			return this.refuse(SESSION_LIMIT);
		}
		return this.refuse(DONE, session.id);
	}

	/** Applies an opening (core/opening.ts), and then the command behind it as `apply` does. */
	private open(bytes: Uint8Array, offset: number, end: number): Reply {
		const { appliedIndex: index, command: row, sessions } = this;
		const operation = this.reader.read(bytes, offset, end - offset);
		assert(operation > 0 && bytes[offset] === OPENING && this.hasOpenings, "a committed command is not understood");
		const since = operation === REGISTER ? index : row[SESSION];
		const session = sessions.open(index, openingHigh(bytes, offset), openingLow(bytes, offset), since);
		if (session === undefined) return this.refuse(SESSION_EXPIRED);
		if (operation === REGISTER) return this.refuse(DONE, session.id);
		const start = offset + OPENING_BYTES;
		const request = crc32c(0, bytes, start, end - start);
		this.openedSession = session.id;
		this.openedIndex = index;
		if (row[SEQUENCE] <= session.sequence) return sessions.repeat(session, row[SEQUENCE], request, this.refuse(DONE));
		session.kept = 0;
		session.sequence = row[SEQUENCE];
		session.request = request;
		session.lastIndex = index;
		row[SESSION] = session.id;
		this.execute(session, operation, bytes, end);
		return session;
	}

	/** @param end offset after the command, which is also where its pair ends if it has one */
	protected execute(reply: Reply, operation: number, bytes: Uint8Array, end: number): void {
		if (operation > COMPARE_AND_PUT && operation !== PUT_LEASED) return this.executeOther(reply, operation, bytes);
		const keys = this.keys;
		const row = this.command;
		const keyOffset = row[KEY_OFFSET];
		const keyLength = row[KEY_LENGTH];
		// As `keys.find`, without its call.
		const place = search(keys.order, keys.size, keys.starts, keys.bytes, bytes, keyOffset, keyLength);
		const slot = place < 0 ? NONE : keys.sorted[place];
		const pair = keyOffset - stringHeaderBytes(keyLength);
		const length = end - pair;
		if (operation === PUT && place >= 0 && keys.pairLengths[slot] === length) {
			// The usual command needs no further check: the key is live, and its old pair was as long.
			assert(this.revision < U48_MAX, "the last revision is reached");
			const revision = this.revision + 1;
			this.revision = revision;
			reply.reason = DONE;
			reply.revision = revision;
			this.history.replace(slot, revision, NO_LEASE, bytes, pair, length, reply);
			return;
		}
		const isLive = slot !== NONE && keys.versions[slot] > 0;
		if (!isLive || length > this.pairBytesSafe) {
			const reason = this.checkSizes(operation);
			if (reason !== DONE) {
				reply.set(reason, this.revision);
				return;
			}
		}
		let lease = NO_LEASE;
		if (operation !== PUT) {
			if (operation === DELETE) return this.remove(reply, isLive ? slot : NONE);
			if (operation === PUT_LEASED) {
				lease = this.leases.find(row[NUMBER]);
				if (!this.takesKey(lease, reply)) return;
			} else if ((isLive ? keys.modRevisions[slot] : 0) !== row[NUMBER]) {
				// Mark: a comparison fails
				this.describe(reply, CONFLICT, isLive ? slot : NONE);
				return;
			}
		}
		const hasRoom = isLive
			? length <= keys.pairLengths[slot] || keys.used - keys.pairLengths[slot] + length <= keys.capacity
			: keys.admits(length);
		if (!hasRoom) {
			// Mark: a put finds no space
			reply.set(NO_SPACE, this.revision);
			return;
		}
		const revision = this.next();
		this.revision = revision;
		reply.set(DONE, revision);
		if (isLive) this.history.replace(slot, revision, lease, bytes, pair, length, reply);
		else this.history.create(revision, lease, bytes, pair, keyLength, length, reply);
	}

	/** @returns the revision that the next change gets */
	protected next(): number {
		assert(this.revision < U48_MAX, "the last revision is reached");
		return this.revision + 1;
	}

	protected executeOther(reply: Reply, operation: number, bytes: Uint8Array): void {
		const row = this.command;
		reply.set(DONE, this.revision);
		this.long.sparesUsers = this.sessions.find(row[SESSION])?.hasOwner === true;
		switch (operation) {
			case DELETE_RANGE:
				reply.reason = this.checkSizes(operation);
				if (reply.reason === DONE) this.applyLong(reply, operation, bytes);
				return;
			case COMPACT:
				reply.reason = this.compact(row[NUMBER]);
				return;
			case GRANT:
				reply.reason = row[NUMBER] === 0 || row[NUMBER] > U32_MAX ? BAD_REQUEST : DONE;
				if (reply.reason !== DONE) return;
				if (this.leases.grant(this.appliedIndex, row[NUMBER]) === NO_LEASE) reply.reason = LEASE_LIMIT;
				else reply.lease = this.appliedIndex;
				return;
			default:
				assert(operation === TRANSACTION || operation === REVOKE, "an operation without its code");
				this.applyLong(reply, operation, bytes);
		}
	}

	/**
	 * Applies the leader's entry that ends a lease or notes its remaining time. The lease may be gone: a client has revoked
	 * it, or an older leader has ended it.
	 */
	private applyOfLeader(operation: number, id: number, bytes: Uint8Array): Reply {
		const reply = this.refuse(DONE);
		if (operation === EXPIRE) this.applyLong(reply, operation, bytes);
		else this.leases.note(id, this.command[SEQUENCE]);
		return reply;
	}

	protected checkSizes(operation: number): number {
		const keyLength = this.command[KEY_LENGTH];
		if (keyLength === 0) return BAD_REQUEST;
		if (keyLength > this.limits.keyBytes) return KEY_TOO_LARGE;
		return operation !== DELETE && this.command[VALUE_LENGTH] > this.limits.valueBytes ? VALUE_TOO_LARGE : DONE;
	}

	private remove(reply: Reply, slot: number): void {
		if (slot === NONE) {
			reply.set(KEY_NOT_FOUND, this.revision);
			return;
		}
		this.revision = this.next();
		this.describe(reply, DONE, slot);
		this.history.remove(slot, this.revision);
	}

	// The store in a snapshot, as `StateMachine` says.

	stateBytesMax(): number {
		return this.writer.bytesMax();
	}

	beginWriting(integers: Float64Array): void {
		this.writer.begin(integers);
	}

	admits(type: number, bytes: Uint8Array, offset: number, length: number): boolean {
		return this.growth.admits(this.writer.floor, type, bytes, offset, length);
	}

	writeItems(target: Uint8Array, offset: number, limit: number): number {
		this.growth.clear();
		return this.writer.next(target, offset, limit);
	}

	get isWritten(): boolean {
		return this.writer.done;
	}

	beginReading(load: boolean, integers: Float64Array, index: number): boolean {
		return this.stateReader.begin(load, integers, index);
	}

	readItems(bytes: Uint8Array, offset: number, end: number, isLast: boolean): number {
		return this.stateReader.take(bytes, offset, end, isLast);
	}

	get isRead(): boolean {
		return this.stateReader.done;
	}
}
