/**
 * What a site promises. Each check compares the modelled world with what a person can observe: pins, posts, the page, and
 * the wear of the flash.
 */
import type { Boards } from "../../host/testing/boards.ts";
import { TRUE_EVENTS } from "./events.ts";
import { countUnproven, FITNESS_PROMISES, takeoverMsOf } from "./fitness.ts";
import { FALLING_MS } from "./garage.ts";
import { HEATING_PROMISES, NEVER_OVERHEATS, PURGE_COMES_FIRST } from "./heating.ts";
import { HOUSE_PROMISES } from "./house-promises.ts";
import type { SitePromise } from "./judge.ts";
import { LOCKOUT_PROMISES, LOCKOUT_STAYS } from "./lockouts.ts";
import { OWNERS_PROMISES, PATIENCE_MS, STANDING_IS_TOLD, TRUE_POSTS } from "./owner.ts";
import { TRUE_PAGE } from "./page.ts";
import { wordsFor } from "./phone.ts";
import { NO_NEEDLESS_RESTART, PROGRAM_STARTS } from "./restarts.ts";
import { endLagMsOf, isListed, mayBeSetAside, mayBeWarning, truthOf } from "./truth.ts";
import { HEATERS_AMPERES, heaterAmperes, PINS, STEP_MS, UNWIRED, type World } from "./world.ts";

const [SECOND, MINUTE] = [1000, 60_000];

const ONE_OUTPUT: SitePromise = {
	sentence:
		"An ordinary job's output is on at one board at most, and each output keeps its rest. This has no condition.",
	isInstant: true,
	check({ plan }, boards, judge) {
		const checkRest = (load: string, isOn: boolean, restMs: number) => {
			const lastedMs = judge.changed(load, isOn) ?? Infinity;
			if (isOn && lastedMs < restMs) judge.fail(`${load} has rested for only ${lastedMs} ms`);
		};
		const pumps = boards.high(PINS.pump).length;
		if (pumps > 1) judge.fail(`${pumps} boards run the pump`);
		checkRest("the pump", pumps === 1, plan.pump.restMs);
		if (plan.sump)
			for (const board of boards.all) checkRest(`sump ${board.id}`, board.pin(PINS.sump) === 1, plan.sump.restMs);
	},
};

const WITHIN_TOTAL: SitePromise = {
	sentence:
		"If each car obeys or is truly measured, the real loads stay within each total and their tolerances. A lower total holds 11 s after its write, and with maxAgeMs after a minute if the meter cannot write. With a tolerance, a car that ignores its limit adds to that for 15 s at most.",
	isInstant: true,
	check({ garage, leftOverAmperes, nowMs, plan, replaced }, { all }, judge) {
		const heaters = plan.hasHeaters ? all.filter((board) => board.pin(PINS.heater) === 0) : [];
		const heating = heaters.reduce((sum, { id }) => sum + heaterAmperes(plan.seed, id), 0);
		// A pin that is active low reads 0 until a program has opened it.
		const isOpen = judge.latch("a heater's pin is open", heaters.length < all.length, false);
		if (heating > HEATERS_AMPERES && isOpen) judge.fail(`the heaters draw ${heating} A`);
		for (const phase of garage?.phases ?? []) {
			const isLeftOn = replaced?.board.pin(PINS.charger) && phase.cars.some((car) => car.plan.id === replaced.id);
			const drawn = phase.amperes + (isLeftOn ? leftOverAmperes : 0);
			const amperes = drawn - phase.marginAmperes;
			if (plan.causes.includes("dead meter") && amperes > Math.max(phase.room, phase.safeAmperes))
				judge.allow(MINUTE, `the cars exceed the ${phase.room} A that the house leaves on ${phase.name}`);
			if (amperes <= phase.writtenTotal(nowMs)) continue;
			const culprits = phase.cars.filter(({ isDefiant }) => isDefiant);
			for (const car of culprits) judge.allow(15 * SECOND, `car ${car.plan.id} overloads a phase`);
			if (culprits.length === 0)
				judge.fail(`the cars draw ${drawn} of ${phase.writtenTotal(nowMs)} A on ${phase.name}`);
		}
	},
};

