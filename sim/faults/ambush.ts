/**
 * Faults that wait until a node is in a certain state, and then strike at once. A crash of a candidate, for example, is
 * rare in production and becomes common here.
 */

import { cutsErase } from "../flash/simulated-flash.ts";
import type { FaultName } from "../options/names.ts";
import type { Options } from "../options/options.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";
import { STATES, type StateName, visitStates } from "./states.ts";

/** States that few runs reach. */
const RARE: readonly StateName[] = Object.freeze(["sending a snapshot", "receiving a snapshot", "log full"]);
/** States for which ambushes wait; rarer ones are listed more often. */
const AWAITED: readonly StateName[] = Object.freeze([
	...STATES,
	...(["pre-candidate", "candidate", "leader elect", "writing", "catching up", "taking a snapshot"] as const),
	...RARE,
	...RARE,
	...RARE,
	...RARE,
]);
const ELECTION: readonly StateName[] = Object.freeze(["pre-candidate", "candidate", "leader elect"]);
/** Longest wait for a rare state: such a state soon ends. */
const AGAIN_MS_MAX = 100;
/** Delay of a strike that happens at once. */
const AMBUSHES_MAX = 6;

interface Ambush {
	readonly fault: FaultName;
	readonly state: StateName;
}

export class Ambushes {
	private readonly world: World;
	private readonly options: Options;
	/** Faults that may wait in ambush; those that are listed more often are chosen more often. */
	private readonly faults: readonly FaultName[];
	private readonly ambushes: Ambush[] = [];
	private active = true;

	constructor(world: World, options: Options, faults: readonly FaultName[]) {
		this.world = world;
		this.options = options;
		this.faults = faults;
	}

	/** Removes all ambushes. */
	stop(): void {
		this.active = false;
		this.ambushes.length = 0;
	}

	/**
	 * An ambush for a rare state may wait for a long time, so a new one sometimes replaces an old one.
	 * @returns false if there was no room
	 */
	lie(fault: FaultName): boolean {
		const { ambushes } = this;
		const { random } = this.world;
		// Few erases happen during an election.
		const states = cutsErase(fault) && random.chance(500) ? ELECTION : AWAITED;
		const ambush = { fault, state: states[random.below(states.length)] };
		if (ambushes.length < AMBUSHES_MAX) ambushes.push(ambush);
		else if (random.chance(300)) ambushes[random.below(AMBUSHES_MAX)] = ambush;
		else return false;
		return true;
	}

	/** Lets one of these faults wait for that state, if there are any and there is room. */
	awaitState(faults: readonly FaultName[], state: StateName): void {
		const { ambushes } = this;
		if (faults.length === 0 || ambushes.length > AMBUSHES_MAX) return;
		ambushes.push({ fault: faults[this.world.random.below(faults.length)], state });
	}

	/**
	 * Call this for a node whose state may have changed.
	 * @param isMeant the faults that could strike the node now
	 * @returns the fault of an ambush for the node's present state, and removes that ambush; or null
	 */
	spring(node: SimulatedNode, isMeant: (fault: FaultName) => boolean): FaultName | null {
		const { ambushes } = this;
		if (ambushes.length === 0 || node.isWiped || node.replica === null) return null;
		if (!ambushes.some(({ fault }) => isMeant(fault))) return null;
		let found = -1;
		visitStates(node, this.options.limits.commandBytes, (state) => {
			for (let i = 0; i < ambushes.length; i++)
				if (ambushes[i].state === state && isMeant(ambushes[i].fault)) found = i;
		});
		if (found < 0) return null;
		const [{ fault, state }] = ambushes.splice(found, 1);
		if (RARE.includes(state)) this.lieAgain(state);
		return fault;
	}

	/** Uses a rare state twice: another fault soon waits for the same state. */
	private lieAgain(state: StateName): void {
		const { faults } = this;
		const { random } = this.world;
		this.world.after(random.between(1, AGAIN_MS_MAX), () => {
			if (this.active) this.awaitState(faults, state);
		});
	}
}
