/**
 * Changes of the members while boards are dead. The living majority must go on, whatever change is requested:
 * a leader refuses a change that would need a dead board before the change is in any log.
 */
import type { Configuration } from "../../core/configuration.ts";
import type { Administrator } from "../actors/administrator.ts";
import type { Nemesis } from "../faults/nemesis.ts";
import { hasVoter } from "../world/electorate.ts";
import type { World } from "../world/world.ts";

/**
 * Some voters lose power, as many as the others can spare. Then members are changed as if nobody had noticed.
 * @param configuration that all members use and know to be committed
 * @returns false when no voter can be spared
 */
export function changeAmongTheDead(
	world: World,
	configuration: Configuration,
	administrator: Administrator,
	nemesis: Nemesis,
): boolean {
	const { nodes, random } = world;
	// A witness may hold entries that only the leader has besides it. Then no other node could win an election.
	const isLeaderSpared = nodes.some((node) => node.isWitness) || random.chance(700);
	const leader = isLeaderSpared ? world.leader() : undefined;
	const alive = nodes.filter((node) => node.replica !== null && hasVoter(configuration, node));
	// A member whose incarnation is over may still vote.
	const spared = alive.length - Math.floor(configuration.voters() / 2) - 1;
	const voters = alive.filter((node) => node !== leader);
	if (spared < 1) return false;
	for (let count = random.between(1, spared); count > 0; count--) {
		const [node] = voters.splice(random.below(voters.length), 1);
		nemesis.struck("change among the dead", node);
		world.crash(node);
	}
	const endMs = world.nowMs + random.between(2000, 8000);
	while (world.nowMs < endMs) {
		world.run(world.nowMs + random.between(20, 900));
		administrator.change(random.chance(700));
	}
	return true;
}
