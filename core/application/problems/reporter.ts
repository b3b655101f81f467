/**
 * Tells the leader this member's problems, and learns those of the others from its answer:
 *
 *   member                                      leader (core/replica/calls/problem-relay.ts)
 *     ── my report ──────────────────────────▶
 *     ◀─ each member's state and report ──────
 *
 * A reporter exists only while the member has a problem, or its program follows the list. So a healthy cluster that
 * follows no list sends nothing. Nothing is written to flash.
 */
import { compare, copy } from "../../bytes";
import type { Call } from "../../client/call";
import type { Client } from "../../client/client";
import { PROBLEMS_LEVEL } from "../../level";
import { DONE, LEVEL_NOT_SPOKEN } from "../../reasons";
import { decodeReport, encodeReport } from "../../text/problem-report";
import { OPERATION_PROBLEMS } from "../../wire/client-messages";
import {
	type Finding,
	MEMBER_HEAD_BYTES,
	MEMBER_SILENT,
	MEMBER_UNSURE,
	RECORD_BYTES_MAX,
	RELAYED_BYTES_MAX,
} from "../../wire/problems";
import { Request } from "../calls";
import { isLasting } from "../errors";
import { type Activity, LOOK_MS, type Runtime } from "../runtime";
import { NONE, ownProblems, type ProgramFailure } from "./own";

/** An entry of the cluster's list of problems. */
export interface Problem {
	/** The kind of problem, such as `ALARM` or `JOB_FAILS`. docs/debugging.md lists the codes. */
	readonly code: string;
	/** The id of the member that has the problem. */
	readonly board: number;
	/** The name of the alarm, job, queue or budget; "" if the problem concerns the whole board. */
	readonly name: string;
	/** The text of the alarm, the error, or another detail. A long text from another board is shortened. */
	readonly text: string;
}

/** The pause between two requests, which is also the time limit of each. */
const REPEAT_MS = 2000;
/** Several elections fit into this time. */
const NO_MAJORITY_MS = 15_000;

function isSame(one: readonly Finding[], other: readonly Finding[]): boolean {
	if (one.length !== other.length) return false;
	for (let at = 0; at < one.length; at++)
		if (one[at].code !== other[at].code || one[at].name !== other[at].name || one[at].text !== other[at].text)
			return false;
	return true;
}

function problemOf(board: number, { code, name, text }: Finding): Problem {
	return Object.freeze({ code, board, name, text });
}

export class Reporter extends Request implements Activity {
	isOver = false;
	/** The cluster's problems. Each change makes a new array. It is undefined until the board knows anything. */
	list: readonly Problem[] | undefined = undefined;
	private readonly runtime: Runtime;
	/** How many activities of the program follow the list. */
	private followers = 0;
	private own: readonly Finding[] = NONE;
	private hasLooked = false;
	private report = new Uint8Array(0);
	/** The report in the latest request that was begun, and in the latest that was answered. */
	private sent = this.report;
	private delivered = this.report;
	/** The leader's latest answer, and the problems of the other members in it. */
	private answer = this.report;
	private others: readonly Problem[] = NONE;
	/** True if `list` may be out of date. */
	private isStale = false;
	/** When a leader has answered last; at first, when the reporter began. */
	private answeredMs: number;
	/** Undefined until a leader has answered, or the time for that is over. */
	private hasMajority: boolean | undefined = undefined;
	/** When to ask the leader; Infinity while a request is under way. */
	private dueMs = 0;

	private constructor(runtime: Runtime) {
		super();
		this.runtime = runtime;
		this.answeredMs = runtime.nowMs;
	}

	static find(runtime: Runtime): Reporter | undefined {
		const { activities } = runtime;
		for (let at = 0; at < activities.length; at++)
			if (activities[at].problemReport && !activities[at].isOver) return activities[at] as Reporter;
		return undefined;
	}

	static of(runtime: Runtime): Reporter {
		return Reporter.find(runtime) ?? runtime.begin(new Reporter(runtime));
	}

	override get isUrgent(): boolean {
		return true;
	}

	get isPassive(): boolean {
		return true;
	}

	problemReport(): Uint8Array {
		return encodeReport(this.own, RECORD_BYTES_MAX);
	}

	/** Takes the result of a look at the board's own problems. */
	setOwn(own: readonly Finding[]): void {
		if (this.hasLooked && isSame(own, this.own)) return;
		// The text of an alarm may change in place.
		this.own = own.map(({ code, name, text }) => ({ code, name, text }));
		this.report = encodeReport(own, RELAYED_BYTES_MAX) as typeof this.report;
		this.hasLooked = this.isStale = true;
		this.runtime.host.wake();
	}

	/** Counts one more follower. The first one waits for the next answer, because answers were not read until now. */
	follow(): void {
		if (this.followers++ > 0) return;
		this.list = undefined;
		this.forgetOthers(undefined);
	}

