/**
 * A long spell in which every datagram between members takes about half an election timeout, on nodes that have been up
 * for days. A vote then arrives in time, but the answer to the winner's first append does not. So one leader follows
 * the other, and none commits (docs/internals/design.md#elections-without-a-commit).
 */
import type { World } from "../world/world.ts";

const DAY_MS = 86_400_000;
/** The spell lasts this many longest election timeouts for each row of the table of terms, which is enough to fill it. */
const TIMEOUTS_PER_TERM = 8;

/** Runs the world through the spell. The caller ends it with `World.calm`. */
export function delaySteadily(world: World): void {
	const { links, nodes, options, random } = world;
	const { electionMsMax, electionMsMin } = world.configuration();
	const roundTripMs = random.between(electionMsMin - 100, random.chance(800) ? electionMsMin + 500 : electionMsMax);
	// The share of the round trip that datagrams to a higher id take.
	const outMs = random.chance(700) ? roundTripMs >> 1 : random.below(roundTripMs);
	world.calm();
	for (const node of nodes) {
		node.clock.jump(random.between(1, 9) * DAY_MS);
		world.wake(node, 0);
		for (const other of nodes) links.slowDown(node.home, other.home, node.id < other.id ? outMs : roundTripMs - outMs);
	}
	world.run(world.nowMs + options.limits.termRuns * TIMEOUTS_PER_TERM * electionMsMax);
}
