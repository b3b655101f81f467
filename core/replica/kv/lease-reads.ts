/**
 * Serves keep-alives and questions about leases. All of them are confirmed like a linearizable read, because only the
 * leader of the latest term knows how long a lease still lives (lease-clock.ts).
 */
import { writeIntegers } from "../../bytes.ts";
import { NOBODY } from "../../configuration.ts";
import type { Limits } from "../../limits.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import { BUSY, DONE, FORBIDDEN, LEASE_NOT_FOUND, NOT_LEADER } from "../../reasons.ts";
import { NO_LEASE } from "../../store/leases.ts";
import type { Store } from "../../store/store.ts";
import {
	KEEP_ALIVE_EXACT,
	KEEP_ALIVE_HOLDER,
	OPERATION_KEEP_ALIVE,
	READ_RESPONSE,
	READ_RESPONSE_COUNT,
	READ_RESPONSE_REMAINING_MS,
	READ_RESPONSE_SECONDS,
	RESPONSE_MORE,
} from "../../wire/client-messages.ts";
import { PAIR_OVERHEAD_BYTES } from "../../wire/page.ts";
import type { Answers } from "../calls/answers.ts";
import type { Server } from "../calls/node-reads.ts";
import { PAGE_BYTES } from "../calls/responder.ts";
import type { NodePorts } from "../node-ports.ts";
import { LeaseClock, WAITS } from "./lease-clock.ts";
import type { Scan } from "./scan.ts";

/** Integers of a lease in the page of LEASES: its id, seconds, and remaining milliseconds. */
export const LEASE_COLUMNS = 3;

export class LeaseReads {
	readonly clock: LeaseClock;
	/** Keep-alives that wait for an entry about their lease: `waiting[0, count)`, in any order. */
	private readonly waiting: Uint16Array;
	private count = 0;
	/** How many keys `describe` has written to its page so far. */
	private keys = 0;
	private readonly raft: Raft;
	private readonly store: Store;
	private readonly answers: Answers;
	private readonly server: Server;

	/** @param server sends the reasons of refusals */
	constructor(raft: Raft, store: Store, answers: Answers, server: Server, ports: NodePorts, limits: Limits) {
		this.clock = new LeaseClock(raft, store.leases, answers, ports, limits);
		this.waiting = new Uint16Array(limits.reads);
		this.raft = raft;
		this.store = store;
		this.answers = answers;
		this.server = server;
	}

	/** Serves a keep-alive or the list of leases, after a quorum has confirmed that this node leads. */
	serve(call: number): void {
		// The node is loading a snapshot, and may lack the lease so far.
		if (this.store.appliedIndex < this.raft.appliedIndex) this.server.answer(call, BUSY);
		else if (this.answers.calls.operations[call] === OPERATION_KEEP_ALIVE) this.keepAlive(call);
		else this.list(call);
	}

	/** Retries the waiting keep-alives, after an EXPIRE or CHECKPOINT entry was applied or has failed. */
	entryEnded(entry: number): void {
		this.clock.entryEnded(entry);
		// Go backwards: a call that must wait again is added at a higher index, so this loop does not see it twice.
		for (let i = this.count - 1; i >= 0; i--) {
			const call = this.waiting[i];
			this.waiting[i] = this.waiting[--this.count];
			this.serve(call);
		}
	}

	private keepAlive(call: number): void {
		const { flags, limits, revisions } = this.answers.calls;
		const id = revisions[call];
		// Do not look for id 0: free slots have it.
		const sender = limits[call] === 0 ? NOBODY : this.raft.configuration.slotOf(limits[call]);
		if (sender !== NOBODY) this.raft.noteHolders(1 << sender, (flags[call] & KEEP_ALIVE_HOLDER) !== 0);
		const reason = this.clock.keepAlive(id, (flags[call] & KEEP_ALIVE_EXACT) !== 0);
		if (reason === WAITS) {
			// Mark: a keep-alive comes too late and waits for the lease's end
			this.waiting[this.count++] = call;
		} else if (reason !== DONE) this.server.answer(call, reason);
		else {
			this.begin(call, this.store.leases.find(id));
			this.answers.end(call, this.answers.responder.page, 0, 0);
		}
	}

