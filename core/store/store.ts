/**
 * The replicated state machine: etcd's model at microcontroller size. It has one revision counter. Each
 * key has the revision that created it, the revision that changed it last, and its version. Sessions
 * make sure that a repeated command is applied once.
 *
 * The store is deterministic: no clock, no randomness, no order that depends on history. The store decides whether
 * there is room when it applies a command, and applies it completely or not at all. A command that changes nothing
 * takes no revision. Applying allocates nothing, and a put makes few calls: every node applies every entry.
 */

import { assert } from "../assert.ts";
import { stringHeaderBytes } from "../byte-string.ts";
import { crc32c, readRecord } from "../bytes.ts";
import {
	ADDS,
	CHANGES_KEY,
	CHANGES_MANY_KEYS,
	CHECKPOINT,
	CLOSE,
	COMMANDS,
	COMPACT,
	COMPARE_AND_PUT,
	CommandReader,
	DELETE,
	GRANT,
	has,
	KEY_LENGTH,
	KEY_OFFSET,
	NONCE_HIGH,
	NONCE_LOW,
	NUMBER,
	OF_LEADER,
	PUT,
	PUT_LEASED,
	REGISTER,
	REMAINING_SECONDS,
	SEQUENCE,
	SESSION,
	TRANSACTION,
	U32_MAX,
	U48_MAX,
	VALUE_LENGTH,
	VALUE_OFFSET,
	WINDOW,
} from "../command.ts";
import { ENTRY_COMMAND, ENTRY_CONFIGURATION, ENTRY_NO_OP } from "../entry.ts";
import { DATAGRAM_BYTES, type Limits } from "../limits.ts";
import { OPENING, OPENING_BYTES, openingHigh, openingLow } from "../opening.ts";
import {
	BAD_REQUEST,
	COMPACTED,
	CONFLICT,
	DONE,
	FUTURE_REVISION,
	KEY_NOT_FOUND,
	KEY_TOO_LARGE,
	LEASE_LIMIT,
	LEVEL_NOT_SPOKEN,
	NO_SPACE,
	NOT_READY,
	OUT_OF_ORDER,
	SESSION_EXPIRED,
	SESSION_LIMIT,
	VALUE_TOO_LARGE,
} from "../reasons.ts";
import { Reply } from "../reply.ts";
import type { StateMachine } from "../state-machine.ts";
import { WORK_COMMAND, WORK_SESSION } from "../work.ts";
import { Arena } from "./arena.ts";
import { Contents } from "./contents.ts";
import type { Engine } from "./engine.ts";
import { Growth } from "./growth.ts";
import { turnAway } from "./headroom.ts";
import type { Found } from "./history.ts";
import { NO_LEASE, recordsLease } from "./leases.ts";
import { LongCommand } from "./long-command.ts";
import type { Session } from "./session.ts";
import { LINES } from "./sessions.ts";
import { storeItemBytes } from "./snapshot.ts";
import { StoreReader } from "./snapshot-reader.ts";
import { StoreWriter } from "./snapshot-writer.ts";
import { Transaction } from "./transaction.ts";

export class Store extends Contents implements StateMachine {
	readonly reader = new CommandReader();
	/** The command that is being applied: columns of `core/command.ts`. */
	private readonly command = this.reader.row;
	private readonly commandView = this.reader.view;
	private readonly commandShapes = this.reader.shapes;
	readonly limits: Limits;
	readonly transaction: Transaction;
	/** The reply to commands whose reply no session keeps. */
	private readonly answer = new Reply();
	private readonly writer = new StoreWriter(this);
	private readonly growth: Growth;
	readonly long: LongCommand;
	/** The reply to a command that is half applied; else null. */
	unfinished: Reply | null = null;
	/** The last entry with an opening and a command, and its session: the client learns the id with the reply. */
	openedIndex = 0;
	openedSession = 0;
	readonly stateReader: StoreReader;
	readonly kind = 0;

