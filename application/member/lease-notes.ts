/**
 * A board records the ids of its leases in its own settings, so that its next boot can revoke them. The store does not
 * know which board owns a lease. Revoking the lease of another board could start a job twice, so this record, the note,
 * is valid only in a later boot with the same Raft journal. Its format is:
 *
 *   CLUSTER.ID.INCARNATION BOOT LEASE…
 */
import type { Journal } from "../../core/journal/journal.ts";
import type { Host } from "../access/host.ts";

function ownerOf({ clusterHigh, clusterLow, id, incarnation }: Journal): string {
	return [clusterHigh, clusterLow, id, incarnation].join(".");
}

/** Saves the ids of the board's leases for its next boot. @param ids zeros among them are ignored */
export function noteLeases({ node, note }: Host, ids: readonly number[]): void {
	const journal = node?.member?.journal;
	if (journal) note?.write([ownerOf(journal), journal.bootEpoch, ...ids.filter(Boolean)].join(" "));
}

/** @returns the ids of the leases that this board saved in an earlier boot */
export function notedLeases({ node, note }: Host): number[] {
	const journal = node?.member?.journal;
	const [owner, boot, ...ids] = (note?.read() ?? "").trim().split(" ");
	if (!journal || owner === "") return [];
	if (owner === ownerOf(journal) && Number(boot) < journal.bootEpoch)
		return ids.map(Number).filter((id) => Number.isSafeInteger(id) && id > 0);
	// Erase the invalid record of leases. If it came from an earlier Raft journal with the same identity, it would look
	// valid once this journal's boot count exceeds the recorded one.
	note?.write("");
	return [];
}
