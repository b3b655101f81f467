/** What happens to the mixer's faults (mixer.ts), and what a site promises about them. */
import type { Board } from "../../host/testing/board.ts";
import { powerCut, strike } from "../../host/testing/faults/kinds.ts";
import { RETURN_MS } from "./defects.ts";
import { Dice } from "./dice.ts";
import { FAULTS, victims } from "./faults.ts";
import { takeoverMsOf } from "./fitness.ts";
import { type Images, NEW_IMAGES, OLD_IMAGE } from "./images.ts";
import type { SitePromise } from "./judge.ts";
import type { Operator } from "./operator.ts";
import { PINS } from "./world.ts";

const SECOND = 1000;
/** A board without a fault has started by then, even after its longest backoff. */
const BACKOFF_MS = 75 * SECOND;

type Event = (operator: Operator, dice: Dice, board: Board) => Promise<unknown>;

async function pulse({ stage, world }: Operator, what: "leak" | "reset", ...boards: Board[]): Promise<void> {
	const { pulses } = world.mixer;
	for (const { id } of boards) {
		world.note(`board ${id}: ${what === "leak" ? "the mixer's seal leaks" : "the owner resets the mixer"}`);
		pulses.set(id, what);
	}
	await stage.boards.until(() => pulses.size === 0);
}

function setHot({ world }: Operator, board: Board, isHot: boolean): void {
	const { hot } = world.mixer;
	if (hot.has(board.id) === isHot) return;
	world.note(`board ${board.id}: the mixer is ${isHot ? "too hot" : "cool"}`);
	if (isHot) hot.add(board.id);
	else hot.delete(board.id);
}

/** Heat comes and goes, and may outlast the next events. */
const heat: Event = async (operator, dice, board) => {
	for (let changes = dice.between(1, 6); changes > 0; changes--) {
		setHot(operator, board, !operator.world.mixer.hot.has(board.id));
		await operator.stage.pass(dice.between(300, 4000));
	}
};

const leak: Event = async (operator, dice, board) => {
	if (dice.chance(500)) await heat(operator, dice, board);
	await pulse(operator, "leak", board);
};

const reset: Event = (operator, _, board) => pulse(operator, "reset", board);

const outage: Event = async ({ stage, world }, dice, board) => {
	if (dice.chance(500)) await strike(stage, board, powerCut(board), dice.pick(500, 15_000));
	else await FAULTS[dice.pick("blackout", "blackout", "ordinary")](stage, dice, world);
	await victims(stage, dice, world);
};

/**
 * Sends an image as `balsa update` does. The board tries it, and then keeps it, refuses it, or loses its power. The owner
 * undoes an update by sending the old image again. A mixed site changes between the two releases.
 */
const update: Event = async (operator, dice, board) => {
	const { stage, world } = operator;
	const { mixer, plan } = world;
	const { id } = board;
	const images = world.images.get(board) as Images;
	const image =
		plan.old && !images.isOld ? OLD_IMAGE : dice.pick(...NEW_IMAGES.filter((one) => one !== images.running));
	const restart = async () => {
		const { boots } = board;
		board.inside(({ host }) => host.firmware?.restart());
		await stage.boards.until(() => board.boots > boots && board.runtime);
	};
	world.note(`board ${id} gets image ${image}${image === OLD_IMAGE ? ", of the last release" : ""}`);
	images.natives.begin(image, 1);
	await stage.pass(dice.between(2000, 5000));
	images.natives.install();
	await restart();
	// To the command, the trial begins when the program has made its `Cluster`.
	await stage.boards.until(() => !world.health.unstarted.has(id));
	const trialMs = world.nowMs;
	await stage.pass(3000);
	// The command's look at the jobs lets them start.
	board.inside((runtime) => runtime.jobReport());
	await stage.pass(dice.below(9000));
	if (dice.chance(400)) await dice.pick(reset, leak)(operator, dice, board);
	const end = dice.pick("keeps it", "keeps it", "keeps it", "refuses it", "loses its power");
	world.note(`board ${id} has tried its image, and ${end}`);
	if (end === "keeps it") return images.natives.confirm();
	if (end === "refuses it") await restart();
	else board.powerOn();
	if ((mixer.latchedMs.get(id) ?? 0) > trialMs) mixer.latchedMs.delete(id);
	return stage.pass(SECOND);
};

function awaitStart({ stage, world }: Operator): Promise<unknown> {
	const { mixer } = world;
	mixer.awaitedMs = world.nowMs;
	return stage.pass(2 * RETURN_MS, () => world.nowMs > mixer.awaitedMs + 2 * SECOND);
}

