/** The cause of an alarm, its occurrences, and who knows of them. */
import type { Boards } from "../../host/testing/boards.ts";
import type { Health } from "./health.ts";
import type { Message } from "./phone.ts";
import type { Plan } from "./plan.ts";

export const ALARM_TEXT = "look at it";
/** An alarm chatters if it begins more often in a day. */
export const BEGINS_A_DAY = 10;
/** An alarm that returns sooner may count as the same occurrence. */
const GAP_MS = 120_000;
/** An alarm of the site that returns sooner may end late. The end before it may have been a minute late too. */
const QUICK_MS = 180_000;
/** The manual lets a board miss a plain alarm of less than a second. It misses no alarm of the site. */
const KNOWN_MS = 1500;
/** A board has noted its post on its flash by then. */
const NOTED_MS = 2000;
/** With more alarms, the boards may shorten the texts that they pass on. */
const ROOMS_WITH_TEXTS = 4;
/** By then, a majority knows an alarm too. */
const SHARED_MS = 20_000;
/** Two ticks of the program. */
const RECENT_MS = 500;

interface Site {
	readonly health: Health;
	readonly plan: Plan;
	readonly nowMs: number;
	readonly remindMs: number;
}

/** An alarm begins, however short the gap before. */
interface Begin {
	readonly atMs: number;
	/** True if it has returned within QUICK_MS, or an outage has kept it from ending until then. */
	readonly isQuick: boolean;
	/** Those that have raised it; 0 for the site. */
	readonly boards: Set<number>;
}

export class Occurrence {
	readonly begin: Begin;
	/** True if its alarm chattered when it began. */
	readonly isChatter: boolean;
	/** The boards that know it. A restart makes a board forget. */
	readonly knowers = new Set<number>();
	isShared = false;
	/** When the server took the first post about it. */
	heardMs = Infinity;
	isReminded = false;
	/** True if a post about it may have been lost. */
	needsRetry = false;
	/** True if more alarms have been active with it than a board lists. */
	isCrowded = false;
	/** True if an earlier event covers it, or its own was lost with the data. */
	mayLackEvent = false;
	/** True once the owner has tapped "Seen", whatever the page has answered. */
	isTapped = false;
	/** By board whose alarm the page showed, or 0 for the site: when it confirmed that, unless there has been news since. */
	readonly seenMs = new Map<number, number>();

	constructor(begin: Begin, isChatter: boolean) {
		this.begin = begin;
		this.isChatter = isChatter;
	}
}

export class Sensor {
	readonly subject: string;
	readonly name: string;
	/** The only board that reads it; undefined if all do. */
	readonly board: number | undefined;
	readonly isSiteWide: boolean;
	readonly occurrences: Occurrence[] = [];
	readonly begins: Begin[] = [];
	/** By id of each board whose program raises it now. */
	readonly raisers = new Map<number, { readonly firstMs: number; lastMs: number }>();
	/** The boards that must remember it, because it was posted since its cause came, as theirs or by them for the site. */
	readonly posters = new Set<number>();
	current: Occurrence | undefined;
	isBad = false;
	/** When its cause was last absent. */
	goodMs = 0;
	/** True while a board of a working majority raises it. */
	isRaised = false;
	/** True if a majority has known since then, and its cause has not gone. */
	isShared = false;
	/** The board that has judged it last, if only a job's holder does. */
	holder: number | undefined;
	/** When the last post came that was no reminder. */
	newsMs = Infinity;
	/** When the last post came which said that it stands. */
	toldMs = -Infinity;
	#begin: Begin | undefined;
	/** Its last post, and the board that must remember it. */
	#post: { readonly atMs: number; readonly id: number } | undefined;
	/** When it was last raised, or an outage last kept it from ending. */
	#heldMs = -Infinity;
	#clearedMs = 0;
	/** The last times at which a working majority was not raising it, and not clearing it. */
	#unraisedMs = 0;
	#unclearedMs = 0;

	constructor(name: string, isSiteWide: boolean, board?: number) {
		[this.subject] = name.split(" ");
		this.name = name;
		this.isSiteWide = isSiteWide;
		this.board = board;
	}

	get chatters(): boolean {
		return this.begins.length > BEGINS_A_DAY;
	}

	loseData(): void {
		this.isShared = false;
		this.posters.clear();
		for (const one of this.occurrences) one.mayLackEvent = true;
	}

