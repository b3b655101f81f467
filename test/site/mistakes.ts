/** How the boiler's program fails (boiler.ts), and what a site promises all the same. */
import type { Board } from "../../host/testing/board.ts";
import { cutOff, strike } from "../../host/testing/faults/kinds.ts";
import type { Stage } from "../../host/testing/faults/stage.ts";
import { BAD_MODE, MODE } from "./boiler.ts";
import { FAULTS, type SiteFault, victims } from "./faults.ts";
import { takeoverMsOf } from "./fitness.ts";
import type { SitePromise } from "./judge.ts";
import { isNewsOwed, PATIENCE_MS } from "./owner.ts";
import { wordsFor } from "./phone.ts";
import type { MistakeName } from "./plan.ts";
import { PINS, STEP_MS, type World } from "./world.ts";

const SECOND = 1000;
/** A call fails after this time. */
const CALL_MS = 10 * SECOND;
/** Nothing shows at once whether an outage's error has ended a loop, so its output may stay on for so long. */
const SILENCE_MS = 60 * SECOND;

/** The owner writes the mode through any board, and tries again until the cluster has confirmed it. */
export async function setMode(stage: Stage, world: World, mode: string): Promise<void> {
	const { boiler, health } = world;
	let isStored: boolean | undefined;
	boiler.offMs = Infinity;
	boiler.mayBeOff ||= mode === "off";
	for (let tries = 0; !isStored; tries++) {
		if (tries === 10) throw new Error(`the mode ${mode} cannot be stored`);
		await stage.pass(60_000, () => health.hasMajority && health.reachable[0].runtime !== null);
		world.note(`the owner sets the boiler's mode to ${mode}`);
		const [board] = health.reachable;
		const { boots } = board;
		isStored = undefined;
		board.cluster.put(MODE, mode).then(
			() => (isStored = true),
			() => (isStored = false),
		);
		await stage.pass(2 * CALL_MS, () => isStored !== undefined || board.boots > boots);
		// This mode may crash the board before it has the answer.
		if (mode === BAD_MODE && health.crashed.size > 0) break;
	}
	boiler.mayBeOff = mode === "off";
	if (mode === "off") boiler.offMs = world.nowMs;
}

/** Waits until the site has coped with a failure, or has had its time for that. */
async function cope(stage: Stage, world: World): Promise<void> {
	const { boiler } = world;
	boiler.awaitedMs = world.nowMs;
	await stage.pass(2 * PATIENCE_MS, () => world.nowMs > boiler.awaitedMs + 5000);
	boiler.untold.clear();
}

/** @returns one board, a minority or all of them, most often beginning with the one that heats */
async function failingBoards(...[stage, dice, world]: Parameters<SiteFault>): Promise<Board[]> {
	const all = await victims(stage, dice, world);
	const heating = stage.boards.high(PINS.boiler).filter(() => dice.chance(850));
	return [...new Set([...heating, ...all])].slice(0, dice.pick(1, 1, all.length >> 1, all.length));
}

/** The program throws once at a place that no timer surrounds. */
function mistakeIn(where: "loop" | "watch"): SiteFault {
	return async (stage, dice, world) => {
		const { boiler, health } = world;
		for (const { id } of await failingBoards(stage, dice, world))
			health.traps.set(id, (place) => {
				if (place !== where) return;
				world.note(`board ${id}: the boiler's ${where} throws`);
				health.traps.delete(id);
				boiler.untold.add(id);
				health.crash(id, place);
			});
		if (where === "watch") await setMode(stage, world, `auto ${dice.below(100)}`);
		await stage.pass(60_000, () => health.traps.size === 0);
		await cope(stage, world);
	};
}

/** The watch throws on all boards and at each boot, until the owner mends the value. */
const badMode: SiteFault = async (stage, dice, world) => {
	await victims(stage, dice, world);
	await setMode(stage, world, BAD_MODE);
	await stage.pass(dice.between(40_000, 60_000));
	await setMode(stage, world, "on");
	for (const board of stage.boards.all) board.powerOn();
};

/** The loop awaits a write, which an outage or a full store rejects. Only a restart brings the loop back. */
const rejectedWrite: SiteFault = async (stage, dice, world) => {
	const { boiler, plan } = world;
	const boards = await failingBoards(stage, dice, world);
	for (const { id } of boards) boiler.logging.add(id);
	const outageMs = (plan.boiler?.periodMs ?? 0) + CALL_MS + dice.below(10_000);
	if (plan.freeKeys !== undefined) await stage.pass(outageMs);
	else if (boards.length === 1) await strike(stage, boards[0], cutOff(boards[0], stage), outageMs);
	else {
		stage.boards.network.isolates = true;
		await strike(stage, null, "the Wi-Fi is silent", outageMs);
	}
	boiler.logging.clear();
	await stage.pass(CALL_MS);
	await cope(stage, world);
	world.note("the owner restarts each board whose loop has ended");
	for (const board of boards) if (boiler.ended.has(board.id)) board.powerOn();
};

