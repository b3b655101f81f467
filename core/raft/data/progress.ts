/**
 * What the leader knows about each peer's log, by slot (Raft figure 2, nextIndex and matchIndex),
 * and how it sends to the peer:
 *
 *   PROBE      the leader does not know where the logs agree: one append at a time
 *   REPLICATE  it knows: appends follow one another, up to a window of unanswered ones
 *   SNAPSHOT   the peer is behind the log's base: one chunk at a time
 */

import { assert } from "../../assert.ts";
import { Columns } from "../../columns.ts";
import { NOBODY } from "../../configuration.ts";
import { Paths } from "./paths.ts";

export const PROBE = 0;
export const REPLICATE = 1;
export const SNAPSHOT = 2;

/**
 * Catch-up rounds (thesis §4.2.1), which are unrelated to the leader's heartbeat rounds. A catch-up round sends the
 * peer every entry that the log held when the round began. Its duration shows how long the peer would hold up a commit.
 */
class CatchUp {
	/** By slot: the last entry of the round. */
	readonly goal: Float64Array;
	/** By slot: when the round began. */
	readonly startMs: Float64Array;
	/** By slot: how long the last complete round took, in milliseconds. Infinity before the first round ends. */
	readonly tookMs: Float64Array;
	/** By slot, for rules/pace.ts: the peer's match index at the last heartbeat, or its negated offset in a snapshot. */
	readonly position: Float64Array;
	/** By slot, for rules/pace.ts: heartbeats since the peer last made progress. */
	readonly stillBeats: Uint8Array;
	/** By slot: a penalty for failed attempts to catch up. It falls by one with each heartbeat (rules/pace.ts). */
	readonly debt: Uint16Array;
	/** A bit by slot: set from the beginning of a term, or a restart or long silence of the peer, until it has caught up. */
	away = 0;

	constructor(slots: number) {
		const columns = new Columns(slots, 35);
		this.goal = columns.float64();
		this.startMs = columns.float64();
		this.tookMs = columns.float64();
		this.position = columns.float64();
		this.debt = columns.uint16();
		this.stillBeats = columns.uint8();
		columns.end();
	}

	/** Starts the first round of a peer. The leader knows nothing of its log yet. */
	begin(slot: number, lastIndex: number, nowMs: number): void {
		this.goal[slot] = lastIndex;
		this.startMs[slot] = nowMs;
		this.tookMs[slot] = Infinity;
		this.position[slot] = 0;
		this.stillBeats[slot] = 0xff;
		this.debt[slot] = 0;
		this.away |= 1 << slot;
	}

	wasAway(slot: number): boolean {
		return (this.away & (1 << slot)) !== 0;
	}

	/**
	 * Begins the peer's next round if it has completed the current one.
	 * @param match the peer holds all entries up to this index
	 */
	observe(slot: number, match: number, lastIndex: number, nowMs: number): void {
		if (match < this.goal[slot]) return;
		this.tookMs[slot] = nowMs - this.startMs[slot];
		this.goal[slot] = lastIndex;
		this.startMs[slot] = nowMs;
	}
}

export class Progress {
	/** False while every peer receives datagrams of full length and answers them. Most turns need only this flag. */
	hasPaths = false;
	/** The peer's log agrees with the leader's, and is durable, up to this index. */
	readonly match: Float64Array;
	/** The next entry to send. Always above `match`. */
	readonly next: Float64Array;
	readonly state: Uint8Array;
	/** 1: the leader sends nothing more until an answer or the next heartbeat. */
	readonly paused: Uint8Array;
	/** The latest round that the peer has answered. */
	readonly round: Float64Array;
	private readonly flightCount: Uint8Array;
	private readonly flightHead: Uint8Array;
	/** Last indices of the appends in flight, a ring of `window` for each peer. */
	private readonly flights: Float64Array;
	private readonly window: number;
	/** Rounds in which peers catch up. */
	readonly catchUp: CatchUp;
	/** 1: the peer made progress since the last heartbeat. */
	readonly moved: Uint8Array;
	/** When the leader last heard the peer in this term, in milliseconds. */
	readonly contactMs: Float64Array;
	/** Slot of the peer whose `match` a transfer of leadership waits for, or NOBODY. */
	awaited = NOBODY;
	/** In the state SNAPSHOT: the index of the snapshot that is being sent. */
	readonly snapshotIndex: Float64Array;
	/** In the state SNAPSHOT: the offset of the byte that the peer needs next. */
	readonly snapshotOffset: Float64Array;
	/** How long a datagram to each peer may be. */
	readonly paths: Paths;
	/** A bit by slot: peers that are sent the commit index after each commit (rules/listeners.ts). */
	listeners = 0;
	/** A bit by slot: listeners that have not been sent the latest commit index. */
	untold = 0;
	/** A bit by slot: the peers that have asked for a heartbeat in this turn (rules/timers.ts). */
	probers = 0;
	/** A bit by slot: peers that have asked to listen in this check-quorum period. */
	askedToListen = 0;

