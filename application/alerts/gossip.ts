/**
 * Tells the other boards which posts this board has sent while the store cannot record that,
 * so that they send no duplicates. The leader relays these reports. A report has one
 * line per post, newest first, in the format of shards.ts: the alert's state, such as "+" for sent, and the
 * problem's id. In addition, "-" says that the post of a problem's end has been sent:
 *
 *   -2 ALARM cellar
 *   +3 NO_ANSWER
 *
 * A board that misses a line, for example because it is off, sends the post itself. So none is lost.
 */
import { textFrom } from "../../core/bytes.ts";
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { DONE } from "../../core/reasons.ts";
import { OPERATION_GOSSIP } from "../../core/wire/client-messages.ts";
import { MEMBER_HEAD_BYTES, RELAYED_BYTES_MAX } from "../../core/wire/problems.ts";
import { RelayRequest } from "../problems/reporter.ts";
import { reportBytesAt } from "../problems/silences.ts";
import { LOOK_MS, type Runtime } from "../runtime/runtime.ts";
import { type Entry, type State, UNSENT } from "./entry.ts";
import type { Ledger } from "./ledger.ts";

const ENDED = "-";
/**
 * How long a board keeps telling the others, through the leader, that it has sent a post. This time plus
 * the 12 s for which the leader relays the news must stay below END_MS, after which an absent problem counts as ended.
 * Otherwise the news could be applied to the problem's next occurrence.
 */
const LINE_MS = 10_000;
/**
 * The most sent alerts that a board remembers in order to tell the other boards, one line of text each. One request to
 * the leader cannot carry that many anyway.
 */
const LINES_MAX = 30;

interface Line {
	readonly id: string;
	readonly text: string;
	readonly untilMs: number;
}

export class Gossip extends RelayRequest {
	private readonly ledger: Ledger;
	private own: readonly Line[] = [];
	/** The lines of the leader's last answer, each naming an alert that another board has sent. Used to skip repeats. */
	private heard: readonly string[] = [];
	/** Received lines, each naming an alert that another board has sent, not yet applied to this board's alert states. */
	private unread: string[] = [];
	private isUnderWay = false;
	/** True if this board must tell the others of its posts, because the store does not record them. */
	private hasNews = false;

	constructor(runtime: Runtime, ledger: Ledger) {
		super(runtime);
		this.ledger = ledger;
	}

	/**
	 * Queues a problem's alert state to be sent to the other boards, so that they do not repeat the alert. Call it after
	 * a post was delivered, or when the operator has acknowledged the problem.
	 */
	tell({ id, state }: Entry): void {
		const line = { id, text: `${state || ENDED}${id}\n`, untilMs: this.runtime.nowMs + LINE_MS };
		this.own = [line].concat(this.own.filter((one) => one.id !== id)).slice(0, LINES_MAX);
	}

	/**
	 * Tells the leader which posts this board has sent, and fetches the same news of the other boards. It
	 * does nothing if the store has the alert state of every problem and this board has nothing to tell.
	 */
	exchange(isUnrecorded: boolean): void {
		const { calls, nowMs } = this.runtime;
		if (this.own.length > 0) this.own = this.own.filter(({ untilMs }) => nowMs < untilMs);
		if (this.isUnderWay || !calls.link.hasLeader) return;
		this.hasNews = isUnrecorded && this.own.length > 0;
		if (!this.hasNews && !this.ledger.hasUnrecorded) return;
		this.isUnderWay = true;
		calls.add(this, nowMs + LOOK_MS);
	}

	/**
	 * Updates this board's alert states from one received line, which names an alert that another board has sent. It
	 * handles only one line per call, to keep the turn short.
	 * @returns false if no line is waiting
	 */
	read(nowMs: number): boolean {
		const line = this.unread.pop();
		const state = line?.[0] === ENDED ? UNSENT : (line?.[0] as State);
		if (line) this.ledger.adopt(this.ledger.entryOf(line.slice(1, -1)), state, false, nowMs);
		return line !== undefined;
	}

	begin(client: Client, call: number): number {
		const lines = bytesOf(this.hasNews ? this.own.map(({ text }) => text).join("") : "");
		return this.ask(client, call, OPERATION_GOSSIP, lines.subarray(0, RELAYED_BYTES_MAX));
	}

	end(reason: number, call: Call | null): void {
		this.isUnderWay = false;
		if (reason !== DONE || call === null) return;
		const { answer, answerLength, answerOffset } = call;
		let lines: string[] = [];
		for (let at = answerOffset; at < answerOffset + answerLength; at += MEMBER_HEAD_BYTES + reportBytesAt(answer, at)) {
			const length = answer[at] === this.runtime.host.id ? 0 : reportBytesAt(answer, at);
			// Require the final newline, to skip a line that was truncated.
			if (length > 0)
				lines = lines.concat(textFrom(answer, at + MEMBER_HEAD_BYTES, length).match(/^[-+*#=]\d+ \w+ .*\n/gm) ?? []);
		}
		this.unread = lines.filter((line) => !this.heard.includes(line) || this.unread.includes(line));
		this.heard = lines;
	}
}
