/** Which of the rarer services a run has, drawn from its seed: reads at any node, leases, quiescence, an operator. */
import { Configuration, PRIORITY_MAX } from "../../core/configuration.ts";
import { Random } from "../random.ts";
import type { FaultChoice, FaultName } from "./names.ts";

export interface ServiceOptions {
	/** Of 1000 reads, this many ask one particular node, whether it leads or not. */
	readonly nodeReadPermille: number;
	/** Of 1000 writes at the leader, this many change several keys; and of 1000 reads, this many are of an earlier revision. */
	readonly manyKeysPermille: number;
	readonly pastPermille: number;
	/** Mean time between two orders of the operator, in milliseconds; 0 for no operator. */
	readonly operatorMs: number;
	/** The configuration's lease, 0 for off; and the clock error that leases allow for. */
	readonly leaseMs: number;
	readonly driftPerMille: number;
	readonly quietAfterMs: number;
	/** Longest election timeout that may be drawn; undefined for the usual one. */
	readonly electionMsMax: number | undefined;
	/** Clocks count no pauses; the drivers report them instead. */
	readonly uncountedPauses: boolean;
	/** Priorities by id - 1; empty if no member has one. */
	readonly priorities: readonly number[];
	/** Leaders with leases are cut off from the other nodes, again and again. */
	readonly triesLeases: boolean;
	/** Clients that hold leases. */
	readonly holders: number;
	/** Clocks err by more than the leases allow for. */
	readonly wildClocks: boolean;
	/** Writes that a client sends at once. Each one with an unknown outcome doubles the orders that must be judged. */
	readonly window: number;
	/** Clients that watch keys. */
	readonly watches: number;
	/** Mean time between two steps of an update to a build of the next level, in milliseconds; 0 for no update. */
	readonly updateMs: number;
	/** The nodes get hints about jobs, and about the router. Each switches on rules of core/replica/placement. */
	readonly hasJobs: boolean;
	readonly hasSpare: boolean;
}

const NODES_MAX = 7;
/** Faults that advance a clock at once, which exceeds every bound of leases. */
const JUMPS: readonly FaultName[] = Object.freeze(["clock jump", "impatience"]);

/** @param spreadPermille of the clocks, unless they are wild */
export function drawServices(seed: number, overrides: FaultChoice, spreadPermille: number): ServiceOptions {
	// A sequence of its own, so that seeds without these services give the same runs as before.
	const random = new Random(seed ^ 0x1b873593);
	const wildClocks = overrides.wildClocks === true;
	const asksJumps = JUMPS.some((name) => overrides.only?.includes(name));
	const driftPerMille = Math.max(spreadPermille, 1);
	const leaseMsMax = longestLease(driftPerMille);
	const nodeReadPermille = random.chance(600) ? random.between(50, 600) : 0;
	const operatorMs = random.chance(450) ? random.between(150, 2500) : 0;
	const hasLeases = random.chance(wildClocks ? 700 : 300) && (wildClocks || !asksJumps);
	const leaseMs = random.chance(600) ? leaseMsMax : random.between(200, leaseMsMax);
	const quietAfterMs = random.between(200, 2000);
	const rests = random.chance(250);
	const partitions = overrides.only?.includes("partition") ?? !overrides.without?.includes("partition");
	const triesLeases = hasLeases && partitions && (wildClocks || random.chance(700));
	// If all nodes campaign as soon as they may, even a slightly too long lease shows.
	const { electionMsMin, heartbeatMs } = new Configuration(1);
	const isPrompt = triesLeases && random.chance(600);
	const hasPriorities = random.chance(450);
	const uncountedPauses = random.chance(400);
	// This too has a sequence of its own.
	const updating = new Random(seed ^ 0x6a09e667);
	const watching = new Random(seed ^ 0x3c6ef372);
	// A watch at the leader keeps a cluster from resting.
	const watches = watching.chance(rests ? 200 : 500) ? watching.between(1, 6) : 0;
	const holding = new Random(seed ^ 0x510e527f);
	const mayHold = !wildClocks && !asksJumps;
	const storing = new Random(seed ^ 0xbb67ae85);
	const hasStoring = storing.chance(700);
	const windowing = new Random(seed ^ 0x9b05688c);
	const hinting = new Random(seed ^ 0x71374491);
	// A run without faults is for watching.
	const mayHint = overrides.only?.length !== 0;
	return {
		hasJobs: overrides.hints ?? (mayHint && hinting.chance(400)),
		hasSpare: overrides.hints ?? (mayHint && hinting.chance(200)),
		window: windowing.chance(250) ? windowing.between(2, 4) : 1,
		watches,
		updateMs: updating.chance(200) ? updating.between(100, 900) : 0,
		manyKeysPermille: hasStoring ? storing.between(50, 500) : 0,
		pastPermille: hasStoring ? storing.between(50, 400) : 0,
		triesLeases,
		holders: mayHold && holding.chance(400) ? holding.between(1, 3) : 0,
		electionMsMax: isPrompt ? electionMsMin + heartbeatMs : undefined,
		nodeReadPermille,
		operatorMs,
		driftPerMille,
		wildClocks,
		uncountedPauses,
		priorities: hasPriorities ? Array.from({ length: NODES_MAX }, () => random.below(PRIORITY_MAX + 1)) : [],
		leaseMs: hasLeases ? leaseMs : 0,
		quietAfterMs: rests ? quietAfterMs : 0,
	};
}

/** The longest that `Configuration.isSound` allows. */
function longestLease(driftPerMille: number): number {
	const { electionMsMin } = new Configuration(1);
	return Math.floor(((electionMsMin - 2) * (1000 - driftPerMille)) / (1000 + driftPerMille));
}

/** @returns true if this fault may happen: clocks do not jump where leases must hold */
export function mayJump(options: ServiceOptions, overrides: FaultChoice, fault: FaultName): boolean {
	const { holders, leaseMs, wildClocks } = options;
	return (leaseMs === 0 && holders === 0) || wildClocks || overrides.only !== undefined || !JUMPS.includes(fault);
}
