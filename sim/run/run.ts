/**
 * A run of the simulator has four parts:
 *
 *   faults    clients make calls while the seed's faults happen
 *             in some runs, a long spell of steady delay follows
 *   quorum    a random majority is repaired and must make progress; all other nodes stay dead
 *   heal      all nodes return, answer every call, agree, and reach the base level
 *   judgement the clients' history must be linearizable
 *
 * A run with hints ends with a trial of the rules that they switch on (placement-trial.ts).
 * An aged run has a past before them (past.ts). All invariants are checked after every event. The same options give the same trace hash on every engine.
 */
import type { Configuration } from "../../core/configuration.ts";
import { BASE_LEVEL } from "../../core/level.ts";
import { VAIN_TIMEOUTS } from "../../core/raft/hand-over.ts";
import { Administrator, Changes } from "../actors/administrator.ts";
import { Probe } from "../actors/probe.ts";
import { WATCH_MS_MAX } from "../actors/watches.ts";
import { Workload } from "../actors/workload.ts";
import { Invariants } from "../checks/invariants.ts";
import { Attacker, type SealedOptions } from "../faults/attacker.ts";
import type { Matrix } from "../faults/matrix.ts";
import { answerWithoutFlips } from "../faults/memory-strikes.ts";
import { Nemesis } from "../faults/nemesis.ts";
import { delaySteadily } from "../faults/steady-delay.ts";
import type { History } from "../history/history.ts";
import { age, wear } from "../options/aged.ts";
import type { MessageFault } from "../options/links.ts";
import type { Options } from "../options/options.ts";
import { areEven, hasMember, hasVoter, isAgreed } from "../world/electorate.ts";
import type { SimulatedNode } from "../world/node.ts";
import { hasReturned, judgeStrays, noteReturns, restartWithStrays } from "../world/returns.ts";
import type { Services } from "../world/services.ts";
import { type Watcher, World } from "../world/world.ts";
import { changeAmongTheDead } from "./among-the-dead.ts";
import { Attendance } from "./attendance.ts";
import { Past } from "./past.ts";
import { tryPlacement } from "./placement-trial.ts";
import { awaitRightStates } from "./right-states.ts";
import { survivors } from "./survivors.ts";
import { RunTrace } from "./trace.ts";
import { Violation } from "./violation.ts";

export { Violation };

/** Time limits after the faults have ended, in longest election timeouts: for a leader, and for all answers. */
const LEADER_TIMEOUTS = 10;
const ANSWER_TIMEOUTS = 20;
/** Time limit for nodes that return in their next incarnation, one after the other. */
const RETURN_TIMEOUTS = 40;
/** Latest arrival of a datagram's copy. */
const LATEST_MS = 8000;

/** Steps of the search for an order. One history in 10,000 takes more than 200,000. */
const STEPS_MAX = 5_000_000;

/** Results of a run, for the caller's counts. */
export interface Report {
	readonly traceHash: number;
	readonly events: number;
	readonly messages: number;
	readonly simulatedMs: number;
	readonly terms: number;
	readonly committed: number;
	readonly crashes: number;
	readonly snapshotsTaken: number;
	readonly snapshotsInstalled: number;
	readonly operations: { readonly done: number; readonly refused: number; readonly unknown: number };
	readonly services: Services;
	readonly changes: Changes;
	readonly matrix: Matrix;
	/** Datagrams of an attacker without the key. */
	readonly attacks: number;
	readonly history: History;
}

/** @returns how many calls of clients ended in each way, from the call `first` on */
function outcomesOf({ operations }: History, first: number): Report["operations"] {
	const outcomes = { done: 0, refused: 0, unknown: 0 };
	for (const { outcome } of operations.slice(first)) outcomes[outcome]++;
	return outcomes;
}

/** Called after each turn of a node, with the number of events and the trace hash so far. */
export type Follow = (events: number, traceHash: number) => void;

/**
 * Carries out the run.
 * @param print called with each step as text; null keeps only the last few
 * @throws Violation
 */
