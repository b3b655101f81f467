/** Distinguishes the writes made in this cluster from those inherited through a restored backup or a recovery. */
import type { Host } from "../access/host.ts";

/**
 * Detects a write from before a restore or a recovery. Both make the store's revision jump, while a log entry raises it
 * by at most 1. So a write is inherited if `age` is at least the number of log entries applied since the jump. The
 * snapshot made at the jump (of term 0) gives that number. Once that snapshot is replaced, and on a client, `age` is
 * compared with `jump` instead.
 * @param age the store's revision minus that of the write
 * @param jump the least size that the caller expects of a jump
 */
export function isInherited(host: Host, age: number, jump: number): boolean {
	const member = host.node?.member;
	if (!member) return age >= jump;
	const { index, term } = member.raft.snapshot;
	return age >= (term === 0 ? member.machine.appliedIndex - index : jump);
}
