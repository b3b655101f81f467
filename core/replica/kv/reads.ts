/** Reads of the store by clients: a key or a page of a range, now or at an earlier revision. */
import type { Limits } from "../../limits.ts";
import type { Raft } from "../../raft/raft.ts";
import { COUNT_ONLY } from "../../range-flags.ts";
import { COMPACTED, DONE, KEY_NOT_FOUND } from "../../reasons.ts";
import { pairBytes } from "../../store/capacity.ts";
import { freeBytes, freeKeys, returningWaiters } from "../../store/headroom.ts";
import type { Store } from "../../store/store.ts";
import { isUserKey, WITHOUT_USERS } from "../../user-keys.ts";
import {
	isLeaderRead,
	isLeaseOperation,
	isNodeRead,
	isPaged,
	OPERATION_LEASE,
	OPERATION_WATCH,
	READ_RESPONSE,
	READ_RESPONSE_COUNT,
	READ_RESPONSE_LEASE,
	RESPONSE_CREATE_REVISION,
	RESPONSE_MOD_REVISION,
	RESPONSE_MORE,
	RESPONSE_VERSION,
} from "../../wire/client-messages.ts";
import { STATUS_KEYS, STATUS_LIVE_BYTES, STATUS_SESSIONS } from "../../wire/status.ts";
import type { Answers } from "../calls/answers.ts";
import { Queries } from "../calls/queries.ts";
import { PAGE_BYTES } from "../calls/responder.ts";
import type { NodePorts } from "../node-ports.ts";
import type { LeaseClock } from "./lease-clock.ts";
import { LeaseReads } from "./lease-reads.ts";
import { Scan } from "./scan.ts";
import { Watches } from "./watches.ts";

export class Reads extends Queries {
	private readonly leaseReads: LeaseReads;
	override readonly leaseClock: LeaseClock;
	override readonly watches: Watches;
	private readonly store: Store;
	private readonly scan: Scan;

	constructor(raft: Raft, store: Store, answers: Answers, ports: NodePorts, limits: Limits) {
		super(raft, store, answers, limits, store.work);
		this.scan = new Scan(limits, answers.responder.page);
		this.store = store;
		this.leaseReads = new LeaseReads(raft, store, answers, this, ports, limits);
		this.leaseClock = this.leaseReads.clock;
		this.watches = new Watches(raft, store, answers, limits);
		raft.stayAwakeFor(store.leases);
	}

	protected override hasOperation(operation: number): boolean {
		return isLeaderRead(operation) || isNodeRead(operation) || operation === OPERATION_WATCH;
	}

	protected override begin(call: number, operation: number, notBefore: number): number {
		if (operation !== OPERATION_WATCH) return super.begin(call, operation, notBefore);
		this.watches.begin(call, notBefore);
		return DONE;
	}

	override entryEnded(call: number): void {
		this.leaseReads.entryEnded(call);
	}

	override get compactRevision(): number {
		return this.store.history.compacted;
	}

	override get isFull(): boolean {
		const { keys, limits } = this.store;
		const returning = returningWaiters(keys, this.raft.configuration.count);
		return freeKeys(keys, returning) < 1 || freeBytes(keys, returning) < pairBytes(limits.keyBytes, limits.valueBytes);
	}

	override describe(fields: Float64Array): void {
		const { keys, sessions } = this.store;
		fields[STATUS_KEYS] = keys.count;
		fields[STATUS_LIVE_BYTES] = keys.used;
		fields[STATUS_SESSIONS] = sessions.count;
	}

	/** Queues only the reads that look at keys, so that a long command does not delay a keep-alive. */
	override serve(call: number): void {
		const operation = this.answers.calls.operations[call];
		if (isLeaseOperation(operation) && operation !== OPERATION_LEASE) this.leaseReads.serve(call);
		else super.serve(call);
	}

	protected override query(call: number): boolean {
		const isDone = this.readKeys(call);
		if (isDone) this.scan.clear();
		return isDone;
	}

	abandon(): void {
		this.scan.clear();
	}

	private readKeys(call: number): boolean {
		const { answers, store } = this;
		const { calls } = answers;
		const operation = calls.operations[call];
		if (operation === OPERATION_LEASE) return this.leaseReads.describe(call, this.scan);
		const reason = store.view.check(calls.revisions[call], store.revision);
		if (reason !== DONE) {
			answers.begin(call, reason, reason === COMPACTED ? store.history.compacted : store.revision, READ_RESPONSE);
			answers.end(call, answers.responder.page, 0, 0);
		} else if (isPaged(operation)) return this.serveRange(call);
		else this.serveGet(call);
		return true;
	}

	private serveGet(call: number): void {
		const { answers, store } = this;
		const { calls, responder } = answers;
		const fields = responder.response.fields;
		const { found } = store.view;
		const { bytes, firstLengths, offsets } = calls.strings;
		const isHidden = (calls.flags[call] & WITHOUT_USERS) !== 0 && isUserKey(bytes, offsets[call], firstLengths[call]);
		const isThere = !isHidden && store.view.get(bytes, offsets[call], firstLengths[call], calls.revisions[call]);
		answers.begin(call, isThere ? DONE : KEY_NOT_FOUND, store.revision, READ_RESPONSE);
		if (!isThere) return answers.end(call, responder.page, 0, 0);
		fields[RESPONSE_CREATE_REVISION] = found.createRevision;
		fields[RESPONSE_MOD_REVISION] = found.modRevision;
		fields[RESPONSE_VERSION] = found.version;
		fields[READ_RESPONSE_LEASE] = found.lease;
		answers.end(call, store.keys.bytes, found.valueOffset, found.valueLength);
	}

	private serveRange(call: number): boolean {
		const { answers, scan, store } = this;
		const { calls, responder } = answers;
		if (!scan.isLong) {
			const wanted = calls.pageBytes[call];
			this.writeRange(call, calls.limits[call], wanted === 0 ? PAGE_BYTES : Math.min(wanted, PAGE_BYTES));
			scan.isLong = scan.end === 0 && store.view.isMore;
		}
		if (scan.isLong) {
			// Mark: a pair is longer than the requested page
			this.writeRange(call, 1, PAGE_BYTES);
		}
		if (scan.isPaused) return false;
		answers.begin(call, DONE, store.revision, READ_RESPONSE);
		const fields = responder.response.fields;
		fields[RESPONSE_MORE] = store.view.isMore ? 1 : 0;
		fields[READ_RESPONSE_COUNT] = store.view.count;
		answers.end(call, scan.page, 0, scan.end);
		return true;
	}

	/** Writes a page of at most `pairs` pairs and `limit` bytes, or goes on with it. */
	private writeRange(call: number, pairs: number, limit: number): void {
		const { scan } = this;
		const { calls } = this.answers;
		const { range, view } = this.store;
		const { bytes, firstLengths, offsets, secondLengths } = calls.strings;
		const from = offsets[call];
		range.set(bytes, from, firstLengths[call], from + firstLengths[call], secondLengths[call]);
		if (range.endLength === 0) range.setOpen();
		if ((calls.flags[call] & WITHOUT_USERS) !== 0) range.hideUsers();
		// Limit a count, because counting all keys on flash would hold up writes for seconds.
		const most = (calls.flags[call] & COUNT_ONLY) !== 0 ? this.store.commandKeys : pairs;
		const { bookmark, end, page } = scan;
		// During a pause, a repeated request may have asked for less than is written already.
		const room = Math.max(limit, end);
		scan.end = view.range(range, calls.revisions[call], most, calls.flags[call], page, end, room, bookmark);
	}
}
