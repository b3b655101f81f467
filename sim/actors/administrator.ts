/**
 * The administrator of a run's cluster. It asks nodes that believe they lead for random changes of members.
 * Now and then it formats a board as its next incarnation. The world has no boards beyond the given ones.
 * The cluster stays able to live: more than half of the voters can always be given power.
 */
import {
	Configuration,
	isVoting,
	isWitness,
	NOBODY,
	PRIORITY_MAX,
	ROLE_LEARNER,
	ROLE_NONE,
	ROLE_VOTER,
	ROLE_WITNESS,
	ROLE_WITNESS_LEARNER,
} from "../../core/configuration.ts";
import { EVENT_CONFIGURATION_COMMITTED } from "../../core/events.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { QUORUM_AT_RISK } from "../../core/reasons.ts";
import type { Replica } from "../../core/replica/replica.ts";
import { isAsComplete, isKept, isMajority } from "../world/electorate.ts";
import type { SimulatedNode } from "../world/node.ts";
import { PORT, type World } from "../world/world.ts";

/** Mean time between requested changes, in milliseconds. */
const CHANGE_MS = 700;
/** Of 1000 moments for a change, this many start a board's next incarnation instead. */
const RENEW_PERMILLE = 60;
/** Of 1000 moments for a change, this many also ask for a node in a kind that it is not. */
const MISTAKE_PERMILLE = 50;
/** While boards are dead: how many removals are requested, one after another, and within how many milliseconds. */
const DEADLY_CHANGES = 4;
const DEADLY_MS_MAX = 3000;

/** Counts of changes: requested, accepted by a leader, seen committed; and of boards that began a new incarnation. */
export class Changes {
	asked = 0;
	accepted = 0;
	committed = 0;
	renewed = 0;
	/** Changes refused at once, because the leader heard too few of the future voters. */
	atRisk = 0;
	/** Requests for a node in a kind that it is not. */
	kindsRefused = 0;
}

interface Row {
	readonly id: number;
	readonly incarnation: number;
	role: number;
}

export class Administrator {
	readonly changes = new Changes();
	private readonly world: World;
	private readonly hasRenewed: (node: SimulatedNode) => void;
	private active = true;

	/** @param hasRenewed called with each board that begins its next incarnation */
	constructor(world: World, hasRenewed: (node: SimulatedNode) => void) {
		this.world = world;
		this.hasRenewed = hasRenewed;
		this.plan();
	}

	/** Call this with every event of a node. */
	traced(event: number): void {
		if (event === EVENT_CONFIGURATION_COMMITTED) this.changes.committed++;
	}

	stop(): void {
		this.active = false;
	}

	private plan(): void {
		const { random } = this.world;
		this.world.after(random.between(1, 2 * CHANGE_MS), () => {
			if (!this.active) return;
			if (!random.chance(RENEW_PERMILLE) || !this.renew()) this.change();
			this.plan();
		});
	}

	/** @returns the board in this incarnation, or undefined when that incarnation is over */
	nodeOf(id: number, incarnation: number): SimulatedNode | undefined {
		const node = this.world.nodes[id - 1];
		return node?.incarnation === incarnation ? node : undefined;
	}

	/** True if more than half of the voters can be given power. */
	private lives(configuration: Configuration): boolean {
		return isMajority(configuration, (id, incarnation) => this.nodeOf(id, incarnation) !== undefined);
	}

	/** A board has lost power. For a while, ask to remove members that the others cannot do without. */
	askAmongTheDead(): void {
		for (let i = 0; i < DEADLY_CHANGES; i++)
			this.world.after(this.world.random.between(1, DEADLY_MS_MAX), () => {
				if (this.active) this.change(true);
			});
	}

	/**
	 * Asks a node that believes it leads for a few other roles.
	 * @param isDeadly ask that a living member loses its vote
	 */
	change(isDeadly = false): void {
		const { nodes, random } = this.world;
		const leaders = nodes.filter((node) => node.replica?.member?.raft.role === LEADER);
		if (leaders.length === 0) return;
		const leader = leaders[random.below(leaders.length)];
		const replica = leader.replica;
		const current = replica?.member?.raft.configuration;
		if (replica === null || current === undefined) return;
		const next = isDeadly ? this.lessOneAlive(current) : this.wish(current);
		if (random.chance(MISTAKE_PERMILLE)) this.mistake(replica, current);
		if (!next.isSound() || !this.lives(next)) return;
		this.changes.asked++;
		const answer = replica.changeConfiguration(next, current.index);
		if (answer >= 0) this.changes.accepted++;
		else if (answer === -QUORUM_AT_RISK) this.changes.atRisk++;
		this.world.wake(leader, 0);
	}