	unfollow(): void {
		this.followers--;
	}

	close(): void {
		this.isOver = true;
	}

	turn(nowMs: number): number {
		const { calls } = this.runtime;
		const hasNothingToTell = this.hasLooked && this.own.length === 0 && this.delivered === this.report;
		if (hasNothingToTell && this.followers === 0) this.close();
		if (this.isOver) return Infinity;
		if (this.hasMajority !== false && nowMs >= this.answeredMs + NO_MAJORITY_MS) this.forgetOthers(false);
		if (this.isStale && this.hasLooked && this.followers > 0) this.makeList();
		const isDue = nowMs >= this.dueMs || (this.report !== this.sent && this.dueMs < Infinity);
		if (isDue && this.hasLooked && calls.link.hasLeader) {
			this.dueMs = Infinity;
			calls.add(this, nowMs + REPEAT_MS);
		}
		// The next look needs a turn, even if the node rests.
		return nowMs - (nowMs % LOOK_MS) + LOOK_MS;
	}

	/** What the board has heard of the others is too old to show. */
	private forgetOthers(hasMajority: false | undefined): void {
		this.hasMajority = hasMajority;
		this.answer = new Uint8Array(0);
		this.others = NONE;
		this.isStale = true;
	}

	private makeList(): void {
		const { id } = this.runtime.host;
		this.isStale = false;
		const list = this.own.map((finding) => problemOf(id, finding)).concat(this.others);
		if (this.hasMajority === false)
			list.push(problemOf(id, { code: "NO_MAJORITY", name: "", text: "the board cannot reach a leader" }));
		// An empty list says that all is well, which only a leader can confirm.
		if (list.length === 0 && !this.hasMajority) return void (this.list = undefined);
		const rank = ({ board, code }: Problem) => (code === "ALARM" ? board : 256 + board);
		const places = list.map((_, at) => at).sort((one, other) => rank(list[one]) - rank(list[other]) || one - other);
		const sorted = places.map((at) => list[at]);
		if (JSON.stringify(sorted) !== JSON.stringify(this.list)) this.list = Object.freeze(sorted);
	}

	begin(client: Client, call: number): number {
		const { report } = this;
		this.sent = report;
		const question = client.question(OPERATION_PROBLEMS, this.runtime.host.id);
		return client.ask(call, question.withFirst(report, 0, report.length));
	}

	end(reason: number, call: Call | null): void {
		const { nowMs } = this.runtime;
		this.dueMs = (call?.sentMs ?? nowMs) + REPEAT_MS;
		// Below the level, the leader refuses the request. The board then lists only what it knows itself.
		const isRefused = reason === LEVEL_NOT_SPOKEN || isLasting(reason);
		if (call === null || (reason !== DONE && !isRefused)) return;
		if (isRefused && this.followers > 0 && !this.hasMajority)
			this.runtime.host.print(
				`boards share their problems only from cluster level ${PROBLEMS_LEVEL} on; see \`balsa status\``,
			);
		this.answeredMs = nowMs;
		this.delivered = this.sent;
		this.isStale ||= !this.hasMajority;
		this.hasMajority = true;
		if (this.followers > 0) this.read(call.answer, call.answerOffset, reason === DONE ? call.answerLength : 0);
	}

	/** It allocates nothing if the answer is the same as the last one. */
	private read(bytes: Uint8Array, offset: number, length: number): void {
		if (compare(this.answer, 0, this.answer.length, bytes, offset, length) === 0) return;
		this.answer = new Uint8Array(length);
		copy(this.answer, 0, bytes, offset, length);
		this.others = this.othersIn(this.answer);
		this.isStale = true;
	}

	private othersIn(answer: Uint8Array): Problem[] {
		const others: Problem[] = [];
		for (let at = 0; at + MEMBER_HEAD_BYTES <= answer.length; ) {
			const board = answer[at];
			const state = answer[at + 1];
			const start = at + MEMBER_HEAD_BYTES;
			at = Math.min(start + 256 * answer[at + 2] + answer[at + 3], answer.length);
			if (board === this.runtime.host.id) continue;
			if (state === MEMBER_UNSURE) others.push(...this.others.filter((known) => known.board === board));
			else if (state === MEMBER_SILENT)
				others.push(problemOf(board, { code: "NO_ANSWER", name: "", text: "the leader does not hear the board" }));
			else for (const finding of decodeReport(answer, start, at)) others.push(problemOf(board, finding));
		}
		return others;
	}
}

/** Serves `Host.lookForProblems`. */
export function lookForProblems(runtime: Runtime, failure: ProgramFailure | undefined): void {
	const own = ownProblems(runtime, failure);
	(own.length > 0 ? Reporter.of(runtime) : Reporter.find(runtime))?.setOwn(own);
}
