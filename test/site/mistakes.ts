/** How the boiler's program fails (thermostat.ts). */
import type { Board } from "../../host/testing/board.ts";
import { cutOff, strike } from "../../host/testing/faults/kinds.ts";
import type { Stage } from "../../host/testing/faults/stage.ts";
import { BAD_MODE, MODE } from "./boiler.ts";
import { blackout, FAULTS, type SiteFault, victims } from "./faults.ts";
import { CALL_MS } from "./heating.ts";
import { PATIENCE_MS } from "./owner.ts";
import type { MistakeName } from "./plan.ts";
import { PINS, type World } from "./world.ts";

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

/** The loop awaits a write, which an outage or a full store rejects. The owner restarts a board only after a full store. */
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
	if (plan.freeKeys === undefined) return;
	world.note("the owner restarts each board whose program does not run");
	for (const board of boards) if (world.health.crashed.has(board.id)) board.powerOn();
};

const switchedOff: SiteFault = async (stage, dice, world) => {
	const periodMs = world.plan.boiler?.periodMs ?? 0;
	await victims(stage, dice, world);
	await setMode(stage, world, "off");
	const lateRouter: SiteFault = () => blackout(stage, dice, 1000);
	for (const cut of dice.shuffle([lateRouter, FAULTS.blackout, FAULTS["late boot"], FAULTS.ordinary])) {
		await victims(stage, dice, world);
		await cut(stage, dice, world);
		await stage.pass(periodMs);
	}
	await victims(stage, dice, world);
	await setMode(stage, world, "on");
	await cope(stage, world);
};

/** Long enough for five crashes of a loop that awaits its writes, each with the minute for which the next boot waits. */
const longOutage: SiteFault = async (stage, dice, world) => {
	const { boiler, plan } = world;
	const boards = await victims(stage, dice, world);
	for (const { id } of plan.freeKeys === undefined ? boards : []) boiler.logging.add(id);
	stage.boards.network.isolates = true;
	await strike(stage, null, "the Wi-Fi is silent", dice.pick(dice.between(90_000, 120_000), 360_000));
	boiler.logging.clear();
	await cope(stage, world);
};

export const MISTAKES: Readonly<Record<MistakeName, SiteFault>> = {
	"mistake in a loop": mistakeIn("loop"),
	"mistake in a watch": mistakeIn("watch"),
	"bad mode": badMode,
	"rejected write": rejectedWrite,
	"switched off": switchedOff,
	"long outage": longOutage,
};
