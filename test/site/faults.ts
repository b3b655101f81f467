/** The faults of a site: those of `tryFaults`, and others that last longer or hit harder. */
import { LOG_SECTOR } from "../../core/journal/medium/layout.ts";
import type { Board, Link } from "../../host/testing/board.ts";
import type { Boards } from "../../host/testing/boards.ts";
import { HOUR_MS } from "../../host/testing/faults/duration.ts";
import { cutOff, KINDS, powerCut, ROUTER_OUTAGE, strike, TAKEOVER } from "../../host/testing/faults/kinds.ts";
import type { Stage } from "../../host/testing/faults/stage.ts";
import { DEFECTS } from "./defects.ts";
import type { Dice } from "./dice.ts";
import type { FaultName } from "./plan.ts";
import { PINS, STEP_MS, type World } from "./world.ts";

export type SiteFault = (stage: Stage, dice: Dice, world: World) => Promise<void>;

/** @returns the board that has last said that it leads the cluster */
function raftLeaderOf({ all }: Boards): Board {
	const termOf = ({ lines }: Board) =>
		Number(
			lines
				.filter((line) => line.startsWith("leads term"))
				.at(-1)
				?.match(/term (\d+)/)?.[1] ?? 0,
		);
	return all.reduce((best, board) => (termOf(board) > termOf(best) ? board : best));
}

/** Repairs the site. @returns its boards, most often beginning with those whose failure hurts most */
export async function victims(stage: Stage, dice: Dice, { health }: World): Promise<Board[]> {
	const { boards } = stage;
	stage.repair();
	await stage.pass(
		60_000,
		() => health.isWhole && boards.all.every((board) => !board.isCutOff && board.cluster.isReady),
	);
	await stage.pass(dice.between(3000, 6000));
	const aimed = dice.shuffle([...boards.high(PINS.pump), raftLeaderOf(boards)]).filter(() => dice.chance(750));
	return [...new Set([...aimed, ...dice.shuffle([...boards.all])])];
}

/** @returns a function that is true at first, and then after each pause of up to nine seconds */
function nowAndThen(dice: Dice, world: World): () => boolean {
	const pauseMs = dice.between(1000, 9000);
	let dueMs = 0;
	return () => world.nowMs >= dueMs && (dueMs = world.nowMs + dice.between(pauseMs >> 1, pauseMs)) > 0;
}

/** @returns what to do in each step of the sickness */
function sicken(board: Board, stage: Stage, dice: Dice, world: World): () => void {
	const { health } = world;
	const isDue = nowAndThen(dice, world);
	const sickness = dice.pick<Link | "brown-outs" | "timer" | "onStart">(
		{ delayMs: dice.between(50, 1500) },
		{ loss: dice.between(20, 90) / 100 },
		{ delayMs: dice.between(50, 600), loss: dice.between(10, 60) / 100 },
		{ isDeaf: true },
		{ isMute: true },
		"brown-outs",
		"timer",
		"onStart",
	);
	stage.record(`board ${board.id} falls sick: ${JSON.stringify(sickness)}`);
	health.sick.add(board.id);
	if (typeof sickness === "object") board.setLink(sickness);
	else
		health.traps.set(
			board.id,
			(place) => place === sickness && (place === "onStart" || isDue()) && health.crash(board.id, place),
		);
	return () => sickness === "brown-outs" && isDue() && board.powerOn();
}

/** The owner restarts each board whose program was sick, because it might be left out for five minutes. */
function cure(stage: Stage, { health }: World): void {
	stage.record("the sickness ends");
	stage.repair();
	for (const id of health.traps.keys()) stage.boards.all[id - 1].powerOn();
	health.traps.clear();
	health.sick.clear();
	health.sickSinceMs = Infinity;
}

const sickMinority: SiteFault = async (stage, dice, world) => {
	const order = await victims(stage, dice, world);
	if (!world.plan.dividesBySetting) world.health.sickSinceMs = world.nowMs;
	const habits = order
		.slice(0, dice.chance(700) ? (order.length - 1) >> 1 : 1)
		.map((board) => sicken(board, stage, dice, world));
	for (let steps = dice.between(250, 350); steps > 0; steps--) {
		for (const habit of habits) habit();
		await stage.pass(STEP_MS);
	}
	cure(stage, world);
};

const bug: SiteFault = async (stage, dice, world) => {
	const { health } = world;
	for (const { id } of stage.boards.all) {
		health.sick.add(id);
		health.traps.set(id, (place) => place === "timer" && health.crash(id));
	}
	await strike(stage, null, "the program throws on all boards", dice.below(40_000));
	cure(stage, world);
};

const failingHolder: SiteFault = async (stage, dice, world) => {
	const { health, plan } = world;
	const [board] = await victims(stage, dice, world);
	// Half of the blocks end near the end of the lease, where a late renewal arrives.
	const blockMs = dice.between(1, dice.pick(1500 * plan.pump.seconds, 60_000));
	const kind = dice.pick("is held up", "blocks", "throws");
	if (kind === "is held up") board.pause(blockMs);
	else
		health.traps.set(board.id, (place, timer) => {
			health.traps.delete(board.id);
			if (kind === "throws") health.crash(board.id, place);
			timer.delay(blockMs);
		});
	await strike(
		stage,
		board,
		`its program ${kind}`,
		kind === "throws" ? dice.between(500, 8000) : blockMs + dice.below(2000),
	);
	// A program in safe mode has not run into the trap, which must not outlast the fault.
	if (kind !== "is held up") health.traps.delete(board.id);
};

/** A board misses writes, and then catches up over a slow link. */
const lateBoot: SiteFault = async (stage, dice, world) => {
	const late = dice.pick(...(await victims(stage, dice, world)));
	await strike(stage, late, powerCut(late), dice.between(3000, 15_000));
	late.setLink({ delayMs: dice.below(200) });
	await strike(stage, late, "its link is slow", 5000);
};

