/**
 * The maximum datagram size for each peer. A path that reassembles no fragments silently loses datagrams longer than
 * its MTU: the peer answers heartbeats but receives no entries. So the leader finds the size itself from the peer's
 * answers, as Packetization Layer Path MTU Discovery does (RFC 8899 §5):
 *
 *   heartbeat k      entries are unanswered
 *   heartbeat k + 1  the peer has answered heartbeat k but not those entries: one loss
 *   heartbeat k + 2  again: from now on the leader sends half as many bytes
 *
 * One or two losses may be chance. So the leader doubles a size again after some of its datagrams have arrived and some
 * time has passed. A doubled size is on trial: one loss ends the trial, and the next trial waits twice as long. So a
 * path that is permanently small costs about one loss a minute.
 *
 * A weak radio link loses datagrams of any length, and shorter datagrams would only slow the peer down. So while
 * heartbeats get lost too, the losses are "in doubt": the leader needs many more losses in a row before it reduces the
 * size, and does not go below what every IPv4 path carries.
 *
 * To learn whether a size works, the leader watches one datagram to each peer at a time.
 *
 * An entry cannot be divided, so an entry of any length is sent alone. A chunk is never shorter than a minimum.
 */
import { Columns } from "../../columns.ts";
import { ENTRY_HEADER_BYTES } from "../../entry.ts";
import { APPEND_OVERHEAD_BYTES, DATAGRAM_BYTES } from "../../limits.ts";

/** The most bytes of entries in one append, which is one datagram and never fragmented. */
export const ENTRIES_BYTES_MAX = DATAGRAM_BYTES - APPEND_OVERHEAD_BYTES;
/** At this size an append holds one entry. */
const ENTRIES_BYTES_MIN = ENTRY_HEADER_BYTES;
/** The shortest chunk. Every IPv4 path carries that much (RFC 791, 576 bytes). */
export const CHUNK_BYTES_MIN = 256;
/** Losses after which the leader gives up a size. One loss alone may be chance. */
const LOSSES = 2;
/** The same while heartbeats get lost too. */
const LOSSES_IN_DOUBT = 8;
/** Datagrams of more than half the size that must arrive before the leader doubles the size. */
const ARRIVALS = 8;
/** A trial waits for the longest election timeout, and after failed trials for up to 2^5 times as long. */
const BACK_OFF_MAX = 5;
/** The highest value of `unanswered`. */
const UNANSWERED_MAX = 255;
/** A column of `wide`: the last entry of the watched datagram; 0 if none is watched. */
const TRIED_LAST = 0;
/** A column of `wide`: the time from which the size may be doubled. */
const GROW_MS = 1;
/** A column of `wide`: the time until which losses are in doubt. */
const DOUBT_MS = 2;
const WIDE_COLUMNS = 3;
/** This and the following are columns of `rows`. The bytes of the watched datagram. */
const TRIED_BYTES = 0;
/** 1 if the watched datagram holds, or may hold, more than one entry. */
const TRIED_DIVISIBLE = 1;
/** Bytes that were unanswered at the last heartbeat; 0 for none. */
const LATE_BYTES = 2;
/** 1 if those bytes could have been split into smaller datagrams. */
const LATE_DIVISIBLE = 3;
/** Losses since a datagram arrived or the size changed. */
const LOST = 4;
/** Datagrams of more than half the size that have arrived since the size changed. */
const ARRIVED = 5;
/** The number of failed trials. */
const BACK_OFF = 6;
/** 1: the size was just doubled and is on trial. */
const ON_TRIAL = 7;
const COLUMNS = 8;

export class Paths {
	/** By slot: the most bytes of entries, or of a chunk, in one datagram. */
	readonly bytes: Uint16Array;
	/** By slot: consecutive heartbeats that the peer answered while entries sent before them stayed unanswered. */
	readonly unanswered: Uint8Array;
	/** Round of the last heartbeat. */
	round = 0;
	private readonly wide: Float64Array;
	private readonly rows: Uint16Array;

	constructor(slots: number) {
		const columns = new Columns(slots, 8 * WIDE_COLUMNS + 2 * COLUMNS + 3);
		this.wide = columns.float64(WIDE_COLUMNS);
		this.rows = columns.uint16(COLUMNS);
		this.bytes = columns.uint16();
		this.unanswered = columns.uint8();
		columns.end();
		for (let slot = 0; slot < slots; slot++) this.reset(slot);
	}

	/** Forgets everything about the path to a peer. */
	reset(slot: number): void {
		this.bytes[slot] = ENTRIES_BYTES_MAX;
		this.unanswered[slot] = 0;
		this.wide.fill(0, slot * WIDE_COLUMNS, (slot + 1) * WIDE_COLUMNS);
		this.rows.fill(0, slot * COLUMNS, (slot + 1) * COLUMNS);
	}

	/** Watches a datagram with entries up to `last`. */
	tried(slot: number, last: number, bytes: number, isDivisible: boolean): void {
		const row = slot * COLUMNS;
		this.wide[slot * WIDE_COLUMNS + TRIED_LAST] = last;
		this.rows[row + TRIED_BYTES] = bytes;
		this.rows[row + TRIED_DIVISIBLE] = isDivisible ? 1 : 0;
	}

	/** Watches a datagram that follows others, if none is watched and this one is long enough to test the size. */
	follows(slot: number, last: number, bytes: number): void {
		if (this.wide[slot * WIDE_COLUMNS + TRIED_LAST] === 0 && 2 * bytes > this.bytes[slot])
			this.tried(slot, last, bytes, true);
	}

