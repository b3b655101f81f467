/** Follows nodes that have forgotten their promises until they vote again, in their next incarnation. */
import { isForgetful } from "../../core/journal/status.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { hasVoter } from "./electorate.ts";
import type { SimulatedNode } from "./node.ts";
import type { World } from "./world.ts";

/** @returns true if a majority remembers its promises without this node */
export function mayForget({ nodes }: World, node: SimulatedNode): boolean {
	const others = nodes.filter((each) => each !== node && (each.isForgetful || each.hasStrays)).length;
	return !node.isForgetful && 2 * (others + 1) < nodes.length;
}

/** Notes that a node has lost the promises of its incarnation. */
export function forget(node: SimulatedNode): void {
	node.isForgetful = true;
	node.forgotten = node.incarnation;
}

/** Call it after each boot: the node may have taken misdirected bytes for the rest of something that it acknowledged. */
export function judgeStrays(node: SimulatedNode): void {
	if (node.hasStrays && isForgetful(node.replica?.journalStatus ?? 0)) forget(node);
	node.hasStrays = false;
}

/** Restarts the nodes with misdirected bytes, to find out which of them have AMNESIA. */
export function restartWithStrays(world: World): void {
	for (const node of world.nodes.filter(({ hasStrays }) => hasStrays)) {
		if (node.replica !== null) world.crash(node);
		world.boot(node);
	}
}

/** @returns true if the node has just begun its next incarnation by itself; then the node's record here does so too */
export function hasReturned(node: SimulatedNode): boolean {
	const journal = node.replica?.member?.journal;
	if (!node.isForgetful || journal === undefined || journal.incarnation !== node.incarnation + 1) return false;
	node.incarnation++;
	node.isOldImage = false;
	node.joins = true;
	return true;
}

/** Notes which nodes vote again. Call it after each turn of a node. */
export function noteReturns(world: World, { replica }: SimulatedNode): void {
	const raft = replica?.member?.raft;
	if (raft === undefined || raft.role !== LEADER || !world.nodes.some((node) => node.isForgetful)) return;
	const { configuration } = raft;
	if (configuration.isJoint() || raft.commitIndex < Math.max(configuration.index, raft.termStartIndex)) return;
	for (const node of world.nodes)
		if (node.isForgetful && node.incarnation > node.forgotten && hasVoter(configuration, node))
			node.isForgetful = false;
}
