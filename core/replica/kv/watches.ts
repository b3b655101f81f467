/**
 * Watches: reads that wait for an event (OPERATION_WATCH). Any node serves them from the history of its own store.
 *
 *   client   from 8 on, please          have 8 to 11: from 12 on, please
 *   node               └ waits … events of 8 and 11, complete to 11   └ waits … nothing yet, complete to 15
 *
 * The next request acknowledges the last answer, so the node keeps only a revision for each watch, never an event. If
 * an answer is lost, the client asks for the same revision again, here or at another node. An answer without events
 * comes from the same search as one with events, so the revision that it reports never skips an event.
 *
 * A node that is behind the revision that the client wants lets the watch wait, and never sends older events. If the
 * history no longer reaches the revision, the answer is COMPACTED, with the oldest revision that it reaches. But the
 * watch goes on if the node knows that no compacted event was in its range. The node can know that in two ways:
 *
 *   the watch has waited here   the history has reported each event that it dropped (`HistoryReader`)
 *   the watch comes back        its keys are older than its revision, and none can have been deleted (`isUntouched`)
 *
 * While a watch waits at the leader, the cluster does not quiesce. A quiesced leader cannot know whether it still
 * leads, and a client leaves a node that reports that it has heard no leader (`READ_RESPONSE_AGE_MS`). A watch at a
 * follower may wait while the cluster is quiesced. Its next request wakes the cluster, so the reported age is at most
 * two waits.
 */

import { assert } from "../../assert.ts";
import { stringHeaderBytes } from "../../byte-string.ts";
import { compare } from "../../bytes.ts";
import { Columns } from "../../columns.ts";
import type { Limits } from "../../limits.ts";
import type { Raft } from "../../raft/raft.ts";
import { BAD_REQUEST, COMPACTED, DONE, NO_STATE } from "../../reasons.ts";
import { Changes } from "../../store/changes.ts";
import type { HistoryReader } from "../../store/history.ts";
import { keyBytes } from "../../store/keys.ts";
import { NO_LEASE } from "../../store/leases.ts";
import type { Bookmark } from "../../store/range.ts";
import { Range } from "../../store/range.ts";
import type { Store } from "../../store/store.ts";
import { WITHOUT_USERS } from "../../user-keys.ts";
import {
	READ_RESPONSE,
	READ_RESPONSE_COUNT,
	RESPONSE_MOD_REVISION,
	RESPONSE_MORE,
} from "../../wire/client-messages.ts";
import { METRIC_SLOW_WATCHES } from "../../wire/records.ts";
import { WATCHING, WORK_DATAGRAM, WORK_LOOK } from "../../work.ts";
import type { Answers } from "../calls/answers.ts";
import { PAGE_BYTES } from "../calls/responder.ts";

/** A watch waits no longer than this, whatever its client wants: the client may be gone. */
const WAIT_MS_MAX = 60_000;

/** A bit that the node adds to a call's flags: the history has dropped no event that the watch wants. */
const SPARED = 0x80;
/**
 * A bit that the node adds to a call's flags: the request has a wait, so it continues an earlier watch. A new watch has
 * no wait, and is refused for a compacted revision, as in etcd. Its revision may date from before a restore, and then
 * the keys prove nothing about it.
 */
const RETURNS = 0x40;

/** A bookmark that lets a scan stop when its work budget is spent. The scan is never resumed, so it stores nothing. */
const GIVE_UP = Object.freeze({ resume() {}, set() {} }) as unknown as Bookmark;

export class Watches implements HistoryReader {
	/** The number of waiting calls, which are `waiting[0, count)`, in any order. */
	count = 0;
	private readonly waiting: Uint16Array;
	/** When each call in `waiting` stops waiting. */
	private readonly deadlinesMs: Float64Array;
	/** Turns in a row in which the entries have waited for the watches. */
	private insisted = 0;
	private readonly raft: Raft;
	private readonly store: Store;
	private readonly answers: Answers;
	private readonly changes: Changes;
	private readonly range: Range;

	constructor(raft: Raft, store: Store, answers: Answers, limits: Limits) {
		this.raft = raft;
		this.store = store;
		this.range = new Range(store.keys.bytes);
		this.answers = answers;
		this.changes = new Changes(store.keys, store.history, store.view);
		const columns = new Columns(limits.watches, 10);
		this.deadlinesMs = columns.float64();
		this.waiting = columns.uint16();
		columns.end();
		store.history.reader = this;
	}

