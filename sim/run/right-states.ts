/** Checks that wrong states are repaired: after a bit flips in a node's memory, all members have one state again. */
import { LEADER } from "../../core/raft/data/role.ts";
import type { Workload } from "../actors/workload.ts";
import { flipsOf, MemoryStrikes } from "../faults/memory-strikes.ts";
import type { Nemesis } from "../faults/nemesis.ts";
import type { Options } from "../options/options.ts";
import { hasVoter } from "../world/electorate.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";

/**
 * Time for a repair, in longest election timeouts. A leader compares states every fourth of them. A state that is wrong
 * on flash too takes three comparisons and an election.
 */
const MEND_TIMEOUTS = 40;
/** Time between two reads of a client. They keep the cluster awake, because a quiescent one compares no states. */
const ASK_MS = 1000;
/** Per mille of the runs that skip this check, so that a majority is also seen alone with the states that it has. */
const IMPATIENT_PERMILLE = 500;
/** Per mille of the runs in which the last flip hits the same bit of several nodes. */
const ALIKE_PERMILLE = 400;
/** More keys than any run has. */
const KEYS_MAX = 64;
/** Per mille of the nodes hit last that take a snapshot of their wrong state. */
const SNAPSHOT_PERMILLE = 400;

function refuses(node: SimulatedNode): boolean {
	return (node.replica?.member?.raft.refusal.ofState ?? 0) !== 0;
}

/**
 * Ends all faults and writes, and flips a last bit. Then all states must become equal.
 * @throws Error if they stay different
 */
export function awaitRightStates(world: World, workload: Workload, nemesis: Nemesis, { faults }: Options): void {
	const { nodes, random } = world;
	// If a node refuses to serve, the others may be too few without it, so the run must wait.
	if (!faults.includes("flipped bit") || (random.chance(IMPATIENT_PERMILLE) && !nodes.some(refuses))) return;
	world.calm();
	for (const node of nodes) {
		world.mend(node);
		if (node.replica === null) world.boot(node);
	}
	world.router.sendHome(nodes);
	const client = workload.addClient();
	const limitMs = world.nowMs + MEND_TIMEOUTS * world.configuration().electionMsMax;
	let isStruck = false;
	while (!isStruck || !areRight(world)) {
		if (world.nowMs > limitMs) throw new Error(`liveness: states stay different: ${describe(nodes)}`);
		if (client.isIdle) client.ask({ operation: "get", key: workload.key(0) });
		world.run(world.nowMs + ASK_MS);
		if (!isStruck) strikeLast(world, nemesis);
		isStruck = true;
	}
}

/**
 * Flips a bit of one node, or the same bit of several, perhaps of most. A node may take a snapshot before the others
 * notice, and then its flash is wrong too.
 */
function strikeLast(world: World, nemesis: Nemesis): void {
	const { nodes, random } = world;
	const first = random.below(nodes.length);
	const count = random.chance(ALIKE_PERMILLE) ? random.between(1, nodes.length) : 1;
	const key = random.below(KEYS_MAX);
	for (let i = 0; i < count; i++) {
		const node = nodes[(first + i) % nodes.length];
		if (!new MemoryStrikes(world).strikeKey(node, key)) continue;
		nemesis.struck("flipped bit", node);
		if (random.chance(SNAPSHOT_PERMILLE)) node.replica?.member?.snapshots.take();
	}
}

/**
 * True if no node refuses to serve and all voters have the same state. Also true if no state has a majority and the
 * leader reports that.
 */
function areRight(world: World): boolean {
	const raft = world.leader()?.replica?.member?.raft;
	if (raft === undefined || raft.role !== LEADER || world.nodes.some(refuses)) return false;
	const states = new Map<string, number>();
	// A board that is lost for good counts as a voter too: without it, the others may be no majority.
	const voters = world.nodes.filter((node) => !node.isWitness && hasVoter(raft.configuration, node));
	for (const { oddity, replica } of voters) {
		// A node with other limits or other first members takes no part in comparisons.
		if (!replica?.member || oddity !== "") continue;
		const flips = flipsOf(replica.member.store);
		states.set(flips, (states.get(flips) ?? 0) + 1);
	}
	if (states.size < 2) return true;
	return 2 * Math.max(...states.values()) <= voters.length && raft.refusal.otherStates !== 0;
}

function describe(nodes: readonly SimulatedNode[]): string {
	const words = nodes.map((node) => {
		const member = node.replica?.member;
		if (!member) return `${node.id} does not run`;
		const { incoming, refusal, role } = member.raft;
		const { ofState, otherStates } = refusal;
		return `${node.id} role ${role} flips [${flipsOf(member.store)}] refuses ${ofState} others ${otherStates} takes in ${incoming.replacesState}`;
	});
	return words.join("; ");
}
