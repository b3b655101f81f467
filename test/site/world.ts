/** Everything around the boards: the machines, the sensors and the owner. */
import type { Post } from "../../application/alerts/post.ts";
import { POSTED } from "../../application/alerts/records.ts";
import type { State } from "../../application/page/protocol.ts";
import type { Board } from "../../host/testing/board.ts";
import type { Boards } from "../../host/testing/boards.ts";
import { checkOut } from "../release/builds.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { Boiler } from "./boiler.ts";
import { Browser } from "./browser.ts";
import { Defects } from "./defects.ts";
import { Dice } from "./dice.ts";
import { FUSE_AMPERES, Garage } from "./garage.ts";
import { Health } from "./health.ts";
import { HourMeter } from "./hours.ts";
import { House } from "./house.ts";
import type { Images } from "./images.ts";
import { Mixer } from "./mixer.ts";
import { type Message, Phone, subjectOf } from "./phone.ts";
import type { Plan } from "./plan.ts";
import { Readings } from "./readings.ts";
import { Sensor } from "./sensor.ts";

export const PINS = Object.freeze({
	pump: 4,
	sump: 5,
	heater: 6,
	charger: 7,
	boiler: 18,
	fan: 3,
	mixer: 19,
	contact: 10,
});
export const SETTING = "speed";
export const HEATERS_AMPERES = 32;
export const STEP_MS = 100;
/** The program takes so long to be sure of a dead sensor, or of a load that does not start. */
export const NOTICE_MS = 3000;
/** The number of the board that keeps its power after its replacement. */
export const OLD_BOARD = 99;
/** The alarm that this board raises, because its sensors are gone. */
export const UNWIRED = "unwired";
/** A post, or the end of an item, is in each copy of the store by then. */
const RECORDING_MS = 10_000;
const ORDERS_MAX = 12;

export function heaterAmperes(seed: number, id: number): number {
	return 9 + ((seed * id) % (id === 3 ? 24 : 8));
}

/** A press of the button for a dose at one board. */
export interface Order {
	readonly board: number;
	readonly jams: boolean;
	isSeen?: boolean;
	isAccepted?: boolean;
	/** True if its item may have been in the copy from which the cluster was restored. */
	mayBeRestored?: boolean;
	/** When its last dose was given in full. */
	doneMs?: number;
	/** True if a board has dropped out, or the majority was missing, between its first dose and the end of its item. */
	isDisturbed?: boolean;
	doses: number;
	/** How often the cluster has lost data since the order. */
	losses: number;
}

function sensorsOf({ alarms }: Plan): Sensor[] {
	if (!alarms) return [];
	const suffix = alarms.hasLongNames ? " im Obergeschoß des Nebengebäudes" : "";
	const rooms = Array.from({ length: alarms.rooms }, (_, at) => new Sensor(`room${at}${suffix}`, Boolean(alarms.site)));
	return [new Sensor("smoke", false, alarms.smokeBoard), ...rooms];
}

export class World {
	readonly plan: Plan;
	readonly dice: Dice;
	/** True in one run of four, which goes on until the late messages of a busy day have come. That is slow to simulate. */
	readonly waitsForHours: boolean;
	/** The root of the last release's sources, in a mixed site. */
	readonly oldSources: string | undefined;
	readonly health = new Health();
	readonly defects = new Defects();
	readonly boiler = new Boiler();
	readonly mixer = new Mixer();
	/** Only a site with a mixer gives its boards two slots. */
	readonly images = new Map<Board, Images>();
	readonly browser: Browser = new Browser(this);
	readonly readings = new Readings();
	readonly hours = { pump: new HourMeter(), sump: new HourMeter() };
	readonly phone: Phone;
	readonly garage: Garage | undefined;
	readonly house: House | undefined;
	readonly sensors: readonly Sensor[];
	readonly orders: Order[] = [];
	/** By id: the setting that a board's program shows on its display. */
	readonly displays = new Map<number, string | undefined>();
	nowMs = 0;
	needsWater = true;
	/** False at the start and at the end of a run, where nothing new happens. */
	isLively = false;
	/** The last time at which something gave the boards a reason to write. */
	workMs = 0;
	/** In how many steps since then a flash was written. */
	idleWrites = 0;
	/** When a restless program has last given a job away. */
	whimMs = 0;
	/** The keys in the store, as the owner's computer counts them at the end, without those that only fill it. */
	keys = 0;
	/** When the night began. */
	duskMs = 0;
	/** The messages that the phone has got in this step. */
	readonly posted: Message[] = [];
	/**
	 * The posts other than the first about an occurrence of an alarm that does not chatter. Without a majority or with a
	 * full store, each board may send its own copy, so a post then counts for each board.
	 */
	furtherPosts = 0;
	/** The begins of alarms in the list of events, each with the time since which the list has had it. */
	listedAlarms: readonly { readonly subject: string; readonly sinceMs: number }[] = [];
	/** How often the button has acted without a press. */
	strayActs = 0;
	/** For how long each kind of work has run. */
	readonly done = { pumpMs: 0, sumpMs: 0, chargingMs: 0 };
	/** The operator's procedures so far, and how many of them have lost data. */
	readonly procedures: string[] = [];
	losses = 0;
	/** True during a procedure, in which the owner sets nothing that crashes the program. */
	isOperated = false;
	/** True while a board gets an image and tries it. */
	isUpdating = false;
	/** A replaced board that has had the time to switch its load off, the id that it had, and what that load may draw. */
	replaced: { readonly board: Board; readonly id: number } | undefined;
	leftOverAmperes = 0;
	starts = 0;
	peakAmperes = 0;
	onEvent: (text: string) => void = () => {};
	readonly #events: Dice;
	readonly #taps: Dice;
	#programs = 0;
	/** The problems in the boards' record of posts, after the last write. */
	#recorded = 0;
	#isPumping = false;

