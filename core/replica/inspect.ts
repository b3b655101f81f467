/** What a program with its own `Replica` needs to know of it. These are no methods, so that a compact image can leave them out. */
import { Configuration, NOBODY } from "../configuration.ts";
import type { Replica } from "./replica.ts";

/**
 * Says who leads, as far as this node knows. After a leader's death, the others name it until their election timeout.
 * @returns the leader's id, which is the node's own if it leads; 0 if it knows no leader, or does not run
 */
export function leaderOf(replica: Replica): number {
	const raft = replica.member?.raft;
	return raft === undefined || raft.leader === NOBODY ? 0 : raft.slots.ids[raft.leader];
}

/**
 * Copies the configuration that a node uses, which may not be committed yet. The copy lists the members in ascending
 * order, and has room for one more. Change it, and pass it to `Replica.changeConfiguration` with its `index`.
 * @returns undefined if the node does not run
 * @example
 * const next = configurationOf(leader);
 * next.roles[next.slotOf(6)] = ROLE_VOTER;
 * leader.changeConfiguration(next, next.index);
 */
export function configurationOf(replica: Replica): Configuration | undefined {
	const used = replica.member?.raft.configuration;
	if (used === undefined) return undefined;
	const { addresses, ids, incarnations, outgoingRoles, ports, priorities, roles } = used;
	const copy = new Configuration(ids.length);
	for (let at = used.slotAfter(NOBODY); at !== NOBODY; at = used.slotAfter(at))
		copy.add(ids[at], incarnations[at], roles[at], addresses[at], ports[at], outgoingRoles[at], priorities[at]);
	copy.copyNumbers(used);
	copy.index = used.index;
	return copy;
}
