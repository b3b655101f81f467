/** Runs one site on the boards of `balsa/testing`, and checks its promises at every step. */

import { HIGHEST_LEVEL } from "../../core/level.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { RESET_POWER_ON } from "../../core/text/resets.ts";
import { initialConfiguration, parseIdentity } from "../../firmware/board/identity.ts";
import { parseKey } from "../../firmware/board/key.ts";
import { Settings } from "../../firmware/board/settings.ts";
import type { Board } from "../../host/testing/board.ts";
import { Boards, type BoardsOptions, type Programs, programsOf } from "../../host/testing/boards.ts";
import { seconds } from "../../host/testing/faults/duration.ts";
import { messageOf, Stage } from "../../host/testing/faults/stage.ts";
import { formattedImage } from "../../platform/node/member/image.ts";
import { type Age, formatOld } from "../old-flash.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { Dice } from "./dice.ts";
import { FAULTS, type SiteFault } from "./faults.ts";
import { Images } from "./images.ts";
import { Broken, Judge } from "./judge.ts";
import { lockouts, whileLockedOut } from "./lockouts.ts";
import { MISTAKES, setMode } from "./mistakes.ts";
import { newRouter } from "./new-router.ts";
import { liveThrough } from "./night.ts";
import { Operator } from "./operator.ts";
import { BUSY_PATIENCE_MS, PATIENCE_MS } from "./owner.ts";
import type { Message } from "./phone.ts";
import type { Plan, ProcedureName } from "./plan.ts";
import { adoption, operate } from "./procedures.ts";
import { type Kit, main } from "./program.ts";
import { PROMISES } from "./promises.ts";
import { countKeys, fillStore } from "./store.ts";
import { World } from "./world.ts";

const TIMELINE_LINES = 40;
/** Longer than any promise allows. */
const SETTLING_MS_MAX = 3 * BUSY_PATIENCE_MS;

const STEPS: Readonly<Record<string, SiteFault>> = { ...FAULTS, ...MISTAKES };

export interface RunOptions {
	readonly log?: ((line: string) => void) | undefined;
	/** The root of other sources for the new boards. */
	readonly sources?: string | undefined;
	/** The number of a promise whose breach ends the run. */
	readonly endsAt?: number;
	/** It takes the place of all that follows the installation. */
	readonly script?: (operator: Operator) => Promise<void>;
	/** If true, no promise is checked, and the run ends at a fixed time after its night. */
	readonly onlyMeasures?: boolean;
}

export interface Outcome {
	/** The numbers of the broken promises, with 0 if the program or the simulator has failed. */
	readonly failure?: { readonly promises: readonly number[]; readonly report: string };
	readonly procedures: readonly string[];
	readonly messages: readonly Message[];
	readonly figures: Readonly<ReturnType<typeof figuresOf>>;
}

let programs: Promise<Programs> | undefined;

/** Gives a board the journal of a cluster with the values of its build. @param age of a cluster with a long past */
export function format({ chip }: Board, level: number, age?: Age): void {
	const { cluster, key, members, node, ssid } = chip.config;
	const identity = { ...parseIdentity(cluster, node, members, chip.mac), incarnation: 1 };
	const configuration = initialConfiguration(identity, PROFILE_A.members);
	configuration.level = level;
	const [{ bytes }, secrets] = [chip.flash, key ? [parseKey(key)] : []];
	if (age) formatOld(bytes, PROFILE_A, identity, configuration, secrets, age);
	else bytes.set(formattedImage(identity, configuration, PROFILE_A, bytes.length, 0, secrets));
	chip.nvs.set("ssid", ssid);
	new Settings({ read: (name) => chip.nvs.get(name) ?? "", write: (name, text) => chip.nvs.set(name, text) }).bind(
		identity,
		chip.mac,
	);
}

/** A broken promise is not checked again, but the run goes on, so that one failure hides no other. */
function optionsOf(
	world: World,
	judges: readonly Judge[],
	onBroken: (error: Broken) => void,
	{ endsAt, log, sources }: RunOptions,
): BoardsOptions {
	const { age, boards, old, seed, spareChannel } = world.plan;
	const [instant, stepped] = [true, undefined].map(
		(is) => new Set(judges.filter(({ promise }) => promise.isInstant === is)),
	);
	const check = (all: Boards, unbroken: Set<Judge>) => {
		for (const judge of unbroken)
			try {
				if (world.nowMs % (judge.promise.everyMs ?? 1) === 0) judge.promise.check(world, all, judge);
			} catch (error) {
				if (!(error instanceof Broken) || error.promise === endsAt) throw error;
				unbroken.delete(judge);
				onBroken(error);
			}
	};
	return {
		program: new URL("./site.program.js", import.meta.url),
		boards,
		seed,
		key: world.plan.hasKey,
		...(spareChannel && { spareChannel }),
		...(log && { log }),
		modules: {
			site:
				({ id }) =>
				(kit: Kit) =>
					main(kit, world, id),
		},
		expectedErrors: /on purpose/,
		wire(board: Board) {
			board.sources = old?.includes(board.id) ? world.oldSources : sources;
			if (world.plan.mixer) world.images.set(board, new Images(board, sources));
			if (age || old || sources) format(board, old || sources ? LAST_RELEASE.level : HIGHEST_LEVEL, age);
		},
		model(all) {
			world.step(all);
			check(all, stepped);
			world.posted.length = 0;
		},
		rule(all) {
			world.follow(all);
			check(all, instant);
		},
	};
}

