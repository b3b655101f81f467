/**
 * Keeps the last terms of the log for a boot that lasts.
 *
 * Each leader begins its term with an entry. A node keeps the terms of its log in a table of fixed size. They are free
 * again once an entry is committed and a snapshot follows. A board whose power fails soon after each start never gets
 * that far. After some dozens of such boots the table would be full. Then no node could lead, even with stable power.
 *
 *   terms in the log     0 ────────── half ─┬─ one more ─┬─ one more ─┬─ … ── all
 *   timeouts since boot                     1            2            4
 *
 * So a boot may take the last terms only after some election timeouts, and must wait twice as long for each next one.
 * Boots that end sooner use no more room, and the first boot that lasts twice as long can commit an entry.
 *
 * The log on flash needs no such rule: a boot that finds it full packs it (core/journal/boot/packing.ts).
 */
import type { Raft } from "../../raft/raft";

/** Terms beyond half of the limit that any boot may take. A snapshot is due at half. */
const TERMS_FREE = 2;

export class Thrift {
	private readonly raft: Raft;
	private readonly startMs: number;

	/** Begins a boot. `raft` must know the time and have recovered from the journal. */
	constructor(raft: Raft) {
		this.raft = raft;
		this.startMs = raft.nowMs;
		this.relax();
	}

	/** Allows the terms that the boot may take by now. Call it a few times in each election timeout. */
	relax(): void {
		const { configuration, log, nowMs } = this.raft;
		const { terms } = log;
		let limit = (terms.capacity >> 1) + TERMS_FREE;
		let waitMs = configuration.electionMsMax;
		while (limit < terms.capacity && nowMs - this.startMs >= waitMs) {
			limit++;
			waitMs *= 2;
		}
		terms.limit = limit;
	}
}
