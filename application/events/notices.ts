/**
 * Buffers events in RAM, as notices, until they are completely written to the stored list of events. Each board writes
 * its own events, so it can keep them while it has no leader. Any board may write a shared problem: a silent board, or
 * a problem of the whole site.
 */
import { decodeReport, encodeReport } from "../../core/text/problem-report.ts";
import { PROBLEM_CODES, type Problem, THE_SITE } from "../../core/wire/problems.ts";
import { bootDelayMsOf, OWN_ALARM } from "../problems/reporting.ts";
import {
	type Cause,
	isAlarm,
	isSameCause,
	isSameSubject,
	type Line,
	repeatIn,
	STANDING,
	STOPPED,
	serialOf,
} from "./lines.ts";

/**
 * The most unwritten events that a board buffers in each of three classes: alarms, other problems, and other events.
 */
const NOTICES_MAX = 12;
/** The most bytes of an event's encoded name and text together. The longest name fits. */
const WORDS_BYTES_MAX = 72;
/**
 * A problem counts as ended once it has gone unreported for this long. An election can interrupt the reports of a
 * lasting NO_ANSWER problem (a board does not answer) for up to 35 s.
 */
const END_MS = 40_000;
/**
 * A problem that any board may record (a board that does not answer, or a problem of the site) must last this long to be
 * recorded. After it reconnects, a board may briefly see such a problem although it has ended.
 */
const SHARED_MS = 6000;
/** A board's fault at a job waits this long, because it gets no line of its own if it becomes part of the job's stop. */
const FAULT_MS = 15_000;
/** END_MS for a job that no board could run. It outlasts the backoff of the last board (../job/fitness.ts). */
const STOP_END_MS = 70_000;
/** The problems that are stored without their text, because it adds nothing to their code. */
const WITHOUT_TEXT = Object.freeze(["NO_ANSWER", "NO_MAJORITY", "JOB_WITHOUT_MAJORITY"]);

/** The problems that are never merged into one event for the site, because each board has them independently. */
const INDIVIDUAL = Object.freeze(["NO_ANSWER", "FLASH_WORN", "NODE_FAULT", "LOAD_EXCEEDS", "STALE_LOAD"]);

function kindOf(code: string): string {
	return String(PROBLEM_CODES.indexOf(code as never));
}

/** @returns an event's name and text, shortened and without tabs or newlines, so that they fit into a stored line */
function fitted(name: string, text: string) {
	const report = encodeReport([{ code: "UNKNOWN", name, text }], WORDS_BYTES_MAX);
	const short = decodeReport(report, 0, report.length)[0];
	return { name: short.name.replace(/[\t\n]/g, " "), text: short.text.replace(/[\t\n]/g, " ") };
}

export class Notice implements Cause {
	readonly kind: string;
	readonly board: number;
	readonly name: string;
	readonly text: string;
	readonly isShared: boolean;
	beganMs: number;
	/** When the problem disappeared from the list of problems; Infinity while it is active. */
	goneMs = Infinity;
	/** True once the start of the problem is in the stored list of events. */
	isListed = false;
	/** The serial number of the event in the stored list, or the number that the last attempt to write it has used. */
	serial = 0;
	/**
	 * The earliest time to write the event. The write is delayed after a boot, while the stored list of events has no
	 * room, or if the event repeats too often.
	 */
	heldMs = 0;
	/** True for an alarm of the site whose end other boards have recorded while it still stood on this board. */
	declare isStale?: true;

	constructor({ board, kind, name, text }: Cause & { text: string }, isShared: boolean, beganMs: number) {
		this.kind = kind;
		this.board = board;
		this.name = name;
		this.text = text;
		this.isShared = isShared;
		this.beganMs = beganMs;
	}

	get code(): string {
		return PROBLEM_CODES[+this.kind];
	}

	get isProblem(): boolean {
		return +this.kind >= 0;
	}

	/** True for a job that no board can run. */
	get isStop(): boolean {
		return this.board === THE_SITE && this.text[0] === STOPPED;
	}

	/**
	 * @param steadyMs since when this board has had a leader. A problem of the site or another board's problem is never
	 * recorded as ending before that time
	 * @returns the next timestamp to write to the event log: the event's start, or its end if the start is already there
	 */
	eventMs(steadyMs: number): number {
		return this.isListed ? Math.max(this.goneMs, this.isShared ? steadyMs : 0) : this.beganMs;
	}

	/** @returns when to write the event's start or end to the event log, after a delay that filters out brief changes */
	dueMs(steadyMs: number): number {
		if (this.isListed) return this.eventMs(steadyMs) + (this.isStop ? STOP_END_MS : END_MS);
		return Math.max(this.heldMs, this.isShared ? Math.max(this.beganMs, steadyMs) + SHARED_MS : 0);
	}
}

export class Notices {
	/** The buffered events, the oldest first. */
	all: Notice[] = [];
	private readonly id: number;
	/**
	 * The serial number of the latest end of an alarm of the site, as of the last read of the event log. An end with a
	 * higher number is new to this board.
	 */
	private endSerial = Infinity;

	constructor(id: number) {
		this.id = id;
	}

	/** Buffers a momentary event, such as a restart. If the buffer is full, it drops a repeat, or else the oldest. */
	add(kind: string, name: string, text: string, atMs: number): void {
		this.all.push(new Notice({ kind, board: this.id, ...fitted(name, text) }, false, atMs));
		const alike = this.all.filter(({ isProblem }) => !isProblem);
		if (alike.length <= NOTICES_MAX) return;
		const repeated = alike.find((one) => alike.some((other) => other !== one && isSameCause(one, other)));
		this.forget(repeated ?? alike[0]);
	}

