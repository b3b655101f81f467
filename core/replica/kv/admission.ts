/**
 * Decides when a node may check a user's rights, and makes sure that the verdict still holds when the answer is sent
 * (docs/internals/design.md#users). The guard (access.ts) says what a given state allows. This class makes sure that
 * the state is current:
 *
 *   a write    waits until the log has no entry that could change the verdict
 *   a read     is confirmed by the leader, and answered only if the user's record is still the same
 *   an order   to this node waits for such a confirmation too
 */
import {
	CHANGES_MANY_KEYS,
	COMMANDS,
	COMPARE_AND_PUT,
	DELETE,
	DELETE_RANGE,
	has,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	PUT_LEASED,
	REGISTER,
	REVOKE,
	SESSION,
	TRANSACTION,
	VALUE_LENGTH,
	VALUE_OFFSET,
} from "../../command.ts";
import { NOBODY } from "../../configuration.ts";
import { CLUSTER_OWNER, OPENING, OWNER_UNIT } from "../../opening.ts";
import { TRANSACTION_PUT } from "../../program.ts";
import { NO_CALL } from "../../raft/data/proposals.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import { BAD_REQUEST, BUSY, DONE, FORBIDDEN, LEVEL_NOT_SPOKEN, NOT_READY } from "../../reasons.ts";
import type { Visitors } from "../../secure/visitors.ts";
import type { Store } from "../../store/store.ts";
import { KEY, KIND, LEASE_ID } from "../../store/transaction.ts";
import { isUserKey } from "../../user-keys.ts";
import {
	isAboutNode,
	NONCE_HIGH,
	NONCE_LOW,
	OPERATION_DRAIN,
	OPERATION_FOLLOWER_GET,
	OPERATION_FOLLOWER_RANGE,
	OPERATION_KEYS,
	OPERATION_LOCAL_GET,
	OPERATION_LOCAL_RANGE,
	OPERATION_UPDATE,
	OPERATION_WATCH,
	REQUEST_LIMIT,
	REQUEST_NUMBER,
	REQUEST_OPERATION,
	requestId,
	UPDATE_LOOK,
	UPDATE_WRITE,
} from "../../wire/client-messages.ts";
import { TAG_BYTES } from "../../wire/frame.ts";
import type { Answers } from "../calls/answers.ts";
import { Guard, USERS } from "./access.ts";
import { deny } from "./denial.ts";
import { isSoundRecord } from "./users.ts";

/** Rows in the table `attached`. A lease uses the row of its id modulo this number, so leases may share a row. */
const LEASE_ROWS = 8;
/** Stands for a log index that is not known: it may be any entry of the log. */
const ANY_ENTRY = -1;

export class Admission {
	readonly guard: Guard;
	/** The session in which a guest, a user without the right to administer, has written last. */
	guestSession = 0;
	/** The node checks no user's rights before it has applied this entry. */
	private settledIndex: number;
	/** Two numbers for each row: the index of the last entry that attaches a key to a lease, and that entry's user. */
	private readonly attached = new Float64Array(2 * LEASE_ROWS);
	/** No entry after this one puts a key that begins with a zero byte. */
	private zeroKeyIndex = 0;
	/** By call, for a read or a watch: `Guard.caller` of its user; 0 for a client with the cluster key. */
	private readonly readers: Uint32Array;
	/** The request id of the order that the leader has confirmed last. */
	private confirmedId = 0;
	/** Until when a retry of that order is carried out. */
	private confirmedUntilMs = 0;
	private readonly raft: Raft;
	private readonly answers: Answers;
	private readonly visitors: Visitors;

	constructor(raft: Raft, store: Store, answers: Answers, visitors: Visitors) {
		this.guard = new Guard(store, answers);
		this.raft = raft;
		this.answers = answers;
		this.visitors = visitors;
		this.readers = new Uint32Array(answers.calls.flags.length);
		this.settledIndex = raft.log.lastIndex;
	}

	// The client of the current request.

	get owner(): number {
		return this.visitors.user || CLUSTER_OWNER;
	}

