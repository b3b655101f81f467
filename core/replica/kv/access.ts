/**
 * Decides whether a client with a key of its own may do what it asks for, before the node looks at the request. What is
 * not allowed here is forbidden, also a later version's operation.
 */
import { compare, copy, readArray } from "../../bytes.ts";
import {
	CHANGES_KEY,
	CLOSE,
	DELETE_RANGE,
	GRANT,
	has,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	PUT_LEASED,
	REGISTER,
	REVOKE,
	TRANSACTION,
	VALUE_LENGTH,
	VALUE_OFFSET,
} from "../../command.ts";
import { COMPARISON_INTEGERS, HEADER_INTEGERS, OPERATION_INTEGERS, TRANSACTION_DELETE } from "../../program.ts";
import { NO_LEASE } from "../../store/leases.ts";
import type { Range } from "../../store/range.ts";
import type { Store } from "../../store/store.ts";
import { isUserKey, mayReachUsers, USERS_BEGIN } from "../../user-keys.ts";
import {
	type ClientMessage,
	OPERATION_FOLLOWER_GET,
	OPERATION_FOLLOWER_RANGE,
	OPERATION_GET,
	OPERATION_KEEP_ALIVE,
	OPERATION_LEASE,
	OPERATION_LEASES,
	OPERATION_LOCAL_GET,
	OPERATION_LOCAL_RANGE,
	OPERATION_MEMBERS,
	OPERATION_METRICS,
	OPERATION_PEERS,
	OPERATION_RANGE,
	OPERATION_RECORDS,
	OPERATION_REGISTER,
	OPERATION_STATUS,
	OPERATION_TIME,
	OPERATION_WATCH,
	OPERATION_WRITE,
	PEERS_ADDRESSES,
	READ_REQUEST_REVISION,
	REQUEST_LIMIT,
	REQUEST_OPERATION,
} from "../../wire/client-messages.ts";
import type { Answers } from "../calls/answers.ts";
import {
	MAY_ADMINISTER,
	MAY_READ,
	MAY_READ_LOCALLY,
	MAY_WRITE,
	PREFIX_AT,
	PREFIX_LENGTH_AT,
	SALT_AT,
} from "./users.ts";

/** In place of the length of an end: the range has none. */
const OPEN = -1;
/** To read more keys of a lease from flash costs more than to search again behind a prefix. */
const FEW_KEYS = 4;
/** The ids of users are below this. */
export const USERS = 0x10000;

export class Guard {
	/** Of the store's keys. The salt that `find` returned an offset of stands there, and the client's prefix. */
	readonly bytes: Uint8Array;
	/** The client that `find` has found, u32: its id, and above it 16 bits that change with its record. */
	caller = 0;
	private rights = 0;
	private prefixAt = 0;
	private prefixLength = 0;
	readonly store: Store;
	private readonly answers: Answers;
	private readonly key = new Uint8Array([...USERS_BEGIN, 0, 0]);
	/** The request's bytes. */
	private request: Uint8Array;

	constructor(store: Store, answers: Answers) {
		this.answers = answers;
		this.store = store;
		this.bytes = store.keys.bytes;
		this.request = this.bytes;
	}

	/** Looks for a client, and notes its rights. @returns the offset of its salt in `bytes`, or -1 if there is none */
	find(user: number): number {
		const { bytes, key, store } = this;
		const { found } = store.view;
		key[2] = user >>> 8;
		key[3] = user;
		if (!store.view.get(key, 0, key.length, 0)) return -1;
		const length = found.valueLength;
		const value = found.pairOffset + found.pairLength - length;
		if (length < PREFIX_AT || length < PREFIX_AT + bytes[value + PREFIX_LENGTH_AT]) return -1;
		this.rights = bytes[value];
		this.caller = ((found.modRevision ^ (bytes[value + SALT_AT] << 8)) & (USERS - 1)) * USERS + user;
		this.prefixLength = this.isAdministrator ? 0 : bytes[value + PREFIX_LENGTH_AT];
		this.prefixAt = value + PREFIX_AT;
		return value + SALT_AT;
	}

	/** As `find`. @returns false unless the client's record is still the one that gave this `caller` */
	finds(caller: number): boolean {
		return this.find(caller % USERS) >= 0 && this.caller === caller;
	}

	get isAdministrator(): boolean {
		return (this.rights & MAY_ADMINISTER) !== 0;
	}

	/** @returns true if the client may make this read at a member that has no leader */
	readsAlone(operation: number): boolean {
		const isLocal = operation === OPERATION_LOCAL_GET || operation === OPERATION_LOCAL_RANGE;
		return isLocal && (this.rights & MAY_READ_LOCALLY) !== 0;
	}