	/**
	 * Marks an event as stored as soon as its write succeeds. If the stored list of events is full, another board may
	 * evict the event before this board has read it back, and it must not be written again then.
	 */
	noteStored(notice: Notice): void {
		if (!notice.isProblem) this.forget(notice);
		else notice.isListed = true;
	}

	/**
	 * Avoids recording an alarm of the site twice. A board that was cut off still lists such an alarm after it
	 * reconnects, until all members have reported. So if other boards have recorded its end, it is marked as stale.
	 * @param steadyMs since when the board has had a leader
	 */
	readEnds(lines: readonly Line[], steadyMs: number, nowMs: number): void {
		const known = this.endSerial;
		this.endSerial = 0;
		for (const line of lines) {
			const serial = line.board === THE_SITE && isAlarm(line) ? serialOf(line.end) : 0;
			this.endSerial = Math.max(this.endSerial, serial);
			const notice = serial > known && nowMs < steadyMs + END_MS ? this.find(line) : undefined;
			if (notice?.goneMs !== Infinity) continue;
			// The begin that this board knows is in the list already, and has ended.
			if (notice.isListed) notice.beganMs = nowMs;
			notice.isListed = false;
			notice.isStale = true;
		}
	}

	/**
	 * Drops the buffered events that are completely stored, and starts to track the stored problems that are still
	 * active.
	 */
	readLines(lines: readonly Line[], members: readonly number[], nowMs: number): void {
		// Any board may record a problem of the whole site or of a removed board, and that a board does not answer.
		const isShared = ({ board, kind }: Cause) => !members.includes(board) || kind === kindOf("NO_ANSWER");
		const mayRecord = (cause: Cause) => cause.board === this.id || isShared(cause);
		const standing = lines.filter((line) => line.end === STANDING && mayRecord(line));
		this.all = this.all.filter(mayRecord).filter((notice) => {
			if (!notice.isProblem)
				return !lines.some((one) => isSameCause(one, notice) && serialOf(one.begin) === notice.serial);
			if (!notice.isListed) return !standing.some((line) => this.isPartOf(notice, line));
			if (repeatIn(standing, notice, 0)) return true;
			// Keep tracking a problem that was evicted from the stored list, so that it is not recorded a second time.
			return lines.length > 0 && !lines.some(({ begin }) => serialOf(begin) === notice.serial);
		});
		for (const line of standing) {
			const notice = this.find(line) ?? this.begin(line, isShared(line), nowMs);
			notice.isListed = true;
			notice.serial = serialOf(line.begin);
		}
	}

	/**
	 * @returns true if two problems may come from one cause that several boards share, such as an outage of the router
	 */
	haveOneCause(one: Cause, other: Cause): boolean {
		if (!isSameSubject(one, other)) return false;
		return !isAlarm(one) && !INDIVIDUAL.includes(PROBLEM_CODES[+one.kind]);
	}

	private isPartOf(part: Cause, whole: Cause): boolean {
		return whole.board === THE_SITE && this.haveOneCause(part, whole);
	}

	readProblems(problems: readonly Problem[], nowMs: number): void {
		const wholes = this.all.filter((one) => one.board === THE_SITE && !isAlarm(one));
		const active: (Notice | undefined)[] = [];
		for (const { board, code, name, text } of problems) {
			const isShared = code === "NO_ANSWER" || board === THE_SITE;
			if (!isShared && board !== this.id && (wholes.length === 0 || (code === "ALARM" && name !== OWN_ALARM))) continue;
			const kind = kindOf(code);
			const mark = code === "JOB_FAULT" && board === THE_SITE ? STOPPED : "";
			const cause = this.find({ kind, board, name }) ?? {
				kind,
				board,
				...fitted(name, WITHOUT_TEXT.includes(code) ? "" : mark + text),
			};
			const whole = wholes.find((one) => this.isPartOf(cause, one));
			const isNew = !whole && (isShared || board === this.id);
			active.push(
				// A board may keep its fault while the job runs again.
				whole?.isStop ? undefined : whole,
				this.find(cause) ?? (isNew && this.hasRoomFor(cause) ? this.begin(cause, isShared, nowMs) : undefined),
			);
		}
		for (const one of this.all) one.goneMs = active.includes(one) ? Infinity : Math.min(one.goneMs, nowMs);
		// Drop a problem of the site, or another board's, that ended before this board wrote it. Writing it now could
		// duplicate another board's entry.
		this.all = this.all.filter(
			(one) => one.isListed || one.goneMs >= (one.isShared ? Infinity : this.bootDelayMsOf(one)),
		);
	}

	forget(notice: Notice): void {
		this.all = this.all.filter((other) => other !== notice);
	}

	private hasRoomFor(cause: Cause): boolean {
		const alike = this.all.filter((one) => one.isProblem && !one.isListed && isAlarm(one) === isAlarm(cause));
		return alike.length < NOTICES_MAX;
	}

	private bootDelayMsOf({ kind }: Cause): number {
		return bootDelayMsOf(PROBLEM_CODES[+kind]);
	}

	private find(cause: Cause): Notice | undefined {
		return repeatIn(this.all, cause, 0);
	}

	private begin(cause: Cause & { text: string }, isShared: boolean, nowMs: number): Notice {
		const notice = new Notice(cause, isShared, nowMs);
		notice.heldMs = notice.code === "JOB_FAULT" && !isShared ? nowMs + FAULT_MS : this.bootDelayMsOf(cause);
		this.all.push(notice);
		return notice;
	}
}
