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

/** Allows the terms that a boot at `bootMs` may take by now. Call it a few times in each election timeout. */
export function allowTerms(raft: Raft, bootMs: number): void {
	const { capacity } = raft.log.terms;
	let limit = (capacity >> 1) + TERMS_FREE;
	let waitMs = raft.configuration.electionMsMax;
	while (limit < capacity && raft.nowMs - bootMs >= waitMs) {
		limit++;
		waitMs *= 2;
	}
	raft.limitTerms(limit);
}
