/**
 * A bad night: alarms and troubles that overlap for 30 to 60 minutes. Its timetable is drawn in advance and does not depend
 * on the boards, so two firmwares can live through the same night.
 */
import type { Dice } from "./dice";

const SERVER_FAULTS = ["refuses", "times out", "delivers without answering"] as const;
export type ServerFault = (typeof SERVER_FAULTS)[number];
type BoardFault = "no power" | "cut off" | "out of range" | "bug" | "broken clamp";
type Kind = "alarm" | "no router" | "no internet" | BoardFault | ServerFault;

/** Times are seconds of the night. The target is a board's id, the index of a sensor, or 0. */
export type Spell = readonly [kind: Kind, target: number, from: number, to: number];
export type Night = ReturnType<typeof drawNight>;

/** @param ids of the boards, shuffled */
type Trouble = (dice: Dice, from: number, ids: readonly number[]) => Spell[];

function lasting(kind: Kind, targets: readonly number[], from: number, seconds: number): Spell[] {
	return targets.map((target) => [kind, target, from, from + seconds]);
}

function recurring(dice: Dice, kind: Kind, target: number, from: number, times: number): Spell[] {
	const seconds = dice.between(25, 70);
	const period = seconds + dice.between(50, 110);
	return Array.from({ length: times }, (_, at) => lasting(kind, [target], from + at * period, seconds)).flat();
}

const TROUBLES: readonly Trouble[] = [
	(dice, from, [id]) => recurring(dice, dice.pick("no power", "cut off"), id, from >> 1, dice.between(3, 9)),
	(dice, from) => recurring(dice, "no router", 0, from, dice.between(2, 6)),
	(dice, from, ids) => lasting("no power", ids.slice(0, dice.between(1, 2)), from, dice.between(300, 1500)),
	(dice, from, ids) => lasting("no power", ids, from, dice.between(2, 60)),
	(dice, from, [id]) => lasting(dice.pick("cut off", "out of range"), [id], from, dice.between(60, 900)),
	(dice, from) => lasting(dice.pick("no router", "no internet"), [0], from, dice.between(60, 1200)),
	(dice, from) => lasting(dice.pick(...SERVER_FAULTS), [0], from, dice.between(120, 1800)),
	(dice, from) => lasting(dice.pick(...SERVER_FAULTS.slice(1)), [0], from, dice.between(480, 900)),
	(dice, from, ids) => lasting("bug", ids.slice(dice.between(1, 2)), from, dice.between(120, 900)),
];

/** @param copies by sensor: how many boards raise its alarm @returns alarms that begin at most ten times */
function drawAlarms(dice: Dice, seconds: number, copies: readonly number[]): Spell[] {
	const spells: Spell[] = [];
	const together = dice.maybe(400, dice.below(seconds >> 1));
	const next = copies.map(() => (together === undefined ? dice.below(seconds >> 1) : together + dice.below(90)));
	for (let tries = 0, left = 10; tries < 10; tries++) {
		const sensor = dice.below(copies.length);
		if (copies[sensor] > left || next[sensor] >= seconds) continue;
		const length = dice.pick(dice.between(8, 60), dice.between(90, 400), dice.between(600, 1200), seconds);
		spells.push(...lasting("alarm", [sensor], next[sensor], length));
		next[sensor] += length + (dice.maybe(200, dice.between(10, 90)) ?? dice.between(150, 400));
		left -= copies[sensor];
	}
	return spells;
}

export function drawNight(dice: Dice, boards: number, copies: readonly number[]) {
	const seconds = 60 * dice.between(30, 60);
	const ids = Array.from({ length: boards }, (_, at) => at + 1);
	const alarms = drawAlarms(dice, seconds, copies);
	const troubles = Array.from({ length: dice.between(2, 6) }, () => {
		// What raises an alarm often breaks something else at about that time.
		const near = Math.max(0, dice.pick(...alarms)[2] + 120 - dice.below(360));
		return dice.pick(...TROUBLES)(dice, dice.pick(near, dice.below(seconds - 600)), dice.shuffle([...ids]));
	});
	const clamp = lasting("broken clamp", [dice.pick(...ids)], dice.below(seconds), dice.between(60, 900));
	const flapping = dice.maybe(120, recurring(dice, "alarm", 1, 0, 40)) ?? [];
	return {
		seconds,
		spells: [...alarms, ...flapping, ...troubles.flat(), ...clamp].filter(([, , from]) => from < seconds),
		/** How long the owner takes on average to tap "Seen"; undefined for one who sleeps. */
		seenSeconds: dice.pick<number | undefined>(undefined, 60, 600),
		/** The period of an automation that writes a control. */
		automationSeconds: dice.pick(undefined, 30, 30, 120),
	};
}
