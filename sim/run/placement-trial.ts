/**
 * Checks the rules of core/replica/placement in a healed cluster. Whatever the hints are, the leadership must come to
 * rest. Then one rule gets a situation in which it must act.
 */
import { NOBODY } from "../../core/configuration.ts";
import { REPLICATE } from "../../core/raft/data/progress.ts";
import { PRE_CANDIDATE } from "../../core/raft/data/role.ts";
import type { Raft } from "../../core/raft/raft.ts";
import { mayLead } from "../../core/raft/rules/successors.ts";
import type { Attacker } from "../faults/attacker.ts";
import type { Options } from "../options/options.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";

/** Longer than a leader waits for its router. */
const REST_MS = 12_000;
/** A leader that has often handed over during the faults waits longer before it does so again. */
const LIMIT_MS = 120_000;

interface Trial {
	readonly world: World;
	readonly leader: SimulatedNode;
	readonly raft: Raft;
	/** The other voters that can lead. */
	readonly others: readonly SimulatedNode[];
}

/**
 * @param attacker is stopped before a rule is tried, because it would deliver the datagrams that the trial withholds
 * @returns true if a rule was tried
 * @throws Error
 */
export function tryPlacement(world: World, options: Options, attacker: Attacker | null = null): boolean {
	const { hasJobs, hasSpare, priorities, quietAfterMs } = options;
	if (!hasJobs && !hasSpare) return false;
	awaitRest(world);
	// Priorities outrank some rules, and a quiescent cluster has no heartbeats.
	const trial = priorities.length > 0 || quietAfterMs > 0 ? null : trialIn(world);
	if (trial === null) return false;
	attacker?.stop();
	const jobRules = knowEachOther(world.nodes) ? [tryVotes, tryBadLink, tryJob] : [tryBadLink, tryJob];
	const rules = [...(hasJobs ? jobRules : []), ...(hasSpare ? [tryRouter] : [])];
	for (const node of world.nodes) {
		node.holdsJob = false;
		node.hasRouter = true;
	}
	rules[world.random.below(rules.length)](trial);
	return true;
}

function raftOf(node: SimulatedNode | undefined): Raft | undefined {
	return node?.replica?.member?.raft;
}

function expect(world: World, isSo: () => boolean, withinMs: number, otherwise: string): void {
	if (!world.runUntil(isSo, world.nowMs + withinMs)) throw new Error(`placement: ${otherwise}`);
}

function awaitRest(world: World): void {
	const termNow = () => raftOf(world.leader())?.term;
	for (const endMs = world.nowMs + LIMIT_MS; world.nowMs < endMs;) {
		const term = termNow();
		if (!world.runUntil(() => termNow() !== term, world.nowMs + REST_MS)) return;
	}
	throw new Error("placement: the leadership keeps moving in a calm network");
}

/** @returns null unless the cluster has three voters that can lead, and no member is unwell */
function trialIn(world: World): Trial | null {
	const leader = world.leader();
	const raft = raftOf(leader);
	if (leader === undefined || raft === undefined) return null;
	const { configuration, progress, self } = raft;
	// The configuration may name an incarnation that is gone.
	for (let slot = 0; slot < configuration.count; slot++)
		if (slot !== self && configuration.ids[slot] !== 0 && progress.state[slot] !== REPLICATE) return null;
	const others = world.nodes.filter(
		(node) => node !== leader && mayLead(raft, configuration.slotOfIncarnation(node.id, node.incarnation)),
	);
	const isWell = (one: Raft | undefined) => one !== undefined && !one.isDraining && one.refusal.reason === 0;
	const areWell = world.nodes.every((node) => isWell(raftOf(node)));
	return others.length >= 2 && areWell ? { world, leader, raft, others } : null;
}

/**
 * Followers do not talk to each other, so one may keep a wrong address of another until an election. It then searches,
 * which takes longer than a repeated request (docs/internals/design.md#addresses).
 */
function knowEachOther(nodes: readonly SimulatedNode[]): boolean {
	return nodes.every((node) =>
		nodes.every((other) => {
			const member = node.replica?.member;
			const slot = member?.raft.configuration.slotOfIncarnation(other.id, other.incarnation) ?? NOBODY;
			return other === node || slot === NOBODY || member?.addresses.addresses[slot] === other.address;
		}),
	);
}

/** Loses everything until all voters have asked for pre-votes. Their next election timeout is still far away then. */
function tryVotes({ leader, others, raft, world }: Trial): void {
	const { electionMsMax, heartbeatMs } = raft.configuration;
	const { term } = raft;
	const haveAsked = () => others.every((node) => raftOf(node)?.role === PRE_CANDIDATE);
	world.links.loses = () => true;
	expect(world, haveAsked, 2 * electionMsMax, "a voter does not miss its leader");
	world.links.loses = null;
	for (const node of world.nodes) world.links.cut(leader.home, node.home);
	const hasStood = () => others.some((node) => raftOf(node)?.term !== term);
	expect(world, hasStood, heartbeatMs, "lost requests for pre-votes are not repeated");
}

function tryBadLink({ leader, raft, world }: Trial): void {
	for (const node of world.nodes) world.links.slowDown(leader.home, node.home, 2 * raft.configuration.heartbeatMs);
	expect(world, () => world.leader() !== leader, REST_MS, "a leader with a bad link stays");
}

function tryJob({ leader, raft, world }: Trial): void {
	// A leader that held its job already when a transfer chose it stays. So it gets a new job.
	world.run(world.nowMs + 2 * raft.configuration.heartbeatMs);
	leader.holdsJob = true;
	const isSettled = () => world.leader() !== leader || raft.transfer.confirmedTerm === raft.term;
	expect(world, isSettled, LIMIT_MS, "a leader that holds a job stays");
}

function tryRouter({ others, world }: Trial): void {
	const online = others[world.random.below(others.length)];
	for (const node of world.nodes) node.hasRouter = node === online;
	expect(world, () => world.leader() === online, 2 * REST_MS, "the only member with the router does not get to lead");
}
