/** The options of `sendAlerts`, and the wording of its alert messages. */
import { relayed } from "../../core/text/problem-report.ts";
import { type Problem, THE_SITE } from "../../core/wire/problems.ts";
import { checkOptions } from "../runtime/data.ts";
import type { Kind } from "./entry.ts";
import { flat, type Post, tidy } from "./post.ts";
import { phraseOf } from "./problem-words.ts";

/** The options of `sendAlerts`. With `site` or `boards`, messages have everyday words instead of codes. */
export interface AlertOptions {
	/** The name of the site, which begins each message. */
	readonly site?: string;
	/** The name of each board by its id, such as the field `boards` of an entities file (docs/page.md). */
	readonly boards?: Readonly<Record<string, string>>;
	/**
	 * Sends a reminder of an active problem after this many minutes, from 1 to 1440, and then daily, until the owner taps
	 * "Seen" on the web page that the boards serve.
	 */
	readonly remindMinutes?: number;
}

/**
 * Checks the options of `sendAlerts`.
 * @throws TypeError, RangeError
 */
export function checkAlertOptions(options: AlertOptions): void {
	checkOptions(options, { site: "string", boards: "object", remindMinutes: "number" });
	const { boards = {}, remindMinutes = 1 } = options;
	if (!(remindMinutes >= 1 && remindMinutes <= 1440)) throw new RangeError("remindMinutes must be from 1 to 1440");
	if (Object.entries(boards).some(({ 0: id, 1: name }) => !(Number(id) > 0) || typeof name !== "string"))
		throw new TypeError('the option boards needs a name for each id, such as { 1: "Left pump" }');
}

export class Wording {
	private readonly options: AlertOptions;

	constructor(options: AlertOptions) {
		this.options = options;
	}

	/** Builds a sign of life: a post that shows that alerts work, as a trial message or a heartbeat. */
	sign(words: string, state: Post["state"], board: number): Post {
		return { message: this.message(words + this.source({ board })), state, board };
	}

	/**
	 * Builds the post which says that a problem has begun, is still active or has ended.
	 * @param copy the same problem on another board, if it is active there
	 * @param ending `unwatched` if a problem with a power meter has ended only because its board no longer reads the
	 * meter, and `missed` if an alarm has ended before the post of its start was sent
	 */
	post(kind: Kind, problem: Problem, copy: Problem | undefined, ending?: "unwatched" | "missed"): Post {
		const { board, code } = problem;
		const short = relayed(problem);
		const name = flat(short.name);
		const { 0: subject, 1: text } = this.describe(problem, name, flat(short.text));
		const standing = (text === "" ? subject : `${subject}: ${text}`) + this.source(problem);
		if (kind === "begin") return { message: this.message(standing), state: "begun", board, code, name };
		if (kind === "reminder")
			return { message: this.message(`Still: ${standing}`), state: "begun", board, code, name, reminder: true };
		const over = ending === "missed" && text !== "" ? `Over: ${subject}: ${text}` : `Over: ${subject}`;
		const words =
			copy && code === "ALARM"
				? `${subject}: still stands${this.source(copy)}, and is over only on ${this.boardName(board)}`
				: `${ending === "unwatched" ? `${name}: the meter is no longer watched` : over}${this.source({ board })}`;
		return { message: this.message(words), state: "ended", board, code, name };
	}

	private describe({ board, code }: Problem, name: string, text: string): [subject: string, text: string] {
		if (code === "ALARM") return [name, text];
		const hasCodes = this.options.site === undefined && !this.options.boards;
		// The code alone would not tell a stopped job from one board's fault.
		if (hasCodes && !(code === "JOB_FAULT" && board === THE_SITE)) return [`${code} ${name}`.trim(), text];
		const words = `${hasCodes ? code : ""} ${name} ${phraseOf(code, text, board)}`.trim();
		return words.endsWith(":") ? [words.slice(0, -1), text] : [words, ""];
	}

	private message(words: string): string {
		return this.options.site ? `${tidy(this.options.site)}: ${words}` : words;
	}

	private source({ board, isLastKnown }: Pick<Problem, "board" | "isLastKnown">): string {
		return board === THE_SITE ? "" : ` (${this.boardName(board)}${isLastKnown ? ", last known" : ""})`;
	}

	private boardName(board: number): string {
		return board === THE_SITE ? "the site" : tidy(this.options.boards?.[board] || `board ${board}`);
	}
}