	/** @param engine an empty one; by default the keys are in RAM */
	constructor(limits: Limits, engine: Engine = new Arena(limits)) {
		super(limits, engine);
		assert(storeItemBytes(limits) <= DATAGRAM_BYTES, "a slice of a snapshot does not hold the largest item");
		this.stateReader = new StoreReader(this, limits);
		this.limits = limits;
		this.transaction = new Transaction(this.work, limits);
		this.long = new LongCommand(this, this.command, this.transaction, limits);
		this.growth = new Growth(this);
	}

	override clear(): void {
		super.clear();
		this.long.clear();
		this.unfinished = null;
	}

	/**
	 * Checks a command before the leader proposes it. The leader answers a refusal without an entry.
	 * @returns DONE; BAD_REQUEST (not a command of a client, an empty key, or a transaction that changes a key twice);
	 * LEVEL_NOT_SPOKEN, KEY_TOO_LARGE, VALUE_TOO_LARGE or TOO_MANY_OPERATIONS. A command that passes may still be refused
	 * when it is applied. A command that does not pass must never be proposed, because applying it stops every node.
	 */
	check(bytes: Uint8Array, offset: number, length: number): number {
		let operation = readRecord(bytes, offset, offset + length, this.commandView, KEY_OFFSET, this.commandShapes);
		if (operation < 0) {
			operation = this.reader.read(bytes, offset, length);
			if (operation > 0 && bytes[offset] === OPENING && !this.hasOpenings) return NOT_READY;
			// Without its position the command may fit, so this attempt must not be refused for good.
			if (operation > 0 && length > this.limits.commandBytes) return OUT_OF_ORDER;
		}
		const { level, traits } = COMMANDS[operation];
		if (operation === 0 || (traits & OF_LEADER) !== 0) return BAD_REQUEST;
		if (level > this.level) return LEVEL_NOT_SPOKEN;
		if (operation === TRANSACTION) {
			const reason = this.transaction.read(bytes, this.command[KEY_OFFSET], this.command[KEY_LENGTH]);
			return reason === DONE && this.transaction.isAmbiguous() ? BAD_REQUEST : reason;
		}
		return this.checkSizes(operation);
	}

	adds(bytes: Uint8Array, offset: number, length: number): boolean {
		return has(this.reader.read(bytes, offset, length), ADDS);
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
			return this.replyWith(DONE);
		}
		const end = offset + length;
		// The same as `CommandReader.read`, without the cost of its call.
		const start = bytes[offset] < WINDOW ? offset + 1 : offset;
		const operation = readRecord(bytes, start, end, this.commandView, KEY_OFFSET, this.commandShapes);
		if (operation <= 0) return this.open(bytes, offset, end);
		if (operation === REGISTER) return this.register(index);

		// Raft thesis §6.3: the session's next command is applied, its last command gets the stored reply.
		const row = this.command;
		const id = row[SESSION];
		// A lease may have the id of a session, if the entry of its grant had an opening.
		if (operation !== PUT && has(operation, OF_LEADER)) return this.applyOfLeader(operation, id, bytes);
		let session: Session | undefined = this.sessions.lines[id % LINES];
		if (session.id !== id) session = this.sessions.find(id);
		// A command of an unknown session is never applied: the session's history is lost, so the command might run twice.
		if (session === undefined) {
			// Mark: a command arrives from a session that no longer exists
			return this.replyWith(operation === CLOSE ? DONE : SESSION_EXPIRED);
		}
		const sequence = row[SEQUENCE];
		const request = crc32c(0, bytes, start, end - start);
		if (sequence <= session.sequence) return this.sessions.repeat(session, sequence, request, this.replyWith(DONE));
		if (start === offset) session.kept = 0;
		else if (!this.sessions.advance(session, sequence, bytes[offset], index)) return this.replyWith(OUT_OF_ORDER);
		if (operation === CLOSE) {
			this.payForSessions();
			this.sessions.close(session);
			return this.replyWith(DONE);
		}
		session.sequence = sequence;
		session.request = request;
		session.lastIndex = index;
		const revision = this.revision + 1;
		if (operation === PUT && revision <= U48_MAX && this.engine.overwrite(row, bytes, end, revision, session))
			this.revision = revision;
		else this.execute(session, operation, bytes, end);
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