export function simulate(
	options: SealedOptions,
	print: ((line: string) => void) | null = null,
	follow: Follow | null = null,
): Report {
	const run = new Run(options, print, follow);
	try {
		run.live();
	} catch (error) {
		throw new Violation(run.world, run.trace, run.workload.history, error);
	}
	return run.report();
}

export class Run implements Watcher {
	readonly options: Options;
	readonly world: World;
	readonly trace: RunTrace;
	readonly invariants: Invariants;
	readonly attendance: Attendance;
	readonly workload: Workload;
	readonly nemesis: Nemesis;
	/** For runs whose members join and leave. */
	readonly administrator: Administrator | null;
	private readonly attacker: Attacker | null;
	private readonly follow: Follow | null;
	private readonly committedBefore: number;
	private snapshotsTaken = 0;
	private snapshotsInstalled = 0;

	constructor(options: SealedOptions, print: ((line: string) => void) | null, follow: Follow | null) {
		this.options = options;
		this.follow = follow;
		this.trace = new RunTrace(print);
		this.attacker = options.cipher === undefined ? null : new Attacker(options.cipher);
		this.world = new World({ ...options, ...this.attacker?.options });
		const { limits, start } = options;
		this.world.nowMs = start.clockMs;
		this.world.clockStartMs = start.clockMs;
		for (const node of this.world.nodes) {
			if (node.joins) continue;
			if (start.index > 0) age(node.flash, node.limitsIn(limits), this.world.configuration(), start);
			if (start.hardStateWrites > 0) wear(node.flash, node.limitsIn(limits), start.hardStateWrites + node.id);
		}
		this.invariants = new Invariants(this.world, start.index);
		const past = new Past(this.world, options, this.invariants, this.trace);
		this.committedBefore = this.invariants.ledger.committed;
		this.world.watcher = this;
		this.attendance = new Attendance(this.world, options, this.invariants.ledger, past);
		this.workload = new Workload(
			this.world,
			options,
			this.attendance.services,
			this.attendance.localReads,
			past.history,
		);
		this.attendance.holders?.join(this.workload);
		this.nemesis = new Nemesis(this.world, options, this.workload, (node, fault) => this.say(node, fault));
		this.administrator = options.changesMembers ? new Administrator(this.world, (node) => this.renewed(node)) : null;
		this.nemesis.asksForMembers = () => this.administrator?.askAmongTheDead();
	}

	private renewed(node: SimulatedNode): void {
		this.say(node, "begins its next incarnation");
		this.invariants.renewed(node);
	}

	live(): void {
		const { nodes, random } = this.world;
		this.attacker?.begin(this.world);
		for (const node of nodes) this.world.after(random.below(500), () => this.bootIfDark(node));
		this.world.run(this.options.start.clockMs + this.options.durationMs);
		this.nemesis.stop();
		this.workload.stop();
		this.attendance.stop();
		this.awaitReturns();
		awaitRightStates(this.world, this.workload, this.nemesis, this.options);
		if (this.administrator !== null) this.settleMembers(this.administrator);
		// After a steady delay, there is no leader to ask for it.
		const configuration = this.administrator === null ? undefined : this.configuration();
		if (this.options.faults.includes("steady delay")) this.delay();
		this.quorum(configuration);
		this.heal();
		this.awaitRaise();
		if (tryPlacement(this.world, this.options, this.attacker)) this.attendance.services.placementTrials++;
		this.judgement();
	}

	private bootIfDark(node: SimulatedNode): void {
		if (node.replica === null) this.world.boot(node);
	}

	private say(node: SimulatedNode, text: string): void {
		this.trace.say(this.world.nowMs, node.id, text);
	}

	private get timeoutMs(): number {
		return this.world.configuration().electionMsMax;
	}

	/**
	 * If members have joined and left, only one of many boards may be left, and a client that asks at random finds it
	 * late.
	 */
	private get answerTimeouts(): number {
		return ANSWER_TIMEOUTS * (this.administrator === null ? 1 : this.world.nodes.length);
	}

