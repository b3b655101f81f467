/**
 * The table of calls that are under way at this node: which client asked, and where the response goes. A call is an
 * index into this table, from 1 on, or NO_CALL. The Raft core carries that number and gives it back exactly once.
 */

import { assert } from "../../assert.ts";
import { Columns } from "../../columns.ts";
import { NO_CALL } from "../../raft/data/proposals.ts";
import {
	NONCE_HIGH,
	NONCE_LOW,
	OPERATION_REGISTER,
	OPERATION_WATCH,
	REQUEST_NUMBER,
	REQUEST_OPERATION,
} from "../../wire/client-messages.ts";
import { CallStrings } from "./call-strings.ts";

/** The call came from a client, in a datagram. */
export const ORIGIN_CLIENT = 1;
/** The call came from the application on this node. `Application.answered` reports its end. */
export const ORIGIN_LOCAL = 2;
/** The leader itself expires a lease or checkpoints its remaining time (kv/lease-clock.ts). */
export const ORIGIN_LEADER = 3;
/** The leader itself closes a session (kv/registrations.ts). Nobody waits for the result. */
export const ORIGIN_SILENT = 4;

const FREE = 0;

export class Calls {
	readonly origins: Uint8Array;
	readonly operations: Uint8Array;
	readonly nonceHigh: Uint32Array;
	readonly nonceLow: Uint32Array;
	readonly requests: Uint32Array;
	readonly addresses: Uint32Array;
	readonly ports: Uint16Array;
	/**
	 * By call: a read's limit. For any other call of a client, its user (kv/admission.ts). For a call of ORIGIN_LEADER,
	 * its index in `LeaseClock.entryIds`.
	 */
	readonly limits: Uint16Array;
	/** By call, for a read: most bytes of its page, 0 for as many as fit. */
	readonly pageBytes: Uint16Array;
	/** By call, for a read: the revision at which the state is read, 0 for the latest. */
	readonly revisions: Float64Array;
	/** By call, for a read: its flags (core/range-flags.ts). */
	readonly flags: Uint8Array;
	/** The two byte strings of each read and watch, kept until the node can serve it. */
	readonly strings: CallStrings;
	/**
	 * A chained hash table of the clients' calls, to find a retried request. The head of a bucket's chain is at index 2 ×
	 * bucket + 1, and the successor of a call at 2 × call. `indexOf` is too slow: on XS it takes some 500 instructions
	 * for each element.
	 */
	private readonly chains: Uint16Array;
	/** Three stacks of free calls, one after the other: for reads, for watches and for writes. */
	private readonly free: Uint16Array;
	private readonly reads: number;
	/** The number of calls for reads and watches together. Only these calls keep keys. */
	private readonly keeping: number;
	private freeReads: number;
	private freeWatches: number;
	private freeWrites: number;

	/**
	 * @param writes the most writes under way at once
	 * @param reads the most reads under way at once
	 * @param watches the most watches under way at once
	 * @param keyBytes most bytes of a key; the start of a range's next page is one byte longer
	 */
	constructor(writes: number, reads: number, watches: number, keyBytes: number) {
		const keeping = reads + watches;
		// Number 0 is no call.
		const capacity = writes + keeping + 1;
		const columns = new Columns(capacity, 28);
		this.nonceHigh = columns.uint32();
		this.nonceLow = columns.uint32();
		this.requests = columns.uint32();
		this.addresses = columns.uint32();
		this.chains = columns.uint16(2);
		this.ports = columns.uint16();
		this.limits = columns.uint16();
		this.pageBytes = columns.uint16();
		this.origins = columns.uint8();
		this.operations = columns.uint8();
		columns.end();
		this.strings = new CallStrings(reads, watches, keyBytes + 1);
		const kept = new Columns(keeping + 1, 9);
		this.revisions = kept.float64();
		this.flags = kept.uint8();
		kept.end();
		this.free = new Uint16Array(writes + keeping);
		for (let i = 0; i < this.free.length; i++) this.free[i] = i + 1;
		this.reads = reads;
		this.keeping = keeping;
		this.freeReads = reads;
		this.freeWatches = watches;
		this.freeWrites = writes;
	}

