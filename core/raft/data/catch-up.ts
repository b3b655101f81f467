/**
 * Rounds in which a peer catches up (thesis §4.2.1). A round sends the peer every entry that the log held when the
 * round began. Its length shows how long the peer would hold up a commit.
 */
import { Columns } from "../../columns";

export class CatchUp {
	/** By slot: the last entry of the round, and the time at which the round began. */
	readonly goal: Float64Array;
	readonly startMs: Float64Array;
	/** By slot: how long the last complete round took, in milliseconds. Infinity before the first round ends. */
	readonly tookMs: Float64Array;
	/** By slot, for rules/pace.ts: how far the peer was at the last heartbeat, and the heartbeats since it gained. */
	readonly position: Float64Array;
	readonly stillBeats: Uint8Array;
	/** By slot: heartbeats until the leader has forgiven the help that the peer has wasted. */
	readonly debt: Uint16Array;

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
	}

	/** @param match the peer holds all entries up to this index */
	observe(slot: number, match: number, lastIndex: number, nowMs: number): void {
		if (match < this.goal[slot]) return;
		this.tookMs[slot] = nowMs - this.startMs[slot];
		this.goal[slot] = lastIndex;
		this.startMs[slot] = nowMs;
	}
}
