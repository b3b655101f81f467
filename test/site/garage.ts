/** Cars that follow their limit slowly or not at all, and a house with a meter, behind one or three phases. */
import type { Dice } from "./dice.ts";
import type { Plan } from "./plan.ts";

export const FUSE_AMPERES = 32;
/** A lower total holds after the default lease and the default `followSeconds`. */
export const FALLING_MS = 5000 + 6000;

type GaragePlan = NonNullable<Plan["chargers"]>;

class Car {
	readonly plan: GaragePlan["cars"][number];
	/** The most that the car can use; 0 while it is away. */
	wanted = 16;
	amperes = 0;
	/** While false, the program cannot confirm what the car draws. */
	hasClamp = true;
	#pilot = 0;
	#isOn = false;
	/** The limits that the car has yet to follow. */
	#coming: { readonly dueMs: number; readonly limit: number }[] = [];

	constructor(plan: Car["plan"]) {
		this.plan = plan;
	}

	get clampAmperes(): number {
		return this.amperes && this.amperes + this.plan.errorAmperes;
	}

	get isDefiant(): boolean {
		return this.plan.habit === "always draws 16 A" && this.amperes > this.#pilot;
	}

	get isWaiting(): boolean {
		return this.wanted > 0 && this.amperes === 0;
	}

	/** A car that does not obey must be truly measured, so its clamp never breaks. */
	breakClamp(isBroken: boolean): void {
		this.hasClamp = !isBroken || this.plan.habit !== "obeys";
	}

	setPilot(limit: number, nowMs: number): void {
		const isAtOnce = this.plan.risesAtOnce && limit > this.#pilot;
		this.#pilot = limit;
		this.#coming.push({ dueMs: nowMs + (isAtOnce ? 0 : this.plan.fallMs), limit });
	}

	/** A car whose contactor has opened begins again with its present limit. */
	follow(isOn: boolean, nowMs: number): void {
		const { habit } = this.plan;
		if (isOn !== this.#isOn) [this.amperes, this.#coming] = [0, [{ dueMs: nowMs, limit: this.#pilot }]];
		this.#isOn = isOn;
		for (; isOn && this.#coming[0]?.dueMs <= nowMs; this.#coming.shift())
			this.amperes = Math.max(this.#coming[0].limit, habit === "never lowers" ? this.amperes : 0);
		if (isOn && habit === "always draws 16 A") this.amperes = 16;
	}
}

class Phase {
	readonly name: string;
	readonly cars: readonly Car[];
	/** By id of a board. */
	readonly safe: Record<number, number>;
	readonly safeAmperes: number;
	/** What the tolerances, and clamps that read too low, may add to the total. */
	readonly marginAmperes: number;
	/** What the house leaves of the fuse. */
	room = FUSE_AMPERES;
	isMeterDead = false;
	/** Each total that the meter has begun to write, and until when the boards may follow it. */
	#totals = [{ amperes: FUSE_AMPERES, untilMs: Infinity }];

	constructor(name: string, all: readonly Car[], { safe, tolerance }: GaragePlan) {
		this.name = name;
		this.cars = all.filter(({ plan }) => plan.uses.includes(name));
		this.safe = Object.fromEntries(this.cars.flatMap(({ plan: { id } }) => (safe[id] ? [[id, safe[id]]] : [])));
		this.safeAmperes = this.sum(({ plan }) => safe[plan.id] ?? 0);
		this.marginAmperes = this.sum(({ plan }) => (tolerance ? tolerance - Math.min(plan.errorAmperes, 0) : 0));
	}

	get amperes(): number {
		return this.sum(({ amperes }) => amperes);
	}

	sum(amperesOf: (car: Car) => number): number {
		return this.cars.reduce((sum, car) => sum + amperesOf(car), 0);
	}

	/** The highest total that a board may still follow. */
	writtenTotal(nowMs: number): number {
		return this.#totals.reduce(
			(most, { amperes, untilMs }) => Math.max(most, nowMs <= untilMs ? amperes : 0),
			this.safeAmperes,
		);
	}

	/** The meter begins to write a total. @returns a function to call when it has succeeded */
	announce(amperes: number): (nowMs: number) => void {
		const earlier = this.#totals;
		this.#totals = [...earlier, { amperes, untilMs: Infinity }];
		return (nowMs) => {
			for (const total of earlier) total.untilMs = Math.min(total.untilMs, nowMs + FALLING_MS);
			this.#totals = this.#totals.filter(({ untilMs }) => untilMs >= nowMs);
		};
	}
}

export class Garage {
	readonly plan: GaragePlan;
	readonly cars: readonly Car[];
	readonly phases: readonly Phase[];

	constructor(plan: GaragePlan) {
		this.plan = plan;
		this.cars = plan.cars.map((car) => new Car(car));
		this.phases = plan.phases.map((name) => new Phase(name, this.cars, plan));
	}

	/** True if each car can get its least amount, and nothing gives a reason to hold one back. */
	get hasRoomForAll(): boolean {
		const { cars, fixed, meter, safe, tolerance = 0 } = this.plan;
		const fits = (phase: Phase) =>
			phase.sum(({ plan, wanted }) => safe[plan.id] ?? (wanted && plan.least)) <= phase.room;
		const behave = cars.every(({ habit, errorAmperes }) => habit === "obeys" && errorAmperes <= tolerance);
		return (
			behave && this.cars.every(({ hasClamp }) => hasClamp) && !meter && fixed.length === 0 && this.phases.every(fits)
		);
	}

	/** Lets something happen. @returns its description */
	change(dice: Dice): string {
		const { meter } = this.plan;
		const phase = dice.pick(...this.phases);
		if (meter?.dies && dice.chance(200))
			return `the meter of ${phase.name} ${(phase.isMeterDead = !phase.isMeterDead) ? "dies" : "is repaired"}`;
		if (meter && dice.chance(500))
			return `the house leaves ${(phase.room = dice.between(0, FUSE_AMPERES))} A on ${phase.name}`;
		const at = dice.below(this.cars.length);
		const car = this.cars[at];
		car.wanted = dice.chance(250) ? 0 : dice.between(car.plan.least, FUSE_AMPERES);
		return `car ${at + 1} wants ${car.wanted} A`;
	}
}
