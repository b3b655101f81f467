/**
 * Gives equal states of a node equal fields. Differences that no line of the core can notice are removed: the age
 * of the clock, the number of writes so far, positions in a ring, and the old content of unused memory.
 *
 * Timers are made coarser on purpose: a deadline that is set counts as set just now. The exploration chooses whether
 * and when it fires, as if clocks and schedulers were arbitrarily fast and slow, because Raft's safety may not depend
 * on them. Of leader stickiness (Raft §6, end) one question remains: did the node hear its leader within the
 * shortest election timeout?
 *
 * What a node keeps from an earlier role stays, because the exploration tests that the core resets it.
 */
import { assert } from "../../core/assert.ts";
import type { Log } from "../../core/raft/data/log.ts";
import {
	APPEND_LAST_INDEX,
	APPEND_PREVIOUS_INDEX,
	APPEND_REQUEST,
	APPEND_REQUEST_COLUMNS,
	APPEND_RESPONSE,
	APPEND_RESPONSE_COLUMNS,
	COLUMNS_MAX,
	PRE_VOTE_REQUEST,
	PRE_VOTE_REQUEST_COLUMNS,
	PRE_VOTE_RESPONSE,
	PRE_VOTE_RESPONSE_COLUMNS,
	TIMEOUT_NOW,
	TIMEOUT_NOW_COLUMNS,
	TRANSFER_VOTE_REQUEST,
	TRANSFER_VOTE_REQUEST_COLUMNS,
	VOTE_REQUEST,
	VOTE_REQUEST_COLUMNS,
	VOTE_RESPONSE,
	VOTE_RESPONSE_COLUMNS,
} from "../../core/raft/data/messages.ts";
import type { Outbox } from "../../core/raft/data/outbox.ts";
import type { Raft } from "../../core/raft/raft.ts";

/** Private fields of the core. */
interface Ring {
	head: number;
	count: number;
}
interface Sequences {
	hardStateSequence: number;
}
interface Flights {
	flightCount: Uint8Array;
	flightHead: Uint8Array;
	flights: Float64Array;
	window: number;
}

/** Columns of each kind of message that is explored. */
export const COLUMNS: { readonly [kind: number]: number } = Object.freeze({
	[PRE_VOTE_REQUEST]: PRE_VOTE_REQUEST_COLUMNS,
	[PRE_VOTE_RESPONSE]: PRE_VOTE_RESPONSE_COLUMNS,
	[VOTE_REQUEST]: VOTE_REQUEST_COLUMNS,
	[VOTE_RESPONSE]: VOTE_RESPONSE_COLUMNS,
	[APPEND_REQUEST]: APPEND_REQUEST_COLUMNS,
	[APPEND_RESPONSE]: APPEND_RESPONSE_COLUMNS,
	[TIMEOUT_NOW]: TIMEOUT_NOW_COLUMNS,
	[TRANSFER_VOTE_REQUEST]: TRANSFER_VOTE_REQUEST_COLUMNS,
});

/** Removes on purpose how long ago anything happened, and fields that the core never reads within the bounds. */
export function coarsen(raft: Raft, knowsOrders: boolean): void {
	clocks(raft);
	orders(raft, knowsOrders);
}

/** Call this when all effects that need not wait were taken. */
export function canonicalize(raft: Raft, knowsOrders: boolean): void {
	coarsen(raft, knowsOrders);
	persistence(raft);
	outbox(raft);
	log(raft.log);
	progress(raft);
	rotate(raft.proposals, ["call", "index"]);
	rotate(raft.reads, ["call", "index", "round", "token"]);
	change(raft);
	const { completions } = raft;
	assert(completions.count === 0, "some completions were not taken");
	rotate(completions, ["calls", "reasons", "indices"]);
	completions.call = 0;
	completions.reason = 0;
	completions.index = 0;
	raft.counters.fill(0);
}

