/**
 * A watch: the events of a range from a revision on, in order, without gaps, and none twice. It asks one member at a
 * time (OPERATION_WATCH) and goes on at another one when that member is silent, refuses or is cut off from its leader.
 *
 * After each input of the client (core/client/client.ts) the driver calls `turn`. It gives each answer with the watch's
 * call number to `take`, and reads the events before the next input:
 *
 *   if (watch.take(call)) while (watch.next()) use(watch.event, watch.answer);
 *   watch.turn();
 *
 * The watch asks for more only when all events were read, so a slow reader is never flooded. If the reader falls
 * further behind than the members' history reaches, the watch ends as COMPACTED.
 *
 * The events of one transaction have one revision. They may come in several answers. The revision is complete when the
 * next event has a higher one, or when `next` returns false and `isPartial` is false.
 */
import { copy } from "../bytes.ts";
import { BUSY, COMPACTED, DONE, UNFORMATTED, WATCH_LIMIT } from "../reasons.ts";
import { AGE_UNKNOWN, OPERATION_WATCH } from "../wire/client-messages.ts";
import { EventReader } from "../wire/events.ts";
import { PAGE_PAIR } from "../wire/page.ts";
import type { Call } from "./call.ts";
import type { Client } from "./client.ts";
import { RETRY_MS_MAX, RETRY_MS_MIN, WAIT_MS_MIN } from "./timing.ts";

/** How long a member may wait for an event before it answers without one. */
const WAIT_MS = 2000;
/** How much longer than that wait the answer may take. It allows for one retry of the request. */
const ANSWER_MS = 3 * RETRY_MS_MIN;
/**
 * The shorter wait while the store is busy. If the member dies, the client must reach the next member while the history
 * there still holds the last revision that the client saw.
 */
const BUSY_WAIT_MS = 200;
/** The store counts as busy if it makes at least one revision in this time. */
const BUSY_REVISION_MS = 64;
/** A member counts as cut off if it has heard no leader for its wait plus this time. Most elections take less. */
const CUT_OFF_MS = 3000;

/** The watch asks at `dueMs`. */
const DUE = 0;
const ASKED = 1;
const READING = 2;
const ENDED = 3;

export class Watch {
	/** The event that `next` has read. Its strings are in `answer`, until the client's next input. */
	readonly event = new EventReader();
	answer: Uint8Array;
	/**
	 * DONE while the watch runs; otherwise why it has ended. COMPACTED means that the history no longer reaches back to
	 * `first`. In that case read the range, and begin a new watch at the revision after the one in that read's answer.
	 */
	reason = DONE;
	/** The next revision that the watch wants; 0 for changes from now on. */
	first: number;
	/** How many events of revision `first` were already read. */
	private skip = 0;
	/** The oldest revision from which a watch can begin, once this one has ended as COMPACTED. */
	oldest = 0;
	/** True if more events of the last revision follow in the next answer. */
	isPartial = false;
	/**
	 * Milliseconds that a member may wait for an event. A longer wait saves datagrams, but detects a dead member later.
	 */
	waitMs = WAIT_MS;
	private readonly client: Client;
	private readonly call: number;
	private readonly flags: number;
	private readonly keyLength: number;
	/** Key and end of the range. */
	private readonly bytes: Uint8Array;
	private phase = DUE;
	private dueMs = 0;
	/** Index in `Endpoints` of the member that is asked. */
	private memberIndex: number;
	/**
	 * True if the member has answered and has sent all the events that it had. Until then the watch asks for immediate
	 * answers, so that a lost answer is noticed soon.
	 */
	private isCaughtUp = false;
	/** True if the member was allowed to wait. */
	private hasWaited = false;
	/** True after the first answer, or after `resume`. */
	private hasBegun = false;
	/** True while the store makes revisions quickly (BUSY_REVISION_MS). */
	private isBusy = false;
	private restMs = RETRY_MS_MIN;
	/** Refusals since the last answer because a member had no free watch slot, or the client no free call record. */
	private refusals = 0;
	/** The revision up to which the last answer reported all events. */
	private completeTo = 0;
	/** From the last answer: milliseconds since the member last heard from a leader. */
	private ageMs = 0;

	/**
	 * @param call the caller's number for all calls of this watch, and for no other calls
	 * @param end empty to watch only `key`; a zero byte for all keys from `key` on; else the exclusive end of the range
	 * @param first the first revision wanted, 0 for changes from now on
	 * @param flags of core/watch-flags.ts, or 0
	 */
	constructor(client: Client, call: number, key: Uint8Array, end: Uint8Array, first: number, flags: number) {
		this.client = client;
		this.call = call;
		this.first = first;
		this.flags = flags;
		this.keyLength = key.length;
		this.bytes = new Uint8Array(key.length + end.length);
		copy(this.bytes, 0, key, 0, key.length);
		copy(this.bytes, key.length, end, 0, end.length);
		this.answer = this.bytes;
		this.memberIndex = client.attempts.jitter.below(client.members.count);
	}

	/** True while no member has a free watch slot. The watch keeps asking, and misses nothing while the history lasts. */
	get isWithoutPlace(): boolean {
		return this.refusals >= this.client.members.count;
	}