	/** True for a user without the right to administer. */
	get isGuest(): boolean {
		return this.visitors.user !== 0 && !this.guard.isAdministrator;
	}

	/**
	 * Checks that the user may make the request in the decrypted frame `bytes[0, length)` now.
	 * @returns false if the request was refused or dropped, or waits for the leader's confirmation
	 */
	admits(bytes: Uint8Array, length: number, user: number): boolean {
		const { answers, guard, raft } = this;
		// The node is loading a snapshot, so it may lack the records by which the request is checked.
		if (this.guard.store.appliedIndex === 0) return false;
		// Find the user again. The network has just done so, but deriving a client key may have moved the guard to another.
		if (guard.find(user) < 0 || !answers.responder.receive(bytes, length - TAG_BYTES)) return false;
		const operation = answers.request.fields[REQUEST_OPERATION];
		const knowsRights = this.isSettled() || guard.readsAlone(operation);
		if (!knowsRights || (operation === OPERATION_WATCH && raft.leader === NOBODY)) {
			if (!isAboutNode(operation)) answers.refuse(raft.role === LEADER ? NOT_READY : answers.whyNotLeader());
		} else if (!guard.allows(answers.request, bytes)) deny(raft, guard.store, answers, bytes, FORBIDDEN);
		else return !this.isOrder(operation) || this.confirmOrder();
		return false;
	}

	/**
	 * Suspends the checks of users until the node has applied the entry at `index`, for example after its state went
	 * back.
	 */
	awaitIndex(index: number): void {
		if (index > this.settledIndex) this.settledIndex = index;
	}

	/** @returns true if the node has had a leader since its boot, and knows of no entry that may still change a user */
	private isSettled(): boolean {
		const { raft } = this;
		if (raft.role === LEADER) this.awaitIndex(raft.termStartIndex);
		return (raft.termStartIndex > 0 || raft.answeredTerm > 0) && this.hasApplied(this.settledIndex);
	}

	/** @param index of an entry that was in the log, or was about to be */
	private hasApplied(index: number): boolean {
		const { appliedIndex, log } = this.raft;
		return appliedIndex >= index || appliedIndex >= log.lastIndex;
	}

	// Orders, which a node obeys without the log.

	/**
	 * Recognizes an order that needs confirmation. Firmware chunks need none, because they have no effect until
	 * installed.
	 */
	private isOrder(operation: number): boolean {
		const step = this.answers.request.fields[REQUEST_LIMIT];
		if (operation === OPERATION_UPDATE) return step !== UPDATE_LOOK && step !== UPDATE_WRITE;
		return operation === OPERATION_KEYS || operation === OPERATION_DRAIN;
	}

	/**
	 * @returns true if the leader has confirmed this node's state since the order first came. Otherwise it asks the
	 * leader
	 */
	private confirmOrder(): boolean {
		const { answers, raft } = this;
		const { fields } = answers.request;
		if (requestId(fields[NONCE_LOW], fields[REQUEST_NUMBER]) === this.confirmedId) {
			this.confirmedId = 0;
			if (raft.nowMs < this.confirmedUntilMs) return true;
		}
		if (answers.joins()) return false;
		const call = answers.open(true);
		if (call === NO_CALL) answers.refuse(BUSY);
		else answers.keepIfBegun(call, raft.readHere(call));
		return false;
	}

	/**
	 * Notes that the leader has confirmed the state for an order. The order is carried out when the client retries it.
	 */
	confirmed(call: number): void {
		const { nonceLow, requests } = this.answers.calls;
		this.confirmedId = requestId(nonceLow[call], requests[call]);
		this.confirmedUntilMs = this.raft.nowMs + 2 * this.raft.configuration.electionMsMax;
	}

	// Reads.

	/**
	 * Turns a user's local read into a confirmed read, because a node that is cut off cannot know if the user was
	 * removed.
	 */
	fitRead(): void {
		const { fields } = this.answers.request;
		if (this.visitors.user === 0 || this.guard.readsAlone(fields[REQUEST_OPERATION])) return;
		if (fields[REQUEST_OPERATION] === OPERATION_LOCAL_GET) fields[REQUEST_OPERATION] = OPERATION_FOLLOWER_GET;
		if (fields[REQUEST_OPERATION] === OPERATION_LOCAL_RANGE) fields[REQUEST_OPERATION] = OPERATION_FOLLOWER_RANGE;
	}

