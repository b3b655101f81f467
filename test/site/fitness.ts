/** What a site promises about boards that are alive, but cannot do their job (defects.ts). */
import type { Boards } from "../../host/testing/boards.ts";
import { RETURN_MS } from "./defects.ts";
import { FALLING_MS } from "./garage.ts";
import type { SitePromise } from "./judge.ts";
import { isNewsOwed, PATIENCE_MS } from "./owner.ts";
import { unfitnessOf } from "./truth.ts";
import { NOTICE_MS, PINS, type World } from "./world.ts";

const SECOND = 1000;
const THREE_ELECTIONS = 7200;
/** A board is back in the cluster by then. */
const BOOT_MS = 10 * SECOND;

export function takeoverMsOf({ plan }: World): number {
	return SECOND * Math.max(plan.pump.seconds, 5) + THREE_ELECTIONS;
}

/** @returns how many members are unfit, or have been a moment ago */
export function countUnproven({ defects, health, plan }: World): number {
	return plan.watchdogMs ? health.members.filter(({ id }) => !defects.isProven(id)).length : 0;
}

function runs({ defects }: World, boards: Boards, pin: number): boolean {
	return boards.high(pin).some(({ id }) => defects.canRun(id));
}

const FIT_BOARD_WORKS: SitePromise = {
	sentence:
		"While a majority works and one board is fit, wanted work runs. Each unfit board may cost a takeover, a rest, and the time that the program or the watchdog needs to notice. A repaired board is back once its program has run for two minutes.",
	check(world, boards, judge) {
		const { defects, health, needsWater, nowMs, plan } = world;
		const unproven = countUnproven(world);
		// A brown-out is the defect itself, and no excuse.
		const hasMajority = health.isCalm || nowMs < defects.brownOutMs + BOOT_MS;
		const fit = health.working.filter(({ id }) => !defects.of(id));
		if (unproven === 0 || !needsWater || !hasMajority || fit.length === 0) return;
		const returnMs = fit.some(({ id }) => defects.isProven(id)) ? 0 : RETURN_MS;
		for (const name of ["pump", "sump"] as const) {
			const job = plan[name];
			if (!job || runs(world, boards, PINS[name])) continue;
			const tryMs = takeoverMsOf(world) + 1.03 * job.restMs + Math.max(NOTICE_MS, plan.watchdogMs ?? 0) + BOOT_MS;
			const what = `no ${name} runs beside ${unproven} unfit boards${returnMs ? ", after a repair," : ""}`;
			judge.allow(returnMs + (1 + unproven) * tryMs, what);
			defects.awaitedMs = nowMs;
		}
	},
};

const UNFIT_BOARD_STOPS: SitePromise = {
	sentence:
		"An output is off a second after its watchdog has expired or the program has set a fault, and stays off. A charger first has 11 s to fall. That needs neither a majority nor another board.",
	check({ defects, health, nowMs, plan }, { all }, judge) {
		for (const board of defects.count > 0 ? all : []) {
			const { id } = board;
			const check = (noticeMs: number, ...names: (keyof typeof PINS)[]) => {
				if (judge.lasted(`${id} ${defects.of(id)} ${board.boots}`) <= 1.03 * noticeMs + SECOND) return;
				for (const name of names)
					if (board.pin(PINS[name]) === 1) judge.fail(`board ${id} drives its ${name}, despite its ${defects.of(id)}`);
			};
			if (!defects.hasLoop(id)) check(plan.watchdogMs ?? 0, "pump", "sump");
			else if (defects.latched.has(id)) check(0, "pump");
			else if (defects.of(id) === "dead sensor" && health.isAwake(board, nowMs))
				check(NOTICE_MS + FALLING_MS, "charger");
		}
	},
};

const UNFIT_BOARD_IS_TOLD: SitePromise = {
	sentence:
		"While the server answers, the owner hears within six minutes of each failure of a board, also if a standby does its work, and that no board is left for the pump. A load or a supply shows its defect only when it is tried. The first brown-out is told, and that a board keeps restarting after five of them or five power cuts.",
	everyMs: SECOND,
	check(world, boards, judge) {
		const { defects, health, nowMs, phone, plan } = world;
		if (!plan.hasAlerts || !phone.answers || !boards.network.hasInternet || health.isRestarting) return;
		for (const [subject, stands] of unfitnessOf(world)) {
			if (!stands || !isNewsOwed(world, subject)) continue;
			judge.allow(PATIENCE_MS, `the owner does not hear of ${subject}`);
			defects.awaitedMs = nowMs;
		}
	},
};

export const FITNESS_PROMISES = [FIT_BOARD_WORKS, UNFIT_BOARD_STOPS, UNFIT_BOARD_IS_TOLD];