	/** Begins a response that reports the time of the lease in `slot`. */
	private begin(call: number, slot: number): void {
		const { answers, store } = this;
		answers.begin(call, DONE, store.revision, READ_RESPONSE);
		const { fields } = answers.responder.response;
		fields[READ_RESPONSE_SECONDS] = store.leases.seconds[slot];
		fields[READ_RESPONSE_REMAINING_MS] = this.clock.remainingMs(slot);
	}

	/**
	 * Answers with a lease's time and a page of its keys.
	 * @returns false if it must be called again in a later turn
	 */
	describe(call: number, scan: Scan): boolean {
		const { answers, store } = this;
		const lease = store.leases.find(answers.calls.revisions[call]);
		// The call may have waited, and only the leader knows the time.
		if (this.raft.role !== LEADER) this.server.answer(call, NOT_LEADER);
		else if (lease === NO_LEASE) this.server.answer(call, LEASE_NOT_FOUND);
		else if (!scan.isPaused && answers.admission?.mayUseLease(call) === false) this.server.answer(call, FORBIDDEN);
		else {
			const isMore = this.writeKeys(call, lease, scan);
			if (scan.isPaused) return false;
			this.begin(call, lease);
			this.end(call, scan.page, scan.end, this.keys, isMore);
		}
		return true;
	}

	private end(call: number, page: Uint8Array, length: number, items: number, isMore: boolean): void {
		const { fields } = this.answers.responder.response;
		fields[READ_RESPONSE_COUNT] = items;
		fields[RESPONSE_MORE] = isMore ? 1 : 0;
		this.answers.end(call, page, 0, length);
	}

	/**
	 * Writes a page of a lease's keys, without values, beginning at the key in the request.
	 * @returns true if more are left than the page holds
	 */
	private writeKeys(call: number, lease: number, scan: Scan): boolean {
		const { strings } = this.answers.calls;
		const { range, view } = this.store;
		// During a pause, a repeated request may have asked for less than is written already.
		const room = Math.max(this.room(call), scan.end);
		if (!scan.isPaused) this.keys = 0;
		range.set(strings.bytes, strings.offsets[call], strings.firstLengths[call], 0, 0);
		range.setOpen();
		for (view.seek(range, 0, lease, scan.bookmark); view.next(); this.keys++) {
			const after = view.write(scan.page, scan.end, room, true);
			if (after < 0) return true;
			scan.end = after;
		}
		return false;
	}

	/**
	 * Answers with a page of leases, LEASE_COLUMNS integers each, in ascending order of their ids. The page begins after
	 * the id in the request's revision field.
	 */
	private list(call: number): void {
		const { calls, responder } = this.answers;
		// Use the response's row as scratch space, because the response is not begun until the page is written.
		const { row } = responder.response;
		const { leases, revision } = this.store;
		const room = this.room(call);
		let at = 0;
		let items = 0;
		let slot = leases.after(calls.revisions[call]);
		for (; slot !== NO_LEASE; slot = leases.after(leases.ids[slot])) {
			row.setFloat64(0, leases.ids[slot], true);
			row.setFloat64(8, leases.seconds[slot], true);
			row.setFloat64(16, this.clock.remainingMs(slot), true);
			const after = writeIntegers(responder.page, at, room, row, 0, LEASE_COLUMNS);
			if (after < 0) break;
			at = after;
			items++;
		}
		this.answers.begin(call, DONE, revision, READ_RESPONSE);
		this.end(call, responder.page, at, items, slot !== NO_LEASE);
	}

	/** @returns the most bytes of the page in the response; a single item always fits */
	private room(call: number): number {
		const wanted = this.answers.calls.pageBytes[call];
		const itemBytes = this.store.limits.keyBytes + PAIR_OVERHEAD_BYTES;
		return wanted === 0 ? PAGE_BYTES : Math.min(Math.max(wanted, itemBytes), PAGE_BYTES);
	}
}