const recurring: SiteFault = async (stage, dice) => {
	const { boards } = stage;
	const [periodMs, lengthMs] = [dice.pick(40_000, 240_000), dice.between(4000, 10_000)];
	const hit = dice.pick(cutOff, powerCut, undefined, undefined);
	for (const endMs = boards.nowMs + HOUR_MS; boards.nowMs < endMs; await stage.pass(periodMs - lengthMs)) {
		const board = boards.high(PINS.pump)[0] ?? dice.pick(...boards.all);
		boards.network.isolates = !hit;
		await strike(stage, hit ? board : null, hit?.(board, stage) ?? "the Wi-Fi is silent", lengthMs);
	}
};

/** The next sector of the log that the board erases keeps some of its bits for good. */
const wear: SiteFault = async (stage, dice, world) => {
	const [{ chip, id }] = await victims(stage, dice, world);
	const { flash } = chip;
	const { health } = world;
	flash.onOperation = (isErase, offset) => {
		if (!isErase || offset < LOG_SECTOR * flash.sectorSize || health.worn.has(id)) return;
		flash.bytes[offset] = 0;
		flash.stuck.add(offset / flash.sectorSize);
		health.worn.add(id);
		stage.record(`board ${id}: a sector of its flash fails`);
	};
	for (let writes = 0; writes < 200 && !health.worn.has(id); writes++) {
		world.noteWork();
		health.working[0]?.cluster.put("filler", "x".repeat(200));
		await stage.pass(STEP_MS);
	}
};

/** Some boards or all get a defect, which lasts until the site has coped with it, or has had its time for that. */
const unfitBoards: SiteFault = async (stage, dice, world) => {
	const { defects, plan } = world;
	const boards = await victims(stage, dice, world);
	const unfit = boards.slice(0, dice.pick(1, plan.boards - 1, plan.boards));
	const common = dice.maybe(500, dice.pick(...DEFECTS));
	for (const { id } of unfit) {
		defects.begin(id, common ?? dice.pick(...DEFECTS));
		world.note(`board ${id}: ${defects.of(id)}`);
		await stage.pass(dice.pick(0, dice.below(15_000)));
	}
	defects.awaitedMs = world.nowMs;
	await stage.pass(600_000, () => world.nowMs > defects.awaitedMs + 50_000);
	if (dice.chance(400)) await FAULTS[dice.pick("takeover", "blackout")](stage, dice, world);
	stage.repair();
	await stage.pass(dice.below(20_000));
	world.note("the owner repairs the boards");
	for (const board of unfit) defects.end(board);
	defects.awaitedMs = world.nowMs;
	await stage.pass(300_000, () => world.nowMs > defects.awaitedMs + 5000 && world.health.isWhole);
};

/** @param latePerMille how often the router needs longer than the boards to start */
export async function blackout(stage: Stage, dice: Dice, latePerMille: number): Promise<void> {
	for (const board of stage.boards.all) board.cutPower();
	await strike(stage, null, "the site has no power", dice.below(6000));
	const pauseMs = dice.below(15_000);
	if (dice.chance(latePerMille)) {
		stage.boards.setWifi(false);
		await strike(stage, null, "the router is still starting", dice.below(90_000));
	}
	await stage.pass(pauseMs);
}

const blackoutInAlarm: SiteFault = async (stage, dice, world) => {
	await victims(stage, dice, world);
	world.sensors[1].isBad = true;
	world.note("room0 is cold");
	await stage.pass(dice.between(15_000, 35_000));
	await FAULTS.blackout(stage, dice, world);
};

/** Only one board is warm enough to raise an alarm, and it stays off after a blackout. So only the store can remember. */
const lostRaiser: SiteFault = async (stage, dice, world) => {
	const [raiser, ...others] = await victims(stage, dice, world);
	world.isLively = false;
	for (const board of others) board.powerOn();
	world.sensors[1].isBad = true;
	world.note(`room0 is cold, and all boards but ${raiser.id} restart`);
	await stage.pass(dice.between(25_000, 35_000));
	for (const board of others) board.powerOn();
	await strike(stage, raiser, `${powerCut(raiser)}, and the others restart`, 55_000);
	world.isLively = true;
};

export const FAULTS: Readonly<Record<FaultName, SiteFault>> = {
	ordinary: (stage, dice) => dice.pick(...KINDS)(stage, dice),
	takeover: TAKEOVER,
	router: ROUTER_OUTAGE,
	"sick minority": sickMinority,
	"failing holder": failingHolder,
	"late boot": lateBoot,
	"unfit boards": unfitBoards,
	bug,
	recurring,
	wear,
	async renumbering(stage) {
		stage.boards.renumber();
		await strike(stage, null, "all boards wait for other addresses", 1000);
	},
	async hang(stage, dice) {
		const [board, durationMs] = [dice.pick(...stage.boards.all), dice.between(500, 14_000)];
		board.pause(durationMs);
		await strike(stage, board, "its program hangs", durationMs);
	},
	blackout: (stage, dice) => blackout(stage, dice, 500),
	"blackout in an alarm": (stage, dice, world) =>
		(world.plan.hasAlerts ? blackoutInAlarm : lostRaiser)(stage, dice, world),
	async internet(stage, dice) {
		stage.boards.setInternet(false);
		await strike(stage, null, "the site has no internet", dice.below(40_000));
		stage.boards.setInternet(true);
	},
	async death(stage, dice, world) {
		const [board] = await victims(stage, dice, world);
		stage.record(`board ${board.id}: ${powerCut(board)} for good`);
	},
};
