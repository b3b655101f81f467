/**
 * Gives each entity its limits and choices, and deletes its key. Only crashes and hangs count, because a goal such as
 * "one board pumps" is not meant for a pump that the owner has switched off.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Entity } from "../../../../application/page/entity.ts";
import { shortened } from "../../observed.ts";
import { DAY_MS } from "../duration.ts";
import { type Outcome, run } from "../run.ts";
import { pending } from "../slow.ts";
import { messageOf, type Stage } from "../stage.ts";
import { PATIENCE } from "../tour.ts";
import { hasten, ROUND_MS, reasonOf, type Trials, unjudged, watch } from "./trial.ts";
import { entitiesIn, type Setting, settingsOf } from "./values.ts";

const DWELL_MS_MIN = 60_000;
/** One timer may set the next. */
const TIMER_ROUNDS = 3;

/** Gives the slow timers their turn. */
type Pace = (stage: Stage) => Promise<void>;

const early: Pace = (stage) => {
	hasten(stage);
	return watch(stage, stage.boards.usage.timers.size > 0 ? 2000 : 0);
};
const onTime: Pace = (stage) =>
	watch(stage, 2000 + Math.max(0, ...pending(stage, PATIENCE * DAY_MS).map(({ inMs }) => inMs)));

/** @returns those of the project's file, and those that the program has given to `servePage` */
function entitiesOf({ note, programs }: Trials, { boards }: Stage): Entity[] {
	const path = join(dirname(programs[0].path), "entities.json");
	const all = new Map(boards.usage.entities);
	try {
		for (const one of existsSync(path) ? entitiesIn(path) : []) if (!all.has(one.key)) all.set(one.key, one);
	} catch (error) {
		note(`entities.json is not tested: ${messageOf(error)} (docs/page.md)`);
	}
	return [...all.values()];
}

/** @returns the values that the keys had before */
async function store({ note }: Trials, stage: Stage, setting: Setting): Promise<Setting> {
	const before = new Map<string, string | undefined>();
	async function write(key: string, value: string | undefined): Promise<void> {
		const { cluster } = stage.boards.all.find(({ isCutOff }) => !isCutOff) ?? stage.boards.all[0];
		before.set(key, cluster.get(key));
		await (value === undefined ? cluster.delete(key) : cluster.put(key, value));
	}
	for (const [key, value] of setting) {
		let hasEnded = false;
		stage.record(`the key ${key} is ${value === undefined ? "deleted" : `set to ${shortened(value)}`}`);
		void write(key, value)
			.catch((error) => note(`a value of the entity ${key} is not tested: ${messageOf(error)}`))
			.then(() => (hasEnded = true));
		await watch(stage, ROUND_MS, () => hasEnded);
	}
	return before;
}

/** A program may read a setting when it changes, in a timer, or only when the board or a job starts. */
async function liveWith(stage: Stage, dwellMs: number, pace: Pace): Promise<void> {
	await watch(stage, ROUND_MS);
	for (let round = 0; round < TIMER_ROUNDS; round++) await pace(stage);
	stage.record("all boards restart");
	for (const board of stage.boards.network.boards) board.powerOn();
	await watch(stage, 2 * ROUND_MS + dwellMs);
	for (let round = 0; round < TIMER_ROUNDS; round++) await pace(stage);
}

/** @returns the run if it fails the test */
export async function trySettings(trials: Trials, { options, stage: first }: Outcome): Promise<Outcome | undefined> {
	const all = settingsOf(entitiesOf(trials, first));
	if (all.length === 0) return undefined;
	trials.tried.settings = all.length;
	// A program may also count the time in a quick timer, or wait for its machine.
	const slowestMs = Math.max(DWELL_MS_MIN, first.states.latestMs, ...first.gapsMs.values());
	const dwellMs = Math.min(PATIENCE * slowestMs, first.hourMs / all.length);
	let last = all[0];
	async function attempt(settings: readonly Setting[], pace: Pace): Promise<Outcome> {
		async function play(stage: Stage): Promise<void> {
			await stage.recover();
			for (last of settings) {
				const before = await store(trials, stage, last);
				await liveWith(stage, dwellMs, pace);
				await store(trials, stage, before);
			}
		}
		return trials.keep(await run(unjudged(options), trials.programs, () => [], { play }), () => ({ play }));
	}
	const hastened = await attempt(all, early);
	if (!hastened.failure) return undefined;
	// A timeout that fires early may throw in a correct program, so only a run in true time counts.
	const alone = await attempt([last], onTime);
	const outcome = alone.failure ? alone : await attempt(all, async () => {});
	if (outcome.failure) return outcome;
	trials.note(`the entities are not tested with slow timers, because firing them early fails: ${reasonOf(hastened)}`);
	return undefined;
}
