/**
 * Tells the leader this member's problems, and learns those of the others from its answer:
 *
 *   member                                      leader (core/replica/calls/problem-relay.ts)
 *     ── my report ──────────────────────────▶
 *     ◀─ each member's state and report ──────
 *
 * A reporter exists only while the member has a problem, or its program watches the cluster's list of problems. So
 * a healthy cluster in which no program watches sends nothing. Nothing is written to flash.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { DONE } from "../../core/reasons.ts";
import { encodeReport } from "../../core/text/problem-report.ts";
import { OPERATION_PROBLEMS } from "../../core/wire/client-messages.ts";
import { type Finding, type Problem, RECORD_BYTES_MAX, RELAYED_BYTES_MAX } from "../../core/wire/problems.ts";
import { Request } from "../access/call-queue.ts";
import { incarnationOf } from "../member/roster.ts";
import { isLasting } from "../runtime/errors.ts";
import { NONE } from "../runtime/findings.ts";
import { type Activity, LOOK_MS, type Runtime } from "../runtime/runtime.ts";
import { isPendingMarker } from "./lasting.ts";
import { ownProblems, type ProgramFailure, withPending } from "./own.ts";

/**
 * The callbacks through which the cluster-wide list of problems (list.ts) joins in a board's exchange of problems with
 * the leader. They keep the list's code out of programs that do not use it.
 */
export interface Reader {
	/** @returns this board's problems, encoded as its report to the leader */
	encode(own: readonly Finding[]): Uint8Array;
	/** @returns what to send to the leader: the problems in `own`, plus this board's state of the alarms of the site */
	look(own: readonly Finding[]): readonly Finding[];
	turn(own: readonly Finding[], nowMs: number): void;
	/** Processes the leader's answer to this board's problem report: the members' reports, or an error in `reason`. */
	read(reason: number, bytes: Uint8Array, offset: number, length: number): void;
}

/** The interval between a board's problem reports to the leader, which is also the timeout of each. */
const REPEAT_MS = 2000;
/** The shortest interval, while a person waits for the page. */
const HURRIED_MS = 400;

export function isSame(one: readonly Partial<Problem>[], other: readonly Partial<Problem>[]): boolean {
	if (one.length !== other.length) return false;
	for (let at = 0; at < one.length; at++) {
		const { board, code, isWarning, name, text } = other[at];
		if (one[at].isWarning !== isWarning) return false;
		if (one[at].code !== code || one[at].name !== name || one[at].text !== text || one[at].board !== board)
			return false;
	}
	return true;
}

/** @returns a copy with only the fields that are set, to save RAM */
export function detached({ code, isStopped, isWarning, name, text }: Finding): Finding {
	if (isWarning) return { code, name, text, isWarning };
	return isStopped ? { code, name, text, isStopped } : { code, name, text };
}

/**
 * A request that uploads this board's status, such as its problems, to the leader, and fetches what the other members
 * have uploaded.
 */
export abstract class RelayRequest extends Request {
	protected readonly runtime: Runtime;
	/** Lets the leader tell this board from one that it has replaced, which had the same member id. */
	private readonly incarnation = new Uint8Array(2);

	constructor(runtime: Runtime) {
		super();
		this.runtime = runtime;
	}

	override get isUrgent(): boolean {
		return true;
	}

	protected ask(client: Client, call: number, operation: number, report: Uint8Array): number {
		const { incarnation, runtime } = this;
		const own = incarnationOf(runtime.host);
		incarnation[0] = own >> 8;
		incarnation[1] = own;
		const question = client.question(operation, runtime.host.id).withSecond(incarnation, 0, 2);
		return client.ask(call, question.withFirst(report, 0, report.length));
	}
}

