/**
 * Tells the other boards of posts that the store cannot record, so that they do not each send a copy. The leader passes
 * these reports on, from cluster level 7 on. A report has one line of text per post, newest first, in the format of
 * shards.ts. In addition, "-" says that a problem's end has been posted:
 *
 *   -2 ALARM cellar
 *   +3 NO_ANSWER
 *
 * A board that misses a line, for example because it is off, sends its own copy of the post. So no message is lost.
 */
import { textFrom } from "../../bytes";
import type { Call } from "../../client/call";
import type { Client } from "../../client/client";
import { bytesOf } from "../../client/recipes/names";
import { DONE } from "../../reasons";
import { OPERATION_GOSSIP } from "../../wire/client-messages";
import { MEMBER_HEAD_BYTES, RELAYED_BYTES_MAX } from "../../wire/problems";
import { RelayRequest } from "../problems/reporter";
import { reportBytesAt } from "../problems/silences";
import { LOOK_MS, type Runtime } from "../runtime";
import { type Entry, type State, UNSENT } from "./entry";
import type { Ledger } from "./ledger";

const ENDED = "-";
/**
 * How long a board keeps reporting a post to the leader. Together with the 12 s for which the leader relays a report,
 * it must stay below END_MS, or the report could be applied to the problem's next occurrence.
 */
const LINE_MS = 10_000;
/** The most posts that a board keeps to report. One request to the leader cannot carry that many anyway. */
const LINES_MAX = 30;

interface Line {
	readonly id: string;
	readonly text: string;
	readonly untilMs: number;
}

export class Gossip extends RelayRequest {
	private readonly ledger: Ledger;
	private own: readonly Line[] = [];
	/** The other boards' reports of their posts, one line each, from the leader's last answer. */
	private heard: readonly string[] = [];
	/** The other boards' reports of their posts, received but not yet applied to the ledger. */
	private unread: string[] = [];
	private isUnderWay = false;

	constructor(runtime: Runtime, ledger: Ledger) {
		super(runtime);
		this.ledger = ledger;
	}

	/**
	 * Queues a problem's alert state to be reported to the other boards. Call it after a delivered post, or when the
	 * owner has acknowledged the problem.
	 */
	tell({ id, state }: Entry): void {
		const line = { id, text: `${state || ENDED}${id}\n`, untilMs: this.runtime.nowMs + LINE_MS };
		this.own = [line].concat(this.own.filter((one) => one.id !== id)).slice(0, LINES_MAX);
	}

	/**
	 * Sends the leader a report of this board's posts, and fetches the other boards' reports. It does nothing if the
	 * store records every problem and this board has nothing to report.
	 */
	exchange(): void {
		const { calls, nowMs } = this.runtime;
		if (this.own.length > 0) this.own = this.own.filter(({ untilMs }) => nowMs < untilMs);
		if (this.isUnderWay || !calls.link.hasLeader) return;
		if (!this.hasNews && !this.ledger.hasUnrecorded) return;
		this.isUnderWay = true;
		calls.add(this, nowMs + LOOK_MS);
	}

	/**
	 * True if this board has posts to report to the others because the store cannot record them. `budget.cost` is above 1
	 * while the store cannot record posts.
	 */
	private get hasNews(): boolean {
		return this.own.length > 0 && this.ledger.budget.cost > 1;
	}

	/**
	 * Applies one of the other boards' reports of a post, and only one, so as not to block the main loop.
	 * @returns false if there is none
	 */
	read(nowMs: number): boolean {
		const line = this.unread.pop();
		if (line) this.ledger.hear(line.slice(1, -1), line[0] === ENDED ? UNSENT : (line[0] as State), nowMs);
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
