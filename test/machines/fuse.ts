/** Cars that follow slowly or not at all, behind a fuse that `fairShare` divides. They come, go and change their needs. */
import assert from "node:assert/strict";
import type { FairShare } from "../../core/application/recipes/all";
import type { Board } from "../../host/exports/testing";
import { Random } from "../../sim/random";
import { type Kit, kitOf } from "../release/behaviour/site";
import { underFaults } from "./faults";

const CONTACTOR = 5;
const TOTAL = 32;
/** The default lease, and the default following time. */
const FALLING_MS = 5000 + 6000;
const SAFE_AMOUNTS: readonly Record<number, number>[] = [{}, {}, { 1: 6, 2: 6, 3: 6 }, { 2: 10 }];

class Car {
	/** The limits that the car has yet to follow. */
	#coming: { readonly dueMs: number; readonly limit: number }[] = [];
	#limit = 0;
	#amperes = 0;
	#isOn = false;
	readonly #delayMs: number;
	readonly #ignoresLowering: boolean;

	constructor(random: Random) {
		this.#delayMs = random.below(5000);
		this.#ignoresLowering = random.chance(150);
	}

	setLimit(limit: number, nowMs: number): void {
		this.#limit = limit;
		this.#coming.push({ dueMs: nowMs + this.#delayMs, limit });
	}

	/** A car whose contactor has opened begins again with its present limit. */
	amperes(isOn: boolean, nowMs: number): number {
		if (isOn !== this.#isOn) [this.#amperes, this.#coming] = [0, [{ dueMs: nowMs, limit: this.#limit }]];
		this.#isOn = isOn;
		for (; this.#coming[0]?.dueMs <= nowMs; this.#coming.shift())
			this.#amperes = Math.max(this.#coming[0].limit, this.#ignoresLowering ? this.#amperes : 0);
		return isOn ? this.#amperes : 0;
	}
}

export class Fuse {
	/** The highest current so far. */
	peak = 0;
	#nowMs = 0;
	readonly #random: Random;
	readonly #safe: Record<number, number>;
	readonly #cars: Car[];
	/** Each total, and until when it excuses the current. */
	#totals = [{ total: TOTAL, untilMs: Infinity }];
	#totalRevision = 0;

	constructor(seed: number, safe: Record<number, number>) {
		this.#random = new Random(seed);
		this.#safe = safe;
		this.#cars = [1, 2, 3].map(() => new Car(this.#random));
	}

	/** The program of a board with `fairShare`. */
	charge({ cluster, fairShare }: Kit, board: Board): void {
		const [random, car] = [this.#random, this.#cars[board.id - 1]];
		const least = this.#safe[board.id] ? 6 : random.between(6, 12);
		const ask = () => {
			const onAmount = (amount: number) => {
				if (random.chance(10)) throw new Error("on purpose");
				if (mine === share) car.setLimit(amount, this.#nowMs);
			};
			const most = random.between(least, TOTAL);
			const share: FairShare = fairShare(cluster, "fuse", { total: TOTAL, least, most, safe: this.#safe, onAmount });
			share.output(CONTACTOR).write(1);
			return share;
		};
		let [mine, isOpen] = [ask(), true];
		board.chip.timers.repeat(() => {
			mine.confirm(car.amperes(board.pin(CONTACTOR) === 1, this.#nowMs));
			if (random.chance(10)) mine.ask(random.between(least, TOTAL));
			if (!random.chance(isOpen ? 5 : 50)) return;
			if (isOpen) mine.close();
			else mine = ask();
			isOpen = !isOpen;
		}, 200);
	}

	/** The program of a board with `share`. */
	takeShare({ cluster, share }: Kit, board: Board): void {
		const amount = this.#random.between(6, 20);
		this.#cars[board.id - 1].setLimit(amount, -Infinity);
		const ask = () => {
			const asked = share(cluster, "fuse", { total: TOTAL, amount });
			asked.output(CONTACTOR).write(1);
			return asked;
		};
		let mine = ask();
		board.chip.timers.repeat(() => {
			if (!this.#random.chance(100)) return;
			mine.close();
			mine = ask();
		}, 1000);
	}

	/** Notes the total that a board's copy has at a revision. */
	noteTotal(text: string | undefined, revision: number): void {
		if (revision <= this.#totalRevision) return;
		const safe = Object.values(this.#safe).reduce((sum, amount) => sum + amount, 0);
		this.#totalRevision = revision;
		this.#totals = this.#totals.filter(({ untilMs }) => untilMs >= this.#nowMs);
		this.#totals[this.#totals.length - 1].untilMs = this.#nowMs + FALLING_MS;
		this.#totals.push({ total: Math.max(safe, Number(text ?? TOTAL)), untilMs: Infinity });
	}

	check(all: readonly Board[], nowMs: number): void {
		this.#nowMs = nowMs;
		const each = all.map((board) => this.#cars[board.id - 1].amperes(board.pin(CONTACTOR) === 1, nowMs));
		const sum = each[0] + each[1] + each[2];
		this.peak = Math.max(this.peak, sum);
		if (!this.#totals.some(({ total, untilMs }) => sum <= total && nowMs <= untilMs))
			assert.fail(`at ${nowMs} ms the cars draw ${each} A, with the totals ${JSON.stringify(this.#totals)}`);
	}
}

export async function tryFuse(seed: number): Promise<{ amperes: number }> {
	const fuse = new Fuse(seed, SAFE_AMOUNTS[new Random(seed).below(SAFE_AMOUNTS.length)]);
	const random = new Random(seed + 1);
	await underFaults(
		seed,
		(imports, board) => {
			const kit = kitOf(imports);
			const { cluster } = kit;
			cluster.watch("fuse/total", () => fuse.noteTotal(cluster.get("fuse/total"), board.member?.store.revision ?? 0));
			fuse.charge(kit, board);
			imports.Timer.repeat(() => {
				if (random.chance(25)) cluster.put("fuse/total", String(random.between(0, TOTAL))).catch(() => {});
			}, 1000);
		},
		{ rule: ({ all, nowMs }) => fuse.check(all, nowMs), expectedErrors: /on purpose/ },
	);
	return { amperes: fuse.peak };
}