function clocks(raft: Raft): void {
	const { configuration } = raft;
	raft.leaderCommitIndex = 0;
	raft.leaderHeardMs = raft.nowMs - raft.leaderHeardMs < configuration.electionMsMin ? 0 : -Infinity;
	raft.nowMs = 0;
	if (raft.electionTimeoutMs !== Infinity) raft.electionTimeoutMs = configuration.electionMsMax - 1;
	if (raft.electionDeadlineMs !== Infinity) raft.electionDeadlineMs = raft.electionTimeoutMs;
	raft.probeDeadlineMs = Infinity;
	if (raft.heartbeatDeadlineMs !== Infinity) raft.heartbeatDeadlineMs = configuration.heartbeatMs;
	if (raft.quorumDeadlineMs !== Infinity) raft.quorumDeadlineMs = configuration.electionMsMin;
	if (raft.incoming.heardMs !== -Infinity) raft.incoming.heardMs = 0;
	raft.progress.contactMs.fill(0);
	raft.change.committedMs = 0;
	raft.change.askedMs = 0;
	// A learner has caught up as soon as it acknowledges everything that existed when its round began.
	const { debt, goal, position, startMs, stillBeats, tookMs } = raft.progress.catchUp;
	// No peer is behind for an election timeout, so the leader slows no writer. Only that needs the rounds of voters.
	for (const column of [debt, position, stillBeats]) column.fill(0);
	for (let slot = 0; slot < goal.length; slot++) {
		if (raft.voter[slot] === 0) continue;
		goal[slot] = 0;
		tookMs[slot] = Infinity;
	}
	startMs.fill(0);
	for (let slot = 0; slot < tookMs.length; slot++) if (tookMs[slot] !== Infinity) tookMs[slot] = 0;
	const random = raft.random as unknown as { state: number; step: number };
	random.state = 0;
	random.step = 1;
}

/** Keeps only what is explored of transfers and leases: no call waits for a transfer, and no read uses a lease. */
function orders(raft: Raft, isKnown: boolean): void {
	const { configuration, followerReads, lease, transfer } = raft;
	lease.reset();
	(lease as unknown as { head: number }).head = 0;
	(lease as unknown as { openedMs: Float64Array }).openedMs.fill(0);
	const unused = followerReads as unknown as { token: number; askedMs: number; acceptedMs: Float64Array };
	unused.token = 0;
	unused.acceptedMs.fill(0);
	unused.askedMs = 0;
	raft.stepDownReason = 0;
	if (transfer.deadlineMs !== Infinity) transfer.deadlineMs = configuration.electionMsMax;
	transfer.obeyed = 0;
	transfer.retryMs = 0;
	transfer.lastFailedTarget = 0;
	transfer.vainSinceMs = 0;
	transfer.stableSinceMs = 0;
	raft.reads.wasBusy = false;
	raft.reads.hasMoved = false;
	if (isKnown) return;
	raft.answeredTerm = 0;
	raft.answeredRound = 0;
}

/** The core reads a change's inputs again only while the change waits to be appended. */
function change({ change, log }: Raft): void {
	change.bytes.fill(0);
	if (!change.isWaiting) change.draft.clear();
	change.draft.index = 0;
	log.firstConfiguration = 0;
}

/** Counts writes from the last durable one. */
function persistence(raft: Raft): void {
	const { persistence, write } = raft;
	const sequences = persistence as unknown as Sequences;
	const base = persistence.durableSequence;
	sequences.hardStateSequence = Math.max(0, sequences.hardStateSequence - base);
	write.sequence -= base;
	persistence.durableSequence = 0;
	for (let slot = 0; slot < raft.outbox.after.length; slot++) {
		// Whether the send waits or was taken: only waiting sends are read below.
		if (raft.outbox.after[slot] !== Infinity) raft.outbox.after[slot] -= base;
	}
	if (write.sequence > 0) return;
	write.hardState = false;
	write.term = 0;
	write.votedFor = 0;
	write.firstIndex = 0;
	write.lastIndex = 0;
	write.lastTerm = 0;
	write.adoptedTerm = 0;
}

