/** What a seed draws: a site, its program, its world and its faults. */
import type { Age } from "../old-flash.ts";
import { type Habits, WRITES } from "./boiler.ts";
import { Dice } from "./dice.ts";
import { EPISODES } from "./episodes.ts";
import type { HousePlan } from "./house.ts";
import { drawNight, type Night } from "./timetable.ts";

/** The troubles that a program survives only with an option. A site whose program lacks that option avoids the trouble. */
const CAUSES = ["dropped post", "stubborn car", "dead meter"] as const;
type Cause = (typeof CAUSES)[number];
export type Plan = ReturnType<typeof drawPlan>;

const PASSING_FAULTS = [
	"takeover",
	"hang",
	"blackout",
	"router",
	"internet",
	"sick minority",
	"late boot",
	"failing holder",
	"bug",
] as const;
export type FaultName =
	| (typeof PASSING_FAULTS)[number]
	| "ordinary"
	| "blackout in an alarm"
	| "unfit boards"
	| "recurring"
	| "renumbering"
	| "death"
	| "wear";

/** What an operator may do to any site whose boards are new, in any order. */
const ROUTINES = [
	"replacement",
	"live replacement",
	"removal and addition",
	"drain",
	"witness",
	"new key",
	"restore",
	"recovery",
	"recovery on the console",
] as const;
export type ProcedureName = (typeof ROUTINES)[number] | "removal" | "update";

/** What goes wrong with a boiler's program. */
const MISTAKES = [
	"mistake in a loop",
	"mistake in a watch",
	"bad mode",
	"rejected write",
	"switched off",
	"long outage",
] as const;
export type MistakeName = (typeof MISTAKES)[number];
type Step = FaultName | MistakeName | ProcedureName | "lockouts";

function idsOf(dice: Dice, boards: number): number[] {
	return dice.shuffle(Array.from({ length: boards }, (_, at) => at + 1));
}

/** @returns the boards that run the last release */
function drawOld(dice: Dice, boards: number): number[] {
	return idsOf(dice, boards).slice(dice.between(1, boards - 1));
}

function drawSite(dice: Dice, isLong: boolean) {
	// Large sites take much longer to simulate.
	const boards: number = dice.chance(isLong ? 900 : 500) ? 3 : dice.pick(3, 4, 4, 5, 5, 5, 6, 7);
	return {
		boards,
		old: dice.maybe(150, drawOld(dice, boards)),
		spareChannel: dice.maybe(150, dice.pick(1, 6, 11)),
		freeKeys: dice.maybe(100, dice.below(6)),
	};
}

function drawAlarms(dice: Dice) {
	return {
		rooms: dice.pick<number>(0, 1, 1, 1, 2, 3, 8, 8, 20),
		hasLongNames: dice.chance(80),
		/** Otherwise each board raises them. */
		areOfHolder: dice.chance(250),
		/** The only board with a smoke detector. */
		smokeBoard: dice.between(1, 3),
		/** Makes the rooms' alarms those of the site. After a restart, a board needs this time to be sure of any cause. */
		site: dice.maybe(500, { warmUpMs: dice.pick(0, 90_000) }),
	};
}

const ALL_SAFE: Record<number, number> = { 1: 6, 2: 6, 3: 6 };

export function drawChargers(dice: Dice, boards: number, causes: readonly Cause[], given?: typeof ALL_SAFE) {
	const phases: readonly string[] = dice.pick(["L1"], ["L1", "L2", "L3"]);
	const safe = given ?? dice.pick<typeof ALL_SAFE>({}, {}, ALL_SAFE, { 2: 10 });
	const drawCar = (id: number) => {
		const habit = dice.chance(750) ? "obeys" : dice.pick("never lowers", "always draws 16 A");
		const errorAmperes = dice.maybe(200, dice.pick(-0.4, 0.2, 0.6)) ?? 0;
		return {
			id,
			uses: dice.pick(phases, [dice.pick(...phases)]),
			least: safe[id] ? 6 : dice.between(6, 12),
			fallMs: dice.below(5000),
			risesAtOnce: dice.chance(500),
			habit: habit === "always draws 16 A" && !causes.includes("stubborn car") ? "obeys" : habit,
			// A car that does not obey must be truly measured.
			errorAmperes: habit === "obeys" ? errorAmperes : 0,
		};
	};
	const meter = {
		board: dice.between(1, 3),
		dies: dice.chance(400),
		expires: dice.chance(500) && causes.includes("dead meter"),
	};
	return {
		safe,
		phases,
		tolerance: causes.includes("stubborn car") ? dice.pick(0, 0.75) : undefined,
		meter: dice.maybe(500, meter),
		/** These boards ask `share` for a fixed amount. */
		fixed: [] as number[],
		cars: Array.from({ length: boards }, (_, at) => drawCar(at + 1)),
	};
}

