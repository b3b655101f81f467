/** The promise about the list of events. It keeps a history of the site, and holds each new event against it. */
import { EVENTS, linesIn, serialOf, textOfLine } from "../../application/events/lines.ts";
import type { ProblemList } from "../../application/problems/list.ts";
import { Reporter } from "../../application/problems/reporter.ts";
import { DRIFT_PER_MILLE } from "../../core/configuration.ts";
import { RESET_POWER_ON, RESETS } from "../../core/text/resets.ts";
import { eventLinesAmong, eventsIn, type SiteEvent } from "../../host/entities/events.ts";
import type { Board } from "../../host/testing/board.ts";
import type { Boards } from "../../host/testing/boards.ts";
import type { Judge, SitePromise } from "./judge.ts";
import { subjectOf } from "./phone.ts";
import { OLD_BOARD, STEP_MS, type World } from "./world.ts";

/** A board looks once a second, rounds to seconds, and may have got the time over a slow link. */
const SLACK_MS = 4000;
/** A board needs up to this time to notice that a problem has begun or ended. */
const NOTICE_MS = 45_000;
/** A board that has worked for so long has waited for the pump. */
const WAITING_MS = 15_000;
const PREFIX = Buffer.from(EVENTS);

interface Span {
	readonly firstMs: number;
	lastMs: number;
	isListed?: boolean;
}

interface Listed {
	readonly event: SiteEvent;
	readonly serial: number;
}

function problemOf({ board, code, name }: SiteEvent): string {
	return `${board} ${code} ${name}`;
}

class History {
	readonly #spans = new Map<string, Span[]>();
	/** By problem: its last event, and the earliest time that this may have had. */
	readonly #last = new Map<string, { readonly kind: string; readonly fromMs: number }>();
	/** The boards whose present boot the list lacks. */
	readonly unlisted = new Set<number>();
	/** The board that has taken the pump over from a dead one, until the list has that. */
	successor: Board | undefined;
	#holder: Board | undefined;
	/** By serial number: when the list got an event. */
	readonly #listedMs = new Map<number, number>();
	/** By problem that the list shows as active: the serial number of its begin. */
	readonly #active = new Map<string, number>();
	readonly #ids: readonly number[];
	#revision = 0;
	#serial = 0;
	#losses = 0;

	constructor(boards: Boards, world: World) {
		this.#ids = boards.all.map(({ id }) => id);
		for (const { chip, id } of boards.all) {
			const boot = chip.boot.bind(chip);
			const noteBoot = (reason: number) => {
				this.#of(`restart ${id} ${RESETS[reason]}`).push({ firstMs: boards.nowMs, lastMs: boards.nowMs });
				this.unlisted.add(id);
				this.#recall(id, world);
			};
			chip.boot = (reason = RESET_POWER_ON) => {
				noteBoot(reason);
				boot(reason);
			};
			noteBoot(RESET_POWER_ON);
		}
	}

	/** A board cannot know what became of an alarm of the site that it could not store. So that stands again at its boot. */
	#recall(id: number, { nowMs, plan, sensors }: World): void {
		const downMs = this.#of(`${id} has power`).at(-1)?.lastMs ?? 0;
		const wasApart = this.#held(`NO_ANSWER ${id} may stand`, downMs - NOTICE_MS, downMs - SLACK_MS);
		for (const { isSiteWide, subject } of wasApart || plan.freeKeys !== undefined ? sensors : [])
			if (isSiteWide && this.#held(`${id} lists ${subject}`, downMs - SLACK_MS, downMs))
				this.note(`${subject} may stand`, nowMs);
	}

	followPump({ defects, health, plan }: World): void {
		const holder = health.members.find(({ jobs }) => jobs.has("pump"));
		if (holder !== this.successor || !holder || !health.works(holder.id)) this.successor = undefined;
		if (!holder || holder === this.#holder) return;
		const hasWaited = health.workedMs(holder.id) > WAITING_MS && defects.isProven(holder.id) && !plan.isRestless;
		if (hasWaited && this.#holder?.isOn === false) this.successor = holder;
		this.#holder = holder;
	}

	#of(fact: string): Span[] {
		return this.#spans.get(fact) ?? (this.#spans.set(fact, []).get(fact) as Span[]);
	}

	note(fact: string, nowMs: number): void {
		const last = this.#of(fact).at(-1);
		if (last && last.lastMs >= nowMs - STEP_MS) last.lastMs = nowMs;
		else this.#of(fact).push({ firstMs: nowMs, lastMs: nowMs });
	}

	#held(fact: string, fromMs: number, toMs: number): boolean {
		return this.#of(fact).some(({ firstMs, lastMs }) => firstMs <= toMs && lastMs >= fromMs);
	}