/** @returns the first and the last entry that an APPEND_REQUEST in the outbox carries */
export function entriesOf(outbox: Outbox, slot: number): readonly [number, number] {
	const row = slot * COLUMNS_MAX;
	return [outbox.fields[row + APPEND_PREVIOUS_INDEX] + 1, outbox.fields[row + APPEND_LAST_INDEX]];
}

/** Sorts the waiting sends, because the network keeps no order. */
function outbox(raft: Raft): void {
	const { outbox } = raft;
	const ring = outbox as unknown as Ring;
	const capacity = outbox.after.length;
	const rows: number[][] = [];
	for (let i = 0; i < ring.count; i++) {
		const slot = (ring.head + i) % capacity;
		if (outbox.after[slot] === Infinity) continue;
		const kind = outbox.kind[slot];
		const row = [kind, outbox.receiver[slot], outbox.after[slot]];
		const columns = kind === APPEND_REQUEST ? APPEND_LAST_INDEX + 1 : COLUMNS[kind];
		for (let column = 0; column < columns; column++) row.push(outbox.fields[slot * COLUMNS_MAX + column]);
		rows.push(row);
	}
	rows.sort(compareRows);
	outbox.kind.fill(0);
	outbox.receiver.fill(0);
	outbox.after.fill(0);
	outbox.fields.fill(0);
	outbox.slot = 0;
	ring.head = 0;
	ring.count = rows.length;
	for (let slot = 0; slot < rows.length; slot++) {
		const [kind, receiver, after, ...fields] = rows[slot];
		outbox.kind[slot] = kind;
		outbox.receiver[slot] = receiver;
		outbox.after[slot] = after;
		outbox.fields.set(fields, slot * COLUMNS_MAX);
	}
}

function compareRows(a: readonly number[], b: readonly number[]): number {
	for (let i = 0; i < a.length && i < b.length; i++) if (a[i] !== b[i]) return a[i] - b[i];
	return a.length - b.length;
}

/** The ring of bytes is never full here, so that it starts at its beginning. */
function log(log: Log): void {
	const inside = log as unknown as { tail: number; head: number; wrapEnd: number };
	assert(inside.head === 0 && inside.wrapEnd === 0, "the explored log wrapped around");
	log.bytes.fill(0, inside.tail);
	const starts = Array.from(log.starts);
	log.starts.fill(0);
	for (let index = log.firstCached; index <= log.lastIndex; index++) {
		log.starts[index % log.capacity] = starts[index % log.capacity];
	}
	const terms = (log as unknown as { terms: { count: number; first: Float64Array; term: Uint32Array } }).terms;
	terms.first.fill(0, terms.count);
	terms.term.fill(0, terms.count);
}

function progress(raft: Raft): void {
	// Every explored entry fits every path.
	const { paths } = raft.progress;
	for (let slot = 0; slot < paths.bytes.length; slot++) paths.reset(slot);
	raft.progress.hasPaths = false;
	paths.round = 0;
	const { flightCount, flightHead, flights, window } = raft.progress as unknown as Flights;
	for (let slot = 0; slot < flightCount.length; slot++) {
		const base = slot * window;
		const live: number[] = [];
		for (let i = 0; i < flightCount[slot]; i++) live.push(flights[base + ((flightHead[slot] + i) % window)]);
		flights.fill(0, base, base + window);
		flights.set(live, base);
		flightHead[slot] = 0;
	}
}

/** Moves a ring of several columns to its start, and clears it behind its end. */
function rotate(ring: object, columns: readonly string[]): void {
	const { head, count } = ring as Ring;
	for (const name of columns) {
		const column = (ring as { [name: string]: unknown })[name] as Float64Array;
		const live: number[] = [];
		for (let i = 0; i < count; i++) live.push(column[(head + i) % column.length]);
		column.fill(0);
		column.set(live);
	}
	(ring as Ring).head = 0;
}
