/**
 * Keeps a board that restarts again and again from filling the table of terms.
 *
 * Each leader begins its term with an entry, and a node keeps the terms of its log in a table of fixed size. The table
 * is freed only when an entry is committed and a snapshot follows. A board whose power fails soon after each boot never
 * gets that far. After some dozens of such boots the table would be full, and then no node could lead, even with stable
 * power.
 *
 *   terms in the log     0 ────────── half ─┬─ one more ─┬─ one more ─┬─ … ── all
 *   timeouts since boot                     1            2            4
 *
 * So a node may use the last slots of the table only after it has been up for some election timeouts, and the required
 * uptime doubles for each further slot. Shorter boots use no more room, and the first boot that lasts twice as long can
 * commit an entry.
 *
 * The log on flash needs no such rule: a boot that finds it full packs it (core/journal/boot/packing.ts).
 */
import type { Raft } from "../../raft/raft.ts";

/** Terms beyond half of the table that a node may use right after its boot. A snapshot is due at half. */
const TERMS_FREE = 2;

/** Sets how many terms the log may hold, by the uptime since `bootMs`. Call it a few times in each election timeout. */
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
