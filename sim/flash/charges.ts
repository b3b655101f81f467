/**
 * Charges a node for the work of each turn, and fails a turn that is too long. The node's own account (core/work.ts)
 * would miss a loop that pays nothing. So this also counts what can be seen from outside: operations of the flash, and
 * entries that are applied. The higher of both counts.
 */
import { STARTING } from "../../core/journal/status.ts";
import { PROFILE_M } from "../../core/limits.ts";
import type { Member } from "../../core/replica/member.ts";
import type { Replica } from "../../core/replica/replica.ts";
import { treeEngineOf } from "../../core/store/lsm/engine.ts";
import { Store } from "../../core/store/store.ts";
import { WORK_ENTRY, WORK_LOOK, WORK_PER_TURN } from "../../core/work.ts";
import { Random } from "../random.ts";
import type { SimulatedFlash } from "./simulated-flash.ts";

/** What the last step of a turn may add to its budget. With the usual budget, a turn has 10 million instructions then. */
const STEP_WORK_MAX = 10_000 - WORK_PER_TURN;
const SLICE_WORK_MAX = 25_000;
/** The least that the code around a read or a program of the flash costs. */
const WORK_FLASH = 5;
/** The work of a millisecond, at 125 million instructions a second. */
const WORK_PER_MS = 125;

/** How the boards of a run divide their work: a part of `NodePorts`. */
export interface Pace {
	/** The budget of a turn. A small one divides even the short commands and snapshots of a run. */
	readonly workPerTurn: number;
	readonly startsInSlices: true;
}

/** @returns null for a run whose boards work in no time, with the usual budget */
export function drawPace(seed: number): Pace | null {
	// A sequence of its own, so that the other seeds keep their options.
	const random = new Random(seed ^ 0x510e527f);
	if (!random.chance(400)) return null;
	const workPerTurn = random.chance(700) ? random.between(200, 700) : random.between(700, WORK_PER_TURN);
	return { workPerTurn, startsInSlices: true };
}

/**
 * Gives a node one turn.
 * @param takesTime true if its work counts as time in which the flash is busy
 * @returns as `Replica.turn`
 * @throws Error if the turn is too long
 */
export function takeTurn(replica: Replica, flash: SimulatedFlash, takesTime: boolean): number {
	const { member } = replica;
	const operations = flash.reads + flash.operations;
	const applied = member?.applier.entriesApplied ?? 0;
	const idleMs = replica.turn();
	if (member === null) {
		finishStart(replica, flash);
		return idleMs;
	}
	const { left, perTurn } = member.work;
	const entries = member.applier.entriesApplied - applied;
	if (!member.raft.isWitness && (entries - 1) * WORK_ENTRY > perTurn)
		throw new Error(`a turn with a budget of ${perTurn} has applied ${entries} entries`);
	const seen = (flash.reads + flash.operations - operations) * WORK_FLASH + entries * WORK_ENTRY;
	const work = Math.max(seen, perTurn - left);
	check(work, perTurn + STEP_WORK_MAX + passOnHost(member));
	if (takesTime) flash.busyMs += Math.floor(work / WORK_PER_MS);
	return idleMs;
}

/** The search for the keys of a lease passes all keys in RAM in one step. Only a host has so many that it counts. */
function passOnHost({ machine }: Member): number {
	const keys = machine instanceof Store ? machine.keys.countMax : 0;
	return keys > PROFILE_M.keys && treeEngineOf(machine) === null ? keys * WORK_LOOK : 0;
}

/** Does the slices of a start one after the other: the checks of a run know no node that is half started. */
export function finishStart(replica: Replica, flash: SimulatedFlash): void {
	while (replica.journalStatus === STARTING) {
		const operations = flash.reads + flash.operations;
		replica.turn();
		check((flash.reads + flash.operations - operations) * WORK_FLASH, SLICE_WORK_MAX);
	}
}

function check(work: number, most: number): void {
	if (work > most) throw new Error(`a turn is too long: its work is ${work}, and ${most} is the most`);
}
