/** Tells the writes of this cluster from those that a backup or a recovery has brought. */
import { RECOVERY_STEP } from "../../replica/recover";
import type { Host } from "../host";

/**
 * A restore or a recovery lets the revision jump, while a log entry raises it by at most one. The node can count the
 * entries of its cluster while it has the first snapshot, whose term is 0. Later it notices only a jump of the usual size.
 * @param age by how much the store's revision is above that of a write
 * @returns true if the write was made in the cluster from which this one was restored or recovered
 */
export function isInherited(host: Host, age: number): boolean {
	const member = host.node?.member;
	if (!member) return false;
	const { index, term } = member.raft.snapshot;
	return age >= (term === 0 ? member.machine.appliedIndex - index : RECOVERY_STEP);
}
