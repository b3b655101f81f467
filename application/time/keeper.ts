/**
 * Keeps a board's time of day: a timestamp ("stamp") from a time server, plus the stamp's age by the board's own clock.
 * Boards compare their stamp with the leader's, and the younger stamp wins:
 *
 *   board                                       leader (core/replica/calls/time-relay.ts)
 *     ── ask ────────────────────────────────▶
 *     ◀─ at my clock C, my stamp had age A ───
 *     ── at your clock C, mine had age B ────▶  only if B is less than A
 *
 * The last message, the board's offer of its stamp, refers to the leader's clock, so it stays right however late it
 * arrives. Nothing is written to flash.
 */
import { readIntegers, writeIntegers } from "../../core/bytes.ts";
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { DONE } from "../../core/reasons.ts";
import { OPERATION_TIME } from "../../core/wire/client-messages.ts";
import { TIME_AGE_MS, TIME_COLUMNS, TIME_STAMP_MS, UTC_MS_MAX } from "../../core/wire/time.ts";
import { Request } from "../access/call-queue.ts";
import { DRIFT } from "../job/lease.ts";
import { isLasting } from "../runtime/errors.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { Sntp } from "./sntp.ts";

/** A board asks the time server again when its last timestamp from a server is this old. */
const REFRESH_MS = 3_600_000;
/**
 * The pause between two comparisons of this board's time with the leader's. The shorter `RETRY_MS` applies after a
 * comparison that gave no time of day.
 */
const COMPARE_MS = 60_000;
const RETRY_MS = 5000;
/** The longest round trip to the leader that is accepted. The time of day can be wrong by half of the round trip. */
const ANSWER_MS = 2000;
/**
 * If the time of day is corrected backwards by up to this much, it stands still instead of jumping back, so that a
 * schedule sees no minute twice.
 */
const STANDSTILL_MS_MAX = 60_000;
/**
 * A board discards the leader's answer to a retried time request, whose round trip is unknown. It does so at most this
 * many times in a row, because on a slow link every request is retried.
 */
const DISCARDS_MAX = 3;
const INTEGER_BYTES_MAX = 9;

export class Keeper extends Request implements Activity {
	isOver = false;
	/** The name or address of the SNTP server; "" for none. */
	server = "pool.ntp.org";
	/** True once this board's first request for the leader's time of day has ended, with or without an answer. */
	hasAsked = false;
	/**
	 * True if this board's time of day is synchronized with the leader's: at the last comparison, the leader had the same
	 * time server reading as this board, or a newer one that this board adopted.
	 */
	isShared = false;
	/** The reason code with which the leader refuses to share the time of day with this board; DONE if it does not. */
	refusal = DONE;
	readonly runtime: Runtime;
	private readonly sntp: Sntp | undefined;
	private stampMs = 0;
	/** The board's uptime at which the time of day was `stampMs`. */
	private stampedMs = -Infinity;
	private shownMs = 0;
	private readonly row = new DataView(new ArrayBuffer(8 * TIME_COLUMNS));
	private readonly offer = new Uint8Array(INTEGER_BYTES_MAX * TIME_COLUMNS);
	private offerLength = 0;
	/** When to ask the leader for its time of day; Infinity while a request is under way. */
	private dueMs = 0;
	/** The Raft term in which this board last asked the leader for the time. In a new term it asks again at once. */
	private term = 0;
	private discards = 0;

	constructor(runtime: Runtime) {
		super();
		const { entropy, timeSocket } = runtime.host;
		this.runtime = runtime;
		this.sntp = timeSocket && new Sntp(timeSocket, entropy);
	}

	override get isUrgent(): boolean {
		return true;
	}

	get ageMs(): number {
		return this.runtime.nowMs - this.stampedMs;
	}

	/** Milliseconds since 1970, or 0 while the time is unknown. */
	utcMs(): number {
		// A computer may have booted without a battery-backed clock, so its system time is only a last resort, and is not
		// passed on to the leader.
		if (this.stampMs === 0) return (this.hasAsked && this.runtime.host.systemTimeMs?.()) || 0;
		const utcMs = this.stampMs + this.ageMs;
		if (utcMs > this.shownMs || utcMs < this.shownMs - STANDSTILL_MS_MAX) this.shownMs = utcMs;
		return this.shownMs;
	}

	set(utcMs: number): void {
		this.stampMs = utcMs;
		this.stampedMs = this.runtime.nowMs;
		this.isShared = false;
		this.refusal = DONE;
		if (this.dueMs < Infinity) this.dueMs = 0;
	}

	close(): void {
		this.isOver = true;
	}