function drawProgram(dice: Dice, isLong: boolean) {
	const shortRestMs = dice.between(1000, 9000);
	return {
		pump: {
			seconds: dice.maybe(200, dice.between(3, 6)) ?? 5,
			restMs: isLong ? dice.pick(shortRestMs, 60_000, 300_000) : dice.pick(0, 0, shortRestMs),
		},
		sump: dice.maybe(300, { afterMs: dice.below(16_000), restMs: dice.pick(0, shortRestMs) }),
		queue: dice.maybe(300, { tries: dice.between(1, 4), countOutages: dice.chance(500) }),
		hasHeaters: dice.chance(150),
		hasReadings: dice.chance(200),
		hasContact: dice.chance(700),
		hasPage: dice.chance(600) || isLong,
		hasAlerts: dice.chance(750),
		/** Such a program keeps closing its jobs and asking again, and its `onAmount` throws now and then. */
		isRestless: dice.chance(150) && !isLong,
	};
}

function drawFaults(dice: Dice, isLong: boolean): Step[] {
	const passing = Array.from({ length: dice.between(1, 4) }, () =>
		dice.chance(400) ? "ordinary" : dice.pick(...PASSING_FAULTS, "replacement"),
	);
	const lasting = dice.chance(250) ? [dice.pick("death", "removal", "wear")] : [];
	return [...(isLong ? (["recurring"] as const) : passing), ...lasting];
}

export function drawPlan(seed: number) {
	const dice = (part: string) => new Dice(seed, part);
	const isLong = dice("length").chance(4);
	const site = drawSite(dice("site"), isLong);
	const causes = CAUSES.filter((cause) => dice(cause).chance(800));
	const program = drawProgram(dice("program"), isLong);
	const server = dice("server").chance(850)
		? "works"
		: dice("posts").pick("refuses", "delivers without answering", "drops");
	return {
		seed,
		causes,
		...site,
		...program,
		// A site without a key simulates faster.
		hasKey: program.hasPage || site.spareChannel !== undefined || dice("key").chance(200),
		events: dice("list").maybe(500, { hasClock: dice("clock").chance(800) }),
		alarms: dice("alarms").maybe(700, drawAlarms(dice("rooms"))),
		chargers: dice("chargers").maybe(400, drawChargers(dice("cars"), site.boards, causes)),
		server: server === "drops" && !causes.includes("dropped post") ? "works" : server,
		/** If true, the program throws while the owner's setting is 0. */
		dividesBySetting: dice("setting").chance(300),
		/** If true, the outputs of the pump and the sump keep records. */
		hasRecords: dice("records").chance(500),
		/** It takes effect at a site with a key. */
		hasNewRouter: dice("new router").chance(150),
		faults: drawFaults(dice("faults"), isLong),
		/** The numbers with which the cluster begins, if it is not new. */
		age: undefined as Age | undefined,
		/** If true, an operator adopts the boards of a new cluster, and sets the URL of its alerts. */
		hasOperator: false,
		hasButton: false,
		/** If it is set, the program watches its sensor, its loads and its loop. */
		watchdogMs: undefined as number | undefined,
		/** A machine whose program has no safety option. */
		boiler: undefined as Habits | undefined,
		/** A machine that latches a fault. Its program names the causes, or keeps them apart without them. */
		mixer: undefined as { readonly namesCauses: boolean } | undefined,
		house: undefined as HousePlan | undefined,
		remindMinutes: causes.includes("dropped post") ? 4 : undefined,
		/** The board that uses a second access point, and the channel of that. */
		mesh: undefined as { readonly board: number; readonly channel: number } | undefined,
		/** It takes the place of the faults. */
		night: undefined as Night | undefined,
	};
}

