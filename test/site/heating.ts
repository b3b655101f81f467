/** What a site promises about its boiler (boiler.ts), however the program is written and however it fails. */
import type { Board } from "../../host/testing/board.ts";
import { COLD, HEATING_MS, HOT, LOW, PURGE_MS, ROOM } from "./boiler.ts";
import { takeoverMsOf } from "./fitness.ts";
import type { SitePromise } from "./judge.ts";
import { isNewsOwed, PATIENCE_MS } from "./owner.ts";
import { RECOVERY_MS } from "./restarts.ts";
import { PINS, STEP_MS } from "./world.ts";

const SECOND = 1000;
/** A call fails after this time. */
export const CALL_MS = 10 * SECOND;

const FAILED_PROGRAM_STOPS: SitePromise = {
	sentence:
		"Without any option, an output is off a second after an error that nobody catches: a mistake, an outage or a full store.",
	check({ boiler, health, nowMs, plan }, { all }, judge) {
		for (const board of plan.boiler ? all : []) {
			const { boots, chip, id } = board;
			if (!(health.crashed.has(id) || boiler.ended.has(id)) || chip.busyUntilMs > nowMs + STEP_MS) continue;
			// A new program may start and fail between two steps, and then has its own second.
			const isLate = judge.lasted(`${id} ${boots} ${board.hasStarted}`) > SECOND;
			if (board.pin(PINS.boiler) === 0) continue;
			if (isLate) judge.fail(`board ${id} heats, although its program has failed`);
			boiler.awaitedMs = nowMs;
		}
	},
};

const OFF_STAYS_OFF: SitePromise = {
	sentence:
		"A machine that the owner has switched off stops within a round of its loop and a takeover, and then never starts. That holds through power cuts with a late router, although the program takes a missing setting for on.",
	isInstant: true,
	check(world, boards, judge) {
		const { boiler, health, nowMs, plan } = world;
		if (!plan.boiler || boiler.offMs === Infinity) return;
		const isDue = nowMs > boiler.offMs + plan.boiler.periodMs + takeoverMsOf(world);
		for (const { id } of boards.high(PINS.boiler))
			if (isDue || (health.restarts.get(id)?.lastMs ?? 0) > boiler.offMs)
				judge.fail(`board ${id} heats, although the boiler is switched off`);
	},
};

const NEVER_STAYS_COLD: SitePromise = {
	sentence:
		"While a majority works, a burner lights within a takeover, a purge and a round with its call. While a majority has power and a sound network, cold water is warm after 30 s more and the time to heat it, however the boards restart. Only a mistake or a full store may keep a program from running.",
	check(world, boards, judge) {
		const { boiler, health, nowMs, plan } = world;
		if (!plan.boiler || boiler.mayBeOff) return;
		const lightMs = takeoverMsOf(world) + PURGE_MS + plan.boiler.periodMs + CALL_MS;
		if (boiler.celsius < LOW && health.isCalm && boards.high(PINS.boiler).length === 0) {
			judge.allow(lightMs, "no burner lights");
			boiler.awaitedMs = nowMs;
		}
		const { members, served } = health;
		const mayRun = ({ id }: Board) => !health.crashed.has(id) && !(health.unstarted.has(id) && health.failedMs.has(id));
		if (boiler.celsius < COLD && 2 * served.length > members.length && served.some(mayRun))
			judge.allow(RECOVERY_MS + lightMs + (COLD - ROOM) * HEATING_MS, "the boiler stays cold");
	},
};

const FAILURE_IS_TOLD: SitePromise = {
	sentence:
		"While a majority works and the server answers, the page and the phone tell within six minutes of a mistake or an ended loop, also if a standby heats.",
	everyMs: SECOND,
	check(world, boards, judge) {
		const { boiler, browser, health, nowMs, phone, plan } = world;
		for (const id of health.hasMajority ? boiler.untold : []) {
			const subjects = ["CRASHED", "ENDED", "LEFT_OUT"].map((what) => `PROGRAM_${what} ${id}`);
			const canPost = plan.hasAlerts && phone.answers && boards.network.hasInternet;
			const lacksPost = canPost && subjects.every((subject) => isNewsOwed(world, subject));
			if (!lacksPost && (!plan.hasPage || browser.problems?.some((subject) => subjects.includes(subject))))
				boiler.untold.delete(id);
			else {
				judge.allow(PATIENCE_MS, `the ${lacksPost ? "phone" : "page"} is silent about the failure of board ${id}`);
				boiler.awaitedMs = nowMs;
			}
		}
	},
};

export const NEVER_OVERHEATS: SitePromise = {
	sentence: "A boiler that is set to 60 °C never passes 70 °C. This has no condition.",
	check({ boiler }, _, judge) {
		if (boiler.celsius > HOT) judge.fail("the boiler overheats");
	},
};

export const PURGE_COMES_FIRST: SitePromise = {
	sentence: "A burner never lights during the purge with which its `onStart` begins. This has no condition.",
	isInstant: true,
	check({ plan }, boards, judge) {
		for (const board of plan.boiler ? boards.high(PINS.fan) : [])
			if (board.pin(PINS.boiler) === 1) judge.fail(`board ${board.id} lights its burner during the purge`);
	},
};

export const HEATING_PROMISES = [FAILED_PROGRAM_STOPS, OFF_STAYS_OFF, NEVER_STAYS_COLD, FAILURE_IS_TOLD];