	/** Each begin of a fact explains only one event. */
	#began(fact: string, fromMs: number, toMs: number): boolean {
		const span = this.#of(fact).find(({ firstMs, isListed }) => !isListed && firstMs >= fromMs && firstMs <= toMs);
		return span !== undefined && (span.isListed = true);
	}

	/** Reads a copy only when the earlier events are judged, because it may already have merged or dropped their lines. */
	*news({ all }: Boards, world: World): Generator<SiteEvent> {
		for (const board of all) yield* this.#newsOf(board, world);
	}

	/** @returns the events that a board's copy has for the first time, in the order of their writes */
	#newsOf(board: Board, world: World): SiteEvent[] {
		const { losses, nowMs } = world;
		const view = board.runtime?.view(PREFIX);
		if (!view || view.revision <= this.#revision || board.member?.work.isMidway) return [];
		this.#revision = view.revision;
		const lines = linesIn(eventLinesAmong([...view.entries(PREFIX)]) ?? "");
		const listed = lines
			.flatMap((line) =>
				eventsIn(textOfLine(line)).map((event, at) => ({ event, serial: serialOf(at ? line.end : line.begin) })),
			)
			.sort((one, other) => one.serial - other.serial);
		if (losses > this.#losses) {
			// A new cluster goes on from an earlier list.
			this.#serial = Math.min(this.#serial, listed.at(-1)?.serial ?? 0);
			const restored = listed.filter(({ serial }) => serial <= this.#serial);
			for (const problem of [...this.#last.keys(), ...restored.map(({ event }) => problemOf(event))])
				this.#last.set(problem, { kind: "unknown", fromMs: 0 });
			this.#noteActive(restored);
			this.#losses = losses;
		}
		this.#followActive(listed);
		const found = listed.filter(({ serial }) => serial > this.#serial);
		// A crowded list may get and drop an event within one step, and that may have been a boot or a failover.
		if (found.some(({ serial }) => serial > this.#serial + found.length)) {
			this.unlisted.clear();
			this.successor = undefined;
		}
		this.#serial = found.at(-1)?.serial ?? this.#serial;
		for (const { serial } of found) this.#listedMs.set(serial, nowMs);
		this.#noteActive(found);
		world.listedAlarms = listed
			.filter(({ event }) => event.code === "ALARM" && event.kind === "begun")
			.map(({ event, serial }) => ({ subject: subjectOf(event), sinceMs: this.#listedMs.get(serial) ?? 0 }));
		return found.map(({ event }) => event);
	}

	#noteActive(listed: readonly Listed[]): void {
		for (const { event, serial } of listed)
			if (event.kind === "begun") this.#active.set(problemOf(event), serial);
			else this.#active.delete(problemOf(event));
	}

	/** A full list may drop an active problem, and a problem of one board may become that of the site. */
	#followActive(listed: readonly Listed[]): void {
		for (const [problem, serial] of this.#active) {
			const event = listed.find((one) => one.serial === serial)?.event;
			if (event && (event.board !== 0 || problemOf(event) === problem)) continue;
			this.#active.delete(problem);
			this.#last.set(problem, { kind: "unknown", fromMs: 0 });
			if (!event) continue;
			this.#active.set(problemOf(event), serial);
			this.#last.set(problemOf(event), { kind: "begun", fromMs: 0 });
		}
	}

	/** @returns true if the event has happened between the two times */
	explains(event: SiteEvent, fromMs: number, toMs: number): boolean {
		const { board, code, kind, name, text } = event;
		if (kind === "restart")
			return this.#began(`restart ${board} ${text === "crash" ? "software" : text}`, fromMs, toMs);
		if (kind === "takeover") return this.#began(`${board} holds ${name}`, fromMs, toMs);
		if (kind === "change") return this.#held(`wish ${text}`, fromMs - NOTICE_MS, toMs);
		const [problem, subject] = [problemOf(event), subjectOf(event)];
		const last = this.#last.get(problem) ?? { kind: "ended", fromMs: 0 };
		this.#last.set(problem, { kind, fromMs });
		// A board that was held up lists this for less than a step.
		const wasApart = (id: number) => code === "NO_MAJORITY" && this.#held(`NO_ANSWER ${id} may stand`, fromMs, toMs);
		const had = (id: number, untilMs = toMs) => wasApart(id) || this.#held(`${id} ${code} ${name}`, fromMs, untilMs);
		const isOfSeveral =
			event.message.endsWith("(several boards)") && this.#ids.filter((id) => had(id, Infinity)).length > 1;
		const hasBegun = had(board) || (isOfSeveral && this.#ids.some((id) => had(id)));
		if (last.kind === kind || (kind === "begun" && !hasBegun)) return false;
		if (kind === "ended" && /^JOB_FAULT \d+ pump$/.test(subject))
			return this.#held(`${subject} may end`, fromMs - NOTICE_MS, toMs);
		// The world has a model only of these problems.
		if (!/^(room|smoke|NO_ANSWER)/.test(subject)) return true;
		if (kind === "begun") return this.#held(`${subject} may stand`, last.fromMs - NOTICE_MS, toMs);
		const reasons = [`${subject} may end`, ...(code === "ALARM" ? [`${board} may forget`] : [])];
		return reasons.some((fact) => this.#held(fact, last.fromMs - NOTICE_MS, toMs + NOTICE_MS));
	}
}

function* factsOf(world: World, { all, network }: Boards): Generator<string> {
	const { browser, defects, health, plan, replaced, sensors } = world;
	yield `wish ${browser.wish}`;
	if (browser.taps.has("button")) yield "wish PRESS";
	for (const { isBad, subject } of sensors) yield `${subject} may ${isBad ? "stand" : "end"}`;
	if (plan.freeKeys !== undefined || sensors.length > 16) yield "0 may forget";
	for (const board of all) {
		const { id } = board;
		if (!health.reachable.includes(board)) yield `NO_ANSWER ${id} may stand`;
		if (board.isOn) yield `${id} has power`;
		if (board.isOn || !network.members.includes(board)) yield `NO_ANSWER ${id} may end`;
		if (!health.works(id) || plan.alarms?.areOfHolder || sensors.length > 16) yield `${id} may forget`;
		if (board.isOn && !defects.isEvident(id)) yield "JOB_FAULT 0 pump may end";
		if (!defects.isEvident(id) || !network.members.includes(board)) yield `JOB_FAULT ${id} pump may end`;
		for (const job of board.jobs.keys()) yield `${id} holds ${job}`;
	}
	// In a live replacement, the old board is the member at first.
	for (const { id, runtime } of [...all, ...network.boards.filter(({ id }) => id === OLD_BOARD && !replaced)]) {
		const list = runtime && (Reporter.find(runtime)?.reader as ProblemList | undefined);
		for (const problem of list?.problems ?? []) {
			yield `${problem.board} ${problem.code} ${problem.name}`;
			if (problem.board === 0) yield `${id} lists ${subjectOf(problem)}`;
		}
	}
}

const histories = new WeakMap<Judge, History>();

export const TRUE_EVENTS: SitePromise = {
	sentence:
		"No listed event is invented: it has happened at its time, and is listed once. While a majority works and the store has room, each boot and each failover from a dead board is listed within a minute.",
	check(world, boards, judge) {
		const { health, nowMs, plan } = world;
		if (!plan.events) return;
		const history = histories.get(judge) ?? new History(boards, world);
		histories.set(judge, history);
		for (const fact of factsOf(world, boards)) history.note(fact, nowMs);
		history.followPump(world);
		for (const event of history.news(boards, world)) {
			const atMs = event.utcMs === null ? undefined : event.utcMs - boards.network.startMs;
			world.onEvent(`  the list gets "${event.message}" with the time ${atMs}`);
			world.noteWork();
			// The boards ask the time server once an hour, and their clocks drift meanwhile. A board that writes an event late
			// counts back from that time, by its own clock.
			const slackMs = SLACK_MS + ((2 * nowMs - (atMs ?? nowMs)) * DRIFT_PER_MILLE) / 1000;
			if (!history.explains(event, (atMs ?? 0) - slackMs, (atMs ?? nowMs) + slackMs))
				judge.fail(`the list invents "${event.message}"`);
			if (event.kind === "restart") history.unlisted.delete(event.board);
			if (event.kind === "takeover" && event.board === history.successor?.id) history.successor = undefined;
		}
		if (!health.isCalm || plan.freeKeys !== undefined) return;
		if (history.successor) judge.allow(60_000, `the failover to board ${history.successor.id} is not listed`);
		for (const id of history.unlisted)
			if (health.works(id)) judge.allow(60_000, `the boot of board ${id} is not listed`);
	},
};