	constructor(slots: number, appendsInFlight: number) {
		const columns = new Columns(slots, 53);
		this.match = columns.float64();
		this.next = columns.float64();
		this.round = columns.float64();
		this.contactMs = columns.float64();
		this.snapshotIndex = columns.float64();
		this.snapshotOffset = columns.float64();
		this.state = columns.uint8();
		this.paused = columns.uint8();
		this.moved = columns.uint8();
		this.flightHead = columns.uint8();
		this.flightCount = columns.uint8();
		columns.end();
		this.flights = new Float64Array(slots * appendsInFlight);
		this.window = appendsInFlight;
		this.paths = new Paths(slots);
		this.catchUp = new CatchUp(slots);
	}

	hasWindow(slot: number): boolean {
		return this.flightCount[slot] < this.window;
	}

	/** An append with entries up to `lastIndex` is on its way. */
	sent(slot: number, lastIndex: number): void {
		const count = this.flightCount[slot];
		assert(count < this.window, "more appends in flight than the window");
		let ringSlot = this.flightHead[slot] + count;
		if (ringSlot >= this.window) ringSlot -= this.window;
		this.flights[slot * this.window + ringSlot] = lastIndex;
		this.flightCount[slot] = count + 1;
		this.next[slot] = lastIndex + 1;
	}

	/** The peer has all entries up to `index`: appends in flight up to there have arrived. */
	arrived(slot: number, index: number): void {
		let head = this.flightHead[slot];
		let count = this.flightCount[slot];
		while (count > 0 && this.flights[slot * this.window + head] <= index) {
			count--;
			if (++head === this.window) head = 0;
		}
		this.flightHead[slot] = head;
		this.flightCount[slot] = count;
	}

	inFlight(slot: number): number {
		return this.flightCount[slot];
	}

	/** @returns the last index of the first append in flight, or 0 if none is in flight */
	firstInFlight(slot: number): number {
		return this.flightCount[slot] === 0 ? 0 : this.flights[slot * this.window + this.flightHead[slot]];
	}

	/** A new leader knows nothing about a peer, and assumes that it has the whole log. */
	reset(slot: number, lastIndex: number, nowMs: number): void {
		this.match[slot] = 0;
		this.round[slot] = 0;
		this.moved[slot] = 0;
		this.contactMs[slot] = nowMs;
		this.paths.reset(slot);
		this.catchUp.begin(slot, lastIndex, nowMs);
		this.enterProbe(slot, lastIndex + 1);
	}

	/**
	 * Restarts the peers' timers after quiescence. Every peer had the whole log, and its silence since then means
	 * nothing.
	 */
	wake(nowMs: number): void {
		this.contactMs.fill(nowMs);
		this.catchUp.startMs.fill(nowMs);
	}

	enterProbe(slot: number, next: number): void {
		assert(next > this.match[slot], "the next entry is one that the peer has");
		this.state[slot] = PROBE;
		this.next[slot] = next;
		this.paused[slot] = 0;
		this.flightCount[slot] = 0;
	}

	enterReplicate(slot: number): void {
		this.state[slot] = REPLICATE;
		this.next[slot] = this.match[slot] + 1;
		this.paused[slot] = 0;
		this.flightCount[slot] = 0;
	}

	enterSnapshot(slot: number, snapshotIndex: number): void {
		this.state[slot] = SNAPSHOT;
		this.paths.calm(slot);
		this.paused[slot] = 0;
		this.flightCount[slot] = 0;
		this.snapshotIndex[slot] = snapshotIndex;
		this.snapshotOffset[slot] = 0;
		this.catchUp.position[slot] = 0;
	}
}