	/** @returns the reply to a command that no session keeps */
	private replyWith(reason: number, session = 0): Reply {
		this.answer.set(reason, this.revision);
		this.answer.session = session;
		return this.answer;
	}

	private payForSessions(): void {
		this.work.left -= WORK_SESSION * this.limits.sessions;
	}

	private register(index: number): Reply {
		this.payForSessions();
		const session = this.sessions.register(index, this.command[NONCE_HIGH], this.command[NONCE_LOW]);
		if (session === undefined) {
			// Mark: no session can be evicted for a new one
			return this.replyWith(SESSION_LIMIT);
		}
		return this.replyWith(DONE, session.id);
	}

	/** Applies an opening (core/opening.ts), and then the command behind it as `apply` does. */
	private open(bytes: Uint8Array, offset: number, end: number): Reply {
		const { appliedIndex: index, command: row, sessions } = this;
		const operation = this.reader.read(bytes, offset, end - offset);
		assert(operation > 0 && bytes[offset] === OPENING && this.hasOpenings, "a committed command is not understood");
		this.payForSessions();
		const since = operation === REGISTER ? index : row[SESSION];
		const session = sessions.open(index, openingHigh(bytes, offset), openingLow(bytes, offset), since, this.level);
		if (session === undefined) return this.replyWith(SESSION_EXPIRED);
		if (operation === REGISTER) return this.replyWith(DONE, session.id);
		const start = offset + OPENING_BYTES;
		const request = crc32c(0, bytes, start, end - start);
		this.openedSession = session.id;
		this.openedIndex = index;
		if (row[SEQUENCE] <= session.sequence)
			return sessions.repeat(session, row[SEQUENCE], request, this.replyWith(DONE));
		session.kept = 0;
		session.sequence = row[SEQUENCE];
		session.request = request;
		session.lastIndex = index;
		row[SESSION] = session.id;
		this.execute(session, operation, bytes, end);
		return session;
	}

	/**
	 * Applies a command of a session. A new command gets its case here.
	 * @param end offset after the command, which is also where its pair ends if it has one
	 */
	private execute(reply: Reply, operation: number, bytes: Uint8Array, end: number): void {
		const { command: row, engine } = this;
		this.work.left -= WORK_COMMAND;
		reply.set(this.checkSizes(operation), this.revision);
		if (reply.reason !== DONE) return;
		if (has(operation, CHANGES_MANY_KEYS)) {
			this.long.sparesUsers = this.sessions.find(row[SESSION])?.hasOwner === true;
			return this.applyLong(reply, operation, bytes);
		}
		const key =
			has(operation, CHANGES_KEY) && engine.get(bytes, row[KEY_OFFSET], row[KEY_LENGTH]) ? engine.found : null;
		const pair = row[KEY_OFFSET] - stringHeaderBytes(row[KEY_LENGTH]);
		switch (operation) {
			case PUT:
				return this.put(reply, key, NO_LEASE, bytes, pair, end - pair);
			case PUT_LEASED: {
				const lease = this.leases.find(row[NUMBER]);
				reply.reason = this.checkLease(lease);
				if (reply.reason !== DONE) return;
				if (recordsLease(bytes, row[KEY_OFFSET], row[KEY_LENGTH], row[VALUE_OFFSET], row[VALUE_LENGTH]))
					this.leases.record(lease);
				return this.put(reply, key, lease, bytes, pair, end - pair);
			}
			case COMPARE_AND_PUT:
				if ((key?.modRevision ?? 0) === row[NUMBER]) return this.put(reply, key, NO_LEASE, bytes, pair, end - pair);
				// Mark: a comparison fails
				return describe(reply, CONFLICT, key);
			case DELETE:
				describe(reply, key === null ? KEY_NOT_FOUND : DONE, key);
				if (key !== null) engine.remove(this.advance(reply));
				return;
			case COMPACT:
				reply.reason = this.compact(row[NUMBER]);
				return;
			case GRANT:
				return this.grant(reply, row[NUMBER]);
			default:
				assert(false, "a command without its case in Store.execute");
		}
	}

