/** The boards' page, open in the owner's browser. Like the real page, it asks another board if one fails. */
import type { State } from "../../application/page/protocol.ts";
import { readingOf } from "../../host/page/browser/overview/readings.ts";
import { siteOf } from "../../host/page/browser/overview/site.ts";
import { boardsOf, keysOf } from "../../host/page/browser/overview/state.ts";
import { summaryOf } from "../../host/page/browser/overview/summary.ts";
import type { Board } from "../../host/testing/board.ts";
import { subjectOf } from "./phone.ts";

/** Times are in steps of the world, which take 100 ms. */
const PAUSE_STEPS = 40;
const PATIENCE_STEPS = 60;

interface Press {
	confirmedMs: number;
	hasActed: boolean;
}

interface Owner {
	readonly nowMs: number;
	/** The owner tries to change a setting, again and again if a full store refuses that. */
	noteAttempt(): void;
	/** The owner taps "Seen" below these problems. @returns what to call if the page confirms it */
	tapSeen(problems: State["problems"]): () => void;
}

export class Browser {
	/** The subjects of the problems on the page; undefined while the last request has failed. */
	problems: readonly string[] | undefined = undefined;
	/** The setting on the page. */
	shown: string | undefined = undefined;
	/** The setting that the owner wants, and tries until the page has accepted it. */
	wish: string | undefined = undefined;
	accepted: string | undefined = undefined;
	/** What the owner will tap once, when the page has answered next. */
	readonly taps = new Set<"Seen" | "button">();
	readonly presses: Press[] = [];
	readonly #owner: Owner;
	/** The last answer, unless the last request has failed, and when the page has asked for it. */
	#answer: { readonly state: State; readonly askedMs: number } | undefined = undefined;
	#steps: Generator | undefined = undefined;

	constructor(owner: Owner) {
		this.#owner = owner;
	}

	/** @param choose returns a board that the owner's network reaches */
	open(token: string, choose: () => Board | undefined): void {
		this.#steps = this.#browse(token, choose);
	}

	/** The link has stopped working. With the next one, the owner enters the wish again. */
	close(): void {
		this.#steps = this.#answer = this.problems = this.accepted = undefined;
	}

	get isOpen(): boolean {
		return this.#steps !== undefined;
	}

	get saysAllIsWell(): boolean {
		const view = this.#view;
		return view !== undefined && summaryOf(view.keys, view.site).title === "All is well";
	}

	get saysRunning(): boolean {
		const view = this.#view;
		return view?.keys.entities.some((row) => readingOf(row, view.keys, view.site) === "Running") ?? false;
	}

	/** What the real page draws from at this moment. It takes time, so ask only when the answer matters. */
	get #view() {
		if (!this.#answer) return undefined;
		const { askedMs, state } = this.#answer;
		return { keys: keysOf(state), site: siteOf(boardsOf(state), this.#owner.nowMs - askedMs) };
	}

	step(): void {
		this.#steps?.next();
	}

	*#browse(token: string, choose: () => Board | undefined): Generator {
		for (;;) {
			const [board, askedMs] = [choose(), this.#owner.nowMs];
			const state = parsed(board && (yield* request(board, `GET /state?token=${token}`)));
			const { wish } = this;
			this.#answer = state && { state, askedMs };
			this.problems = state?.problems.map(subjectOf);
			this.shown = state?.entities[0].value;
			if (board && state && wish !== this.accepted) {
				const line = `POST /control?token=${token}&key=${state.entities[0].key}&value=${wish}&seen=${state.uptimeMs}`;
				this.#owner.noteAttempt();
				this.accepted = (yield* request(board, line)) === undefined ? undefined : wish;
			} else if (board && state) yield* this.#tap(board, state, `token=${token}&seen=${state.uptimeMs}`);
			for (let step = 0; step < (state ? PAUSE_STEPS : 10); step++) yield;
		}
	}

	*#tap(board: Board, { entities, problems, reminds }: State, query: string): Generator {
		if (this.taps.delete("Seen") && reminds) {
			const confirm = this.#owner.tapSeen(problems);
			if ((yield* request(board, `POST /seen?${query}`)) !== undefined) confirm();
		} else if (this.taps.delete("button")) {
			const press = { confirmedMs: Infinity, hasActed: false };
			const key = entities.find(({ type }) => type === "button")?.key;
			this.presses.push(press);
			if ((yield* request(board, `POST /control?${query}&key=${key}&value=PRESS`)) !== undefined)
				press.confirmedMs = this.#owner.nowMs;
		}
	}
}

/** The page takes a reply that is cut short for none. */
function parsed(body: string | undefined): State | undefined {
	return body?.endsWith("]}") ? JSON.parse(body) : undefined;
}

/** @returns the body of a reply with status 200 */
function* request({ chip }: Board, line: string): Generator<undefined, string | undefined> {
	const client = chip.radio.page.connect()?.send(`${line} HTTP/1.1\r\n\r\n`);
	if (!client) return undefined;
	for (let step = 0; step < PATIENCE_STEPS && client.phase === "open"; step++) yield;
	const reply = client.phase === "whole" ? String(client.reply) : "";
	client.phase = "gone";
	return /^\S+ 200.*?\r\n\r\n(.*)/s.exec(reply)?.[1];
}