	/**
	 * Answers a watch at once, or lets it wait.
	 * @param waitMs how long it may wait
	 */
	begin(call: number, waitMs: number): void {
		const { calls } = this.answers;
		const reason = this.raft.isWitness ? NO_STATE : this.raft.refusal.reason;
		if (reason !== DONE) return this.refuse(call, reason, this.store.revision);
		this.setRange(call);
		if (this.range.isEmpty) return this.refuse(call, BAD_REQUEST, this.store.revision);
		const isQuestion = calls.revisions[call] === 0;
		// A large revision that is half applied may be compacted already, so `compacted` can exceed the store's revision.
		const { compacted } = this.store.history;
		if (isQuestion) calls.revisions[call] = Math.max(this.store.revision, compacted) + 1;
		calls.flags[call] &= RETURNS - 1;
		if (calls.revisions[call] > compacted) calls.flags[call] |= SPARED;
		if (waitMs > 0) calls.flags[call] |= RETURNS;
		// Report the current revision at once. If a request for "from now on" waited and was retried, it would leave a gap.
		const isOver = isQuestion || waitMs === 0;
		if (this.store.work.isFree && this.look(call, isOver)) return;
		assert(this.count < this.waiting.length, "more watches wait than there are");
		this.waiting[this.count] = call;
		this.deadlinesMs[this.count] = this.raft.nowMs + (isOver ? 0 : Math.min(waitMs, WAIT_MS_MAX));
		this.setCount(this.count + 1);
	}

	/** Answers the watches that have new events or whose wait is over. Call it after each turn's entries were applied. */
	check(): void {
		const { reason } = this.raft.refusal;
		const { revision, work } = this.store;
		const { revisions } = this.answers.calls;
		if (work.isMidway) return;
		let hasBegun = false;
		for (let i = this.count - 1; i >= 0; i--) {
			const call = this.waiting[i];
			const isOver = this.raft.nowMs >= this.deadlinesMs[i];
			if (reason !== DONE) this.refuse(call, reason, revision);
			else if (!isOver && revisions[call] > revision) continue;
			else if (hasBegun ? work.left <= 0 : !work.allows(WATCHING)) break;
			else {
				hasBegun = true;
				if (!this.look(call, isOver)) continue;
			}
			const last = this.count - 1;
			this.waiting[i] = this.waiting[last];
			this.deadlinesMs[i] = this.deadlinesMs[last];
			this.setCount(last);
		}
		if (!hasBegun) return;
		// Serve the other watches before more entries push their events out of the history, but never stall the log for
		// good.
		if (work.left <= 0 && ++this.insisted < this.waiting.length) work.insist(WATCHING);
		else this.insisted = 0;
	}

	/** @returns the time at which `check` must be called at the latest; Infinity when no watch waits */
	nextDeadlineMs(): number {
		let next = Infinity;
		for (let i = 0; i < this.count; i++) if (this.deadlinesMs[i] < next) next = this.deadlinesMs[i];
		return next;
	}

	forgets(revision: number): void {
		if (this.count === 0) return;
		const { history, keys, work } = this.store;
		for (let i = 0; i < this.count; i++) {
			const call = this.waiting[i];
			if (!this.isAtRisk(call, revision)) continue;
			const first = this.answers.calls.revisions[call];
			for (let index = 0; index < history.count; index++) {
				const event = history.at(index);
				const eventRevision = history.revisionOf(event);
				if (eventRevision > revision) break;
				work.left -= WORK_LOOK >> 1;
				if (eventRevision < first || !this.range.has(keys, history.slots[event])) continue;
				this.answers.calls.flags[call] &= ~SPARED;
				break;
			}
		}
	}

	omits(revision: number, bytes: Uint8Array, pair: number): void {
		const { range } = this;
		const length = keyBytes(bytes, pair);
		const key = pair + stringHeaderBytes(length);
		for (let i = 0; i < this.count; i++) {
			const call = this.waiting[i];
			if (!this.isAtRisk(call, revision)) continue;
			this.store.work.left -= WORK_LOOK >> 1;
			const isBelow = compare(bytes, key, length, range.bytes, range.offset, range.length) < 0;
			if (!isBelow && range.reaches(bytes, key, length)) this.answers.calls.flags[call] &= ~SPARED;
		}
	}

	skips(revision: number): void {
		for (let i = 0; i < this.count; i++)
			if (this.isAtRisk(this.waiting[i], revision)) this.answers.calls.flags[this.waiting[i]] &= ~SPARED;
	}

