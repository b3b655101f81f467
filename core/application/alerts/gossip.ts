/**
 * Tells the other boards of posts that the store cannot record, so that they do not each send a copy. The leader passes
 * the news on as it does the problems, from cluster level 7 on. It has the lines of a shard (shards.ts), newest first,
 * and "-" marks a delivered end:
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
 * How long a board repeats a line. The leader may keep it 12 s longer. Together that is less than END_MS, so a line is
 * never applied to the problem's next occurrence.
 */
const LINE_MS = 10_000;
/** The most lines that a board keeps, which is more than fit into its request to the leader. */
const LINES_MAX = 30;

interface Line {
	readonly id: string;
	readonly text: string;
	readonly untilMs: number;
}

export class Gossip extends RelayRequest {
	private readonly ledger: Ledger;
	private own: readonly Line[] = [];
	/** The other boards' lines in the leader's last answer, and those of them that the ledger has yet to get. */
	private heard: readonly string[] = [];
	private unread: string[] = [];
	private isUnderWay = false;

	constructor(runtime: Runtime, ledger: Ledger) {
		super(runtime);
		this.ledger = ledger;
	}

	/** Call it when this board has delivered a post about the entry, or has taken the owner's "Seen". */
	tell({ id, state }: Entry): void {
		const line = { id, text: `${state || ENDED}${id}\n`, untilMs: this.runtime.nowMs + LINE_MS };
		this.own = [line, ...this.own.filter((one) => one.id !== id)].slice(0, LINES_MAX);
	}

	/** Asks the leader, unless the store has all entries and this board has nothing to tell. */
	exchange(): void {
		const { calls, nowMs } = this.runtime;
		if (this.own.length > 0) this.own = this.own.filter(({ untilMs }) => nowMs < untilMs);
		if (this.isUnderWay || !calls.link.hasLeader) return;
		if (!this.hasNews && !this.ledger.hasUnrecorded) return;
		this.isUnderWay = true;
		calls.add(this, nowMs + LOOK_MS);
	}

	/** True if this board has lines to send. A cost of 1 means that the store records the posts, so none is needed. */
	private get hasNews(): boolean {
		return this.own.length > 0 && this.ledger.budget.cost > 1;
	}

	/** Passes one line to the ledger, and only one, to keep the turn short. @returns false if there is none */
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
		const lines: string[] = [];
		for (let at = answerOffset; at < answerOffset + answerLength; at += MEMBER_HEAD_BYTES + reportBytesAt(answer, at)) {
			const length = answer[at] === this.runtime.host.id ? 0 : reportBytesAt(answer, at);
			// A line that was cut off lacks its newline.
			if (length > 0)
				lines.push(...(textFrom(answer, at + MEMBER_HEAD_BYTES, length).match(/^[-+*#=]\d+ \w+ .*\n/gm) ?? []));
		}
		this.unread = lines.filter((line) => !this.heard.includes(line) || this.unread.includes(line));
		this.heard = lines;
	}
}
