/** The one list of the site's problems, which a board makes from its own findings and the leader's answers. */
import { compare } from "../../bytes";
import { OPERATIONS_LEVEL, PROBLEMS_LEVEL, SITE_LEVEL } from "../../level";
import { BAD_REQUEST, DONE } from "../../reasons";
import { decodeReport } from "../../text/problem-report";
import {
	type Finding,
	MEMBER_HEAD_BYTES,
	MEMBER_KNOWN,
	MEMBER_SILENT,
	MEMBER_UNSURE,
	PROBLEMS,
	type Problem,
	type ProblemCode,
	THE_SITE,
} from "../../wire/problems";
import { noteSpareMisses } from "../member/node-faults";
import { isOutside, levelOf } from "../member/roster";
import type { Runtime } from "../runtime";
import { noteLasting } from "./lasting";
import { NONE } from "./own";
import { isSame, type Reader, Reporter } from "./reporter";
import { SiteAlarms } from "./site-alarms";

/** Several elections fit into this time. */
const NO_MAJORITY_MS = 15_000;
/** An answer is recent for so long. Two requests may fail meanwhile. */
const RECENT_MS = 7000;

/** What the page needs of `sendAlerts`. */
export interface Reminders {
	/** True if the owner will be reminded of a problem. */
	readonly areOn: boolean;
	/** False until the other boards can know of the last `end`. */
	readonly areShared: boolean;
	/** Ends the reminders of the problems that stood at this time of the runtime. */
	end(seenMs: number): void;
}

/** What the page needs of `keepEvents`. */
export interface EventList {
	/** The lines of all sheets. */
	readonly text: string;
	noteChange(key: string, value: string): void;
}

/** A member's part of the leader's answer. */
interface Part {
	readonly board: number;
	/** Its offset in the answer. */
	readonly at: number;
	readonly problems: readonly Problem[];
}

function partAt(answer: Uint8Array, at: number): Uint8Array {
	return answer.slice(at, at + MEMBER_HEAD_BYTES + 256 * answer[at + 2] + answer[at + 3]);
}

function problemOf(board: number, { code, name, text }: Finding): Problem {
	return Object.freeze({ code, board, name, text });
}

function priorityOf({ code }: Problem) {
	return PROBLEMS[code as ProblemCode].priority;
}

function isFault({ isWarning }: Problem): boolean {
	return !isWarning;
}

/** @param known what the board had before */
function problemsIn(bytes: Uint8Array, known: readonly Problem[] = NONE): readonly Problem[] {
	const board = bytes[0];
	if (bytes[1] === MEMBER_UNSURE) return known;
	if (bytes[1] !== MEMBER_SILENT)
		return decodeReport(bytes, MEMBER_HEAD_BYTES, bytes.length).map((finding) => problemOf(board, finding));
	const alarms = known.filter(({ code }) => code === "ALARM");
	const silence = problemOf(board, { code: "NO_ANSWER", name: "", text: "the leader does not hear the board" });
	return [...alarms.map((alarm) => Object.freeze({ ...alarm, isLastKnown: true })), silence];
}

/** A member that is off or has no spare path answers no probe either. So a miss counts only if both boards report it. */
function brokenPaths(misses: readonly Problem[]): Problem[] {
	const mutual = misses.filter((one) => misses.some(({ board, name }) => board === +one.name && +name === one.board));
	return mutual
		.filter(({ board }, at) => board !== mutual[at - 1]?.board)
		.map(({ board, name }) => problemOf(board, { code: "NO_SPARE_PATH", name: "", text: `to board ${name}` }));
}

export class ProblemList implements Reader {
	/** Each change makes a new array. It is undefined until the board knows anything. */
	problems: readonly Problem[] | undefined = undefined;
	declare reminders?: Reminders | undefined;
	declare events?: EventList;
	private readonly runtime: Runtime;
	private readonly reporter: Reporter;
	declare private site?: SiteAlarms;
	private followers = 0;
	/** The findings that the list has; undefined if the list may be out of date. */
	private own: readonly Finding[] | undefined = undefined;
	private answer = new Uint8Array(0);
	private parts: readonly Part[] = NONE;
	/** The names in this board's own part. */
	private sharedNames: readonly string[] = NONE;
	/** When a leader has answered last; at first, when the list began. */
	private answeredMs: number;
	/** Undefined until a leader has answered, or the time for that is over. */
	private hasMajority: boolean | undefined = undefined;
	private isDisowned = false;
	private level = 0;

	private constructor(runtime: Runtime, reporter: Reporter) {
		this.runtime = runtime;
		this.reporter = reporter;
		this.answeredMs = runtime.nowMs;
	}

	/** @returns the board's list, which is kept up to date until each caller has called `unfollow` */
	static follow(runtime: Runtime): ProblemList {
		const reporter = Reporter.of(runtime);
		reporter.reader ??= new ProblemList(runtime, reporter);
		const list = reporter.reader as ProblemList;
		list.followers++;
		return list;
	}

	unfollow(): void {
		if (--this.followers === 0) this.reporter.reader = undefined;
	}

	get siteAlarms(): SiteAlarms {
		this.site ??= new SiteAlarms(this.runtime);
		return this.site;
	}

	/** True if the board knows that the site has no problem, apart from warnings. */
	get isWell(): boolean {
		const { problems } = this;
		return problems !== undefined && (problems.length === 0 || !problems.some(isFault));
	}

	/** Says what has become of a problem that the list does not have. */
	statusOf({ board, code }: Omit<Problem, "text">): "cleared" | "unknown" | "unwatched" {
		const { host } = this.runtime;
		if (!this.problems || !this.hasMajority) return "unknown";
		const others = this.problems.filter((one) => one.board === board);
		if (code === "PROGRAM_CRASHED" && others.some((one) => one.code === "PROGRAM_LEFT_OUT")) return "unknown";
		if (board === host.id || board === THE_SITE) return "cleared";
		return levelOf(host) >= PROBLEMS_LEVEL && others.length === 0 ? "cleared" : "unknown";
	}

