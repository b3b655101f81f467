/** The one list of the site's problems, which a board builds from its own problems and those that the leader relays. */
import { compare } from "../../core/bytes.ts";
import { SHARING } from "../../core/client/keys.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { BAD_REQUEST, DONE } from "../../core/reasons.ts";
import { decodeReport, encodeReport, MARK_BYTES, NAME_BYTES_MAX } from "../../core/text/problem-report.ts";
import {
	ALARM_BYTES_MAX,
	ALL_BOARDS,
	type Finding,
	MEMBER_HEAD_BYTES,
	MEMBER_KNOWN,
	MEMBER_SILENT,
	MEMBER_UNHEARD,
	MEMBER_UNSURE,
	METER_CODES,
	PROBLEMS,
	type Problem,
	type ProblemCode,
	RELAYED_BYTES_MAX,
	THE_SITE,
} from "../../core/wire/problems.ts";
import { firstWaiter, waitersIn } from "../job/waiters.ts";
import { noteRadioFaults } from "../member/node-faults.ts";
import { hasJoined, isOutside, relayedBytes, wholeReportBytes } from "../member/roster.ts";
import { textOf } from "../runtime/data.ts";
import { NONE } from "../runtime/findings.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { marksPending, noteLasting } from "./lasting.ts";
import { detached, isSame, type Reader, Reporter } from "./reporter.ts";
import { reportBytesAt, type Silences, timeSilences } from "./silences.ts";
import { SiteAlarms } from "./site-alarms.ts";
import { stoppedJobs } from "./stopped-jobs.ts";
import { isSummary, withSummary } from "./summary.ts";

/** A board reports NO_MAJORITY after this long without an answer from a leader. Several elections fit into this time. */
const NO_MAJORITY_MS = 15_000;
/** How long the problem reports that the leader has relayed count as up to date. That allows two requests to fail. */
const RECENT_MS = 7000;
/** The greatest age of the leader's answer from which the page may show that a board works. */
const FRESH_MS = 1000;
/** After an outage, each board has this long to correct its records. A lease of the default length ends sooner. */
const SETTLING_MS = 10_000;

/** Lets the boards' web page show and stop the repeated posts that `sendAlerts` sends for lasting problems. */
export interface Reminders {
	readonly hasUrl: boolean;
	/** True if the site's owner will get a reminder alert for at least one active problem. */
	readonly areOn: boolean;
	/** The active problems that the owner has acknowledged, with the board's uptime then; negative if that is unknown. */
	readonly acknowledged: ReadonlyMap<Problem, number>;
	/** False while the owner's acknowledgement of the problems is not yet in the store, where other boards see it. */
	readonly areShared: boolean;
	/**
	 * Makes the alerts read the list of problems soon, if they have not read its last change. Until then, `end` would
	 * miss a problem that has just appeared, so the page must not show the list.
	 * @returns true if they are up to date
	 */
	catchUp(): boolean;
	/** Acknowledges the problems that were already active at uptime `seenMs`, which stops their repeated alerts. */
	end(seenMs: number): void;
}

/** Lets the boards' web page read the event log that `keepEvents` stores, and log a person's change of a key. */
export interface EventList {
	/** The stored events as text, one per line (../events/lines.ts). */
	readonly text: string;
	/** True if this board has events that should long have been stored. */
	readonly isBehind: boolean;
	noteChange(key: string, value: string): void;
}

/** One member's section of the leader's answer, which relays the problem reports of all members. */
interface Part {
	readonly board: number;
	/** The offset of this member's problem report, with its header, in the leader's answer. */
	readonly at: number;
	readonly problems: readonly Problem[];
}

function partAt(answer: Uint8Array, at: number): Uint8Array {
	return answer.slice(at, at + MEMBER_HEAD_BYTES + reportBytesAt(answer, at));
}

function problemOf(board: number, finding: Finding): Problem {
	return Object.freeze({ code: finding.code, board, ...(detached(finding) as Omit<Finding, "code">) });
}

/** @returns true if a member in this state may have problems that the leader has not heard of */
function isUnsure(state: number): boolean {
	return state !== MEMBER_KNOWN && state !== MEMBER_SILENT;
}

function priorityOf({ code }: Problem) {
	return PROBLEMS[code as ProblemCode];
}

function isFault({ isWarning }: Problem): boolean {
	return !isWarning;
}