/** @returns a number of up to so many bits. Half of them pass a power of two within a run */
function drawLarge(dice: Dice, bitsMax: number): number {
	const power = 2 ** Math.min(bitsMax, dice.pick(31, 32, 40, dice.between(8, 48), dice.between(40, 48)));
	const number = power - (dice.chance(500) ? dice.below(60) : Math.floor((power * dice.next()) / 2 ** 33));
	// The last index is a defined stop.
	return Math.min(number, 2 ** 48 - 2 ** 20);
}

function drawAge(dice: Dice, hasOperator: boolean): Age {
	// A restore refuses the numbers of the last sixteenth.
	const index = drawLarge(dice, hasOperator ? 47 : 48);
	return { index, revision: Math.min(index, dice.pick(index, drawLarge(dice, 48))) };
}

/** Puts procedures in the place of the first faults. The last fault stays last, because it may be for good. */
function withOperator(dice: Dice, plan: Plan): Plan {
	const steps: Step[] = dice.shuffle([...ROUTINES]).slice(0, dice.between(1, 2));
	if (dice.chance(200)) steps.push("renumbering");
	const faults = [...dice.shuffle([...steps, ...plan.faults.slice(2, -1)]), ...plan.faults.slice(-1)];
	if (plan.old) faults.unshift("update");
	// A safe amount belongs to an id, which two boards have in a live replacement.
	const chargers = steps.includes("live replacement")
		? drawChargers(dice, plan.boards, plan.causes, ALL_SAFE)
		: plan.chargers;
	return { ...plan, chargers, faults, hasOperator: true, hasKey: true, hasNewRouter: false };
}

/** The defects come before the last fault, which may be for good. */
function withDefects(dice: Dice, plan: Plan): Plan {
	const faults = [...plan.faults];
	faults.splice(dice.below(faults.length), 0, "unfit boards");
	return { ...plan, faults, watchdogMs: dice.pick(2000, 10_000) };
}

function drawHabits(dice: Dice): Habits {
	const [periodMs, writes] = [dice.pick(1000, 10_000), dice.pick(...WRITES)];
	return { periodMs, writes, keepsMode: dice.chance(500), awaits: dice.chance(700) };
}

function withBoiler(dice: Dice, plan: Plan): Plan {
	const faults = [...dice.shuffle([...MISTAKES]).slice(0, 2), ...plan.faults.slice(-1)];
	return { ...plan, faults, boiler: drawHabits(dice) };
}

function withMixer(dice: Dice, plan: Plan): Plan {
	const old = plan.old ?? dice.maybe(300, drawOld(dice, plan.boards));
	const mixer = { namesCauses: !old && dice.chance(750) };
	return { ...plan, faults: ["lockouts", ...plan.faults.slice(-1)], mixer, old };
}

/**
 * Gives some sites a boiler or a mixer, whose troubles take the place of all faults but the last. Some others get a boiler,
 * and keep their faults. A site with an operator may get a mixer, which is locked out during each procedure.
 */
function withMachine(dice: Dice, plan: Plan): Plan {
	if (plan.isRestless || plan.faults.includes("recurring")) return plan;
	// The mixer's images would undo the operator's update of an old site.
	if (plan.hasOperator) return { ...plan, mixer: dice.maybe(plan.old ? 0 : 400, { namesCauses: dice.chance(750) }) };
	if (!dice.chance(500)) return { ...plan, boiler: dice.maybe(500, drawHabits(dice)) };
	const freeKeys = plan.freeKeys ?? dice.maybe(250, dice.below(6));
	return dice.pick(withBoiler, withMixer)(dice, { ...plan, dividesBySetting: false, freeKeys });
}

function drawMesh(dice: Dice, boards: number): Plan["mesh"] {
	return dice.maybe(600, { board: dice.between(1, boards), channel: dice.pick(1, 11) });
}