	/** @returns false if, since the call arrived, its lease has gained a key to which the user has no right */
	mayUseLease(call: number): boolean {
		const { guard, readers } = this;
		return readers[call] === 0 || (guard.finds(readers[call]) && guard.ownsLease(this.answers.calls.revisions[call]));
	}

	// The user of a call. A write is answered before any later change of its user, so it needs only the id.

	/** Records that a call belongs to the sender of the current request. */
	opened(call: number): void {
		const { user } = this.visitors;
		if (call < this.readers.length) this.readers[call] = user === 0 ? 0 : this.guard.caller;
		else this.answers.calls.limits[call] = user;
	}

	belongsToSender(call: number): boolean {
		return this.userOf(call) === this.visitors.user;
	}

	private userOf(call: number): number {
		return call < this.readers.length ? this.readers[call] % USERS : this.answers.calls.limits[call];
	}

	/**
	 * Makes sure that the next answer is sent only if it is sealed for the user of this call.
	 * @returns false if that user's rights have changed
	 */
	addresses(call: number): boolean {
		const user = this.userOf(call);
		if (user !== 0 && call < this.readers.length && !this.guard.finds(this.readers[call])) return false;
		this.visitors.recipient = user;
		return true;
	}

	// Writes, at the leader. The store has just checked the command.

	/** @returns DONE if the request's command may enter the log now, else the reason */
	screen(bytes: Uint8Array): number {
		const { store } = this.guard;
		const { row } = store.reader;
		if (row[0] === REGISTER) return DONE;
		if (bytes[this.answers.request.offset] === OPENING) return this.screenKeys(bytes, this.visitors.user, true);
		// The store refuses a command of an unknown session, unless the entry that opens it is still in the log.
		const session = this.isGuest || has(row[0], CHANGES_MANY_KEYS) ? store.sessions.find(row[SESSION]) : undefined;
		const mayOpen = row[SESSION] > store.appliedIndex && !this.hasApplied(row[SESSION]);
		if (this.isGuest) {
			if (session !== undefined && !this.isOwn(session.nonceHigh)) return FORBIDDEN;
			if (mayOpen) return BUSY;
			if (session !== undefined) this.guestSession = session.id;
		}
		return this.screenKeys(bytes, this.visitors.user, session === undefined ? !mayOpen : session.hasOwner, true);
	}

	/**
	 * Checks that a session belongs to the sender. A session from below cluster level 3 has no owner, but only its client
	 * knows its nonce.
	 */
	private isOwn(nonceHigh: number): boolean {
		const owner = (nonceHigh - this.answers.request.fields[NONCE_HIGH]) / OWNER_UNIT;
		return owner === 0 || owner === this.owner;
	}

	/**
	 * Does the part of `screen` that concerns a command's keys and leases, and notes what later commands must wait for.
	 * @param sparesUsers true if the store itself will skip the users' records
	 * @param mayEdit true if the bytes are the node's own copy of the command
	 */
	screenKeys(bytes: Uint8Array, user: number, sparesUsers: boolean, mayEdit = false): number {
		const { range, reader } = this.guard.store;
		const { row } = reader;
		const operation = row[0];
		if (operation === TRANSACTION) return this.screenProgram(bytes, user, sparesUsers, mayEdit);
		if (operation === REVOKE) return this.isLeaseSettled(row[NUMBER], user) ? DONE : BUSY;
		if (COMMANDS[operation].strings === 0) return DONE;
		if (operation === DELETE_RANGE && row[VALUE_LENGTH] > 0) {
			range.set(bytes, row[KEY_OFFSET], row[KEY_LENGTH], row[VALUE_OFFSET], row[VALUE_LENGTH]);
			return sparesUsers ? DONE : this.screenRange(mayEdit);
		}
		if (bytes[row[KEY_OFFSET]] === 0) this.zeroKeyIndex = ANY_ENTRY;
		if (!isUserKey(bytes, row[KEY_OFFSET], row[KEY_LENGTH]))
			return operation === PUT_LEASED ? this.attach(row[NUMBER], user) : DONE;
		// `balsa user` writes a record with these two commands, and the gateway has neither.
		if (operation !== DELETE && operation !== COMPARE_AND_PUT) return FORBIDDEN;
		if (operation !== DELETE && !isSoundRecord(bytes, row[VALUE_OFFSET], row[VALUE_LENGTH])) return BAD_REQUEST;
		// Propose queued revocations first, because they were checked against the rights that their users have now.
		if ((this.answers.leaseEnds?.flush() ?? DONE) !== DONE) return BUSY;
		this.awaitIndex(this.raft.log.lastIndex + 1);
		return DONE;
	}

