/** Lets the boards run without faults, and measures what a program uses up over time: flash, room in the store, memory. */
import { ERASES_MAX, windowErases } from "../../../core/journal/wear.ts";
import { capacityBytes } from "../../../core/store/capacity.ts";
import type { Store } from "../../../core/store/store.ts";
import type { Boards } from "../boards.ts";
import { mayBoundMemory, mayBoundStore } from "../usage/bounds.ts";
import { DAY_MS, duration, HOUR_MS, YEAR_MS } from "./duration.ts";
import type { Stage } from "./stage.ts";

/** A program without timers shows within this time whether it writes by itself. */
const SHORT_MS = 60_000;
const SAMPLES_PER_HOUR = 12;
/** A buffer that is still filling up looks like a leak, so growth counts only after so many hours. */
const GROWING_HOURS = 3;
export const YEARS_MAX = 100;
const YEARS_MIN = 5;
/** So many keys of one form, none of which was written twice, are taken for one key per event. */
const NEW_KEYS = 20;
/** A counter may gain so many digits in a run. */
const DIGITS_MAX = 4;

export interface Costs {
	/** The keys and their bytes that the store holds after the first run, and how much both grow in an hour without faults. */
	readonly store: {
		readonly keys: number;
		readonly bytes: number;
		readonly keysPerHour: number;
		readonly bytesPerHour: number;
	};
	/**
	 * The years until a member's flash is worn out, at the rate of writes in an hour without faults. It is at most 100, and
	 * `NaN` if that hour has not run, as with `extraMs: 0`.
	 */
	readonly flashYears: number;
}

/** Something that may grow until it has no room. */
interface Gauge {
	readonly what: string;
	readonly unit: string;
	readonly amount: number;
	readonly room: number;
	readonly mayTrim: boolean;
}

interface Reading {
	readonly atMs: number;
	/** Of the most worn sector, once the wear has spread. */
	readonly erases: number;
	readonly gauges: ReadonlyMap<string, Gauge>;
}

function read({ all, network, nowMs }: Boards): Reading {
	const gauges = new Map<string, Gauge>();
	for (const { id, monitor, program } of network.boards) {
		if (monitor === null) continue;
		const common = { unit: "bytes", room: monitor.setting.freeBytes, mayTrim: mayBoundMemory(program) };
		for (const [what, amount] of monitor.sizes()) gauges.set(`${id} ${what}`, { ...common, what, amount });
	}
	const member = all.map((board) => board.member).find(Boolean);
	if (!member) return { atMs: nowMs, erases: Number.NaN, gauges };
	// A program may have a state machine of its own.
	const { keys, limits } = member.machine as Partial<Store>;
	if (keys && limits) {
		const common = { what: "the store", mayTrim: network.boards.some(({ program }) => mayBoundStore(program)) };
		gauges.set("keys", { ...common, unit: "keys", amount: keys.count, room: limits.keys });
		gauges.set("bytes", { ...common, unit: "bytes", amount: keys.used, room: capacityBytes(limits) });
	}
	const { log, snapshots } = member.journal;
	const ofLog = windowErases(snapshots.layout, log.ring.headSequence / log.ring.sectors, snapshots.nextSequence);
	return { atMs: nowMs, erases: Math.max(ofLog, member.treeWear?.treeErases ?? 0), gauges };
}

function amountIn({ gauges }: Reading, name: string): number {
	return gauges.get(name)?.amount ?? 0;
}

function perHour(readings: readonly Reading[], amountOf: (reading: Reading) => number): number {
	const [first, last] = [readings[0], readings[readings.length - 1]];
	return ((amountOf(last) - amountOf(first)) * HOUR_MS) / (last.atMs - first.atMs) || 0;
}

/** @returns a warning for each gauge that has never fallen, still grows as fast as before, and will run out of room */
function leaksIn(hours: readonly Reading[][]): string[] {
	const readings = hours.flat();
	return [...readings[readings.length - 1].gauges].flatMap(([name, { amount, mayTrim, room, unit, what }]) => {
		const rates = hours.map((hour) => perHour(hour, (reading) => amountIn(reading, name)));
		const rate = rates[rates.length - 1];
		const hasFallen = readings.slice(1).some((reading, at) => amountIn(reading, name) < amountIn(readings[at], name));
		const isSteady = Math.min(...rates) > 0 && (rates.length === 1 || rate >= 0.9 * Math.min(...rates.slice(0, -1)));
		const leftMs = (Math.max(0, room - amount) / rate) * HOUR_MS;
		if (hasFallen || !isSteady || leftMs > (mayTrim ? DAY_MS : YEAR_MS / 4)) return [];
		const end = `runs out of room within ${duration((room / rate) * HOUR_MS)}`;
		return [`${what} grows by ${Math.round(rate)} ${unit} an hour, so a board ${end}. Give it a bound`];
	});
}