/** A board's fault does not say that the pump has stopped, because it reads the same beside a standby. */
function tellsOfNoPump({ defects, health }: World, subject: string): boolean {
	const [code, board, job] = subject.split(" ");
	// A board that browns out at each start cannot know that its pump never runs.
	if (code === "RESTARTS") return defects.of(+board) === "brown-out" || health.sick.has(+board);
	return job === "pump" && (code === "JOB_FAILS" || (code === "JOB_FAULT" && board === "0"));
}

/** @param namesWork true for the subjects that name this work @returns false if the owner must believe that it is being done */
function isOwnerWarned(world: World, boards: Boards, namesWork: (subject: string) => boolean): boolean {
	const { browser, health, phone, plan } = world;
	const concernsWork = (subject: string) =>
		namesWork(subject) ||
		(!health.isCalm && /^(NO_MAJORITY|PROGRAM_)/.test(subject)) ||
		(plan.freeKeys !== undefined && /^(NO_SPACE|WRITE_REFUSED)/.test(subject));
	if (plan.hasAlerts && [...phone.words.keys()].some((subject) => concernsWork(subject) && phone.says(subject)))
		return true;
	if (plan.hasPage) return browser.problems?.some(concernsWork) ?? false;
	if (plan.hasContact) return boards.high(PINS.contact).length === 0;
	return !plan.hasAlerts || !phone.answers;
}

const WORK_GETS_DONE: SitePromise = {
	sentence:
		"While a majority works, a job starts within its lease, three elections and its rest, also in a full store. If the store has room, a dose starts within two minutes, and a car that fits within three. A sick board may lose the job before it has written its record, which costs one more takeover. After crashes or restarts, the leases of fair shares may fill the store until their loads have had 11 s to fall. A job for many holders needs no majority, and outlasts an uncaught error of an outage or a full store. If work stays undone for longer, the owner is told within ten minutes and three rests.",
	check(world, boards, judge) {
		const { garage, health, needsWater, nowMs, orders, plan, whimMs } = world;
		const { pump, sump } = plan;
		const isSteady = nowMs > whimMs + STEP_MS;
		// The promises of fitness.ts take over while a board is unfit.
		const areFit = countUnproven(world) === 0;
		const lacks = (pin: number) => needsWater && boards.high(pin).length === 0;
		const takeovers = judge.latch("sick recorder", plan.hasRecords && health.sick.size > 0, !lacks(PINS.pump)) ? 2 : 1;
		const hasOldLeases = garage && (health.hasFailed || boards.all.some(({ boots }) => boots > 1));
		const isRefused = hasOldLeases && boards.all.some(({ lines }) => lines.at(-1)?.includes("a lease waits for room"));
		const fullMs = judge.latch("no room for a lease", Boolean(isRefused), !lacks(PINS.pump)) ? FALLING_MS : 0;
		if (lacks(PINS.pump)) {
			if (isSteady && areFit && health.isCalm)
				judge.allow(fullMs + takeovers * takeoverMsOf(world) + 1.03 * pump.restMs, "no pump runs");
			// In a long outage no post may get through, but the owner sees that the page is gone.
			const isGone = !health.hasMajority && !world.browser.problems && judge.lasted("an outage") > MINUTE;
			if ((health.isCalm || !isGone) && !isOwnerWarned(world, boards, (subject) => tellsOfNoPump(world, subject)))
				judge.allow(10 * MINUTE + 3 * pump.restMs, "the owner does not learn that no pump runs");
		}
		const { ended } = world.boiler;
		const isAwake = boards.network.members.every(
			(board) => health.isAwake(board, nowMs) && (!health.crashed.has(board.id) || ended.has(board.id)),
		);
		const mustGoOn = isAwake && (boards.network.ssid === "" || ended.size > 0);
		if (sump && isSteady && areFit && lacks(PINS.sump) && (health.isCalm || mustGoOn))
			judge.allow(sump.afterMs + 2 * sump.restMs + 20 * SECOND, "no sump pump runs");
		if (!isSteady || !health.isCalm || plan.freeKeys !== undefined) return;
		const undone = orders.findIndex(({ doneMs, isAccepted }) => isAccepted && !doneMs);
		if (undone >= 0 && !isOwnerWarned(world, boards, (subject) => subject.startsWith("ITEMS_SET_ASIDE")))
			judge.allow(orders[undone].doses > 0 && plan.hasAlerts ? PATIENCE_MS : 2 * MINUTE, `dose ${undone} waits`);
		if (garage?.hasRoomForAll)
			for (const { id } of health.working)
				if (garage.cars[id - 1].isWaiting && !world.defects.of(id)) judge.allow(3 * MINUTE, `car ${id} waits`);
	},
};

