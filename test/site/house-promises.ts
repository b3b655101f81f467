/** What a site promises about the readings and the settings of its house (house.ts). */
import { isDeepStrictEqual } from "node:util";
import type { Judge, SitePromise } from "./judge.ts";
import { STEP_MS, type World } from "./world.ts";

const SECOND = 1000;
/** The program looks four times a second, and the world's time is up to a step old. */
const LAG_MS = 250 + STEP_MS;
/** By then the boards have a leader, and each has its copy. */
const MEETING_MS = 15 * SECOND;

/** @returns the rooms whose program has looked in this step */
function roomsOf({ house, nowMs }: World) {
	return [...(house?.rooms ?? [])].filter(([, { tickMs }]) => tickMs >= nowMs - STEP_MS);
}

/** Call it in each step. @returns for how long this boot of a board has worked in a majority, on a sound network */
function soundMsOf({ health, house, isOperated, isUpdating, nowMs }: World, id: number, judge: Judge): number {
	const board = health.served.find((one) => one.id === id);
	const isRunning = board?.hasStarted && (house?.rooms.get(id)?.tickMs ?? 0) >= nowMs - SECOND;
	const isSound = health.isCalm && health.works(id) && health.sick.size === 0 && !isOperated && !isUpdating;
	return isRunning && isSound ? judge.lasted(`${id} ${board.boots} is sound`) : 0;
}

const NEVER_OLD: SitePromise = {
	sentence:
		"No board gets a reading that was set maxAgeMs ago or earlier, and each has its own latest one. This has no condition.",
	check(world, _, judge) {
		const { house, nowMs } = world;
		if (!house) return;
		const { maxAgeMs } = house.plan;
		// The run goes on until the last reading is old.
		if (nowMs < house.quietMs + maxAgeMs) judge.pendingMs = nowMs;
		for (const [id, { fresh, ownId, sets, tickMs }] of roomsOf(world)) {
			for (const { id: from, value } of fresh)
				if (tickMs - value >= maxAgeMs + STEP_MS)
					judge.fail(`board ${id} takes a reading of board ${from} for fresh after ${tickMs - value} ms`);
			const [own, last] = [fresh.find((one) => one.id === ownId)?.value, sets[sets.length - 1]];
			if (own !== last.value && !(own === undefined && tickMs > last.atMs + 0.97 * maxAgeMs))
				judge.fail(`board ${id} has ${own} as its own reading, and not ${last.value}`);
		}
	},
};

const READINGS_ARRIVE: SitePromise = {
	sentence:
		"While a majority works on a sound network and the store has room, each board has the others' readings at most a third of maxAgeMs late, and for four fifths of that age.",
	check(world, _, judge) {
		const { house, plan } = world;
		if (!house || plan.freeKeys !== undefined) return;
		const { maxAgeMs } = house.plan;
		const soundMs = new Map([...house.rooms.keys()].map((id) => [id, soundMsOf(world, id, judge)]));
		for (const [id, { fresh, tickMs }] of roomsOf(world))
			for (const [from, { sets }] of house.rooms) {
				const sinceMs = tickMs - Math.min(soundMs.get(id) ?? 0, soundMs.get(from) ?? 0) + MEETING_MS;
				const due = sets.findLastIndex(({ atMs }) => atMs <= tickMs - maxAgeMs / 3 - LAG_MS);
				if (due < 0 || sets[due].atMs < sinceMs) continue;
				const shown = fresh.find((one) => one.id === from)?.value;
				const mayBeOld = shown === undefined && tickMs > sets[due].atMs + 0.8 * maxAgeMs;
				if (!mayBeOld && sets.findLastIndex(({ value }) => value === shown) < due)
					judge.fail(`board ${id} has ${shown} from board ${from}, which has set ${sets[due].value}`);
			}
	},
};

/** By board: the times up to which its program, and its flash, must know the settings. */
const knowledge = new WeakMap<object, { boots: number; knownMs: number; savedMs: number }>();

const TRUE_SETTINGS: SitePromise = {
	sentence:
		"A program gets the settings that the owner has entered together, each in its type, or undefined for a text that does not fit. After 15 s in a majority on a sound network, it never again gets earlier ones. A minute later, that also holds after a boot without a majority.",
	check(world, { all }, judge) {
		const { house, isOperated, nowMs } = world;
		if (!house) return;
		for (const board of all) {
			const { boots, id } = board;
			const known = knowledge.getOrInsert(board, { boots, knownMs: -1, savedMs: -1 });
			// An operator may give a board another flash.
			if (isOperated) known.knownMs = known.savedMs = -1;
			if (boots !== known.boots) Object.assign(known, { boots, knownMs: known.savedMs });
			const soundMs = soundMsOf(world, id, judge);
			if (soundMs > MEETING_MS) known.knownMs = nowMs - MEETING_MS;
			if (soundMs > MEETING_MS + 60 * SECOND) known.savedMs = known.knownMs - 60 * SECOND;
			const room = house.rooms.get(id);
			if (!room || room.tickMs < nowMs - STEP_MS) continue;
			const first = house.wishes.findLastIndex(({ confirmedMs }) => confirmedMs <= known.knownMs);
			const meanings = house.wishes
				.slice(Math.max(first, 0))
				.map(({ choices }) => choices.map(([, meaning]) => meaning));
			if (!meanings.some((one) => isDeepStrictEqual(one, room.settings)))
				judge.fail(
					`board ${id} has the settings ${JSON.stringify(room.settings)}, and not ${JSON.stringify(meanings)}`,
				);
		}
	},
};

export const HOUSE_PROMISES = [NEVER_OLD, READINGS_ARRIVE, TRUE_SETTINGS];