	/** A program judges the sensor, and tells `alarm`. */
	read(id: number, { health, nowMs, plan }: Site): void {
		if (!this.isBad) {
			if (health.works(id)) this.#clearedMs = nowMs;
			return;
		}
		// Any begin of a chattering alarm may be the one that lasts, so each needs its own reminder.
		if (!this.#begin && this.current && this.chatters) this.current.isReminded = false;
		const isQuick = nowMs < this.#heldMs + QUICK_MS;
		if (!this.#begin) this.begins.push((this.#begin = { atMs: nowMs, isQuick, boards: new Set() }));
		this.#heldMs = nowMs;
		if (!this.current) this.occurrences.push((this.current = new Occurrence(this.#begin, this.chatters)));
		this.#begin.boards.add(this.isSiteWide ? 0 : id);
		this.raisers.set(id, { firstMs: this.raisers.get(id)?.firstMs ?? nowMs, lastMs: nowMs });
		if (this.#isKept(plan)) this.current.knowers.add(id);
	}

	/** A site keeps 16 alarms, and further ones are plain. */
	#isKept({ alarms }: Plan): boolean {
		return this.isSiteWide && (alarms?.rooms ?? 0) <= 16;
	}

	#followPost(nowMs: number): void {
		if (!this.isBad) this.posters.clear();
		if (this.#post && !this.raisers.has(this.#post.id)) this.#post = undefined;
		if (this.#post && nowMs >= this.#post.atMs + NOTED_MS) this.posters.add(this.#post.id);
	}

	step({ health, nowMs }: Site, { all }: Boards): void {
		const { current, raisers } = this;
		if (!this.isBad) this.goodMs = nowMs;
		if (!health.hasMajority && nowMs < this.#heldMs + QUICK_MS) this.#heldMs = nowMs;
		if (this.occurrences.length === 0) {
			this.#unraisedMs = nowMs;
			return;
		}
		for (const [id, { firstMs, lastMs }] of raisers)
			if (!this.isBad || nowMs >= lastMs + RECENT_MS || !health.isAwake(all[id - 1], nowMs)) raisers.delete(id);
			else if (nowMs > firstMs + KNOWN_MS) current?.knowers.add(id);
		for (const { knowers } of health.isWhole ? [] : this.occurrences)
			for (const id of knowers)
				if (!health.isAwake(all[id - 1], nowMs) || health.rebooted.includes(all[id - 1])) knowers.delete(id);
		this.#followPost(nowMs);
		this.isRaised = health.isCalm && health.working.some(({ id }) => raisers.has(id));
		if (!this.isBad) [this.isShared, this.#begin] = [false, undefined];
		if (!this.isRaised) this.#unraisedMs = nowMs;
		if (this.isBad || !health.isCalm || nowMs >= this.#clearedMs + RECENT_MS) this.#unclearedMs = nowMs;
		if (nowMs > this.#unclearedMs + GAP_MS) this.current = undefined;
		if (!current || nowMs <= this.#unraisedMs + SHARED_MS) return;
		this.isShared = current.isShared = true;
		for (const { id } of health.working) if (health.workedMs(id) > SHARED_MS) current.knowers.add(id);
	}

	/**
	 * An end tells the owner of an occurrence only if no member raises it any more, and only with the alarm's text.
	 * After lost posts, a board that does not know the occurrence may succeed first, and then its name must do.
	 * @returns true for the first post about an occurrence that is no chatter
	 */
	hear(post: Message, { health, nowMs, plan, remindMs }: Site, isAnswered: boolean): boolean {
		const { message, reminder, state } = post;
		const { current } = this;
		const isOver = !health.members.some(({ id }) => this.raisers.has(id));
		const mayBeCut = plan.alarms?.hasLongNames || (plan.alarms?.rooms ?? 0) > ROOMS_WITH_TEXTS;
		const isEnough = ({ knowers, needsRetry }: Occurrence) =>
			mayBeCut || message.includes(ALARM_TEXT) || (needsRetry && !knowers.has(post.sender));
		const told = this.occurrences.filter(
			(one) => one.heardMs === Infinity && isEnough(one) && (state === "begun" || one !== current || isOver),
		);
		for (const one of told) one.heardMs = nowMs;
		const outlastsRestart = this.#isKept(plan) || this.board;
		if (state === "begun" && isAnswered && outlastsRestart) this.#post = { atMs: nowMs, id: post.board || post.sender };
		if (!reminder) this.newsMs = nowMs;
		// The first word of a chattering alarm's present begin is news, which an earlier "Seen" cannot cover.
		if (!reminder || (this.chatters && this.toldMs < this.begins[this.begins.length - 1].atMs)) current?.seenMs.clear();
		if (current && state === "begun") {
			current.isReminded ||= reminder || (!this.chatters && nowMs > current.heardMs + remindMs);
			this.toldMs = nowMs;
		}
		return told.some(({ isChatter }) => !isChatter);
	}
}
