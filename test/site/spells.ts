/** The entries of a night's timetable. */
import type { Defect } from "./defects.ts";
import type { Dice } from "./dice.ts";

export const SERVER_FAULTS = ["refuses", "times out", "delivers without answering"] as const;
export type ServerFault = (typeof SERVER_FAULTS)[number];
type BoardFault = "no power" | "cut off" | "out of range" | "bug" | "broken clamp" | Defect;
type Kind = "alarm" | "tap" | "no router" | "no internet" | BoardFault | ServerFault;

/** Times are seconds of the night. The target is a board's id, the index of a sensor, or 0. */
export type Spell = readonly [kind: Kind, target: number, from: number, to: number];

export function lasting(kind: Kind, targets: readonly number[], from: number, seconds: number): Spell[] {
	return targets.map((target) => [kind, target, from, from + seconds]);
}

export function recurring(dice: Dice, kind: Kind, target: number, from: number, times: number): Spell[] {
	const seconds = kind === "alarm" ? dice.between(5, 25) : dice.between(25, 70);
	const period = seconds + dice.between(55, kind === "alarm" ? 75 : 110);
	return Array.from({ length: times }, (_, at) => lasting(kind, [target], from + at * period, seconds)).flat();
}

/** It strikes while the boards make sure of an alarm's end, record it or post it. */
export function outageNear(dice: Dice, end: number, ids: readonly number[]): Spell[] {
	const [from, seconds] = [Math.max(0, end + dice.between(0, 70) - 10), dice.pick(dice.between(3, 40), 200)];
	const kind = dice.pick("no power", "cut off", "no router", "no internet", "refuses", "times out");
	const isOfBoards = kind === "no power" || kind === "cut off";
	return lasting(kind, isOfBoards ? ids.slice(0, dice.pick(1, 1, 2, ids.length)) : [0], from, seconds);
}