export class Reporter extends RelayRequest implements Activity {
	isOver = false;
	reader: Reader | undefined = undefined;
	private own: readonly Finding[] = NONE;
	private hasLooked = false;
	private report = new Uint8Array(0);
	/** The problem report that this board last sent to the leader. */
	private sent = this.report;
	/** The last problem report of this board that the leader has answered. */
	private delivered = this.report;
	/** When to send the next problem report to the leader; Infinity while one is under way. */
	private dueMs = 0;

	static find(runtime: Runtime): Reporter | undefined {
		const { activities } = runtime;
		for (let at = 0; at < activities.length; at++)
			if (activities[at].problemReport && !activities[at].isOver) return activities[at] as Reporter;
		return undefined;
	}

	static of(runtime: Runtime): Reporter {
		return Reporter.find(runtime) ?? runtime.begin(new Reporter(runtime));
	}

	get outlivesProgram(): boolean {
		return true;
	}

	problemReport(): Uint8Array {
		// Omit the placeholder entries for faults that are still being debounced. They reuse the code SITE_CLEARED, so a
		// computer that asks this board for its problems would show them as cleared alarms.
		const shown = this.own.filter((one) => !isPendingMarker(one));
		return encodeReport(shown, RECORD_BYTES_MAX);
	}

	/** Updates the report for the leader from the board's current problems. */
	setOwn(found: readonly Finding[]): void {
		const own = this.reader?.look(found) ?? found;
		if (this.hasLooked && isSame(own, this.own)) return;
		// Copy the problems, because the text of an alarm may change in place, which the next comparison would miss.
		this.own = own.map(detached);
		this.report = (this.reader?.encode(own) ?? encodeReport(own, RELAYED_BYTES_MAX)) as typeof this.report;
		this.hasLooked = true;
		this.runtime.host.wake();
	}

	/**
	 * Encodes this board's problem report again after the leader's size limit for it has changed. A report that keeps its
	 * length is not sent again.
	 */
	refit(reader: Reader): void {
		const report = reader.encode(this.own);
		if (report.length !== this.report.length) this.report = report as typeof this.report;
	}

	/** Sends the next report now, unless the last one is under way or has only just been sent. */
	hurry(): void {
		if (this.dueMs === 0 || this.runtime.nowMs < this.dueMs - REPEAT_MS + HURRIED_MS) return;
		this.dueMs = 0;
		this.runtime.host.wake();
	}

	close(): void {
		this.isOver = true;
	}

	turn(nowMs: number): number {
		const { calls } = this.runtime;
		const hasNothingToTell = this.hasLooked && this.own.length === 0 && this.delivered === this.report;
		if (hasNothingToTell && !this.reader) this.close();
		if (this.isOver) return Infinity;
		if (this.hasLooked) this.reader?.turn(this.own, nowMs);
		const isDue = nowMs >= this.dueMs || (this.report !== this.sent && this.dueMs < Infinity);
		if (isDue && this.hasLooked && calls.link.hasLeader) {
			this.dueMs = Infinity;
			calls.add(this, nowMs + REPEAT_MS);
		}
		// Ask to be called again at the next periodic check for problems, even if the Raft node is idle.
		return nowMs - (nowMs % LOOK_MS) + LOOK_MS;
	}

	begin(client: Client, call: number): number {
		this.sent = this.report;
		return this.ask(client, call, OPERATION_PROBLEMS, this.report);
	}

	end(reason: number, call: Call | null): void {
		const { nowMs } = this.runtime;
		this.dueMs = (call?.sentMs ?? nowMs) + REPEAT_MS;
		if (call === null || !(reason === DONE || isLasting(reason))) return;
		this.delivered = this.sent;
		this.reader?.read(reason, call.answer, call.answerOffset, reason === DONE ? call.answerLength : 0);
	}
}

/** Finds this board's current problems, and has them reported to the leader. Implements `Host.lookForProblems`. */
export function lookForProblems(runtime: Runtime, failure: ProgramFailure | undefined): void {
	const own = withPending(runtime, ownProblems(runtime, failure));
	(own.length > 0 ? Reporter.of(runtime) : Reporter.find(runtime))?.setOwn(own);
}