	private screenProgram(bytes: Uint8Array, user: number, sparesUsers: boolean, mayEdit: boolean): number {
		const { range, transaction } = this.guard.store;
		const { fields, items } = transaction;
		let reason = DONE;
		let hasZeroKey = false;
		for (let item = transaction.comparisons; item < items && reason === DONE; item++) {
			if (transaction.locate(item, range)) reason = sparesUsers ? DONE : this.screenRange(mayEdit);
			else if (isUserKey(bytes, fields[KEY], fields[KEY + 1])) reason = FORBIDDEN;
			else if (fields[KIND] === TRANSACTION_PUT && fields[LEASE_ID] !== 0) reason = this.attach(fields[LEASE_ID], user);
			if (fields[KIND] === TRANSACTION_PUT && bytes[fields[KEY]] === 0) hasZeroKey = true;
		}
		// Noted last, so that a transaction does not wait for itself.
		if (hasZeroKey && reason === DONE) this.zeroKeyIndex = ANY_ENTRY;
		return reason;
	}

	/**
	 * Keeps a deletion of the store's `range` from deleting the users' records. Members with an older build would delete
	 * them, so the entry itself must leave them out. A deletion from the lowest key on is therefore edited to begin at
	 * 01. That deletes the same keys if only users' records lie before 01:
	 *
	 *   keys    00 75 00 01   00 75 00 02   door   light
	 *   asked   [00 ......................................
	 *   entry                             [01 ............
	 */
	private screenRange(mayEdit: boolean): number {
		const { guard } = this;
		const { range } = guard.store;
		if (!guard.coversUsers(range)) return DONE;
		if (!this.isSettled() || guard.store.appliedIndex === 0) return NOT_READY;
		const { bytes, length, offset } = range;
		const mayMove = mayEdit && length === 1 && guard.passesZeroKeys(range);
		if (!guard.hasUsers()) return DONE;
		if (!mayMove) return LEVEL_NOT_SPOKEN;
		if (this.zeroKeyIndex === ANY_ENTRY) this.zeroKeyIndex = this.raft.log.lastIndex;
		if (!this.hasApplied(this.zeroKeyIndex)) return BUSY;
		if (guard.hasZeroKey()) return LEVEL_NOT_SPOKEN;
		bytes[offset] = 1;
		return DONE;
	}

	/**
	 * Notes that the next entry attaches a key to a lease.
	 * @returns DONE, or BUSY if it must wait
	 */
	private attach(lease: number, user: number): number {
		// A queued revocation was checked against the keys that its lease has now, so no key may be added before it.
		if (!this.isLeaseSettled(lease, user) || this.answers.leaseEnds?.holds(lease) === true) return BUSY;
		const at = 2 * (lease % LEASE_ROWS);
		this.attached[at] = this.raft.log.lastIndex + 1;
		this.attached[at + 1] = user;
		return DONE;
	}

	/** @returns false if the user has a prefix, and an entry in the log may give the lease another user's key */
	private isLeaseSettled(lease: number, user: number): boolean {
		const at = 2 * (lease % LEASE_ROWS);
		if (user === 0 || !this.guard.hasPrefix) return true;
		return this.attached[at + 1] === user || this.hasApplied(this.attached[at]);
	}
}
