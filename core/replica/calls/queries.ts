/**
 * Serves reads by clients. Waiting until the state is new enough works alike for every state machine. The subclasses
 * then read the state: `Reads` (kv/reads.ts) the key-value store, and `OwnQueries` (own-queries.ts) any other.
 */

import type { Limits } from "../../limits.ts";
import { NO_CALL } from "../../raft/data/proposals.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import { BAD_REQUEST, BUSY, DONE, KEY_TOO_LARGE, NOT_LEADER, WATCH_LIMIT } from "../../reasons.ts";
import type { StateMachine } from "../../state-machine.ts";
import { WITHOUT_USERS } from "../../user-keys.ts";
import {
	isLeaderRead,
	isNodeRead,
	OPERATION_WATCH,
	READ_REQUEST_FLAGS,
	READ_REQUEST_NOT_BEFORE,
	READ_REQUEST_REVISION,
	READ_RESPONSE,
	REQUEST_BYTES,
	REQUEST_LIMIT,
	REQUEST_OPERATION,
} from "../../wire/client-messages.ts";
import { METRIC_READS_FAILED } from "../../wire/records.ts";
import { WORK_DATAGRAM, type Work } from "../../work.ts";
import type { Answers } from "./answers.ts";
import { ORIGIN_CLIENT } from "./calls.ts";
import { NodeReads } from "./node-reads.ts";
import { ReadQueue } from "./read-queue.ts";

/**
 * A service that has work when time passes or entries are applied. A turn calls `check` only if the fields call for it.
 */
export interface Due {
	/** How many calls wait. */
	readonly count: number;
	/** When `check` must be called next; Infinity for never. */
	readonly nextMs: number;
	/** When `check` has work to do, so that the node must wake up; Infinity for never. */
	readonly dueMs: number;
	check(): void;
	nextDeadlineMs(): number;
}

/** For a state machine without leases and watches. */
const NOTHING_DUE: Due = Object.freeze({
	count: 0,
	nextMs: Infinity,
	dueMs: Infinity,
	check: () => undefined,
	nextDeadlineMs: () => Infinity,
});

export abstract class Queries {
	/** Reads that this node serves whether it leads or not. */
	readonly nodeReads: NodeReads;
	/** The timers of the store's leases. */
	readonly leaseClock: Pick<Due, "nextMs" | "dueMs" | "check"> = NOTHING_DUE;
	/** The store's watches. */
	readonly watches: Pick<Due, "count" | "check" | "nextDeadlineMs"> = NOTHING_DUE;
	readonly queue: ReadQueue;
	/** Ends the reads of the application on this node. Set before the node starts. */
	owner!: { endOwn(call: number, reason: number, revision: number): void };
	protected readonly answers: Answers;
	private readonly work: Work;
	protected readonly raft: Raft;
	protected readonly machine: StateMachine;
	private readonly keyBytes: number;

	constructor(raft: Raft, machine: StateMachine, answers: Answers, limits: Limits, work: Work) {
		this.raft = raft;
		this.work = work;
		// A read by the application uses a call from the pool of writes, so the queue needs room for both kinds.
		this.queue = new ReadQueue(this, work, limits.reads + limits.proposals);
		this.machine = machine;
		this.answers = answers;
		this.keyBytes = limits.keyBytes;
		this.nodeReads = new NodeReads(raft, machine, this, limits.reads);
	}

	/** @returns true for an operation that this state machine has */
	protected abstract hasOperation(operation: number): boolean;