const switchedOff: SiteFault = async (stage, dice, world) => {
	const periodMs = world.plan.boiler?.periodMs ?? 0;
	await victims(stage, dice, world);
	await setMode(stage, world, "off");
	for (const cut of dice.shuffle(["blackout", "blackout", "late boot", "ordinary"] as const)) {
		await victims(stage, dice, world);
		await FAULTS[cut](stage, dice, world);
		await stage.pass(periodMs);
	}
	await victims(stage, dice, world);
	await setMode(stage, world, "on");
	await cope(stage, world);
};

/** Long enough for five crashes, if the uncaught errors of the program's writes were mistakes. */
const longOutage: SiteFault = async (stage, dice, world) => {
	await victims(stage, dice, world);
	stage.boards.network.isolates = true;
	await strike(stage, null, "the Wi-Fi is silent", dice.between(90_000, 120_000));
};

export const MISTAKES: Readonly<Record<MistakeName, SiteFault>> = {
	"mistake in a loop": mistakeIn("loop"),
	"mistake in a watch": mistakeIn("watch"),
	"bad mode": badMode,
	"rejected write": rejectedWrite,
	"switched off": switchedOff,
	"long outage": longOutage,
};

const FAILED_PROGRAM_STOPS: SitePromise = {
	sentence:
		"Without any option, an output is off a second after a mistake that nobody catches, and a minute after an outage or a full store has ended its loop.",
	check(world, { all }, judge) {
		const { boiler, health, nowMs, plan } = world;
		for (const board of plan.boiler ? all : []) {
			const { boots, chip, id } = board;
			const hasCrashed = health.crashed.has(id) && chip.busyUntilMs <= nowMs + STEP_MS;
			if (!hasCrashed && !boiler.ended.has(id)) continue;
			const isLate = judge.lasted(`${id} ${boots} ${hasCrashed}`) > (hasCrashed ? SECOND : SILENCE_MS);
			if (board.pin(PINS.boiler) === 0) continue;
			if (isLate) judge.fail(`board ${id} heats, although its ${hasCrashed ? "program has thrown" : "loop has ended"}`);
			boiler.awaitedMs = nowMs;
		}
	},
};

const OFF_STAYS_OFF: SitePromise = {
	sentence:
		"A machine that the owner has switched off stops within a round of its loop and a takeover, and then never starts. That holds through power cuts, although the program takes a missing setting for on.",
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

const STANDBY_HEATS: SitePromise = {
	sentence:
		"While a majority works and one board's loop runs, that loop heats within a round and a takeover. Each ended loop may cost a minute and a further takeover.",
	check(world, boards, judge) {
		const { boiler, health, nowMs, plan } = world;
		if (!plan.boiler || boiler.mayBeOff || !health.isCalm) return;
		const hasLoop = ({ id }: Board) => !boiler.ended.has(id);
		if (!health.working.some(hasLoop) || boards.high(PINS.boiler).some(hasLoop)) return;
		const { size } = boiler.ended;
		const tryMs = takeoverMsOf(world) + plan.boiler.periodMs + CALL_MS;
		judge.allow(tryMs + size * (SILENCE_MS + tryMs), `no loop heats beside ${size} ended ones`);
		boiler.awaitedMs = nowMs;
	},
};

const FAILURE_IS_TOLD: SitePromise = {
	sentence:
		"While a majority works and the server answers, the page and the phone tell within six minutes of a mistake or an ended loop, also if a standby heats.",
	everyMs: SECOND,
	check(world, boards, judge) {
		const { boiler, browser, health, nowMs, phone, plan } = world;
		for (const id of health.hasMajority ? boiler.untold : []) {
			const subjects = [...wordsFor(`JOB_FAULT ${id} boiler`), `PROGRAM_CRASHED ${id}`, `PROGRAM_LEFT_OUT ${id}`];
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

const NO_NEEDLESS_SAFE_MODE: SitePromise = {
	sentence:
		"No outage and no full store brings safe mode, although the program catches none of their errors. Only a mistake or a hang does.",
	everyMs: SECOND,
	check({ health, nowMs }, { all }, judge) {
		for (const { boots, chip, id } of all)
			if (health.unstarted.has(id) && chip.isOn && chip.busyUntilMs <= nowMs + STEP_MS && !health.failedMs.has(id))
				judge.allow(5 * SECOND, `board ${id} leaves out a program without a mistake in boot ${boots}`);
	},
};

export const MISTAKE_PROMISES = [
	FAILED_PROGRAM_STOPS,
	OFF_STAYS_OFF,
	STANDBY_HEATS,
	FAILURE_IS_TOLD,
	NO_NEEDLESS_SAFE_MODE,
];