/** One seed in so many draws a bad night, which gives the nights half of the simulated time. */
export const NIGHT_EVERY = 12;

/**
 * Draws a small site that tells its owner all that it can, and a bad night for it. The episodes take turns, so ten nights
 * in a row have each of them twice: once by itself, and once amid other troubles.
 */
export function drawNightPlan(seed: number): Plan {
	const dice = new Dice(seed, "night");
	const turn = Math.floor(seed / NIGHT_EVERY);
	const [episode, overlaps] = [EPISODES[turn % EPISODES.length], turn % 2 === 1];
	const boards = dice.chance(850) ? 3 : 5;
	const old = dice.maybe(overlaps ? 300 : 0, drawOld(dice, boards));
	const alarms = {
		...drawAlarms(dice),
		...{ rooms: dice.pick(...(episode.rooms ?? [1, 2, 3, 4])), hasLongNames: false },
		...(episode.needsSiteAlarms && { areOfHolder: false, site: { warmUpMs: 90_000 as const } }),
	};
	const copies = [1, ...Array(alarms.rooms).fill(alarms.site || alarms.areOfHolder ? 1 : boards)];
	const ids = idsOf(dice, boards);
	const spareChannel = dice.maybe(300, dice.pick(1, 6, 11));
	return {
		...drawPlan(seed),
		...{ alarms, boards, causes: [...CAUSES], old, spareChannel, server: "works", faults: [] },
		...{ hasAlerts: true, hasButton: true, hasContact: true, hasKey: true, hasPage: true },
		...{ dividesBySetting: false, hasHeaters: false, hasNewRouter: false, hasReadings: false, isRestless: false },
		queue: undefined,
		events: { hasClock: dice.chance(800) },
		chargers: dice.maybe(250, drawChargers(dice, boards, CAUSES)),
		remindMinutes: episode.needsNoReminders && !overlaps ? undefined : dice.pick(2, 5, 5, 15),
		watchdogMs: dice.maybe(500, dice.pick(2000, 10_000)),
		mesh: spareChannel && drawMesh(dice, boards),
		night: drawNight(dice, ids, copies, episode.draw(dice, { ...alarms, ids }), overlaps),
	};
}

/** Draws a site of the sweep. Apart from the nights, a third of them are old, and about as many have an operator. */
export function drawLife(seed: number): Plan {
	if (seed % NIGHT_EVERY === 0) return drawNightPlan(seed);
	const [plan, dice] = [drawPlan(seed), new Dice(seed, "life")];
	plan.hasButton = plan.hasPage;
	// Only a board that needs time to judge shows whether the site remembers an alarm.
	if (plan.alarms?.site?.warmUpMs && plan.alarms.rooms > 0) {
		plan.faults.unshift("blackout in an alarm");
		// Boards that post also keep an alarm in their settings, which would hide that the store lacks it.
		if (new Dice(seed, "phone").chance(500))
			Object.assign(plan, { hasAlerts: false, hasButton: true, hasKey: true, hasPage: true });
	}
	// Seven members leave no room for a witness or a successor.
	const hasOperator = dice.chance(400) && plan.boards < 7 && !plan.faults.includes("recurring");
	const age = dice.maybe(333, drawAge(dice, hasOperator));
	if (plan.spareChannel && !hasOperator && !plan.hasNewRouter) plan.mesh = drawMesh(dice, plan.boards);
	const life = { ...(hasOperator ? withOperator(dice, plan) : plan), age };
	if (dice.chance(300) && !plan.isRestless) return withDefects(dice, life);
	return withMachine(new Dice(seed, "machine"), life);
}

export function drawHouse(dice: Dice): HousePlan {
	return { maxAgeMs: dice.pick(30_000, 30_000, 90_000), mistyped: dice.pick("heat", "target", "fan") };
}

/** Gives a house to some sites of the sweep. Tests that name a seed use `drawLife`, so that their sites stay as they are. */
export function drawSweep(seed: number): Plan {
	const [plan, dice] = [drawLife(seed), new Dice(seed, "house")];
	return { ...plan, house: dice.maybe(plan.night ? 0 : 300, drawHouse(dice)) };
}