	/** Gives the engine's key at hand a pair, if there is room. @param key as it is now, null if it is not live */
	private put(reply: Reply, key: Found | null, lease: number, bytes: Uint8Array, pair: number, length: number): void {
		const { keys } = this;
		if (key === null ? !keys.admits(length) : keys.used - key.pairLength + length > keys.capacity) {
			// Mark: a put finds no space
			reply.reason = NO_SPACE;
			turnAway(keys, keys.leaseIds[lease], bytes, pair, length);
		} else this.engine.put(this.advance(reply), lease, bytes, pair, length, reply);
	}

	/** Begins the next revision. @returns it */
	private advance(reply: Reply): number {
		assert(this.revision < U48_MAX, "the last revision is reached");
		reply.revision = ++this.revision;
		return this.revision;
	}

	private grant(reply: Reply, seconds: number): void {
		if (seconds === 0 || seconds > U32_MAX) reply.reason = BAD_REQUEST;
		else if (this.leases.grant(this.appliedIndex, seconds) === NO_LEASE) reply.reason = LEASE_LIMIT;
		else reply.lease = this.appliedIndex;
	}

	/** Forgets the history up to a revision, which can still be read. */
	private compact(revision: number): number {
		if (revision > this.revision) return FUTURE_REVISION;
		if (revision <= this.history.compacted) return COMPACTED;
		this.history.forget(revision);
		return DONE;
	}

	/**
	 * Applies the leader's entry that ends a lease or notes its remaining time. The lease may be gone: a client has revoked
	 * it, or an older leader has ended it.
	 */
	private applyOfLeader(operation: number, id: number, bytes: Uint8Array): Reply {
		const reply = this.replyWith(DONE);
		if (operation === CHECKPOINT) this.leases.note(id, this.command[REMAINING_SECONDS]);
		else this.applyLong(reply, operation, bytes);
		return reply;
	}

	/** @returns DONE, or the reason why the key or the value of the command that was read is refused */
	private checkSizes(operation: number): number {
		const { strings } = COMMANDS[operation];
		if (strings === 0 || operation === TRANSACTION) return DONE;
		const keyLength = this.command[KEY_LENGTH];
		if (keyLength === 0) return BAD_REQUEST;
		if (keyLength > this.limits.keyBytes) return KEY_TOO_LARGE;
		return strings > 1 && this.command[VALUE_LENGTH] > this.limits.valueBytes ? VALUE_TOO_LARGE : DONE;
	}

	// The store in a snapshot, as `StateMachine` says.

	stateBytesMax(): number {
		return this.writer.bytesMax();
	}

	beginWriting(integers: Float64Array): void {
		this.writer.begin(integers);
	}

	/** An engine on flash must be asked about every entry instead, and none is applied while its snapshot is written. */
	admits(type: number, bytes: Uint8Array, offset: number, length: number): boolean {
		const operation = type === ENTRY_COMMAND ? this.reader.read(bytes, offset, length) : 0;
		if (this.engine.hasRoom !== undefined) return this.growth.fitsEngine(operation, bytes, length);
		return this.growth.admits(this.writer.floor, operation, bytes);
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

/** Describes a key in a reply whose numbers are 0. @param key null if there is no such key */
function describe(reply: Reply, reason: number, key: Found | null): void {
	reply.reason = reason;
	if (key === null) return;
	reply.createRevision = key.createRevision;
	reply.modRevision = key.modRevision;
	reply.version = key.version;
}