	private delay(): void {
		this.gather();
		this.nemesis.matrix.count("steady delay");
		this.trace.say(this.world.nowMs, 0, "a steady delay begins");
		delaySteadily(this.world);
	}

	/**
	 * Leaves only a random majority; all other nodes stay dead.
	 * @param configuration undefined if the members never change
	 */
	private quorum(configuration: Configuration | undefined): void {
		const { nodes } = this.world;
		this.world.calm();
		const isVoter = (node: SimulatedNode) => configuration === undefined || hasVoter(configuration, node);
		const mayServe = (node: SimulatedNode) => !node.isWiped && node.oddity === "" && isVoter(node);
		const order = this.world.random.shuffle(nodes.filter(mayServe));
		const quorum = survivors(this.world, order, configuration?.voters() ?? nodes.length, this.attendance.services);
		for (const node of nodes) {
			this.world.mend(node);
			// Boards that differ from the others stay, and must not disturb them.
			if (quorum.includes(node) || node.oddity !== "") this.bootIfDark(node);
			else if (node.replica !== null) this.world.crash(node);
		}
		this.nemesis.addresses.dealLast(quorum, configuration);
		const limitMs = this.limitMs(this.answerTimeouts);
		this.trace.say(this.world.nowMs, 0, `nodes ${quorum.map((node) => node.id).join(", ")} are left alone`);
		const allDrain = this.options.faults.includes("all drained") && this.world.random.chance(300);
		if (allDrain) this.nemesis.drains.drainAll(quorum);
		this.awaitLeader("a majority elects no leader", allDrain ? VAIN_TIMEOUTS : 0);
		this.nemesis.drains.lift();
		this.probe(limitMs);
		const areNamed = () => this.nemesis.oddBoards.areNamed();
		this.await(areNamed, LEADER_TIMEOUTS, "no member reports which board differs from the others");
	}

	/**
	 * Waits until a change in progress has ended and all members know the result, so that all agree on what a majority
	 * is.
	 */
	private settleMembers(administrator: Administrator): void {
		const { world } = this;
		administrator.stop();
		world.calm();
		this.settle();
		const configuration = this.configuration();
		if (configuration === undefined || !this.options.faults.includes("change among the dead")) return;
		if (!changeAmongTheDead(world, configuration, administrator, this.nemesis)) return;
		this.awaitLeader("the living majority has no leader after a change of the members");
		this.settle();
	}

	/** Waits until all nodes that have forgotten their promises vote again. */
	private awaitReturns(): void {
		const { world } = this;
		restartWithStrays(world);
		if (!world.nodes.some((node) => node.isForgetful)) return;
		world.calm();
		this.gather();
		const areBack = () => world.nodes.every((node) => !node.isForgetful);
		this.await(areBack, RETURN_TIMEOUTS, "a node that has forgotten its promises does not return");
	}

	/** Waits for a leader that serves. A quiescent cluster does not miss its leader until a client calls. */
	private awaitLeader(otherwise: string, vainTimeouts = 0): void {
		if (this.options.quietAfterMs > 0) new Probe(this.workload, this.options.keys).readAll();
		this.await(() => this.world.leader() !== undefined && this.isServing(), LEADER_TIMEOUTS + vainTimeouts, otherwise);
	}

	/** @returns the time by which something is due that may take so many longest election timeouts from now */
	private limitMs(timeouts: number): number {
		return this.world.nowMs + timeouts * this.timeoutMs;
	}

	/** @param timeouts time limit, in longest election timeouts */
	private await(isSo: () => boolean, timeouts: number, otherwise: string): void {
		if (!this.world.runUntil(isSo, this.limitMs(timeouts)))
			throw new Error(`liveness: ${otherwise}: ${describeNodes(this.world.nodes)}`);
	}

	private settle(): void {
		this.gather();
		const isSettled = () => isAgreed(this.world.nodes, this.configuration());
		this.await(isSettled, ANSWER_TIMEOUTS, "members do not settle");
	}

