/** Runs one site on the boards of `balsa/testing`, and checks its promises at every step. */
import { SITE_LEVEL } from "../../core/level";
import { PROFILE_A } from "../../core/limits";
import { initialConfiguration, parseIdentity } from "../../firmware/board/identity";
import { parseKey } from "../../firmware/board/key";
import { Settings } from "../../firmware/board/settings";
import type { Board } from "../../host/testing/board";
import { Boards, type BoardsOptions, type Programs, programsOf } from "../../host/testing/boards";
import { seconds } from "../../host/testing/faults/duration";
import { messageOf, Stage } from "../../host/testing/faults/stage";
import { type Age, formatOld } from "../old-flash";
import { checkOut } from "../release/builds";
import { FAULTS } from "./faults";
import { Broken, Judge } from "./judge";
import { newRouter } from "./new-router";
import { Operator } from "./operator";
import { Dice, type FaultName, type Plan, type ProcedureName } from "./plan";
import { adoption, operate } from "./procedures";
import { type Kit, main } from "./program";
import { NO_PUMP, PROMISES } from "./promises";
import { countKeys, fillStore } from "./store";
import { World } from "./world";

const TIMELINE_LINES = 40;
/** Longer than any promise allows. */
const SETTLING_MS_MAX = 1_800_000;

export interface RunOptions {
	readonly log?: ((line: string) => void) | undefined;
	/** The root of other sources for the new boards. */
	readonly sources?: string;
	/** The number of a promise that is not checked. */
	readonly unchecked?: number;
}

export interface Outcome {
	/** The promise is 0 if the program or the simulator has failed. */
	readonly failure?: { readonly promise: number; readonly report: string };
	readonly procedures: readonly string[];
	readonly figures: Readonly<
		Record<"simulatedMs" | "longestGapMs" | "slowestWriteMs" | "writes" | "knownAges" | "starts" | "amperes", number>
	>;
}

let programs: Promise<Programs> | undefined;

/** Gives a board the journal of an old cluster with the values of its build. */
function makeOld({ chip }: Board, age: Age): void {
	const { cluster, clusterLevel, key, members, node, ssid } = chip.config;
	const identity = { ...parseIdentity(cluster, node, members, chip.mac), incarnation: 1 };
	const configuration = initialConfiguration(identity, PROFILE_A.members, clusterLevel);
	formatOld(chip.flash.bytes, PROFILE_A, identity, configuration, key ? [parseKey(key)] : [], age);
	chip.nvs.set("ssid", ssid);
	new Settings({ read: (name) => chip.nvs.get(name) ?? "", write: (name, text) => chip.nvs.set(name, text) }).bind(
		identity,
		chip.mac,
	);
}

function optionsOf(world: World, judges: readonly Judge[], { log, sources }: RunOptions): BoardsOptions {
	const { age, boards, level, old, seed, spareChannel } = world.plan;
	const check = (all: Boards, isInstant: boolean) => {
		for (const judge of judges)
			if (Boolean(judge.promise.isInstant) === isInstant) judge.promise.check(world, all, judge);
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
			board.sources = old?.ids.includes(board.id) ? checkOut(old.commit) : sources;
			board.chip.config["clusterLevel"] = String(level);
			if (age) makeOld(board, age);
		},
		model(all) {
			world.step(all);
			check(all, false);
			world.phone.content.clear();
		},
		rule(all) {
			world.follow(all);
			check(all, true);
		},
	};
}

/** Lets the world's events and the posts appear in the timeline. */
function connect(world: World, stage: Stage): void {
	world.onEvent = (text) => stage.record(text);
	stage.boards.hooks.onWarning = () => {};
	for (const { chip, id } of stage.boards.all)
		chip.server.answer = (post, url) => {
			const outcome = world.takePost(post, url);
			stage.record(`  board ${id} posts "${post.message}"${outcome === 200 ? "" : ", and gets no good answer"}`);
			return outcome;
		};
}

async function install(operator: Operator): Promise<void> {
	const { stage, world } = operator;
	const { boards } = stage;
	const { health, plan } = world;
	if (plan.hasOperator && !plan.age) await adoption(operator);
	await boards.until(() => health.isWhole && boards.all.every(({ cluster }) => cluster.isReady));
	await operator.shareLink();
	if (plan.hasOperator && plan.hasAlerts) await operator.setUrl();
	boards.hooks.onWrite = () => world.noteWork();
	if (plan.freeKeys !== undefined) await fillStore(boards, plan.freeKeys);
	boards.hooks.onWrite = () => {};
}

async function play(operator: Operator, judges: readonly Judge[]): Promise<void> {
	const { stage, world } = operator;
	const { health, plan } = world;
	await install(operator);
	world.isLively = true;
	await stage.pass(world.dice.below(8000));
	if (plan.hasNewRouter && plan.hasKey && plan.level >= SITE_LEVEL) await newRouter(stage, plan);
	for (const [at, name] of plan.faults.entries())
		if (name in FAULTS) await FAULTS[name as FaultName](stage, new Dice(plan.seed, `fault ${at}`), world);
		else await operate(operator, name as ProcedureName);
	if (!plan.faults.some((name) => name === "death" || name === "removal")) stage.repair();
	await stage.pass(10_000);
	world.isLively = false;
	await stage.pass(plan.hasAlerts || plan.hasContact ? 50_000 : 15_000);
	const settle = async (isReady: () => boolean) => {
		const isSettled = () => isReady() && judges.every(({ pendingMs }) => world.nowMs > pendingMs + 3000);
		await stage.pass(SETTLING_MS_MAX, isSettled);
		if (!isSettled()) throw new Error("the site does not come to rest");
	};
	await settle(() => health.hasMajority);
	world.undo();
	await stage.pass(200);
	await settle(() => health.isCalm);
	world.keys = await countKeys(stage.boards, health.working[0]);
	await stage.pass(200);
}

export async function runSite(plan: Plan, given: RunOptions = {}): Promise<Outcome> {
	const world = new World(plan);
	const judges = PROMISES.flatMap((promise, at) =>
		at + 1 === given.unchecked ? [] : new Judge(at + 1, promise, world),
	);
	const options = optionsOf(world, judges, given);
	const stage = new Stage(new Boards(options, await (programs ??= programsOf(options)), () => {}), options);
	connect(world, stage);
	const operator = new Operator(stage, world, given.sources);
	const failure = await play(operator, judges).catch((error) => ({
		promise: error instanceof Broken ? error.promise : 0,
		report: [
			`seed ${plan.seed}: ${error instanceof Broken ? error.message : `at ${seconds(world.nowMs)}: ${messageOf(error)}`}`,
			`The site: ${JSON.stringify(plan)}`,
			...stage.timeline.lines.slice(-TIMELINE_LINES),
		].join("\n"),
	}));
	operator.close();
	const { knownAges, slowestWriteMs, writes } = world.readings;
	const longestGapMs = Math.max(...judges.map(({ longestMs }) => longestMs.get(NO_PUMP) ?? 0));
	const figures = {
		simulatedMs: world.nowMs,
		longestGapMs,
		slowestWriteMs,
		writes,
		knownAges,
		starts: world.starts,
		amperes: world.peakAmperes,
	};
	return { ...(failure && { failure }), figures, procedures: world.procedures };
}
