/** Sites that aim many faults at one feature, for the tests and for `npm run check -- site --aim`. */
import { Dice } from "./dice.ts";
import { drawChargers, drawHouse, drawPlan, type FaultName, type Plan } from "./plan.ts";
import type { Night } from "./timetable.ts";

const HARD_FAULTS: readonly FaultName[] = ["hang", "blackout", "takeover", "ordinary", "ordinary", "ordinary"];

/** @param draw says how the site differs from three boards with only a pump */
function aim(draw: (dice: Dice) => Partial<Plan>): (seed: number) => Plan {
	return (seed) => ({
		...drawPlan(seed),
		...{ boards: 3, causes: [], old: undefined, spareChannel: undefined, freeKeys: undefined, hasKey: false },
		...{ pump: { seconds: 5, restMs: 0 }, sump: undefined, queue: undefined, alarms: undefined, chargers: undefined },
		...{ hasHeaters: false, hasReadings: false, hasContact: false, hasPage: false, hasAlerts: false, isRestless: true },
		dividesBySetting: false,
		hasRecords: false,
		hasNewRouter: false,
		events: undefined,
		faults: new Dice(seed, "faults").shuffle([...HARD_FAULTS]),
		...draw(new Dice(seed, "aim")),
	});
}

/** Three boards that tell their owner of smoke at board 1 and of a cold room, in a night with a given timetable. */
export function scriptedNight(night: Partial<Night>, site: Partial<Plan> = {}): Plan {
	return aim(() => ({
		...{ hasAlerts: true, hasButton: true, hasContact: true, hasKey: true, hasPage: true, isRestless: false },
		...{ events: { hasClock: true }, faults: [], remindMinutes: 2, server: "works" },
		alarms: { rooms: 1, hasLongNames: false, areOfHolder: false, smokeBoard: 1, site: { warmUpMs: 90_000 } },
		night: { seconds: 40, spells: [], seenSeconds: undefined, automationSeconds: undefined, ...night },
		...site,
	}))(1);
}

/** Three boards with a boiler or a mixer, which post their problems. */
export function machineSite(site: Partial<Plan>): Plan {
	return aim(() => ({ hasAlerts: true, isRestless: false, server: "works", ...site }))(1);
}

export const AIMS = {
	sick: aim((dice) => ({
		boards: dice.pick(3, 5, 5, 5),
		hasKey: true,
		hasReadings: true,
		isRestless: false,
		faults: ["sick minority", "sick minority", "late boot"],
	})),
	failing: aim((dice) => ({
		pump: { seconds: dice.between(3, 6), restMs: 0 },
		hasHeaters: true,
		faults: ["failing holder", "failing holder", "failing holder"],
	})),
	"cold-room": aim((dice) => {
		const restMs = dice.between(1000, 9000);
		return {
			pump: { seconds: 5, restMs },
			sump: { afterMs: dice.below(8000), restMs },
			hasReadings: true,
			hasRecords: dice.chance(500),
		};
	}),
	house: aim((dice) => ({ house: drawHouse(dice), hasContact: true, isRestless: false })),
	fuse: aim((dice) => {
		const causes = dice.pick([], ["stubborn car", "dead meter"]);
		return { causes: [...causes], chargers: drawChargers(dice, 3, causes) };
	}),
	"mixed-fuse": aim((dice) => {
		const old = dice.shuffle([1, 2, 3]).slice(dice.between(1, 2));
		const drawn = drawChargers(dice, 3, []);
		// A fixed share knows only one limit.
		const phases = ["L1"];
		const cars = drawn.cars.map((car) => ({ ...car, uses: phases }));
		const chargers = { ...drawn, cars, phases, safe: {}, meter: undefined, fixed: old };
		return { old, chargers, faults: ["hang", "ordinary"] };
	}),
};
