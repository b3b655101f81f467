/**
 * A bad night: an episode, and alarms and troubles that overlap. Its timetable is drawn in advance and does not depend
 * on the boards, so two firmwares can live through the same night.
 */
import { DEFECTS } from "./defects.ts";
import type { Dice } from "./dice.ts";
import { lasting, outageNear, recurring, SERVER_FAULTS, type Spell } from "./spells.ts";

export type Night = ReturnType<typeof drawNight>;

/** @param ids of the boards, shuffled */
type Trouble = (dice: Dice, from: number, ids: readonly number[]) => Spell[];

const TROUBLES: readonly Trouble[] = [
	(dice, from, [id]) => recurring(dice, dice.pick("no power", "cut off"), id, from, dice.between(3, 9)),
	(dice, from, ids) => ids.flatMap((id, at) => recurring(dice, "no power", id, from + 30 * at, 5)),
	(dice, from) => recurring(dice, "no router", 0, from, dice.between(2, 6)),
	(dice, from, ids) => lasting("no power", ids.slice(0, dice.between(1, 2)), from, dice.between(300, 1500)),
	(dice, from, ids) => lasting("no power", ids, from, dice.between(2, 60)),
	(dice, from, [id]) => lasting(dice.pick("cut off", "out of range"), [id], from, dice.between(60, 900)),
	(dice, from) => lasting(dice.pick("no router", "no internet"), [0], from, dice.between(60, 1200)),
	(dice, from) => lasting(dice.pick(...SERVER_FAULTS), [0], from, dice.between(120, 1800)),
	(dice, from) => lasting(dice.pick(...SERVER_FAULTS.slice(1)), [0], from, dice.between(480, 900)),
	(dice, from, ids) => lasting("bug", ids.slice(dice.between(1, 2)), from, dice.between(120, 900)),
];

/** @param copies by sensor: how many boards raise its alarm @param left how many begins are wanted at most */
function drawAlarms(dice: Dice, seconds: number, copies: readonly number[], left: number): Spell[] {
	const spells: Spell[] = [];
	const together = dice.maybe(400, dice.below(seconds >> 1));
	const next = copies.map(() => (together === undefined ? dice.below(seconds >> 1) : together + dice.below(90)));
	for (let tries = 0; tries < 10; tries++) {
		const sensor = dice.below(copies.length);
		if ((copies[sensor] > left && spells.length > 0) || next[sensor] >= seconds) continue;
		const length = dice.pick(dice.between(3, 60), dice.between(90, 400), dice.between(600, 1200), seconds);
		spells.push(...lasting("alarm", [sensor], next[sensor], length));
		next[sensor] += length + (dice.maybe(200, dice.between(10, 90)) ?? dice.between(150, 400));
		left -= copies[sensor];
	}
	return spells;
}

function drawTroubles(dice: Dice, seconds: number, ids: readonly number[], alarms: readonly Spell[]): Spell[] {
	const troubles = Array.from({ length: dice.between(1, 4) }, () => {
		// What raises an alarm often breaks something else at about that time.
		const near = Math.max(0, dice.pick(...alarms)[2] + 120 - dice.below(360));
		return dice.pick(...TROUBLES)(dice, dice.pick(near, dice.below(seconds - 600)), dice.shuffle([...ids]));
	});
	const outages = alarms.map(([, , , end]) => dice.maybe(300, outageNear(dice, end, dice.shuffle([...ids]))) ?? []);
	const clamp = lasting("broken clamp", [dice.pick(...ids)], dice.below(seconds), dice.between(60, 900));
	const defects = dice
		.shuffle([...ids])
		.slice(0, dice.between(1, ids.length))
		.flatMap((id) => lasting(dice.pick(...DEFECTS), [id], dice.below(seconds >> 1), dice.between(120, 900)));
	return [...troubles, ...outages, clamp, defects].flat();
}

/** @param overlaps false if the other alarms and the troubles wait for the end of the episode */
export function drawNight(
	dice: Dice,
	ids: readonly number[],
	copies: readonly number[],
	episode: readonly Spell[],
	overlaps: boolean,
) {
	const episodeSeconds = Math.ceil(Math.max(...episode.map(([, , , to]) => to)));
	const start = overlaps ? 0 : episodeSeconds;
	const length = Math.max(episodeSeconds - start, 60 * (overlaps ? dice.between(15, 40) : dice.between(11, 15)));
	const begins = episode.reduce((sum, [kind, target]) => sum + (kind === "alarm" ? copies[target] : 0), 0);
	const alarms = drawAlarms(dice, length, copies, 10 - begins);
	const others = [...alarms, ...drawTroubles(dice, length, ids, alarms)]
		.filter(([, , from]) => from < length)
		.map(([kind, target, from, to]): Spell => [kind, target, start + from, start + to]);
	return {
		seconds: start + length,
		spells: [...episode, ...others],
		/** How long the owner takes on average to tap "Seen"; undefined for one who taps only by the timetable. */
		seenSeconds: overlaps ? dice.pick<number | undefined>(undefined, 60, 600) : undefined,
		/** The period of an automation that writes a control. */
		automationSeconds: dice.pick(undefined, 30, 30, 120),
	};
}