	/** Handles the READ_REQUEST that the responder has decoded. */
	receive(bytes: Uint8Array): void {
		const { answers, raft } = this;
		answers.admission?.fitRead();
		const { fields, length, secondLength } = answers.request;
		const operation = fields[REQUEST_OPERATION];
		if (!this.hasOperation(operation)) return answers.refuse(BAD_REQUEST);
		// The next page of a range begins at the last key followed by a zero byte.
		if (length > this.keyBytes + 1 || secondLength > this.keyBytes + 1) return answers.refuse(KEY_TOO_LARGE);
		if (raft.role !== LEADER && isLeaderRead(operation)) return answers.refuse(answers.whyNotLeader());
		if (answers.joins()) return;
		const notBefore = fields[READ_REQUEST_NOT_BEFORE];
		const call = this.open(bytes, operation === OPERATION_WATCH ? WATCH_LIMIT : BUSY);
		if (call !== NO_CALL) answers.keepIfBegun(call, this.begin(call, operation, notBefore));
	}

	/**
	 * Opens a call for the request and keeps its keys.
	 * @param full the reason if there is no room
	 * @returns the call; or NO_CALL, and then the request was refused
	 */
	private open(bytes: Uint8Array, full: number): number {
		const { calls, request } = this.answers;
		const { length, offset, secondLength, secondOffset } = request;
		const call = this.answers.open(true);
		const hasRoom = call !== NO_CALL && calls.strings.keep(call, bytes, offset, length, secondOffset, secondLength);
		if (!hasRoom) {
			// Mark: there is no room for a read
			if (call !== NO_CALL) calls.close(call);
			this.answers.refuse(full);
			return NO_CALL;
		}
		calls.limits[call] = request.fields[REQUEST_LIMIT];
		calls.pageBytes[call] = request.fields[REQUEST_BYTES];
		calls.revisions[call] = request.fields[READ_REQUEST_REVISION];
		// A cluster without a cluster key has no users, so a program may use the keys that would hold their records.
		calls.flags[call] = request.fields[READ_REQUEST_FLAGS] & (this.answers.admission === null ? ~WITHOUT_USERS : -1);
		return call;
	}

	/**
	 * Begins a read.
	 * @returns DONE, or the reason why it is refused
	 */
	protected begin(call: number, operation: number, notBefore: number): number {
		return isLeaderRead(operation) ? this.raft.read(call) : this.nodeReads.begin(call, operation, notBefore);
	}

	/** Ends a read that the Raft core has confirmed or refused: serves it, or sends the reason. */
	complete(call: number, reason: number): void {
		if (reason !== DONE) {
			this.answers.recorder?.add(METRIC_READS_FAILED, reason, 1);
			this.answer(call, reason);
		} else if (isNodeRead(this.answers.calls.operations[call])) this.nodeReads.serve(call);
		else this.serve(call);
	}

	/** Refuses a read. */
	answer(call: number, reason: number): void {
		const { answers } = this;
		if (answers.calls.origins[call] !== ORIGIN_CLIENT) return this.owner.endOwn(call, reason, this.machine.revision);
		const reported = reason === NOT_LEADER ? answers.whyNotLeader() : reason;
		answers.begin(call, reported, this.machine.revision, READ_RESPONSE);
		answers.end(call, answers.responder.page, 0, 0);
	}

	/** Serves a read, whose state is new enough now. */
	serve(call: number): void {
		this.queue.add(call);
	}

	/**
	 * Answers a read of the queue from the state.
	 * @returns false if it must be called again in a later turn
	 */
	read(call: number): boolean {
		this.work.left -= WORK_DATAGRAM;
		if (this.answers.calls.origins[call] === ORIGIN_CLIENT) return this.query(call);
		this.owner.endOwn(call, DONE, this.machine.revision);
		return true;
	}

	/** As `read`, for a client. */
	protected abstract query(call: number): boolean;

	/** Called when an entry that the leader proposed for itself was applied or has failed. */
	entryEnded(_call: number): void {}

	/** The oldest revision that can be read; 0 for a state machine without a history. */
	get compactRevision(): number {
		return 0;
	}

	/** True if the state may refuse a write for lack of room. */
	get isFull(): boolean {
		return false;
	}

	/**
	 * Writes the state's columns of the status, other than its revision and hash.
	 * @param fields columns of core/wire/status.ts
	 */
	describe(_fields: Float64Array): void {}
}