	turn(nowMs: number): number {
		return this.isOver ? Infinity : Math.min(this.askServer(nowMs), this.askLeader(nowMs));
	}

	private askServer(nowMs: number): number {
		const { server, sntp } = this;
		const { host, side } = this.runtime;
		// A client board asks the leader for the time first, so that it need not ask the time server after each deep sleep.
		if (sntp === undefined || server === "" || (!side.isMember && !this.hasAsked)) return Infinity;
		if (nowMs < this.stampedMs + REFRESH_MS) return this.stampedMs + REFRESH_MS;
		const { isInVain } = sntp;
		const utcMs = sntp.step(server, nowMs);
		if (utcMs !== 0) this.set(utcMs);
		if (sntp.isInVain && !isInVain && this.stampMs === 0)
			host.print(`the time of day is unknown, because neither ${server} nor a member tells it; the board keeps asking`);
		return sntp.dueMs;
	}

	private askLeader(nowMs: number): number {
		const { calls, side } = this.runtime;
		if (this.dueMs === Infinity || !calls.link.hasLeader) return Infinity;
		// A new Raft term means an election. Then compare the time of day at once, as the new leader may not know it.
		const { term } = side;
		if (nowMs < this.dueMs && term === this.term) return this.dueMs;
		this.term = term;
		this.dueMs = Infinity;
		calls.add(this, nowMs + ANSWER_MS);
		return Infinity;
	}

	begin(client: Client, call: number): number {
		return client.ask(call, client.question(OPERATION_TIME).withFirst(this.offer, 0, this.offerLength));
	}

	end(reason: number, call: Call | null): void {
		const { nowMs } = this.runtime;
		const wasOffer = this.offerLength > 0;
		this.offerLength = 0;
		// Discard the answer to a retried request, because its round-trip time is unknown (Karn's algorithm). Using it
		// would add a clock error, and such errors accumulate as each new leader passes its time on.
		if (reason === DONE && call?.attempts !== 1 && this.discards++ < DISCARDS_MAX) {
			this.dueMs = nowMs;
			return;
		}
		this.discards = 0;
		this.hasAsked = true;
		this.dueMs = nowMs + RETRY_MS;
		if (isLasting(reason)) {
			this.refusal = reason;
			this.dueMs = nowMs + COMPARE_MS;
		} else if (reason === DONE && call !== null && nowMs - call.sentMs <= ANSWER_MS) {
			const { answer, answerLength, answerOffset } = call;
			if (readIntegers(answer, answerOffset, answerOffset + answerLength, this.row, 0, TIME_COLUMNS) < 0) return;
			this.compare(call.sentMs, nowMs);
			if (this.isShared) this.dueMs = nowMs + COMPARE_MS;
			else if (this.offerLength > 0 && !wasOffer) this.dueMs = nowMs;
		}
	}

	/**
	 * Adopts the leader's time if it came from a time server more recently than this board's time. Otherwise prepares to
	 * offer this board's time to the leader.
	 */
	private compare(sentMs: number, nowMs: number): void {
		const { offer, row } = this;
		const stampMs = row.getFloat64(8 * TIME_STAMP_MS, true);
		const ageMs = row.getFloat64(8 * TIME_AGE_MS, true);
		const middleMs = Math.floor((sentMs + nowMs) / 2);
		const isKnown = stampMs !== 0 && stampMs + ageMs <= UTC_MS_MAX;
		// This board and the leader count from the same timestamp only if its value and its age both agree. The value alone
		// is not enough, because a program may `set` the same time of day twice.
		const isSame = stampMs === this.stampMs && Math.abs(this.ageMs - ageMs) <= ANSWER_MS + (DRIFT - 1) * ageMs;
		this.isShared = isKnown && (isSame || middleMs - ageMs >= this.stampedMs);
		if (this.isShared) {
			// If this board and the leader count from the same time server reading, keep this board's time, and only clamp it
			// to the range that the leader's answer and the round trip allow.
			const guessMs = isSame ? this.stampedMs : middleMs - ageMs;
			this.stampedMs = Math.min(Math.max(guessMs, sentMs - ageMs), nowMs - ageMs);
			this.stampMs = stampMs;
		} else if (this.stampedMs > middleMs) {
			// This board's clock was set during the request, so it cannot be compared with the leader's answer. Ask again.
			this.dueMs = nowMs;
		} else if (this.stampMs !== 0) {
			row.setFloat64(8 * TIME_STAMP_MS, this.stampMs, true);
			row.setFloat64(8 * TIME_AGE_MS, middleMs - this.stampedMs, true);
			this.offerLength = writeIntegers(offer, 0, offer.length, row, 0, TIME_COLUMNS);
		}
	}
}
