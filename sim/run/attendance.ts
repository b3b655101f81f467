/** Everything in a run besides writes and reads at the leader: who asks for it, and the judges of the answers. */
import { EVENT_FAULTY, EVENT_PATH, EVENT_QUIET } from "../../core/events.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { isSingleCopy } from "../../core/raft/rules/witness.ts";
import { Hints } from "../actors/hints.ts";
import { Holders } from "../actors/holders.ts";
import { LeaseTrial } from "../actors/lease-trial.ts";
import { Operator } from "../actors/operator.ts";
import { RingTurner } from "../actors/ring-turner.ts";
import { Updater } from "../actors/updater.ts";
import { Watches } from "../actors/watches.ts";
import { HandOvers } from "../checks/hand-overs.ts";
import { Leases } from "../checks/leases.ts";
import type { Ledger } from "../checks/ledger.ts";
import { LocalReads } from "../checks/local-reads.ts";
import type { Operation } from "../history/history.ts";
import { judge, type Verdict } from "../history/linearizability.ts";
import type { Options } from "../options/options.ts";
import type { SimulatedNode } from "../world/node.ts";
import { NO_SERVICES, type Services } from "../world/services.ts";
import type { World } from "../world/world.ts";
import type { Past } from "./past.ts";

export class Attendance {
	readonly services: Services = { ...NO_SERVICES };
	readonly localReads: LocalReads;
	private readonly world: World;
	private readonly leases: Leases;
	private readonly trial: LeaseTrial | null;
	private readonly operator: Operator | null;
	readonly holders: Holders | null;
	private readonly hints: Hints | null;
	private readonly handOvers: HandOvers;
	private readonly hasWitnesses: boolean;
	/** Leaders whose committed entries only one state-keeping member holds. */
	private readonly singles = new Set<SimulatedNode>();
	private readonly updater: Updater | null;
	private readonly ringTurner: RingTurner | null;
	private readonly watches: Watches;

	constructor(world: World, options: Options, ledger: Ledger, past: Past) {
		const { clockSpreadPermille, holders, operatorMs, seed, triesLeases, updateMs, wildClocks } = options;
		this.world = world;
		this.hasWitnesses = options.witnesses > 0;
		if (this.hasWitnesses) this.services.witnessRuns = 1;
		if (options.aging !== null) this.services.agedRuns = 1;
		if (past.hasWear) this.services.agedWornRuns = 1;
		this.services.agedCalls = past.history.operations.length;
		this.localReads = new LocalReads(world, this.services, ledger, clockSpreadPermille);
		this.watches = new Watches(world, options, this.services, past.truth);
		this.handOvers = new HandOvers(this.services);
		this.leases = new Leases(world, this.services, wildClocks);
		this.trial = triesLeases ? new LeaseTrial(world, options, this.services) : null;
		this.operator = operatorMs === 0 ? null : new Operator(world, this.services, seed, operatorMs);
		this.holders = holders === 0 ? null : new Holders(world, this.services, seed, holders);
		this.hints = options.hasJobs || options.hasSpare ? new Hints(world, seed) : null;
		this.updater = updateMs === 0 ? null : new Updater(world, this.services, seed, updateMs);
		this.ringTurner = options.turnsRings ? new RingTurner(world) : null;
	}

	/** Ends all orders; draining nodes may lead again. */
	stop(): void {
		this.trial?.stop();
		this.operator?.stop();
		this.holders?.stop();
		this.hints?.stop();
		this.updater?.stop();
		this.ringTurner?.stop();
	}

	/** True when every order was answered, and every watch was told everything. */
	get isIdle(): boolean {
		const areOrdersAnswered = this.operator === null || this.operator.isIdle;
		return areOrdersAnswered && this.watches.isIdle && (this.holders === null || this.holders.isIdle);
	}

	/** Ends the watches, so that no node keeps a call. */
	end(): void {
		this.watches.end();
	}

	booted(node: SimulatedNode): void {
		this.watches.booted(node);
		this.leases.booted(node);
		this.updater?.booted(node);
	}

	turned(node: SimulatedNode): void {
		this.services.pausesReported = this.world.pausesReported;
		this.services.datagramsTooLong = this.world.links.tooLong;
		this.localReads.turned();
		this.leases.turned(node);
		this.holders?.turned(node);
		if (this.hasWitnesses) this.countCopies(node);
	}

	/** Counts the copies of what is committed, as a leader knows it. */
	private countCopies(node: SimulatedNode): void {
		const raft = node.replica?.member?.raft;
		const isSingle = raft !== undefined && isSingleCopy(raft);
		if (isSingle && !this.singles.has(node)) this.services.singleCopies++;
		if (isSingle) this.singles.add(node);
		else this.singles.delete(node);
	}

	/** Call this with every event of a node: its term, and the numbers after it. */
	traced(node: SimulatedNode, event: number, a: number, b: number, c: number): void {
		this.leases.traced(event, a);
		this.localReads.traced(event, a);
		this.operator?.traced(node, event, b === 1);
		this.handOvers.traced(node, event, a, b);
		this.updater?.traced(node, event);
		if (event === EVENT_QUIET && b === 1 && node.replica?.member?.raft.role === LEADER) this.services.rests++;
		if (event === EVENT_FAULTY) this.services[a > 0 ? "logsRotten" : "logsRepaired"]++;
		if (event !== EVENT_PATH) return;
		if (c > 0) this.services.pathsShrunk++;
		else this.services.pathsGrown++;
	}

	/**
	 * What clients were told must be linearizable, and what they read at one node must have been true. Reads that a
	 * lease may have served are left out, if need be, where clocks err by more than leases allow for.
	 * @throws Error
	 */
	judge(operations: readonly Operation[], initialRevision: number, stepsMax: number): void {
		this.localReads.judge(operations);
		let verdict = judge(operations, initialRevision, stepsMax);
		if (verdict.verdict === "not linearizable" && this.services.leaseReads > 0) {
			const others = operations.filter((operation) => !this.leases.mayHaveServed(operation));
			if (others.length < operations.length) {
				this.services.staleHistories++;
				verdict = judge(others, initialRevision, stepsMax);
			}
		}
		if (verdict.verdict !== "linearizable") throw new Error(`linearizability: ${wordsOf(verdict)}`);
	}
}

function wordsOf({ verdict, violation }: Verdict): string {
	return violation?.message ?? verdict;
}