	/** Asks for a member in a kind that it is not. A leader must never accept that. */
	private mistake(replica: Replica, current: Configuration): void {
		const next = new Configuration(current.count);
		next.copyFrom(current);
		const slot = next.slotAfter(NOBODY);
		next.roles[slot] = isWitness(next.roles[slot]) ? ROLE_LEARNER : ROLE_WITNESS_LEARNER;
		if (replica.changeConfiguration(next, current.index) >= 0) throw new Error("a node was given another kind");
		this.changes.kindsRefused++;
	}

	/** Takes the vote of one living member; the others stay as they are. */
	private lessOneAlive(current: Configuration): Configuration {
		const { random } = this.world;
		const rows: Row[] = [];
		for (let slot = current.slotAfter(NOBODY); slot !== NOBODY; slot = current.slotAfter(slot))
			rows.push({ id: current.ids[slot], incarnation: current.incarnations[slot], role: current.roles[slot] });
		const isAlive = ({ id, incarnation, role }: Row) =>
			isVoting(role) && (this.nodeOf(id, incarnation)?.replica ?? null) !== null;
		const alive = rows.filter(isAlive);
		if (alive.length > 0) {
			const row = alive[random.below(alive.length)];
			const learns = isWitness(row.role) ? ROLE_WITNESS_LEARNER : ROLE_LEARNER;
			row.role = random.chance(600) ? ROLE_NONE : learns;
		}
		return this.configurationOf(rows, current);
	}

	private wish(current: Configuration): Configuration {
		const { nodes, random } = this.world;
		const rows: Row[] = [];
		const wished = (role: number) => {
			if (!random.chance(250)) return role;
			const [votes, learns] = isWitness(role) ? [ROLE_WITNESS, ROLE_WITNESS_LEARNER] : [ROLE_VOTER, ROLE_LEARNER];
			return [votes, votes, learns, ROLE_NONE][random.below(4)];
		};
		for (let slot = current.slotAfter(NOBODY); slot !== NOBODY; slot = current.slotAfter(slot)) {
			const [id, incarnation] = [current.ids[slot], current.incarnations[slot]];
			const role = current.roles[slot];
			// A member whose incarnation is over leaves now, or later.
			const isOver = this.nodeOf(id, incarnation) === undefined;
			rows.push({ id, incarnation, role: isOver ? (random.chance(500) ? ROLE_NONE : role) : wished(role) });
		}
		for (const { id, incarnation, isWitness } of nodes) {
			if (current.slotOfIncarnation(id, incarnation) === NOBODY && random.chance(400))
				rows.push({ id, incarnation, role: isWitness ? ROLE_WITNESS_LEARNER : ROLE_LEARNER });
		}
		rows.sort((a, b) => a.id - b.id || a.incarnation - b.incarnation);
		return this.configurationOf(rows, current);
	}

	/** @param rows in ascending order */
	private configurationOf(rows: readonly Row[], current: Configuration): Configuration {
		const { random } = this.world;
		const next = new Configuration(Math.max(rows.length, 1));
		for (const { id, incarnation, role } of rows) {
			if (role === ROLE_NONE) continue;
			const priority = this.world.hasPriorities ? random.below(PRIORITY_MAX + 1) : 0;
			next.add(id, incarnation, role, this.world.nodes[id - 1].home, PORT, ROLE_NONE, priority);
		}
		next.copyNumbers(current);
		return next;
	}

	/**
	 * A board loses its flash and is formatted again. The other boards must be able to do without what it held,
	 * in every configuration that some board uses, may return to or is about to append.
	 * @returns false when the others can spare no board
	 */
	private renew(): boolean {
		const { nodes, random } = this.world;
		const node = nodes[random.below(nodes.length)];
		const isSpared = nodes.every((other) => {
			const raft = other.replica?.member?.raft;
			// The configuration of a board without power is unknown.
			if (raft === undefined) return false;
			if (raft.isBlank) return true;
			const { change, configuration, previous } = raft;
			return [configuration, previous, ...(change.isWaiting ? [change.draft] : [])].every(
				(each) => this.livesWithout(each, node) && this.isKeptWithout(each, node),
			);
		});
		if (!isSpared) return false;
		if (node.replica !== null) this.world.crash(node);
		this.world.renew(node);
		this.changes.renewed++;
		this.hasRenewed(node);
		return true;
	}

	/** True if another voter that keeps the state has everything that any node has. */
	private isKeptWithout(configuration: Configuration, node: SimulatedNode): boolean {
		const { nodes } = this.world;
		if (!nodes.some((other) => other.isWitness)) return true;
		return isKept(configuration, (id, incarnation) => {
			const keeper = this.nodeOf(id, incarnation);
			return keeper !== undefined && keeper !== node && nodes.every((other) => isAsComplete(keeper, other));
		});
	}

	private livesWithout(configuration: Configuration, node: SimulatedNode): boolean {
		return isMajority(configuration, (id, incarnation) => {
			const other = this.nodeOf(id, incarnation);
			return other !== undefined && other !== node;
		});
	}
}