/** Decodes one member's problems from the leader's answer. @param known that member's problems in the previous answer */
function problemsIn(bytes: Uint8Array, known: readonly Problem[] = NONE): readonly Problem[] {
	const board = bytes[0];
	if (isUnsure(bytes[1]) && bytes.length === MEMBER_HEAD_BYTES) return known;
	if (bytes[1] !== MEMBER_SILENT)
		return decodeReport(bytes, MEMBER_HEAD_BYTES, bytes.length).map((finding) => problemOf(board, finding));
	const alarms = known.filter(({ code }) => code === "ALARM");
	const silence = problemOf(board, { code: "NO_ANSWER", name: "", text: "the leader does not hear the board" });
	return [...alarms.map((alarm) => Object.freeze({ ...alarm, isLastKnown: true })), silence];
}

/**
 * @returns the broken ESP-NOW links. A link counts only if both ends report it as broken, because a peer that is off or
 * lacks ESP-NOW does not answer either
 */
function brokenPaths(misses: readonly Problem[]): Problem[] {
	const mutual = misses.filter((one) => misses.some(({ board, name }) => board === +one.name && +name === one.board));
	return mutual
		.filter(({ board }, at) => board !== mutual[at - 1]?.board)
		.map(({ board, name, text }) =>
			problemOf(board, { code: "NO_SPARE_PATH", name: "", text: `to board ${name}${text && `: ${text}`}` }),
		);
}

export class ProblemList implements Reader {
	/**
	 * The site's current problems. Each change makes a new array. It is undefined while the board knows of no fault, but
	 * cannot confirm that there is none.
	 */
	problems: readonly Problem[] | undefined = undefined;
	/**
	 * A change counter that rises whenever the problem list, or whether a problem counts as cleared, may have changed.
	 */
	version = 0;
	declare reminders?: Reminders | undefined;
	declare events?: EventList;
	private readonly runtime: Runtime;
	private readonly reporter: Reporter;
	/** To save RAM, `siteAlarms` creates it on first use. */
	declare site?: SiteAlarms;
	declare private silences?: Silences | undefined;
	/**
	 * Set when a leader begins to relay the reports, as after a boot or a loss of the majority. Meanwhile the board does
	 * not signal that all is well. The field is deleted once a leader can speak for each member.
	 */
	declare private isInDoubt?: true;
	/** How many bytes of this board's encoded problems the leader relays to other boards; RELAYED_BYTES_MAX if unset. */
	declare private roomBytes?: number;
	private followers = 0;
	/** This board's own problems when the list was last built; undefined if the list must be built again. */
	private own: readonly Finding[] | undefined = undefined;
	private answer = new Uint8Array(0);
	private parts: readonly Part[] = NONE;
	/** The names of this board's problems that the leader passes on to the other boards. */
	private sharedNames: readonly string[] = NONE;
	/** When a leader last answered this board's problem report; at first, when the problem list was created. */
	private answeredMs: number;
	/** When a leader first answered after the boot, or after the last loss of the majority. */
	private returnedMs = 0;
	/** Whether this board reaches a leader. It is undefined until the first answer, or until NO_MAJORITY_MS have passed. */
	private hasMajority: boolean | undefined = undefined;
	private isDisowned = false;
	private wasRemoved = false;
	/** Whether the node had joined its cluster when the list was last built. A change rebuilds the list. */
	private hadJoined = false;
	/** Whether a URL for posting alerts was set when the problem list was last built. A change rebuilds the list. */
	private hasUrl: boolean | undefined = undefined;

	private constructor(runtime: Runtime, reporter: Reporter) {
		this.runtime = runtime;
		this.reporter = reporter;
		this.answeredMs = runtime.nowMs;
	}