const TRUE_WORDS: SitePromise = {
	sentence:
		'While a majority works, the page is true within 45 s, or a minute later about the end of an alarm of the site that has returned quickly on a busy day. "All is well" and a closed contact never outlast a problem by more than 45 s, except that a majority that returns needs 30 s to miss a dead board. A board that knows of its replacement is not heard.',
	check(world, boards, judge) {
		const { browser, health, nowMs, phone, plan, sensors } = world;
		if (phone.words.has(UNWIRED) || browser.problems?.includes(UNWIRED)) judge.fail("a replaced board is heard");
		const content = nowMs <= phone.alive.atMs + STEP_MS ? phone.alive.sender : boards.high(PINS.contact)[0]?.id;
		const isMajorityNew =
			2 * health.reachable.length <= boards.network.members.length || judge.lasted("a majority") < 30 * SECOND;
		for (const [subject, stands] of truthOf(world, boards)) {
			const mayBeMissed = isMajorityNew && subject.startsWith("NO_ANSWER");
			const isFault = stands && !mayBeWarning(world, subject);
			// A plain alarm that moves with a job is a new problem, also if it moves within one step.
			const moving = sensors.find((one) => one.subject === subject && !one.isSiteWide && plan.alarms?.areOfHolder);
			const holder = moving && [...moving.raisers.keys()].at(-1);
			const isStale = isFault && judge.lasted(`${subject} ${holder}`) > 45 * SECOND;
			if (isStale && content && !mayBeMissed) judge.fail(`board ${content} shows that all is well, despite ${subject}`);
			if (isStale && !mayBeMissed && nowMs % SECOND === 0 && isListed(world, subject, true) && browser.saysAllIsWell)
				judge.fail(`the page shows that all is well, despite ${subject}`);
			const isShown = (stands ? wordsFor(subject) : [subject]).some((one) => browser.problems?.includes(one));
			if (!health.hasMajority || !browser.problems || isShown === stands || !isListed(world, subject, stands)) continue;
			const lagMs = stands ? 0 : endLagMsOf(world, subject);
			judge.allow(45 * SECOND + lagMs, `the page is wrong about ${subject}`);
		}
	},
};

const PAGE_WORKS: SitePromise = {
	sentence:
		"While a majority has power and Wi-Fi, the page answers within 30 s, and a change reaches each board within a minute. Hangs, a full heap and a full store are excepted.",
	check({ browser, displays, health, plan }, _, judge) {
		if (!browser.isOpen || !health.hasMajority || plan.freeKeys !== undefined) return;
		const { problems, shown, wish } = browser;
		if (problems === undefined) judge.allow(30 * SECOND, "the page does not answer");
		// A program that the setting has crashed may be left out before its last boot has seen the setting.
		const isFatal = plan.dividesBySetting && wish === "0";
		const lacksWish = (id: number) => displays.get(id) !== wish && !(isFatal && !displays.has(id));
		if (wish === undefined) return;
		if (shown !== wish || health.reachable.some(({ id }) => lacksWish(id)))
			judge.allow(MINUTE, `the setting ${wish} does not arrive`);
	},
};