	/** Gives all nodes power, at their first addresses, and wakes the cluster. */
	private gather(): void {
		const { world } = this;
		for (const node of world.nodes) {
			world.mend(node);
			this.bootIfDark(node);
		}
		// A member with an old configuration may know none of the present addresses.
		world.router.sendHome(world.nodes);
		// A quiescent cluster does not notice that a member is missing, not even its leader.
		if (this.options.quietAfterMs > 0) new Probe(this.workload, this.options.keys).readAll();
	}

	/** The leader's. */
	private configuration(): Configuration | undefined {
		return this.isServing() ? this.world.leader()?.replica?.member?.raft.configuration : undefined;
	}

	/** True for a board that must catch up with the others. */
	private isMember(node: SimulatedNode): boolean {
		if (node.isWiped) return false;
		const configuration = this.configuration();
		return this.administrator === null || (configuration !== undefined && hasMember(configuration, node));
	}

	/** True once the leader has committed an entry of its term: only then may it serve. */
	private isServing(): boolean {
		const raft = this.world.leader()?.replica?.member?.raft;
		return raft !== undefined && raft.commitIndex >= raft.termStartIndex;
	}

	/** A new client writes and reads; both calls must be answered with DONE. */
	private probe(limitMs: number): void {
		const probe = new Probe(this.workload, this.options.keys);
		probe.client.timeoutMs = Infinity;
		if (!this.world.runUntil(() => probe.isWritten(), limitMs))
			throw new Error(`liveness: a majority does not write (${probe.reason}): ${describeNodes(this.world.nodes)}`);
		probe.readAll();
		this.await(() => probe.client.isIdle, this.answerTimeouts, "a majority does not read");
	}

	private heal(): void {
		const { nodes } = this.world;
		this.nemesis.oddBoards.mend();
		for (const node of nodes) this.bootIfDark(node);
		this.trace.say(this.world.nowMs, 0, "all nodes are back");
		const isQuiet = () => this.workload.isIdle && this.attendance.isIdle && this.agree();
		this.await(isQuiet, ANSWER_TIMEOUTS, "not healed in time");
		this.attendance.end();
		const client = this.workload.addClient();
		for (let key = 0; key < this.options.keys; key++) {
			const operation = client.ask({ operation: "get", key: this.workload.key(key) });
			this.await(() => client.isIdle, ANSWER_TIMEOUTS, "a healed cluster does not read");
			const { outcome, reason } = this.workload.history.operations[operation];
			if (outcome !== "done") throw new Error(`liveness: a healed cluster refuses to read: ${reason}`);
		}
		for (const node of nodes) this.checkEnd(node);
	}

	/** Once all members answer, a cluster of our build must reach the base level without being told. */
	private awaitRaise(): void {
		const { level, raisesItself } = this.options;
		if (level >= BASE_LEVEL || !raisesItself) return;
		this.awaitLeader("a healed cluster has no leader");
		// A member whose board was wiped, or has begun its next incarnation, never answers.
		const members = this.configuration()?.ids.filter((id) => id !== 0).length;
		if (this.world.nodes.filter((node) => this.isMember(node)).length !== members) return;
		const isRaised = () => (this.configuration()?.level ?? level) >= BASE_LEVEL && this.agree();
		this.await(isRaised, ANSWER_TIMEOUTS, "a healed cluster does not raise its level");
	}

	private checkEnd(node: SimulatedNode): void {
		this.count(node);
		if (node.isWiped) return;
		const member = node.replica?.member;
		if (!member) throw new Error(`node ${node.id} does not run: ${node.failure}`);
		this.invariants.checkFootprint(node, member);
		// A late copy of an answered request opens a new call. If it waits for what never comes, it ends at its time limit.
		const isFree = () => member.requests.calls.count === 0;
		if (!this.world.runUntil(isFree, this.world.nowMs + LATEST_MS + 2 * Math.max(this.timeoutMs, WATCH_MS_MAX)))
			throw new Error(`node ${node.id} still holds a call that no client waits for`);
	}