	/**
	 * @returns true if the watch has lost no event so far and still needs `revision`. Then `range` is set to its range
	 */
	private isAtRisk(call: number, revision: number): boolean {
		const { flags, revisions } = this.answers.calls;
		if (revisions[call] > revision || (flags[call] & SPARED) === 0) return false;
		this.setRange(call);
		return true;
	}

	/** Moves a watch past the compacted revisions, if none of them has touched its range. */
	private passForgotten(call: number): void {
		const { flags, limits, revisions } = this.answers.calls;
		const { compacted } = this.store.history;
		if (revisions[call] > compacted) return;
		if ((flags[call] & SPARED) === 0 && ((flags[call] & RETURNS) === 0 || !this.isUntouched(call))) return;
		revisions[call] = compacted + 1;
		limits[call] = 0;
		flags[call] |= SPARED;
	}

	/**
	 * Checks that no compacted revision that the watch wants has changed its range. It reads the range at the last
	 * compacted revision. A put shows in its key's `modRevision`. A deletion leaves no trace, so the store must have had
	 * no deletion at all, unless the range is a single key that still exists.
	 * @returns false also if the range has more keys than one turn can read
	 */
	private isUntouched(call: number): boolean {
		const { history, view, work } = this.store;
		const { range } = this;
		const first = this.answers.calls.revisions[call];
		const mayHaveLost = history.deletedAt >= first;
		this.setRange(call);
		if (range.endLength === 0)
			return view.get(range.bytes, range.offset, range.length, history.compacted)
				? view.found.modRevision < first
				: !mayHaveLost;
		if (mayHaveLost) return false;
		// A budget of its own, so that the answer does not depend on what else the turn has done.
		const spent = work.perTurn - work.left;
		work.left = work.perTurn;
		let isOld = true;
		view.seek(range, history.compacted, NO_LEASE, GIVE_UP);
		while (isOld && view.next()) isOld = view.found.modRevision < first;
		const isWhole = work.left > 0;
		work.left -= spent;
		return isOld && isWhole;
	}

	private setCount(count: number): void {
		this.count = count;
		this.raft.setWaitingWatches(count);
	}

	/**
	 * Looks for events from the watch's revision on, and answers if there are any. Otherwise it advances the watch's
	 * revision, so that no event is looked at twice.
	 * @param isOver true to answer even without events
	 * @returns true if the watch was answered
	 */
	private look(call: number, isOver: boolean): boolean {
		const { answers, changes, store } = this;
		const { calls, responder } = answers;
		this.passForgotten(call);
		const first = calls.revisions[call];
		if (first <= store.history.compacted) {
			// Mark: a watch wants a revision that the history has forgotten
			answers.recorder?.add(METRIC_SLOW_WATCHES, 0, 1);
			this.refuse(call, COMPACTED, store.history.compacted + 1);
			return true;
		}
		if (first > store.revision && !isOver) return false;
		this.setRange(call);
		const wanted = calls.pageBytes[call];
		const limit = wanted === 0 ? PAGE_BYTES : Math.min(wanted, PAGE_BYTES);
		const { page } = responder;
		const end = changes.write(this.range, first, calls.limits[call], calls.flags[call], store.revision, page, limit);
		if (changes.count === 0 && !isOver) {
			calls.revisions[call] = changes.revision + 1;
			calls.limits[call] = 0;
			return false;
		}
		store.work.left -= WORK_DATAGRAM;
		answers.begin(call, DONE, changes.revision, READ_RESPONSE);
		const fields = responder.response.fields;
		fields[RESPONSE_MORE] = changes.isMore ? 1 : 0;
		fields[READ_RESPONSE_COUNT] = changes.count;
		fields[RESPONSE_MOD_REVISION] = store.revision;
		answers.end(call, page, 0, end);
		return true;
	}

	private refuse(call: number, reason: number, revision: number): void {
		const { answers } = this;
		answers.begin(call, reason, revision, READ_RESPONSE);
		answers.end(call, answers.responder.page, 0, 0);
	}

	private setRange(call: number): void {
		const { strings } = this.answers.calls;
		const from = strings.offsets[call];
		const length = strings.firstLengths[call];
		this.range.set(strings.bytes, from, length, from + length, strings.secondLengths[call]);
		if ((this.answers.calls.flags[call] & WITHOUT_USERS) !== 0) this.range.hideUsers();
	}
}
