/** The overview's questions and orders, to `balsa view` or to the boards themselves. */
import { type BoardsReply, KEYS_FRESH_MS, type KeysReply } from "../../../entities/model.ts";
import { Boards } from "./boards.ts";
import { type Outcome, request } from "./request.ts";

const POLL_MS = 1000;
/** The shortest pause between an answer and the next question. */
const PAUSE_MS = 200;
const SILENCE_MS = 20_000;

const boards = ON_BOARD ? new Boards() : undefined;

/** @returns what the boards know by themselves, while they have no majority */
export const outage = () => (KEYS.status === 503 ? boards?.outage : undefined);

function call(method: string, path: string, fields: Record<string, string> = {}): Promise<Outcome> {
	return boards?.call(path, fields) ?? request(method, path, fields, SILENCE_MS);
}

export function order(path: string, fields: Record<string, string>): Promise<Outcome> {
	return call("POST", path, fields);
}

/** The latest reply to a question that the page asks again and again. */
class Polled<Reply> {
	reply: Reply | undefined;
	/** Those of the latest outcome. */
	status = 200;
	text = "";
	readonly #path: string;
	readonly #freshMs: number;
	#onChange = () => {};
	#questions = 0;
	/** The number of the question that was answered last, and when it was asked. Only `Date` runs while a phone sleeps. */
	#answered = { question: 0, ms: 0 };

	/** @param freshMs how long a reply counts as current, from the moment of its question */
	constructor(path: string, freshMs: number) {
		this.#path = path;
		this.#freshMs = freshMs;
	}

	/** How long ago the latest outcome was asked for. */
	get sinceMs(): number {
		return Math.abs(Date.now() - this.#answered.ms);
	}

	get isFresh(): boolean {
		return this.status === 200 && this.sinceMs < this.#freshMs;
	}

	async ask(): Promise<void> {
		const asked = { question: ++this.#questions, ms: Date.now() };
		const { status, text } = await call("GET", this.#path);
		if (asked.question < this.#answered.question) return;
		[this.status, this.text, this.#answered] = [status, text, asked];
		try {
			if (status === 200) this.reply = JSON.parse(text);
		} catch {
			// The login page of a guest network has answered instead.
			this.status = 0;
		}
		this.#onChange();
	}

	/** Asks while the page is visible: a hidden page gets no frames. */
	async poll(onChange: () => void): Promise<void> {
		this.#onChange = onChange;
		for (;;) {
			await this.ask();
			const pauseMs = Math.max(POLL_MS - this.sinceMs, PAUSE_MS);
			await new Promise((resolve) => setTimeout(() => requestAnimationFrame(resolve), pauseMs));
		}
	}
}

export const KEYS = new Polled<KeysReply>("keys", KEYS_FRESH_MS);
/** The server waits some seconds for each silent board. */
export const BOARDS = new Polled<BoardsReply>("boards", 15_000);