	constructor(plan: Plan) {
		this.plan = plan;
		this.dice = new Dice(plan.seed, "world");
		this.waitsForHours = new Dice(plan.seed, "patience").chance(250);
		this.oldSources = plan.old && checkOut(LAST_RELEASE.commit);
		this.#events = new Dice(plan.seed, "events");
		this.phone = new Phone(plan, this.dice);
		this.garage = plan.chargers && new Garage(plan.chargers);
		this.house = plan.house && new House(plan.house, plan.seed);
		this.sensors = sensorsOf(plan);
		this.#taps = new Dice(plan.seed, "taps");
		this.phone.onMessage = (message, isAnswered) => {
			this.posted.push(message);
			const sensor = this.sensors.find(({ subject }) => subject === message.subject);
			const isNews = sensor?.hear(message, this, this.phone.answers);
			if (isNews || message.state === "alive" || !isAnswered) return;
			const isShared = this.health.reachable.some(({ id }) => id === message.sender) && plan.freeKeys === undefined;
			this.furtherPosts += isShared ? 1 : plan.boards;
		};
	}

	get remindMs(): number {
		return 60_000 * (this.plan.remindMinutes ?? Infinity);
	}

	tapSeen(problems: State["problems"]): () => void {
		const { nowMs, sensors } = this;
		this.note('the owner taps "Seen"');
		for (const { current } of sensors) if (current) current.isTapped = true;
		return () => {
			// The board that serves the page may not know of a post that has only just arrived.
			for (const { current, isRaised, newsMs, subject } of sensors)
				for (const { board } of problems.filter((problem) => subjectOf(problem) === subject))
					if (current && isRaised && newsMs < nowMs - 20_000 && !current.seenMs.has(board))
						current.seenMs.set(board, nowMs);
		};
	}

	/** A program acts on the button. A press that the page has not confirmed may reach the cluster at any time. */
	act(): void {
		const open = this.browser.presses.filter(
			({ confirmedMs, hasActed }) => !hasActed && this.nowMs < confirmedMs + 15_000,
		);
		this.note("the button acts");
		if (open.length > 0) open[open.length - 1].hasActed = true;
		else this.strayActs++;
	}

	noteWork(): void {
		this.idleWrites = 0;
		this.workMs = this.nowMs;
	}

	/** An attempt of the owner explains one write, also if the store refuses it. */
	noteAttempt(): void {
		this.idleWrites--;
	}

	/** Decides whether a restless program does something unusual now. */
	hasWhim(perMille: number): boolean {
		if (!(this.isLively && this.plan.isRestless && this.dice.chance(perMille))) return false;
		this.whimMs = this.nowMs;
		this.noteWork();
		return true;
	}

	/** @returns the outcome for the board */
	takePost(post: Post, url: string, sender: Board): number {
		const isAlive = post.state === "alive";
		if (post.state === "trial" || (!isAlive && (this.phone.url ?? url) !== url)) return 200;
		if (!isAlive) this.noteWork();
		return this.phone.take({ ...post, subject: subjectOf(post), atMs: this.nowMs, sender: sender.id });
	}

	/** A board leaves the site for good, with what only its flash knows. */
	loseBoard(id: number): void {
		this.phone.loseSender(id, this.health.reachableMs[id] - RECORDING_MS);
		this.health.cutsInARow.delete(id);
		for (const { posters } of this.sensors) posters.delete(id);
	}

	/** A restore or a recovery loses the link to the page, and the writes that its copy of the data lacks. */
	loseData(copiedMs: number): void {
		this.losses++;
		this.browser.close();
		this.phone.loseLedger(copiedMs - RECORDING_MS);
		for (const sensor of this.sensors) sensor.loseData();
		this.readings.finished = [];
		this.house?.loseData();
		for (const meter of Object.values(this.hours)) meter.loseAll();
		for (const order of this.orders) {
			if (order.isAccepted && copiedMs < (order.doneMs ?? Infinity) + RECORDING_MS) order.mayBeRestored = true;
			order.isAccepted = false;
			order.losses++;
		}
		for (const phase of this.garage?.phases ?? []) phase.announce(FUSE_AMPERES);
	}