/** Tells the world of each boot and each post, and lets its events appear in the timeline. */
function connect(world: World, stage: Stage): void {
	world.onEvent = (text) => stage.record(text);
	stage.boards.hooks.onWarning = () => {};
	for (const board of stage.boards.all) {
		const { chip, id } = board;
		const boot = chip.boot.bind(chip);
		chip.boot = (reason = RESET_POWER_ON) => {
			world.health.noteBoot(id, reason);
			boot(reason);
		};
		chip.server.answer = (post, url) => {
			const outcome = world.takePost(post, url, board);
			stage.record(`  board ${id} posts "${post.message}"${outcome === 200 ? "" : ", and gets no good answer"}`);
			return outcome;
		};
	}
}

async function install(operator: Operator): Promise<void> {
	const { stage, world } = operator;
	const { boards } = stage;
	const { health, plan } = world;
	if (plan.mesh) boards.network.addAccessPoint(boards.all[plan.mesh.board - 1].chip.mac, plan.mesh.channel);
	// An old site was set up long ago, and a mixed one before its update began.
	if (plan.hasOperator && !plan.age && !plan.old) await adoption(operator);
	await boards.until(() => health.isWhole && boards.all.every(({ cluster }) => cluster.isReady));
	await operator.shareLink();
	if (plan.hasOperator && plan.hasAlerts) await operator.setUrl();
	if (plan.boiler) await setMode(stage, world, "on");
	boards.hooks.onWrite = () => world.noteWork();
	if (plan.freeKeys !== undefined) await fillStore(boards, plan.freeKeys);
	boards.hooks.onWrite = () => {};
}

async function play(operator: Operator, judges: readonly Judge[]): Promise<void> {
	const { stage, world } = operator;
	const { health, plan } = world;
	world.isLively = true;
	await stage.pass(world.dice.below(8000));
	if (plan.hasNewRouter && plan.hasKey) await newRouter(stage, plan);
	for (const [at, name] of plan.faults.entries())
		if (name in STEPS) await STEPS[name](stage, new Dice(plan.seed, `fault ${at}`), world);
		else if (name === "lockouts") await lockouts(operator, new Dice(plan.seed, "lockouts"));
		else if (plan.mixer && name !== "removal")
			await whileLockedOut(operator, name, () => operate(operator, name as ProcedureName));
		else await operate(operator, name as ProcedureName);
	if (plan.night) await liveThrough(plan.night, stage, world);
	if (!plan.faults.some((name) => name === "death" || name === "removal")) stage.repair();
	await stage.pass(10_000);
	world.isLively = false;
	if (judges.length === 0) return stage.pass(2 * PATIENCE_MS);
	await stage.pass(plan.hasAlerts || plan.hasContact ? 50_000 : 15_000);
	const settle = async (isReady: () => boolean) => {
		const isSettled = () => isReady() && judges.every(({ pendingMs }) => world.nowMs > pendingMs + 3000);
		await stage.pass(SETTLING_MS_MAX, isSettled);
		if (!isSettled()) throw new Error("the site does not come to rest");
	};
	await settle(() => health.hasMajority);
	world.undo();
	if (plan.night) world.note("the morning ends the cause of each alarm");
	for (const sensor of plan.night ? world.sensors : []) sensor.isBad = false;
	await stage.pass(plan.night ? 3000 : 200);
	await settle(() => health.isCalm);
	world.keys = await countKeys(stage.boards, health.working[0]);
	await stage.pass(200);
}

function figuresOf(world: World, { all }: Boards) {
	const { knownAges, writes } = world.readings;
	return {
		...{ knownAges, writes, ...world.done },
		simulatedMs: world.nowMs,
		duskMs: world.duskMs,
		nightMs: world.plan.night ? world.nowMs : 0,
		starts: world.starts,
		amperes: world.peakAmperes,
		boots: all.reduce((sum, { boots }) => sum + boots, 0),
		flashWrites: all.reduce((sum, { chip }) => sum + chip.flash.programs, 0),
	};
}

export async function runSite(plan: Plan, given: RunOptions = {}): Promise<Outcome> {
	const world = new World(plan);
	const judges = given.onlyMeasures ? [] : PROMISES.map((promise, at) => new Judge(at + 1, promise, world));
	const [promises, lines]: [number[], string[]] = [[], []];
	const fail = (error: unknown) => {
		const isBroken = error instanceof Broken;
		lines.push(`seed ${plan.seed}: ${isBroken ? error.message : `at ${seconds(world.nowMs)}: ${messageOf(error)}`}`);
		if (promises.push(isBroken ? error.promise : 0) === 1)
			lines.push(`The site: ${JSON.stringify(plan)}`, ...stage.timeline.lines.slice(-TIMELINE_LINES));
	};
	const options = optionsOf(world, judges, fail, given);
	const stage: Stage = new Stage(new Boards(options, await (programs ??= programsOf(options)), () => {}), options);
	connect(world, stage);
	const operator = new Operator(stage, world, given.sources);
	await install(operator)
		.then(() => (given.script ?? play)(operator, judges))
		.catch(fail);
	operator.close();
	return {
		...(promises.length > 0 && { failure: { promises, report: lines.join("\n") } }),
		figures: figuresOf(world, stage.boards),
		messages: world.phone.messages,
		procedures: world.procedures,
	};
}