	/** Number of calls under way. */
	get count(): number {
		return this.free.length - this.freeReads - this.freeWatches - this.freeWrites;
	}

	/** @returns the call that a repeated datagram belongs to, or NO_CALL */
	find(nonceHigh: number, nonceLow: number, request: number): number {
		const { chains } = this;
		for (let call = chains[this.chainOf(nonceLow, request)]; call !== NO_CALL; call = chains[2 * call])
			if (this.requests[call] === request && this.nonceLow[call] === nonceLow && this.nonceHigh[call] === nonceHigh)
				return call;
		return NO_CALL;
	}

	/** @returns true if the client of a request has a registration under way */
	isRegistering(fields: Float64Array): boolean {
		const { nonceHigh, operations, origins } = this;
		const client = fields[NONCE_HIGH];
		for (let call = origins.length - 1; call > this.keeping; call--)
			if (nonceHigh[call] === client && origins[call] === ORIGIN_CLIENT && operations[call] === OPERATION_REGISTER)
				return true;
		return false;
	}

	/** @returns where the chain of a request begins in `chains` */
	private chainOf(nonceLow: number, request: number): number {
		return 2 * (((nonceLow ^ request) & 0xffff) % (this.keeping + 1)) + 1;
	}

	/**
	 * Opens a call that has no client.
	 * @param origin any but ORIGIN_CLIENT
	 * @returns NO_CALL if no call for a write is free
	 */
	openLocal(operation: number, origin = ORIGIN_LOCAL): number {
		const call = this.take(false);
		if (call === NO_CALL) return NO_CALL;
		this.origins[call] = origin;
		this.operations[call] = operation;
		return call;
	}

	/** @returns a free call of its kind, or NO_CALL */
	private take(isRead: boolean): number {
		if (isRead) return this.freeReads === 0 ? NO_CALL : this.free[--this.freeReads];
		return this.freeWrites === 0 ? NO_CALL : this.free[this.keeping + --this.freeWrites];
	}

	private takeWatch(): number {
		return this.freeWatches === 0 ? NO_CALL : this.free[this.reads + --this.freeWatches];
	}

	/**
	 * Opens a call for a client's request.
	 * @param fields of the request
	 * @returns NO_CALL if no call of its kind is free
	 */
	open(isRead: boolean, fields: Float64Array, address: number, port: number): number {
		const operation = fields[REQUEST_OPERATION];
		const nonceLow = fields[NONCE_LOW];
		const request = fields[REQUEST_NUMBER];
		const call = operation === OPERATION_WATCH ? this.takeWatch() : this.take(isRead);
		if (call === NO_CALL) return NO_CALL;
		this.origins[call] = ORIGIN_CLIENT;
		this.operations[call] = operation;
		this.nonceHigh[call] = fields[NONCE_HIGH];
		this.nonceLow[call] = nonceLow;
		this.requests[call] = request;
		this.addresses[call] = address;
		this.ports[call] = port;
		const chain = this.chainOf(nonceLow, request);
		this.chains[2 * call] = this.chains[chain];
		this.chains[chain] = call;
		return call;
	}

	/** Ends a call: its number is free again. */
	close(call: number): void {
		const { origins } = this;
		const origin = origins[call];
		assert(origin !== FREE, "a call was answered twice");
		if (origin === ORIGIN_CLIENT) {
			const { chains } = this;
			let at = this.chainOf(this.nonceLow[call], this.requests[call]);
			for (; chains[at] !== call; at = 2 * chains[at]) assert(chains[at] !== NO_CALL, "a call is not in its chain");
			chains[at] = chains[2 * call];
		}
		origins[call] = FREE;
		if (call > this.keeping) {
			this.free[this.keeping + this.freeWrites++] = call;
			return;
		}
		this.strings.forget(call);
		if (call <= this.reads) this.free[this.freeReads++] = call;
		else this.free[this.reads + this.freeWatches++] = call;
	}
}