/** @returns the least and the most of a gauge in each of so many equal parts of the readings */
function rangesOf(readings: readonly Reading[], name: string, parts: number): { least: number; most: number }[] {
	const size = (readings.length - 1) / parts;
	return Array.from({ length: parts }, (_, at) => {
		const part = readings.slice(Math.round(at * size), Math.round((at + 1) * size) + 1);
		const amounts = part.map((reading) => amountIn(reading, name));
		return { least: Math.min(...amounts), most: Math.max(...amounts) };
	});
}

/** Keys that are written for the first time, and keys that come and go, do not make a gauge rise in each third. */
function keepsRising(readings: readonly Reading[], name: string): boolean {
	const thirds = rangesOf(readings, name, 3);
	return thirds.slice(1).every(({ least, most }, at) => least > thirds[at].least && most > thirds[at].most);
}

/** Whether the store has reached a new number of keys lately, so that only another hour can tell if it goes on. */
function hasNewKeys(readings: readonly Reading[]): boolean {
	const [earlier, later] = rangesOf(readings, "keys", 2);
	return later.most > earlier.most;
}

function storeIn(readings: readonly Reading[]): Costs["store"] {
	const [keys, bytes] = ["keys", "bytes"].map((name) => amountIn(readings[readings.length - 1], name));
	const [keysPerHour, bytesPerHour] = ["keys", "bytes"].map((name) => perHour(readings, (one) => amountIn(one, name)));
	if (keepsRising(readings, "keys")) return { keys, bytes, keysPerHour, bytesPerHour };
	const isLonger = keepsRising(readings, "bytes") && bytes - amountIn(readings[0], "bytes") > DIGITS_MAX * keys;
	return { keys, bytes, keysPerHour: 0, bytesPerHour: isLonger ? bytesPerHour : 0 };
}

async function passHour(stage: Stage, isOver: () => boolean): Promise<Reading[]> {
	const { boards, hourMs } = stage;
	const left = stage.budget(hourMs);
	const { writes } = boards.usage;
	const readings = [read(boards)];
	const isQuiet = () =>
		boards.usage.writes === writes && boards.network.boards.every(({ monitor }) => monitor?.timers.running.size === 0);
	// The next fault of a tour waits until the goal was due.
	await stage.pass(SHORT_MS + (stage.hasToured ? stage.goalMs : 0), () => isOver() || left() <= 0);
	if (isQuiet() && !stage.hasModel) return [...readings, read(boards)];
	for (let samples = SAMPLES_PER_HOUR - 1; samples >= 0; samples--) {
		await stage.pass(hourMs, () => isOver() || left() <= (samples * hourMs) / SAMPLES_PER_HOUR);
		readings.push(read(boards));
	}
	return readings;
}

/** Warns of what grows with each event. The hour without faults cannot show that, because it has no workload. */
export function checkWorkload(boards: Boards): void {
	const { hooks, usage } = boards;
	for (const name of usage.appended)
		hooks.onWarning(`the variable ${name} grows, and nothing shortens it. Give it a bound`);
	const { amount = 0, mayTrim } = read(boards).gauges.get("keys") ?? {};
	for (const [form, keys] of usage.newKeys) {
		const times = new Set([...(keys?.values() ?? [])].map((atMs) => Math.floor(atMs / 1000)));
		// A program that writes its defaults does that within a few seconds.
		if (keys && !mayTrim && Math.min(amount, keys.size, 2 * times.size) >= NEW_KEYS)
			hooks.onWarning(`each write makes a new key of the form ${form}, so the store will fill up. Delete old keys`);
	}
}

/** @returns nothing if `isOver` has ended the measurement */
export async function measureCosts(stage: Stage, isOver = () => false): Promise<Costs | undefined> {
	// These warnings do not end the run of a strict test, because no timeline could explain them.
	const { onWarning } = stage.boards.hooks;
	const hours: Reading[][] = [];
	const mayGrow = () => leaksIn(hours).length > 0 || (hours[0].length > 2 && hasNewKeys(hours.flat()));
	do {
		hours.push(await passHour(stage, isOver));
		if (isOver()) return undefined;
	} while (hours.length < GROWING_HOURS && mayGrow());
	for (const leak of leaksIn(hours)) onWarning(leak);
	const readings = hours.flat();
	const lifeMs =
		(ERASES_MAX /
			Math.max(
				0,
				perHour(readings, ({ erases }) => erases),
			)) *
		HOUR_MS;
	if (lifeMs < YEARS_MIN * YEAR_MS)
		onWarning(
			`the flash of every member wears out within ${duration(lifeMs)}. Write less often, or only what has changed`,
		);
	return { store: storeIn(readings), flashYears: Math.min(lifeMs / YEAR_MS, YEARS_MAX) };
}