	/**
	 * Declares that the caller has already watched this cluster up to `first`. The watch may then skip compacted
	 * revisions that changed only other keys, instead of ending as COMPACTED.
	 */
	resume(): void {
		this.hasBegun = true;
	}

	/**
	 * Asks this member first, if the client knows it.
	 * @param member its id
	 */
	prefer(member: number): void {
		const memberIndex = this.client.members.placeOf(member);
		if (memberIndex >= 0) this.memberIndex = memberIndex;
	}

	/** Starts the next request if it is due. Afterwards the client may have a datagram to send. */
	turn(): void {
		const { nowMs } = this.client.attempts;
		if (this.phase !== DUE || nowMs < this.dueMs) return;
		const reason = this.ask();
		if (reason === BUSY) this.refusals++;
		if (reason === DONE) this.phase = ASKED;
		else if (reason === BUSY) this.dueMs = nowMs + RETRY_MS_MIN;
		else this.finish(reason);
	}

	private ask(): number {
		const { bytes, client, keyLength } = this;
		// A request for revision 0 only fetches the store's current revision, so it needs no wait.
		const mayWait = this.isCaughtUp && this.first > 0 && this.waitMs > 0;
		// A caller that has chosen a longer wait wants few datagrams.
		const hurries = mayWait && this.isBusy && this.waitMs <= WAIT_MS;
		let waitMs = this.hasBegun ? WAIT_MS_MIN : 0;
		if (mayWait) waitMs = hurries ? Math.min(this.waitMs, BUSY_WAIT_MS) : this.waitMs;
		const { timeoutMs } = client;
		client.timeoutMs = waitMs + (hurries ? 2 * RETRY_MS_MIN : ANSWER_MS);
		const reason = client.read(
			this.call,
			OPERATION_WATCH,
			this.memberIndex,
			this.skip,
			bytes,
			0,
			keyLength,
			bytes,
			keyLength,
			bytes.length - keyLength,
			waitMs,
			this.first,
			this.flags,
		);
		client.timeoutMs = timeoutMs;
		this.hasWaited = mayWait;
		return reason;
	}

	/** @returns when `turn` must be called next, in milliseconds; Infinity while the client waits for an answer */
	nextDeadlineMs(): number {
		return this.phase === DUE ? this.dueMs : Infinity;
	}

	/**
	 * Takes an answer of the client.
	 * @returns true if it belongs to this watch: then read its events with `next`
	 */
	take(call: Call): boolean {
		if (call.call !== this.call) return false;
		if (this.phase !== ASKED) return true;
		if (call.reason === DONE) {
			this.phase = READING;
			this.hasBegun = true;
			this.refusals = 0;
			this.isCaughtUp = call.revision >= call.modRevision;
			const tookMs = Math.max(this.client.attempts.nowMs - call.sentMs, BUSY_WAIT_MS);
			if (this.hasWaited) this.isBusy = (call.revision + 1 - this.first) * BUSY_REVISION_MS >= tookMs;
			this.restMs = RETRY_MS_MIN;
			this.answer = call.answer;
			this.event.begin(call.answerOffset, call.answerLength);
			this.completeTo = call.revision;
			// A lagging member may not yet have the revision whose events the client has partly read.
			this.isPartial = call.more || (this.skip > 0 && call.revision < this.first);
			this.ageMs = call.ageMs;
		} else if (call.reason < 200 && call.reason !== UNFORMATTED) {
			if (call.reason === COMPACTED) this.oldest = call.revision;
			this.finish(call.reason);
		} else {
			if (call.reason === WATCH_LIMIT) this.refusals++;
			// The wait for a silent member was a pause already. A refusal comes at once, and other members may refuse too.
			this.leave(call.member === 0 ? 0 : this.client.attempts.jitter.around(this.restMs));
			if (call.member !== 0) this.restMs = Math.min(2 * this.restMs, RETRY_MS_MAX);
		}
		return true;
	}

	/**
	 * Reads the next event of the answer into `event`.
	 * @returns false if there is none: then the watch asks for more
	 */
	next(): boolean {
		if (this.phase !== READING) return false;
		const { event } = this;
		if (event.next(this.answer) === PAGE_PAIR) {
			this.skip = event.modRevision === this.first ? this.skip + 1 : 1;
			this.first = event.modRevision;
			return true;
		}
		this.phase = DUE;
		this.dueMs = 0;
		if (!this.isPartial) {
			this.first = this.completeTo + 1;
			this.skip = 0;
		}
		const isCutOff = this.ageMs === AGE_UNKNOWN || this.ageMs > this.waitMs + CUT_OFF_MS;
		// A quiesced leader confirms its leadership only after a round of heartbeats, so judge only an answer that waited.
		if (this.hasWaited && isCutOff) this.leave(0);
		return false;
	}

	/** Ends the watch. An answer under way is then ignored. */
	stop(): void {
		this.phase = ENDED;
	}

	private finish(reason: number): void {
		this.phase = ENDED;
		this.reason = reason;
	}

	/** Goes on at another member, after a pause. */
	private leave(restMs: number): void {
		const { attempts, members } = this.client;
		this.memberIndex = (this.memberIndex + 1) % members.count;
		this.isCaughtUp = false;
		this.phase = DUE;
		this.dueMs = attempts.nowMs + restMs;
	}
}
