/**
 * What a board has noticed, until the list has all of it. Only the board itself lists its own events, so it can keep them
 * through an outage. The shared problems, which are a silent board and those of the site, are listed by any board.
 */
import { decodeReport, encodeReport } from "../../text/problem-report";
import { PROBLEM_CODES, type Problem, THE_SITE } from "../../wire/problems";
import { type Cause, isSameCause, type Line, repeatIn, STANDING, serialOf } from "./lines";

/** Of problems, and likewise of other events. */
const NOTICES_MAX = 12;
/** Of a name and a text together, in the form of a report. The longest name fits. */
const WORDS_BYTES_MAX = 72;
/** A problem is over when it has been gone for so long. A new leader and a late answer hide a silent board for 35 s. */
const END_MS = 40_000;
/** A board that returns from an outage may show a shared problem for a moment, although that has ended. */
const SHARED_MS = 6000;
/** Their texts say nothing that their codes do not. */
const WITHOUT_TEXT = Object.freeze(["NO_ANSWER", "NO_MAJORITY", "JOB_WITHOUT_MAJORITY"]);

function kindOf(code: string): string {
	return String(PROBLEM_CODES.indexOf(code as never));
}

/** @returns a name and a text that fit into a line */
function fitted(name: string, text: string) {
	const report = encodeReport([{ code: "UNKNOWN", name, text }], WORDS_BYTES_MAX);
	const [short] = decodeReport(report, 0, report.length);
	return { name: short.name.replace(/[\t\n]/g, " "), text: short.text.replace(/[\t\n]/g, " ") };
}

export class Notice implements Cause {
	readonly kind: string;
	readonly board: number;
	readonly name: string;
	readonly text: string;
	readonly isShared: boolean;
	readonly beganMs: number;
	/** Since when the problem has been gone. */
	goneMs = Infinity;
	/** True once the list has the problem's begin. */
	isListed = false;
	/** Of the last write, whose outcome may be unknown. */
	serial = 0;
	/** Until when it is held back, for lack of room or because it repeats too often. */
	heldMs = 0;

	constructor({ board, kind, name, text }: Cause & { text: string }, isShared: boolean, beganMs: number) {
		this.kind = kind;
		this.board = board;
		this.name = name;
		this.text = text;
		this.isShared = isShared;
		this.beganMs = beganMs;
	}

	get isProblem(): boolean {
		return +this.kind >= 0;
	}

	/** @returns the time of the event that comes next. An outage may only have hidden a shared problem */
	eventMs(steadyMs: number): number {
		return this.isListed ? Math.max(this.goneMs, this.isShared ? steadyMs : 0) : this.beganMs;
	}

	/** @returns when that event is certain */
	dueMs(steadyMs: number): number {
		if (this.isListed) return this.eventMs(steadyMs) + END_MS;
		return Math.max(this.heldMs, this.isShared ? Math.max(this.beganMs, steadyMs) + SHARED_MS : 0);
	}
}

export class Notices {
	/** The oldest first. */
	all: Notice[] = [];
	private readonly id: number;

	constructor(id: number) {
		this.id = id;
	}

	/** Adds an event of this board that has no end. Beyond the bound, a repeated one gives way first. */
	add(kind: string, name: string, text: string, atMs: number): void {
		this.all.push(new Notice({ kind, board: this.id, ...fitted(name, text) }, false, atMs));
		const alike = this.all.filter(({ isProblem }) => !isProblem);
		if (alike.length <= NOTICES_MAX) return;
		const repeated = alike.find((one) => alike.some((other) => other !== one && isSameCause(one, other)));
		this.all.splice(this.all.indexOf(repeated ?? alike[0]), 1);
	}

	/** Forgets what the list has in full, and takes up the problems that stand in it. */
	readLines(lines: readonly Line[], members: readonly number[], nowMs: number): void {
		// A board that was removed cannot end its own problems, but one that takes its id can.
		const isShared = ({ board, kind }: Line) => !members.includes(board) || kind === kindOf("NO_ANSWER");
		const standing = lines.filter((line) => line.end === STANDING && (line.board === this.id || isShared(line)));
		this.all = this.all.filter((notice) => {
			if (!notice.isProblem)
				return !lines.some((one) => isSameCause(one, notice) && serialOf(one.begin) === notice.serial);
			return !notice.isListed || repeatIn(standing, notice, 0);
		});
		for (const line of standing) (this.find(line) ?? this.begin(line, isShared(line), nowMs)).isListed = true;
	}

	readProblems(problems: readonly Problem[], nowMs: number): void {
		const standing: (Notice | undefined)[] = [];
		let room = NOTICES_MAX - this.all.filter(({ isListed, isProblem }) => isProblem && !isListed).length;
		for (const { board, code, name, text } of problems) {
			const isShared = code === "NO_ANSWER" || board === THE_SITE;
			if (!isShared && board !== this.id) continue;
			const kind = kindOf(code);
			const cause = this.find({ kind, board, name }) ?? {
				kind,
				board,
				...fitted(name, WITHOUT_TEXT.includes(code) ? "" : text),
			};
			standing.push(this.find(cause) ?? (room-- > 0 ? this.begin(cause, isShared, nowMs) : undefined));
		}
		for (const one of this.all) one.goneMs = standing.includes(one) ? Infinity : Math.min(one.goneMs, nowMs);
		// Another board may have listed both the begin and the end meanwhile.
		this.all = this.all.filter(({ goneMs, isListed, isShared }) => isListed || !isShared || goneMs === Infinity);
	}

	private find(cause: Cause): Notice | undefined {
		return repeatIn(this.all, cause, 0);
	}

	private begin(cause: Cause & { text: string }, isShared: boolean, nowMs: number): Notice {
		const notice = new Notice(cause, isShared, nowMs);
		this.all.push(notice);
		return notice;
	}
}