/** Shows at the pins what each board believes: one that is fit must be able to start, and then none may. */
async function tryEachBoard(operator: Operator, dice: Dice, boards: readonly Board[]): Promise<void> {
	const { stage, world } = operator;
	const { mixer } = world;
	for (const board of boards) setHot(operator, board, false);
	for (const _ of boards) {
		await awaitStart(operator);
		await pulse(operator, "leak", ...stage.boards.high(PINS.mixer));
	}
	await pulse(operator, "leak", ...boards.filter(({ id }) => mixer.isFit(id)));
	if (dice.chance(500)) await FAULTS.blackout(stage, dice, world);
	await stage.pass(BACKOFF_MS);
	const [first, ...others] = dice.shuffle([...boards]);
	await reset(operator, dice, first);
	if (dice.chance(700)) await strike(stage, first, powerCut(first), 500);
	await awaitStart(operator);
	await pulse(operator, "reset", ...others);
	await stage.pass(10 * SECOND);
}

export async function lockouts(operator: Operator, dice: Dice): Promise<void> {
	const { stage, world } = operator;
	const boards = await victims(stage, dice, world);
	const [first, second] = boards;
	await leak(operator, dice, first);
	for (const event of dice.shuffle([leak, reset, heat, outage, outage, update, update, update])) {
		world.isUpdating = event === update;
		await event(operator, dice, dice.pick(first, first, second));
		world.isUpdating = false;
		// The power may fail right after a latch or a reset.
		await stage.pass(dice.pick(0, dice.below(8000)));
	}
	// A drained board remains the last standby.
	const drained = dice.maybe(300, dice.pick(...boards));
	if (drained) await victims(stage, dice, world).then(() => operator.balsa(["drain", drained.id]));
	await tryEachBoard(operator, dice, boards);
	if (drained) await operator.balsa(["drain", drained.id, "--end"]);
}

/** Lets the operator carry out a procedure while each board has latched a leak. The owner then resets one of them first. */
export async function whileLockedOut(operator: Operator, name: string, procedure: () => Promise<void>): Promise<void> {
	const { stage, world } = operator;
	const { mixer } = world;
	const dice = new Dice(world.plan.seed, `lockout in ${name}`);
	world.undo();
	stage.repair();
	const boards = await victims(stage, dice, world);
	await pulse(operator, "leak", ...boards);
	await stage.pass(5000);
	mixer.procedure = name;
	await procedure();
	if (dice.chance(300)) await FAULTS.blackout(stage, dice, world);
	await stage.pass(BACKOFF_MS);
	mixer.procedure = undefined;
	await reset(operator, dice, boards[0]);
	await awaitStart(operator);
	await pulse(operator, "reset", ...boards.slice(1));
}

const LATCH_HOLDS: SitePromise = {
	sentence:
		"A machine is off a second after its program has latched a fault, and never starts before the reset. That holds beside a passing fault, and through power cuts, updates and rollbacks. Only a latch that began under a refused image ends with that image.",
	isInstant: true,
	check({ mixer, nowMs }, { all }, judge) {
		for (const [id, latchedMs] of mixer.latchedMs)
			if (nowMs > latchedMs + SECOND && all[id - 1].pin(PINS.mixer) === 1)
				judge.fail(`board ${id} runs the mixer, although its seal leaks`);
	},
};

const RESET_RELEASES: SitePromise = {
	sentence:
		"While a majority works, a board whose faults have passed or were reset can run its machine within two minutes and a takeover, also in a full store. No restart and no rollback brings a fault back.",
	check(world, boards, judge) {
		const { health, mixer, nowMs, plan } = world;
		if (!plan.mixer || !health.isCalm || boards.high(PINS.mixer).length > 0) return;
		for (const { id } of health.working.filter((board) => mixer.isFit(board.id))) {
			judge.allow(RETURN_MS + takeoverMsOf(world), `no mixer runs beside the fit board ${id}`);
			mixer.awaitedMs = nowMs;
		}
	},
};

export const LOCKOUT_STAYS: SitePromise = {
	sentence: "A machine that is locked out on every board does not start through an operator's procedure.",
	isInstant: true,
	check({ mixer: { procedure } }, boards, judge) {
		for (const { id } of procedure ? boards.high(PINS.mixer) : [])
			judge.fail(`the ${procedure} has started the mixer at board ${id}`);
	},
};

export const LOCKOUT_PROMISES = [LATCH_HOLDS, RESET_RELEASES];