	get hasPrefix(): boolean {
		return this.prefixLength > 0;
	}

	/** @returns true if a record could lie in a range that has an end */
	coversUsers(range: Range): boolean {
		const { key } = this;
		key[2] = key[3] = 0;
		return mayReachUsers(range.bytes, range.offset, range.length) && range.reaches(key, 0, key.length);
	}

	/** @returns true if a range that has an end reaches the key 01 */
	passesZeroKeys(range: Range): boolean {
		this.key[2] = 1;
		return range.reaches(this.key, 2, 1);
	}

	/** @returns true if the store has a record. It uses the store's range */
	hasUsers(): boolean {
		const { key } = this;
		const { range, view } = this.store;
		range.set(key, 0, USERS_BEGIN.length, 0, 0);
		range.setOpen();
		view.seek(range, 0, NO_LEASE);
		return view.next() && mayReachUsers(this.bytes, view.found.keyOffset, view.found.keyLength);
	}

	/** @returns true if a key that is no record begins with a zero byte. It uses the store's range */
	hasZeroKey(): boolean {
		const { range, view } = this.store;
		range.set(this.key, 0, 1, 0, 0);
		range.setOpen();
		range.hideUsers();
		view.seek(range, 0, NO_LEASE);
		return view.next() && this.bytes[view.found.keyOffset] === 0;
	}

	/**
	 * @param request with its strings in `bytes`
	 * @returns true if the client that `find` has found may do this
	 */
	allows(request: ClientMessage, bytes: Uint8Array): boolean {
		const { rights } = this;
		if (this.isAdministrator) return true;
		this.request = bytes;
		const operation = request.fields[REQUEST_OPERATION];
		// A client finds the leader with these two.
		if (operation === OPERATION_MEMBERS) return rights !== 0;
		if (operation === OPERATION_PEERS && request.fields[REQUEST_LIMIT] === PEERS_ADDRESSES) return rights !== 0;
		// Any user may ask for the time. An offer would move the schedules of all boards.
		if (operation === OPERATION_TIME) return rights !== 0 && request.length === 0;
		// The node applies the command whichever of both operations brings it.
		if (operation === OPERATION_WRITE || operation === OPERATION_REGISTER)
			return (rights & MAY_WRITE) !== 0 && this.allowsCommand(request.offset, request.length);
		if (operation === OPERATION_KEEP_ALIVE)
			return (rights & MAY_WRITE) !== 0 && this.ownsLease(request.fields[READ_REQUEST_REVISION]);
		return (rights & MAY_READ) !== 0 && this.allowsRead(operation, request);
	}

	private allowsRead(operation: number, request: ClientMessage): boolean {
		const { length, offset, secondLength, secondOffset } = request;
		switch (operation) {
			case OPERATION_STATUS:
			case OPERATION_PEERS:
			case OPERATION_METRICS:
			case OPERATION_RECORDS:
				return true;
			case OPERATION_GET:
			case OPERATION_FOLLOWER_GET:
			case OPERATION_LOCAL_GET:
				return this.isWithin(offset, length, 0, 0);
			case OPERATION_RANGE:
			case OPERATION_FOLLOWER_RANGE:
			case OPERATION_LOCAL_RANGE:
				// Only in a read of a range, an empty end means no end.
				return this.isWithin(offset, length, secondOffset, this.endLength(secondOffset, secondLength) || OPEN);
			case OPERATION_WATCH:
				return this.isWithin(offset, length, secondOffset, this.endLength(secondOffset, secondLength));
			case OPERATION_LEASE:
				return this.ownsLease(request.fields[READ_REQUEST_REVISION]);
			case OPERATION_LEASES:
				return this.prefixLength === 0;
			default:
				return false;
		}
	}

	private allowsCommand(offset: number, length: number): boolean {
		const { reader } = this.store;
		const operation = reader.read(this.request, offset, length);
		const { row } = reader;
		switch (operation) {
			case REGISTER:
			case CLOSE:
			case GRANT:
				return true;
			case PUT_LEASED:
				// With a foreign key in its lease, a holder could no longer keep the lease alive.
				return this.mayChange(row[KEY_OFFSET], row[KEY_LENGTH], 0, 0) && this.ownsLease(row[NUMBER]);
			case DELETE_RANGE: {
				const end = this.endLength(row[VALUE_OFFSET], row[VALUE_LENGTH]);
				return this.mayChange(row[KEY_OFFSET], row[KEY_LENGTH], row[VALUE_OFFSET], end);
			}
			case REVOKE:
				return this.ownsLease(row[NUMBER]);
			case TRANSACTION:
				return this.allowsProgram(row[KEY_OFFSET], row[KEY_OFFSET] + row[KEY_LENGTH]);
			default:
				return has(operation, CHANGES_KEY) && this.mayChange(row[KEY_OFFSET], row[KEY_LENGTH], 0, 0);
		}
	}