	/** True if the board knows that it is no longer a member. */
	get isRemoved(): boolean {
		return this.isDisowned || isOutside(this.runtime.host);
	}

	/** @returns true if the other boards get a problem of this one. A long report loses its end */
	isShared({ name }: Problem): boolean {
		return this.sharedNames.includes(name);
	}

	look(own: readonly Finding[]): readonly Finding[] {
		const { runtime } = this;
		if (this.isRemoved) return own;
		if (levelOf(runtime.host) >= SITE_LEVEL) noteSpareMisses(runtime, noteLasting);
		else if (!this.site) return own;
		let isSure = this.hasMajority === true && runtime.nowMs < this.answeredMs + RECENT_MS;
		for (let at = 0; at < this.parts.length; at++)
			if (this.answer[this.parts[at].at + 1] === MEMBER_UNSURE) isSure = false;
		const { count } = this.siteAlarms;
		const found = this.siteAlarms.look(own, isSure);
		if (this.siteAlarms.count !== count || this.problems === undefined) this.own = undefined;
		return found;
	}

	turn(own: readonly Finding[], nowMs: number): void {
		if (this.hasMajority !== false && nowMs >= this.answeredMs + NO_MAJORITY_MS) this.loseMajority();
		if (own !== this.own || levelOf(this.runtime.host) !== this.level) this.make(own);
	}

	read(reason: number, bytes: Uint8Array, offset: number, length: number): void {
		const { host, nowMs } = this.runtime;
		const isRefused = reason !== DONE && levelOf(host) >= PROBLEMS_LEVEL;
		this.isDisowned = isRefused && reason === BAD_REQUEST;
		if (this.isRemoved && this.hasMajority) this.loseMajority();
		if (this.isRemoved || isRefused) return;
		// Below the level, the leader refuses each request. The board then lists only what it knows itself.
		if (reason !== DONE && !this.hasMajority)
			host.print(`boards share their problems only from cluster level ${PROBLEMS_LEVEL} on; see \`balsa status\``);
		if (!this.hasMajority) this.own = undefined;
		this.answeredMs = nowMs;
		this.hasMajority = true;
		if (compare(this.answer, 0, this.answer.length, bytes, offset, length) !== 0)
			this.take(new Uint8Array(bytes.subarray(offset, offset + length)));
	}

	/** What the board has heard of the others is too old to show. */
	private loseMajority(): void {
		this.hasMajority = false;
		this.take(new Uint8Array(0));
	}

	/** Decodes only the parts that have changed. */
	private take(answer: typeof this.answer): void {
		const parts: Part[] = [];
		for (let at = 0; at + MEMBER_HEAD_BYTES <= answer.length; ) {
			const bytes = partAt(answer, at);
			const known = this.parts.find(({ board }) => board === bytes[0]);
			const before = known && partAt(this.answer, known.at);
			if (bytes[0] === this.runtime.host.id) this.sharedNames = problemsIn(bytes).map(({ name }) => name);
			else if (before && compare(before, 0, before.length, bytes, 0, bytes.length) === 0) parts.push({ ...known, at });
			// A healthy board takes no RAM.
			else if (bytes[1] !== MEMBER_KNOWN || bytes.length > MEMBER_HEAD_BYTES)
				parts.push({ board: bytes[0], at, problems: problemsIn(bytes, known?.problems) });
			at += bytes.length;
		}
		this.answer = answer;
		this.parts = parts.sort((one, other) => one.board - other.board);
		this.own = undefined;
	}

	private make(own: readonly Finding[]): void {
		const { host } = this.runtime;
		this.own = own;
		this.level = levelOf(host);
		const [alarms, others, full, misses, heard]: Problem[][] = [[], [], [], [], []];
		for (const problem of this.reported(own)) {
			if (problem.code === "ALARM") alarms.push(problem);
			else if (problem.code === "NO_SPACE") full[0] = problemOf(THE_SITE, problem as Finding);
			else if (problem.code === "NO_SPARE_PATH") misses.push(problem);
			else if (priorityOf(problem) !== "signal") others.push(problem);
			else if (problem.board !== host.id) heard.push(problem);
		}
		const site = levelOf(host) >= SITE_LEVEL ? this.siteAlarms : undefined;
		site?.hear(heard);
		const list = (this.site?.problems() ?? [])
			.concat(alarms, others, full, brokenPaths(misses))
			.map((one) => this.ranked(one));
		// A list without faults says that all is well, which only a leader and the store can confirm.
		if (!list.some(isFault) && (!this.hasMajority || site?.isKnown === false)) this.problems = undefined;
		else if (!this.problems || !isSame(list, this.problems)) this.problems = Object.freeze(list);
	}

	private ranked(problem: Problem): Problem {
		const isWarning = this.level >= OPERATIONS_LEVEL && priorityOf(problem) === "warning";
		return isWarning ? Object.freeze({ ...problem, isWarning }) : problem;
	}

	/** @returns what all boards report, in the order of their ids */
	private reported(own: readonly Finding[]): Problem[] {
		const { id } = this.runtime.host;
		const mine = own.map((finding) => problemOf(id, finding));
		const text = this.isRemoved ? "the board is no member of the cluster" : "the board cannot reach a leader";
		if (this.hasMajority === false) mine.push(problemOf(id, { code: "NO_MAJORITY", name: "", text }));
		const of = (sign: number) => this.parts.flatMap(({ board, problems }) => (sign * (board - id) > 0 ? problems : []));
		return of(-1).concat(mine, of(1));
	}
}
