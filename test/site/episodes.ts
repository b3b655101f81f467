/** What a bad night begins with: a run of events that chance alone would seldom bring together. */
import type { Dice } from "./dice.ts";
import { lasting, outageNear, recurring, type Spell } from "./spells.ts";

/** The smoke detector is sensor 0, and the rooms follow. */
interface Cast {
	/** Of the boards, shuffled. */
	readonly ids: readonly number[];
	readonly rooms: number;
	readonly smokeBoard: number;
}

/**
 * All rooms but the last chatter. That one, or the smoke, comes up to ten times meanwhile. Of several doors, the first is
 * left open in the end.
 */
function chatter(dice: Dice, { rooms }: Cast): Spell[] {
	const doors = Array.from({ length: rooms - 1 }, (_, at) => recurring(dice, "alarm", at + 1, dice.below(60), 22));
	if (rooms > 2) doors[0] = [...doors[0].slice(0, 13), ["alarm", 1, doors[0][13][2], 2400]];
	const [rare, times] = [dice.pick(0, rooms), dice.pick(2, 3, 10)];
	const floods = Array.from({ length: times }, (_, at) =>
		lasting("alarm", [rare], 1800 - (times - at) * (times === 10 ? 175 : 450), dice.between(8, 40)),
	);
	return [...doors, ...floods].flat();
}

/** The only board that knows of the smoke has the internet, but no majority. */
function loneSender(dice: Dice, { ids, smokeBoard }: Cast): Spell[] {
	const others = ids.filter((id) => id !== smokeBoard);
	const outage = dice.pick(lasting("cut off", [smokeBoard], 10, 480), lasting("no power", others, 10, 480));
	return [...outage, ...lasting("alarm", [0], dice.between(12, 60), 500)];
}

/** No majority stores an alarm, and the board that has posted it loses its power too. */
function unstoredAlarm(dice: Dice, { ids: [last, ...others] }: Cast): Spell[] {
	const [from, cut] = [dice.between(15, 40), dice.between(90, 130)];
	return [
		...lasting("no power", others, 10, cut - 5),
		...lasting("no power", [last], cut, 5),
		...lasting("alarm", [1], from, 300),
	];
}

/** The owner has seen an alarm, which then ends and returns. In the second round, its end meets an outage. */
function seenAlarm(dice: Dice, { ids, rooms }: Cast): Spell[] {
	const sensor = dice.below(rooms + 1);
	return [
		...[0, 250].flatMap((from) => [...lasting("alarm", [sensor], from, 100), ...lasting("tap", [0], from + 70, 1)]),
		...dice.pick(outageNear(dice, 350, ids), lasting("refuses", [0], 350, 200)),
		...lasting("alarm", [sensor], 510, 720),
	];
}

function shortAlarms(dice: Dice, { ids, rooms }: Cast): Spell[] {
	return [10, 200, 390].flatMap((from, at) => [
		...lasting("alarm", [dice.between(1, rooms)], from + dice.below(10) / 10, dice.pick(0.3, 0.3, 3)),
		...(at > 0 ? outageNear(dice, from, dice.shuffle([...ids])) : []),
	]);
}

/** With `needsSiteAlarms`, each board judges the rooms for the site, but not soon after its boot. */
export const EPISODES: readonly {
	readonly draw: (dice: Dice, cast: Cast) => Spell[];
	readonly rooms?: readonly number[];
	readonly needsSiteAlarms?: true;
	/** A reminder would hide that a begin is missing. */
	readonly needsNoReminders?: true;
}[] = [
	{ draw: chatter, rooms: [2, 2, 2, 4, 4, 11], needsNoReminders: true },
	{ draw: loneSender },
	{ draw: unstoredAlarm, needsSiteAlarms: true },
	{ draw: seenAlarm },
	{ draw: shortAlarms, needsSiteAlarms: true },
];