	/** Lets the machines follow the pins. */
	follow({ all, nowMs }: Boards): void {
		this.nowMs = nowMs;
		for (const board of all) this.garage?.cars[board.id - 1].follow(board.pin(PINS.charger) === 1, nowMs);
		for (const name of ["pump", "sump"] as const) {
			const running = all.filter((board) => this.plan.hasRecords && board.pin(PINS[name]) === 1);
			this.hours[name].follow(running, this.health, nowMs);
		}
	}

	step(boards: Boards): void {
		const { health, phone } = this;
		this.follow(boards);
		const starting = boards.all.filter((board) => board.pin(PINS.pump) || (this.plan.sump && board.pin(PINS.sump)));
		for (const { id } of this.defects.step(boards.all, starting, health, this.nowMs))
			this.note(`board ${id} browns out`);
		health.update(boards);
		for (const order of health.isCalm ? [] : this.orders)
			order.isDisturbed ||= order.doses > 0 && this.nowMs < (order.doneMs ?? Infinity) + RECORDING_MS;
		this.browser.step();
		phone.misbehaves = this.isLively && this.plan.server !== "works";
		if (!health.isCalm || health.working.length + health.dark.length < boards.network.members.length) this.noteWork();
		this.#measure(boards);
		if (this.plan.boiler) this.boiler.step(boards.high(PINS.boiler).length > 0, STEP_MS);
		if (this.isLively && this.nowMs % 1000 === 0) for (const text of this.#happenings()) this.note(text);
		for (const sensor of this.sensors) sensor.step(this, boards);
	}

	/** The owner takes back a setting that may have stopped the machine. */
	undo(): void {
		if (this.browser.wish === "0") this.note(this.#set(1));
	}

	/** An alarm that has ended before its post explains one write, which keeps the post due if its board dies. */
	#noteWrite(): void {
		const prefix = Buffer.from(POSTED);
		const board = this.health.working[0];
		const shards = board?.member?.work.isMidway ? undefined : board?.runtime?.view(prefix).entries(prefix);
		const recorded = [...(shards ?? [])].flatMap(({ value }) => `${Buffer.from(value)}`.match(/^.+$/gm) ?? []).length;
		if (recorded <= this.#recorded) this.idleWrites++;
		if (shards) this.#recorded = recorded;
	}

	#measure(boards: Boards): void {
		const programs = this.health.working[0]?.chip.flash.programs;
		const isPumping = boards.high(PINS.pump).length > 0;
		if (programs !== this.#programs) this.#noteWrite();
		if (isPumping && !this.#isPumping) this.starts++;
		if (isPumping) this.done.pumpMs += STEP_MS;
		if (this.plan.sump && boards.high(PINS.sump).length > 0) this.done.sumpMs += STEP_MS;
		if (this.garage?.cars.some(({ amperes }) => amperes > 0)) this.done.chargingMs += STEP_MS;
		this.peakAmperes = Math.max(this.peakAmperes, this.garage?.phases[0].amperes ?? 0);
		[this.#programs, this.#isPumping] = [programs, isPumping];
	}

	note(text: string): void {
		this.noteWork();
		this.onEvent(text);
	}

	#set(value: number): string {
		this.browser.wish = String(value);
		return `the owner wants the setting ${value}`;
	}

	/** What happens in one second. */
	*#happenings(): Generator<string> {
		const { garage, orders, plan } = this;
		const dice = this.#events;
		const pace = plan.faults.includes("recurring") ? 20 : plan.night ? 8 : 1;
		const every = (seconds: number) => dice.below(pace * seconds) === 0;
		const [smoke, ...rooms] = plan.night ? [] : this.sensors;
		const seenSeconds = plan.night?.seenSeconds;
		if (seenSeconds && this.#taps.below(seenSeconds) === 0) this.browser.taps.add("Seen");
		if (plan.hasButton && this.nowMs % 20_000 === 0 && this.#taps.below(2 * pace) === 0) {
			this.browser.taps.add("button");
			yield "the owner wants to press the button";
		}
		if (every(this.needsWater ? (plan.isRestless ? 10 : 90) : 3) && pace === 1)
			yield (this.needsWater = !this.needsWater) ? "water is needed" : "no water is needed";
		if (every(90) && smoke) yield (smoke.isBad = !smoke.isBad) ? "there is smoke" : "the smoke is gone";
		if (every(40) && rooms.length > 0) {
			const chosen = dice.chance(500) ? rooms : [dice.pick(...rooms)];
			const isBad = !chosen[0].isBad;
			for (const room of chosen) room.isBad = isBad;
			yield `${chosen.length > 1 ? "each room" : chosen[0].subject} is ${isBad ? "cold" : "warm"}`;
		}
		if (every(40) && plan.hasPage) yield this.#set(dice.pick(0, 9, dice.below(10)) || Number(this.isOperated));
		if (every(plan.isRestless ? 3 : 15) && garage) yield garage.change(dice);
		if (this.house) yield* this.house.happenings(plan.boards, every);
		if (every(20) && plan.queue && orders.length < ORDERS_MAX) {
			orders.push({ board: dice.between(1, plan.boards), jams: dice.chance(150), doses: 0, losses: 0 });
			yield `dose ${orders.length - 1} is ordered`;
		}
	}
}
