/**
 * Boards that differ in a value that all members must share (docs/internals/design.md#equal-limits). Some were
 * formatted that way before the run:
 * by a build with other limits, or with other first members. They may take no part: no vote, no entry, no answer to a
 * client. They never promised anything, so a person who reads the name of the difference formats them again with the
 * same incarnation. Any board may also restart with a build of other limits: it does not run until it has the right
 * build again.
 */
import { Configuration, PRIORITY_MAX, ROLE_NONE } from "../../core/configuration.ts";
import type { Limits } from "../../core/limits.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { OTHER_LIMITS, OTHER_MEMBERS } from "../../core/reasons.ts";
import type { Oddity } from "../options/names.ts";
import type { Options } from "../options/options.ts";
import type { Random } from "../random.ts";
import type { SimulatedNode } from "../world/node.ts";
import { BASE_ADDRESS, PORT, type World } from "../world/world.ts";

const REASONS: { readonly [oddity in Oddity]: number } = Object.freeze({
	"other limits": OTHER_LIMITS,
	"other members": OTHER_MEMBERS,
});
/** Per mille of the possible runs that have such boards from the beginning. */
const RUNS_PERMILLE = 350;
/**
 * Per mille of these boards that are formatted again during the faults; the others are formatted when the faults end.
 */
const MENDED_PERMILLE = 600;

export class OddBoards {
	private readonly world: World;
	private readonly options: Options;
	private readonly struck: (fault: Oddity, node: SimulatedNode) => void;
	/** Boards that now have a build with other limits. */
	private readonly misbuilt = new Set<SimulatedNode>();

	/** @param struck called for each board that differs, when it starts for the first time */
	constructor(world: World, options: Options, struck: (fault: Oddity, node: SimulatedNode) => void) {
		this.world = world;
		this.options = options;
		this.struck = struck;
		const kinds = (Object.keys(REASONS) as Oddity[]).filter((name) => options.faults.includes(name));
		// No other flash holds what a cluster has gone through together.
		const isNew = options.start.index === 0 && options.aging === null;
		const mayBegin = kinds.length > 0 && isNew && !options.changesMembers;
		if (mayBegin && world.random.chance(RUNS_PERMILLE)) this.begin(kinds);
	}

	/** Formats fewer than half of the boards differently from the rest. */
	private begin(kinds: readonly Oddity[]): void {
		const { nodes, random } = this.world;
		const most = Math.floor((nodes.length - 1) / 2);
		if (most === 0) return;
		const odd = random.shuffle([...nodes]).slice(0, random.between(1, most));
		for (const node of odd) {
			const oddity = kinds[random.below(kinds.length)];
			node.oddity = oddity;
			if (oddity === "other limits") node.limits = otherLimits(this.options.limits, random);
			this.world.format(node, oddity === "other members" ? this.otherMembers(node, odd.length) : undefined);
			if (!random.chance(MENDED_PERMILLE)) continue;
			this.world.after(random.below(this.options.durationMs), () => {
				if (node.oddity === "") return;
				this.formatAgain(node);
				this.world.boot(node);
			});
		}
	}

	/** @param odd number of boards that differ: they must not be a majority of any list */
	private otherMembers(node: SimulatedNode, odd: number): Configuration {
		const { nodes, random } = this.world;
		const right = this.world.configuration();
		const left = nodes.filter((each) => each !== node && !each.isWitness);
		// A list with witnesses needs all of its other voters.
		const mayBeShorter = 2 * odd < nodes.length - 1 && left.length === nodes.length - 1;
		const isShorter = mayBeShorter && random.chance(500);
		const without = isShorter ? left[random.below(left.length)].id : 0;
		const list = new Configuration(nodes.length);
		for (let slot = 0; slot < right.count; slot++) {
			const id = right.ids[slot];
			if (id === without) continue;
			// A mistyped number.
			const isWrong = without === 0 && id === node.id;
			const port = isWrong && random.chance(500) ? PORT + 1 : PORT;
			const isPort = port !== PORT;
			const priority = isWrong && !isPort ? (right.priorities[slot] + 1) % (PRIORITY_MAX + 1) : right.priorities[slot];
			list.add(id, 1, right.roles[slot], BASE_ADDRESS + id, port, ROLE_NONE, priority);
		}
		list.copyNumbers(right);
		return list;
	}

	/** Formats the board correctly; it then waits for power. */
	private formatAgain(node: SimulatedNode): void {
		if (node.replica !== null) this.world.crash(node);
		node.oddity = "";
		node.limits = null;
		if (!node.isWiped) this.world.format(node);
	}

	/** Formats all boards again that still differ. */
	mend(): void {
		for (const node of this.world.nodes) if (node.oddity !== "") this.formatAgain(node);
	}

	/** Restarts a board with a build of other limits, for a while. @returns false if the board already differs */
	misbuild(node: SimulatedNode): boolean {
		if (node.oddity !== "" || this.misbuilt.has(node)) return false;
		const { random } = this.world;
		node.limits = otherLimits(this.options.limits, random);
		this.misbuilt.add(node);
		const delayMs = random.between(500, 6000);
		node.impair(this.world.nowMs + delayMs);
		this.world.after(delayMs, () => this.rebuild(node));
		return true;
	}

	private rebuild(node: SimulatedNode): void {
		if (!this.misbuilt.delete(node)) return;
		node.limits = null;
		if (node.replica === null) return;
		this.world.crash(node);
		this.world.boot(node);
	}

	/** Gives all boards the right build again. */
	stop(): void {
		for (const node of this.misbuilt) this.rebuild(node);
	}

	/** Call this for each boot. */
	booted(node: SimulatedNode): void {
		if (node.oddity !== "" && node.boots === 1) this.struck(node.oddity, node);
		if (this.misbuilt.has(node) && node.replica?.member !== null)
			throw new Error(`node ${node.id} runs on what was written with other limits`);
	}

	/** Call this after each turn: a board that differs must take no part. */
	turned({ id, oddity, replica }: SimulatedNode): void {
		const raft = replica?.member?.raft;
		if (oddity === "" || raft === undefined) return;
		const isApart = raft.role !== LEADER && raft.term === 0 && raft.log.lastIndex === 0;
		if (!isApart) throw new Error(`node ${id} takes part with ${oddity}`);
	}

	/** True if each board that differs reports that itself, and the leader reports it too. */
	areNamed(): boolean {
		const { nodes } = this.world;
		const leader = this.world.leader()?.replica?.member?.raft;
		return nodes.every(({ id, oddity, replica }) => {
			if (oddity === "" || replica === null) return true;
			const own = replica.member?.raft.refusal.reason;
			return own !== undefined && own !== 0 && leader?.refusal.differenceOf(id) === REASONS[oddity];
		});
	}
}

/** @returns limits under which some command has another result */
function otherLimits(limits: Limits, random: Random): Limits {
	const { keys, sessionProtection, sessions } = limits;
	const others = [{ keys: keys - 1 }, { sessionProtection: sessionProtection + 1 }, { sessions: sessions - 1 }];
	return { ...limits, ...others[random.below(sessions > 1 ? 3 : 2)] };
}