const BOUNDS: SitePromise = {
	sentence:
		"When nothing happens, the site writes at most ten times for each board, and then once in 10 s. A board keeps a key for each job and each reading and two more, a dose three, an alarm of the site, a record, a further control, the total of a further phase or the mark of a written total one, the list of events four, many posts up to five, and the rest six. A dose is given once for each of its tries, and without countOutages once more for each outage. After a restore or a recovery, the count of an earlier dose may begin again.",
	check(world, _, judge) {
		const { garage, health, idleWrites, keys, nowMs, orders, phone, plan, workMs } = world;
		if (idleWrites > 10 * plan.boards + (plan.boards * (nowMs - workMs)) / (10 * SECOND))
			judge.fail(`the boards have written ${idleWrites} times without a reason`);
		const jobs = [plan.pump, plan.sump, plan.hasHeaters, garage, plan.boiler, plan.mixer, plan.house].filter(
			Boolean,
		).length;
		const undone = orders.filter((order) => !order.doneMs || mayBeSetAside(world, order)).length;
		const alarms = plan.alarms?.site ? Math.min(plan.alarms.rooms, 16) : 0;
		const records = plan.hasRecords ? (plan.sump ? 2 : 1) : 0;
		// A shard of the ledger has room for at least five lines.
		const shards = Math.min(5, Math.floor(phone.messages.length / 5));
		const controls = Number(plan.hasButton) + Number(Boolean(plan.night)) + (plan.house ? 3 : 0);
		const totals = plan.chargers?.meter ? 2 * plan.chargers.phases.length - 1 : 0;
		const singles = alarms + records + Number(Boolean(plan.boiler)) + controls + totals + shards;
		if (keys > plan.boards * (jobs + 2) + 3 * undone + singles + (plan.events ? 4 : 0) + 6)
			judge.fail(`the store has ${keys} keys`);
		const repeats = plan.queue?.countOutages ? 0 : health.dropouts;
		for (const [at, { doses, jams, losses }] of orders.entries())
			if (doses > (1 + losses) * Math.min((plan.queue?.tries ?? 0) + repeats, jams ? Infinity : 1 + health.dropouts))
				judge.fail(`dose ${at} is given ${doses} times`);
	},
};

const TRUE_HOURS: SitePromise = {
	sentence:
		"A record never has more starts than there were, nor 1 % more time. While a majority works and the store has room, it is true within 45 s: it says whether the pump runs, and lacks at most 1 % and a minute for each board that runs or has had a fault.",
	check({ health, hours, plan }, _, judge) {
		for (const [name, meter] of Object.entries(hours))
			for (const [id, { hours = 0, starts = 0, state }] of meter.shown) {
				const [shownMs, subject] = [60 * MINUTE * hours, `the record of the ${name} at board ${id}`];
				if (shownMs > meter.mostMs || starts > meter.starts)
					judge.fail(`${subject} has ${shownMs} of ${meter.mostMs} ms, and ${starts} of ${meter.starts} starts`);
				// A program that is left out after a hang has read the record only before its board's boot.
				if (!health.isCalm || !health.works(id) || health.unstarted.has(id) || plan.freeKeys !== undefined) continue;
				if (shownMs < meter.leastMs) judge.allow(45 * SECOND, `${subject} lacks time`);
				if (name === "pump" && (state === "on") !== meter.running.length > 0)
					judge.allow(45 * SECOND, `${subject} says ${state}`);
			}
	},
};

export const PROMISES = [
	ONE_OUTPUT,
	WITHIN_TOTAL,
	WORK_GETS_DONE,
	TRUE_WORDS,
	PAGE_WORKS,
	BOUNDS,
	TRUE_HOURS,
	TRUE_EVENTS,
	...OWNERS_PROMISES,
	...FITNESS_PROMISES,
	...HEATING_PROMISES,
	PROGRAM_STARTS,
	...LOCKOUT_PROMISES,
	STANDING_IS_TOLD,
	TRUE_POSTS,
	TRUE_PAGE,
	NEVER_OVERHEATS,
	PURGE_COMES_FIRST,
	NO_NEEDLESS_RESTART,
	LOCKOUT_STAYS,
	...HOUSE_PROMISES,
];
