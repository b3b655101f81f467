/** Chooses the nodes that are left alone at the end of a run; all others are dead forever. */
import { isAsComplete } from "../world/electorate.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Services } from "../world/services.ts";
import type { World } from "../world/world.ts";

/** Longer than any datagram travels, even a late copy on a slow link. */
const ON_THE_WAY_MS = 12_000;

/**
 * Chooses the first majority of the voters. If a witness is among them, one survivor must keep the state and have
 * everything that any survivor has. Otherwise no survivor could lead, and Raft does not promise that one could.
 * @param order all voters
 */
export function survivors(world: World, order: SimulatedNode[], voters: number, services: Services): SimulatedNode[] {
	const chosen = order.slice(0, Math.floor(voters / 2) + 1);
	if (!chosen.some((node) => node.isWitness)) return chosen;
	// A datagram under way could give a witness an entry that no other survivor has. Let all of them arrive first.
	for (const node of order) {
		world.mend(node);
		if (node.replica !== null) world.crash(node);
	}
	world.run(world.nowMs + ON_THE_WAY_MS);
	for (const node of order) world.boot(node);
	const isElectable = (node: SimulatedNode) =>
		!node.isWitness && chosen.every((other) => other === node || isAsComplete(node, other));
	if (chosen.some(isElectable)) return chosen;
	const keeper = order.find(isElectable);
	if (keeper === undefined) throw new Error("liveness: nobody holds what a witness has");
	services.copiesSpared++;
	// This node has what the others have, whichever of them it replaces.
	return [keeper, ...chosen.slice(1)];
}