	/** @returns this board's list of the site's problems, kept up to date until all callers have called `unfollow` */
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
		if (problems === undefined || this.isInDoubt) return false;
		return problems.length === 0 || !problems.some(isFault);
	}

	/** The ids of the members that miss the leader's heartbeats. They have the problem NO_ANSWER only much later. */
	get unheard(): number[] {
		return this.boardsIn(MEMBER_UNHEARD).concat(this.boardsIn(MEMBER_SILENT));
	}

	/**
	 * Asks the leader again unless its last answer is fresh, and speaks for each member. Call it until it returns true.
	 * @returns true if each member that is not `unheard` has answered the leader in the last three seconds
	 */
	refresh(): boolean {
		const isFresh = this.hearsOthers && this.runtime.nowMs < this.answeredMs + FRESH_MS;
		if (isFresh && this.boardsIn(MEMBER_UNSURE).length === 0) return true;
		this.reporter.hurry();
		return false;
	}

	/** True while the store may still say what was true before an outage, because a new leader restarts every lease. */
	get isSettling(): boolean {
		return !this.hasMajority || this.runtime.nowMs < this.returnedMs + SETTLING_MS;
	}

	private boardsIn(state: number): number[] {
		return this.parts.filter(({ at }) => this.answer[at + 1] === state).map(({ board }) => board);
	}

	/** True if a leader has relayed the other boards' reports. A board knows nothing of their problems otherwise. */
	private get hearsOthers(): boolean {
		return this.answer.length > 0;
	}

	/**
	 * Says whether a problem that is missing from the problem list has really ended. It counts as cleared only if the
	 * list of problems received from its board is recent and not truncated.
	 */
	statusOf(problem: Omit<Problem, "text">): "cleared" | "unknown" {
		const { board, code } = problem;
		const { host } = this.runtime;
		if (!this.problems || !this.hasMajority || !this.own) return "unknown";
		if (board !== host.id && !this.hearsOthers) return "unknown";
		const hides = (one: Omit<Problem, "board">) =>
			marksPending(one, problem) ||
			((code === "PROGRAM_CRASHED" || code === "JOB_FAULT") && one.code === "PROGRAM_LEFT_OUT") ||
			(code === "NO_WIFI" && one.code === code && board !== THE_SITE);
		const part = this.parts.find((one) => one.board === board);
		let isUnknown = this.own.some(hides);
		if (board === THE_SITE && code === "JOB_FAULT") isUnknown = !this.hasResumed(problem.name);
		else if (board === THE_SITE)
			isUnknown ||= this.site?.isKnown === false || this.parts.some(({ problems }) => problems.some(hides));
		else if (part) isUnknown = !this.tellsOf(part, code) || part.problems.some(hides);
		return isUnknown ? "unknown" : "cleared";
	}

	/**
	 * A stopped job also leaves the list when its unfit boards die or crash, which is no good news.
	 * @returns true if a board waits for the job again, or every board has closed it
	 */
	private hasResumed(job: string): boolean {
		const view = this.runtime.side.local();
		if (view && firstWaiter(view, bytesOf(job))) return true;
		const isUnfit = ({ code, name }: Omit<Problem, "board">) =>
			code === "PROGRAM_LEFT_OUT" || (code === "JOB_FAULT" && name === job);
		const isClosed = (part: Part) => this.tellsOf(part, "JOB_FAULT") && !part.problems.some(isUnfit);
		return !this.own?.some(isUnfit) && this.parts.every(isClosed);
	}

	/**
	 * @returns true if the problems received from a member are recent and complete enough that a problem with this code
	 * would be among them
	 */
	private tellsOf({ at }: Part, code: string): boolean {
		const isWhole = reportBytesAt(this.answer, at) <= wholeReportBytes(this.runtime.host, NAME_BYTES_MAX);
		return this.answer[at + 1] === MEMBER_KNOWN && (isWhole || code === "NO_ANSWER" || code === "NO_MAJORITY");
	}

	/**
	 * @returns true if the problem is about the meter of a shared budget (METER_CODES), but its board has left that
	 * `fairShare`, and so no longer reads the meter and cannot tell whether the problem has ended
	 */
	isUnwatched({ board, code, name }: Omit<Problem, "text">): boolean {
		const view = this.runtime.side.local();
		if (!view || !METER_CODES.includes(code)) return false;
		for (const { value } of waitersIn(view, bytesOf(name), SHARING))
			if (board === THE_SITE || `${textOf(value)},`.includes(`, board ${board},`)) return false;
		return true;
	}

	/** @returns true for an alarm of the site whose cause has gone. It may stay listed for long, to spare the flash */
	isEnding({ board, name }: Problem): boolean {
		return board === THE_SITE && this.site?.find(name)?.isCleared === true;
	}

	/** True if the board knows that it is not a member of the cluster, either not yet or no longer. */
	get isRemoved(): boolean {
		return this.isDisowned || this.runtime.host.id === 0 || isOutside(this.runtime.host);
	}

	/**
	 * The size up to which a board's problem report is certainly complete. A longer report may have lost an alarm
	 * of the site by truncation.
	 */
	private get wholeBytes(): number {
		return wholeReportBytes(this.runtime.host, ALARM_BYTES_MAX);
	}

	/**
	 * Encodes this board's problems for the leader, and shortens their texts to the size that it relays to other boards.
	 * If they include active alarms of the site and still do not fit, a summary of those alarms (summary.ts) is added.
	 */
	encode(own: readonly Finding[]): Uint8Array {
		if (own[0]?.code !== "SITE_RAISED") {
			const whole = encodeReport(own, RELAYED_BYTES_MAX);
			const { roomBytes = Infinity } = this;
			const short = whole.length > roomBytes ? encodeReport(own, RELAYED_BYTES_MAX, roomBytes) : whole;
			// If the report is too long even without the problems' descriptions, dropping them does not help, so keep them.
			return short.length > roomBytes ? whole : short;
		}
		const report = encodeReport(own, RELAYED_BYTES_MAX, this.wholeBytes);
		return report.length > this.wholeBytes ? encodeReport(withSummary(own), RELAYED_BYTES_MAX, 0) : report;
	}

	/**
	 * @returns true if the leader relays this board's problem to the other boards; false if, for example, it did not fit
	 * into the report
	 */
	isShared({ name }: Problem): boolean {
		return this.sharedNames.includes(name);
	}

	look(own: readonly Finding[]): readonly Finding[] {
		const { runtime } = this;
		const isJoined = hasJoined(runtime.host);
		if (isJoined !== this.hadJoined || this.reminders?.hasUrl !== this.hasUrl) this.own = undefined;
		if ((this.isRemoved && runtime.host.id !== 0) || !(isJoined || this.site)) return own;
		if (isJoined && this.hasMajority !== false) noteRadioFaults(runtime, noteLasting);
		let isSure = this.hearsOthers && runtime.nowMs < this.answeredMs + RECENT_MS;
		for (let at = 0; at < this.parts.length; at++) if (this.mayHideRaise(this.parts[at])) isSure = false;
		const { count } = this.siteAlarms;
		const found = this.siteAlarms.look(own, isSure);
		if (this.siteAlarms.count !== count || this.problems === undefined) this.own = undefined;
		return found;
	}

	private mayHideRaise({ at, problems }: Part): boolean {
		if (isUnsure(this.answer[at + 1])) return true;
		const endsAmongRaises = problems[problems.length - 1]?.code === "SITE_RAISED";
		return endsAmongRaises && reportBytesAt(this.answer, at) > this.wholeBytes && !isSummary(problems[0]);
	}

	private crowdedBoards(): number[] {
		return this.parts
			.filter(({ at, problems }) => reportBytesAt(this.answer, at) + MARK_BYTES * problems.length > this.wholeBytes)
			.map(({ board }) => board);
	}

	turn(own: readonly Finding[], nowMs: number): void {
		if (!this.hasMajority) this.followJoin(nowMs);
		if (this.hasMajority !== false && nowMs >= this.answeredMs + NO_MAJORITY_MS) this.loseMajority();
		if (own !== this.own) this.make(own);
	}

	/** Restarts the timer for NO_MAJORITY when the board becomes a member, so that it has time to find a leader. */
	private followJoin(nowMs: number): void {
		if (this.wasRemoved && !this.isRemoved) {
			this.answeredMs = nowMs;
			this.hasMajority = this.own = undefined;
		}
		this.wasRemoved = this.isRemoved;
	}

	read(reason: number, bytes: Uint8Array, offset: number, length: number): void {
		const { host, nowMs } = this.runtime;
		const isRefused = reason !== DONE && hasJoined(host);
		this.isDisowned = isRefused && reason === BAD_REQUEST;
		if (this.isRemoved && this.hasMajority) this.loseMajority();
		if (this.isRemoved || isRefused) return;
		if (!this.hasMajority) {
			this.own = undefined;
			this.returnedMs = nowMs;
		}
		const silences = timeSilences(bytes, offset, offset + length, nowMs, this.hasMajority ? this.silences : undefined);
		if (silences !== this.silences) this.silences = silences;
		if (!this.hearsOthers || length === 0) this.isInDoubt = true;
		this.answeredMs = nowMs;
		this.hasMajority = true;
		this.wasRemoved = false;
		if (compare(this.answer, 0, this.answer.length, bytes, offset, length) !== 0)
			this.take(new Uint8Array(bytes.subarray(offset, offset + length)));
		if (this.isInDoubt && this.hearsOthers && !this.lacksReport) delete this.isInDoubt;
	}

	/** True if a new leader cannot tell yet whether a member is well, has a problem, or is dead. */
	private get lacksReport(): boolean {
		return this.parts.some(({ at }) => isUnsure(this.answer[at + 1]));
	}

	/** Forgets the other boards' problems when no leader answers, because that knowledge is outdated. */
	private loseMajority(): void {
		const silent = this.parts.filter(({ problems }) => problems.some(({ code }) => code === "NO_ANSWER"));
		this.hasMajority = false;
		this.take(new Uint8Array(0));
		// Remember the boards that did not answer the old leader. A new leader needs 20 s to report them, and meanwhile no
		// `faultContact` pin may signal that all is well.
		this.parts = silent;
	}

	/** Stores the leader's latest message with all members' problems, and decodes only the sections that have changed. */
	private take(answer: typeof this.answer): void {
		const parts: Part[] = [];
		let troubled = 0;
		for (let at = 0; at + MEMBER_HEAD_BYTES <= answer.length;) {
			const bytes = partAt(answer, at);
			if (bytes.length > MEMBER_HEAD_BYTES) troubled++;
			const known = this.parts.find(({ board }) => board === bytes[0]);
			const before = known && partAt(this.answer, known.at);
			if (bytes[0] === this.runtime.host.id) this.sharedNames = problemsIn(bytes).map(({ name }) => name);
			else if (before && compare(before, 0, before.length, bytes, 0, bytes.length) === 0) parts.push({ ...known, at });
			// Keep no entry for a healthy board, to save RAM.
			else if (bytes[1] !== MEMBER_KNOWN || bytes.length > MEMBER_HEAD_BYTES)
				parts.push({ board: bytes[0], at, problems: problemsIn(bytes, known?.problems) });
			at += bytes.length;
		}
		this.answer = answer;
		this.parts = parts.sort((one, other) => one.board - other.board);
		this.own = undefined;
		const roomBytes = Math.min(relayedBytes(this.runtime.host, troubled), RELAYED_BYTES_MAX);
		if (roomBytes === (this.roomBytes ?? RELAYED_BYTES_MAX)) return;
		this.roomBytes = roomBytes;
		this.reporter.refit(this);
	}

	private make(own: readonly Finding[]): void {
		const { host } = this.runtime;
		this.own = own;
		this.hadJoined = hasJoined(host);
		this.hasUrl = this.reminders?.hasUrl;
		this.version++;
		const alarms: Problem[] = [];
		const others: Problem[] = [];
		const full: Problem[] = [];
		const offline: Problem[] = [];
		const misses: Problem[] = [];
		const heard: Problem[] = [];
		const stopped: Problem[] = [];
		for (const problem of this.reported(own)) {
			if (problem.code === "ALARM") alarms.push(problem);
			else if ((problem as Finding).isStopped) stopped.push(problem);
			else if (problem.code === "NO_SPACE") full[0] = problemOf(THE_SITE, problem as Finding);
			else if (problem.code === "NO_WIFI" && problem.name === ALL_BOARDS)
				offline[0] = Object.freeze({ ...problem, board: THE_SITE, name: "" });
			else if (problem.code === "NO_SPARE_PATH") misses.push(problem);
			else if (priorityOf(problem) !== "signal") others.push(problem);
			else if (problem.board !== host.id) heard.push(problem);
		}
		const site = this.hadJoined ? this.siteAlarms : undefined;
		site?.hear(heard, this.crowdedBoards());
		const list = (this.site?.problems() ?? [])
			.concat(alarms, stoppedJobs(stopped), others, full, offline, brokenPaths(misses))
			.map((one) => this.ranked(one));
		// A problem list without faults means that all is well, so publish one only if nothing can be missing: a leader has
		// answered, the node has joined, and the alarms of the site have been read from the store.
		const isComplete = this.hasMajority && this.hadJoined && site?.isKnown !== false;
		if (!isComplete && !list.some(isFault)) this.problems = undefined;
		else if (!this.problems || !isSame(list, this.problems)) this.problems = Object.freeze(list);
	}

	private ranked(problem: Problem): Problem {
		// If no board has Wi-Fi, no alert can be posted. So NO_WIFI is then a fault, which the `faultContact` pins signal,
		// and not a mere warning.
		if (problem.code === "NO_WIFI" && problem.board === THE_SITE && this.hasUrl) return problem;
		const isWarning = priorityOf(problem) === "warning";
		return isWarning ? Object.freeze({ ...problem, isWarning }) : problem;
	}

	/** @returns the problems that all boards report, in the order of the boards' ids */
	private reported(own: readonly Finding[]): Problem[] {
		const { id } = this.runtime.host;
		const mine = own.map((finding) => problemOf(id, finding));
		const text = this.isRemoved ? "the board is no member of the cluster" : "the board cannot reach a leader";
		if (this.hasMajority === false) mine.push(problemOf(id, { code: "NO_MAJORITY", name: "", text }));
		const of = (sign: number) => this.parts.flatMap(({ board, problems }) => (sign * (board - id) > 0 ? problems : []));
		return this.hasMajority ? of(-1).concat(mine, of(1)) : mine;
	}
}