	private agree(): boolean {
		if (this.administrator !== null && this.configuration() === undefined) return false;
		return areEven(this.world.nodes.filter((node) => this.isMember(node)));
	}

	private judgement(): void {
		for (const operation of this.workload.history.operations)
			if (operation.answer !== null) operation.answer = answerWithoutFlips(operation.answer);
		this.attendance.judge(this.workload.history.operations, this.options.start.revision, STEPS_MAX);
	}

	// Watcher.
	booted(node: SimulatedNode): void {
		if (hasReturned(node)) this.renewed(node);
		judgeStrays(node);
		this.say(node, `boots (boot number ${node.boots})`);
		this.attendance.booted(node);
		this.invariants.booted(node);
		this.nemesis.booted(node);
	}

	lostPower(node: SimulatedNode): void {
		const { torn } = node.flash;
		this.say(node, torn === "" ? "loses its power" : `loses its power: ${torn}`);
		this.count(node);
		this.invariants.lostPower(node);
		this.nemesis.lostPower(node);
	}

	turned(node: SimulatedNode): void {
		if (hasReturned(node)) {
			this.renewed(node);
			this.booted(node);
		}
		noteReturns(this.world, node);
		this.invariants.turned(node);
		this.attendance.turned(node);
		this.nemesis.turned(node);
		this.follow?.(this.world.eventsDone, this.trace.hash);
	}

	sent(node: SimulatedNode, bytes: Uint8Array, length: number): void {
		// A frame ends with a checksum over everything before it.
		for (let i = length - 4; i < length; i += 2) this.trace.mix(bytes[i] * 256 + bytes[i + 1]);
		this.invariants.sent(node, bytes, length);
	}

	traced(node: SimulatedNode, event: number, a: number, b: number, c: number): void {
		const ids = node.replica?.member?.raft.slots.ids;
		this.trace.event(this.world.nowMs, node.id, event, a, b, c, ids);
		this.invariants.traced(node, event, a, b);
		this.attendance.traced(node, event, a, b, c);
		this.administrator?.traced(event);
	}

	struck(fault: MessageFault, node: SimulatedNode | undefined): void {
		this.nemesis.struckMessage(fault, node);
	}

	private count(node: SimulatedNode): void {
		const member = node.replica?.member;
		this.attendance.services.withheldEntries += member?.sender.withheld.entries ?? 0;
		this.snapshotsTaken += member?.snapshots.taken ?? 0;
		this.snapshotsInstalled += member?.snapshots.installed ?? 0;
	}

	report(): Report {
		const { history } = this.workload;
		return {
			traceHash: this.trace.hash,
			events: this.world.eventsDone,
			messages: this.world.messages,
			simulatedMs: this.world.nowMs - this.options.start.clockMs,
			terms: this.invariants.leaders.size,
			committed: this.invariants.ledger.committed - this.committedBefore,
			crashes: this.nemesis.crashes,
			snapshotsTaken: this.snapshotsTaken,
			snapshotsInstalled: this.snapshotsInstalled,
			operations: outcomesOf(history, this.attendance.services.agedCalls),
			services: this.attendance.services,
			changes: this.administrator?.changes ?? new Changes(),
			matrix: this.nemesis.matrix,
			attacks: this.attacker?.attacks ?? 0,
			history,
		};
	}
}

/** Describes the state of each node for a failure message. */
function describeNodes(nodes: readonly SimulatedNode[]): string {
	const words = nodes.map((node) => {
		const raft = node.replica?.member?.raft;
		if (raft === undefined) return `${node.id} ${node.failure || (node.isWiped ? "is wiped" : "is dead")}`;
		const { appliedIndex, commitIndex, log, role, term } = raft;
		const habits = (raft.isDraining ? " drains" : "") + (raft.isQuiesced ? " rests" : "");
		return `${node.id} role ${role} term ${term} applied ${appliedIndex} commit ${commitIndex} last ${log.lastIndex}${habits}`;
	});
	return words.join("; ");
}
