/** A house with a thermometer on each board and three settings. housekeeping.ts has its program. */
import type { Reading } from "../../application/recipes/all.ts";
import { Dice } from "./dice.ts";

export const ENTITIES = {
	heat: { type: "switch", on: "auto", default: "auto" },
	target: { type: "number", min: -5, max: 30, default: 20 },
	fan: { type: "select", options: ["low", "high"], default: "low" },
} as const;
export const KEYS = ["heat", "target", "fan"] as const;
type Key = (typeof KEYS)[number];
/** What a key holds, and what the owner means by that. */
type Choice = readonly [text: string | undefined, meaning: unknown];

/** A missing key comes first. */
const ALLOWED: Record<Key, readonly Choice[]> = {
	heat: [
		[undefined, true],
		["auto", true],
		["off", false],
	],
	target: [
		[undefined, 20],
		["-5", -5],
		["0", 0],
		["7.25", 7.25],
		["018", 18],
		["30.0", 30],
	],
	fan: [
		[undefined, "low"],
		["low", "low"],
		["high", "high"],
	],
};
const TYPOS = [
	"",
	" ",
	"on",
	"Off",
	"auto ",
	"LOW",
	"true",
	"21,5",
	"20 °C",
	"20\n",
	"30.01",
	"-6",
	"1e1",
	"0x10",
	"NaN",
];

export interface HousePlan {
	readonly maxAgeMs: number;
	/** The only setting that gets wrong texts, because the owner's model has one problem of a kind for each board. */
	readonly mistyped: Key;
}

/** All settings at once. The owner enters them again and again, until a board has confirmed them. */
interface Wish {
	readonly choices: readonly Choice[];
	confirmedMs: number;
}

/** What the program of one board has done in its present boot. */
export interface Room {
	/** A reading is the time of its `set`, so its value tells its true age. */
	readonly sets: { readonly atMs: number; readonly value: number | undefined }[];
	/** It is 0 on a blank board. */
	ownId: number;
	tickMs: number;
	fresh: readonly Reading[];
	settings: readonly unknown[];
}

export class House {
	readonly wishes: Wish[] = [{ choices: KEYS.map((key) => ALLOWED[key][0]), confirmedMs: 0 }];
	/** By id. */
	readonly rooms = new Map<number, Room>();
	/** By id: the thermometers that give `undefined`, and those whose driver has stopped calling. */
	readonly defects = new Map<number, "works" | "broken" | "silent">();
	/** When the owner tries to store the last wish again. */
	retryMs = 0;
	/** The thermometers go on for a minute after the faults, because only a sound site must be timely. */
	quietMs = 0;
	readonly plan: HousePlan;
	readonly #dice: Dice;

	constructor(plan: HousePlan, seed: number) {
		this.plan = plan;
		this.#dice = new Dice(seed, "life in the house");
	}

	get wish(): Wish {
		return this.wishes[this.wishes.length - 1];
	}

	/** Whether the store has a value that does not fit; undefined while that is not known. */
	get isMistyped(): boolean | undefined {
		const { choices, confirmedMs } = this.wish;
		return confirmedMs < Infinity ? choices.some(([, meaning]) => meaning === undefined) : undefined;
	}

	/** The store may be back at any earlier wish. */
	loseData(): void {
		for (const wish of this.wishes) wish.confirmedMs = Infinity;
	}

	/** What happens in one second. */
	*happenings(boards: number, every: (seconds: number) => boolean): Generator<string> {
		const dice = this.#dice;
		if (every(30)) {
			const id = dice.between(1, boards);
			this.defects.set(id, dice.pick("works", "works", "broken", "silent"));
			yield `the thermometer of board ${id}: ${this.defects.get(id)}`;
		}
		if (!every(30) || this.wish.confirmedMs === Infinity) return;
		const choose = (key: Key): Choice =>
			key === this.plan.mistyped && dice.chance(400) ? [this.#wrongText(), undefined] : dice.pick(...ALLOWED[key]);
		this.wishes.push({ choices: KEYS.map(choose), confirmedMs: Infinity });
		yield `the owner wants the house's settings ${JSON.stringify(this.wish.choices.map(([text]) => text))}`;
	}

	/** No allowed value has a question mark. */
	#wrongText(): string {
		const dice = this.#dice;
		const character = () => String.fromCodePoint(dice.pick(dice.below(128), dice.below(0xd800), 0x1f321));
		const any = Array.from({ length: dice.below(40) }, character);
		return dice.pick(dice.pick(...TYPOS), any.toSpliced(dice.below(any.length + 1), 0, "?").join(""));
	}
}