	/** Clears the count of losses, because the outstanding entries have been acknowledged or no longer matter. */
	calm(slot: number): void {
		const row = slot * COLUMNS;
		this.wide[slot * WIDE_COLUMNS + TRIED_LAST] = 0;
		this.rows[row + LATE_BYTES] = 0;
		this.rows[row + LOST] = 0;
		this.unanswered[slot] = 0;
	}

	/** @returns bytes of the watched datagram if the peer has all its entries, else 0 */
	triedWithin(slot: number, index: number): number {
		const row = slot * COLUMNS;
		const last = this.wide[slot * WIDE_COLUMNS + TRIED_LAST];
		return last > 0 && last <= index ? this.rows[row + TRIED_BYTES] : 0;
	}

	/** Notes at a heartbeat how many bytes are unanswered. */
	late(slot: number, bytes: number, isDivisible: boolean): void {
		const row = slot * COLUMNS;
		this.rows[row + LATE_BYTES] = bytes;
		this.rows[row + LATE_DIVISIBLE] = isDivisible ? 1 : 0;
	}

	/** Notes at a heartbeat whether the watched datagram is unanswered. */
	lateTried(slot: number, match: number): void {
		const row = slot * COLUMNS;
		const isLate = this.wide[slot * WIDE_COLUMNS + TRIED_LAST] > match;
		this.late(slot, isLate ? this.rows[row + TRIED_BYTES] : 0, this.rows[row + TRIED_DIVISIBLE] === 1);
	}

	/** @returns true if something was unanswered at the last heartbeat */
	isLate(slot: number): boolean {
		return this.rows[slot * COLUMNS + LATE_BYTES] > 0;
	}

	/**
	 * Records that the peer missed the last heartbeat. If that happens twice within `lastsMs`, losses are in doubt for
	 * the next `lastsMs`.
	 */
	doubt(slot: number, nowMs: number, lastsMs: number): void {
		const at = slot * WIDE_COLUMNS + DOUBT_MS;
		this.wide[at] = this.wide[at] === 0 || this.wide[at] < nowMs - lastsMs ? nowMs : nowMs + lastsMs;
	}

	/**
	 * Counts a loss: the peer answered the last heartbeat, but not the bytes that were outstanding then.
	 * @param restMs how long a new size stays before a trial, without backoff
	 * @returns the lost bytes if the size was reduced for them, else 0
	 */
	lost(slot: number, nowMs: number, restMs: number): number {
		const { rows } = this;
		const row = slot * COLUMNS;
		if (this.unanswered[slot] < UNANSWERED_MAX) this.unanswered[slot]++;
		const before = this.bytes[slot];
		const bytes = Math.min(rows[row + LATE_BYTES], before);
		const isTrial = rows[row + ON_TRIAL] === 1 && 2 * bytes > before;
		rows[row + LOST]++;
		const isInDoubt = nowMs < this.wide[slot * WIDE_COLUMNS + DOUBT_MS];
		const needed = isInDoubt ? LOSSES_IN_DOUBT : isTrial ? 1 : LOSSES;
		if (rows[row + LATE_DIVISIBLE] === 0 || rows[row + LOST] < needed) return 0;
		const half = Math.max(Math.floor((isTrial ? before : bytes) / 2), isInDoubt ? CHUNK_BYTES_MIN : ENTRIES_BYTES_MIN);
		if (half >= before) return 0;
		if (isTrial && rows[row + BACK_OFF] < BACK_OFF_MAX) rows[row + BACK_OFF]++;
		this.set(slot, half, nowMs + restMs * (1 << rows[row + BACK_OFF]), false);
		return bytes;
	}

	/**
	 * Records that a datagram of `bytes` bytes has arrived.
	 * @returns true if the leader tries longer datagrams from now on
	 */
	arrived(slot: number, bytes: number, nowMs: number, restMs: number): boolean {
		const { rows } = this;
		const row = slot * COLUMNS;
		const before = this.bytes[slot];
		this.wide[slot * WIDE_COLUMNS + TRIED_LAST] = 0;
		if (2 * bytes <= before) return false;
		rows[row + ARRIVED]++;
		if (rows[row + ARRIVED] < ARRIVALS || nowMs < this.wide[slot * WIDE_COLUMNS + GROW_MS]) return false;
		if (before < ENTRIES_BYTES_MAX) {
			const double = Math.min(2 * before, ENTRIES_BYTES_MAX);
			this.set(slot, double, nowMs + restMs * (1 << rows[row + BACK_OFF]), true);
			return true;
		}
		// The trial of the full length has succeeded, so earlier failures are forgotten.
		this.reset(slot);
		return false;
	}

	private set(slot: number, bytes: number, growMs: number, isTrial: boolean): void {
		const row = slot * COLUMNS;
		this.bytes[slot] = bytes;
		this.rows[row + LOST] = 0;
		this.rows[row + ARRIVED] = 0;
		this.wide[slot * WIDE_COLUMNS + GROW_MS] = growMs;
		this.rows[row + ON_TRIAL] = isTrial ? 1 : 0;
		this.rows[row + LATE_BYTES] = 0;
		this.wide[slot * WIDE_COLUMNS + TRIED_LAST] = 0;
	}

	/** @returns true if the size to some peer is reduced or on trial, or some peer left a datagram unanswered */
	isAny(): boolean {
		for (let slot = 0; slot < this.bytes.length; slot++) {
			const row = slot * COLUMNS;
			const isFull = this.bytes[slot] === ENTRIES_BYTES_MAX && this.rows[row + ON_TRIAL] === 0;
			if (!isFull || this.rows[row + LATE_BYTES] > 0 || this.unanswered[slot] > 0) return true;
		}
		return false;
	}
}