	/** A comparison tells something about a key, so it needs the right to read. */
	private allowsProgram(offset: number, limit: number): boolean {
		const { request: bytes, rights, store } = this;
		const { widths } = store.transaction;
		// The response is begun only later.
		const { fields, row } = this.answers.responder.response;
		let at = readArray(bytes, offset, limit, row, 0, HEADER_INTEGERS, 0, widths, 0);
		if (at < 0) return false;
		const comparisons = fields[0];
		const operations = fields[1] + fields[2];
		// The store refuses a longer program, but only after the guard has searched each of its leases.
		if (comparisons + operations > store.limits.operations) return true;
		if (comparisons > 0 && (rights & MAY_READ) === 0) return false;
		for (let item = 0; item < comparisons; item++) {
			at = readArray(bytes, at, limit, row, 0, COMPARISON_INTEGERS, 3, widths, 3);
			if (at < 0 || !this.isWithin(fields[3], fields[4], fields[5], this.endLength(fields[5], fields[6]))) return false;
		}
		let lease = 0;
		for (let item = 0; item < operations; item++) {
			at = readArray(bytes, at, limit, row, 0, OPERATION_INTEGERS, 2, widths, 6);
			if (at < 0) return false;
			const endLength = fields[0] === TRANSACTION_DELETE ? this.endLength(fields[4], fields[5]) : 0;
			if (!this.mayChange(fields[2], fields[3], fields[4], endLength)) return false;
			if (fields[0] === TRANSACTION_DELETE || fields[1] === 0 || fields[1] === lease) continue;
			lease = fields[1];
			if (!this.ownsLease(lease)) return false;
		}
		return true;
	}

	/** @returns the length of a range's end, 0 for a single key, OPEN for a single zero byte (core/store/range.ts) */
	private endLength(offset: number, length: number): number {
		return length === 1 && this.request[offset] === 0 ? OPEN : length;
	}

	/** @returns true if the range lies within the client's prefix. @param endLength 0 for a single key, OPEN for no end */
	private isWithin(offset: number, length: number, end: number, endLength: number): boolean {
		const { bytes, prefixAt, prefixLength, request } = this;
		if (prefixLength === 0) return true;
		if (length < prefixLength || compare(request, offset, prefixLength, bytes, prefixAt, prefixLength) !== 0)
			return false;
		if (endLength === 0) return true;
		// The range must end before the first key that is above the prefix and does not begin with it: the prefix without its
		// last bytes of 255, and with one more in the last byte that is left.
		let last = prefixLength - 1;
		while (last >= 0 && bytes[prefixAt + last] === 0xff) last--;
		if (last < 0) return true;
		if (endLength === OPEN) return false;
		const order = compare(request, end, Math.min(endLength, last), bytes, prefixAt, last);
		if (order !== 0) return order < 0;
		const above = request[end + last] - bytes[prefixAt + last];
		return endLength <= last || above <= 0 || (above === 1 && endLength === last + 1);
	}

	/** @returns true if the range is the client's, and not a client's own record. A longer range passes over the records */
	private mayChange(offset: number, length: number, end: number, endLength: number): boolean {
		return (
			this.isWithin(offset, length, end, endLength) && (endLength !== 0 || !isUserKey(this.request, offset, length))
		);
	}

	/** @returns true if no key of the lease is outside the client's prefix */
	ownsLease(id: number): boolean {
		const { bytes, prefixAt, prefixLength } = this;
		const { everyKey, leases, view } = this.store;
		const lease = leases.find(id);
		if (prefixLength === 0 || lease === NO_LEASE) return true;
		let maySkip = this.store.commandKeys > 0 && view.keysOfLease(lease) > FEW_KEYS;
		for (view.seek(everyKey, 0, lease); view.next(); maySkip = false) {
			const length = Math.min(view.found.keyLength, prefixLength);
			if (compare(bytes, view.found.keyOffset, length, bytes, prefixAt, prefixLength) !== 0) return false;
			if (maySkip) this.skipPrefix(lease);
		}
		return true;
	}

	/** Lets the view go on at the highest key that the client's prefix can have. */
	private skipPrefix(lease: number): void {
		const { limits, range, view } = this.store;
		const { keyBytes } = limits;
		// The response is begun only later.
		const { page } = this.answers.responder;
		page.fill(0xff, 0, keyBytes);
		copy(page, 0, this.bytes, this.prefixAt, this.prefixLength);
		range.set(page, 0, keyBytes, 0, 0);
		range.setOpen();
		view.seek(range, 0, lease);
	}
}
