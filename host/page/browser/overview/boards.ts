/** Gives the overview the answers of `balsa view` from the state of any living board (application/page/protocol.ts). */
import type { LoneState, State } from "../../../../application/page/protocol.ts";
import type { Outage } from "./lone.ts";
import { LINK, NO_ANSWER, type Outcome, request } from "./request.ts";
import { boardsOf, keysOf } from "./state.ts";

/** A board waits three seconds for a leader, and five more for a change. */
const STATE_MS = 4000;
const CHANGE_MS = 10_000;
/** If the usual board has not answered after this long, the others are asked too. It may be the one that has died. */
const PATIENCE_MS = 1500;
/** The statuses that a board gives, the most telling first. */
const STATUSES = [200, 403, 409, 503];

interface Answer extends Outcome {
	readonly origin: string;
	readonly askedMs: number;
	readonly state?: State;
	readonly lone?: LoneState;
}

/** A reply that is cut short, or that of some other device at a board's old address, counts as none. */
async function askAt(origin: string): Promise<Answer> {
	const asked = { origin, askedMs: Date.now() };
	const outcome = await request("GET", `${origin}/state`, {}, STATE_MS);
	try {
		const state: State | undefined = outcome.status === 200 ? JSON.parse(outcome.text) : undefined;
		if (state?.members.length) return { ...outcome, ...asked, state };
		if (outcome.status === 503 && outcome.text.startsWith('{"board":'))
			return { ...outcome, ...asked, lone: JSON.parse(outcome.text) };
		return { ...(STATUSES.indexOf(outcome.status) > 0 ? outcome : NO_ANSWER), ...asked };
	} catch {
		return { ...NO_ANSWER, ...asked };
	}
}

export class Boards {
	/** What each board that answers knows by itself. It counts only while none has a majority. */
	outage: Outage = { states: [], isWhole: false };
	/** The board that has answered last, and its last state. */
	#origin = location.origin;
	#state: State | undefined;
	#addresses: readonly string[] = [];
	#asking: Promise<Answer> | undefined;

	/** A browser reaches emulated boards only through ports of their computer, which the link names. */
	get #origins(): string[] {
		const ports = LINK.get("ports")?.match(/\d+/g);
		const hosts =
			ports?.map((port) => `${location.hostname}:${port}`) ??
			this.#state?.members.map((one) => one.address) ??
			this.#addresses;
		return [...new Set([location.origin, ...hosts.flatMap((host) => (host ? `http://${host}` : []))])];
	}

	async call(path: string, fields: Record<string, string>): Promise<Outcome> {
		if (path === "control" || path === "seen") return this.#control(path, fields);
		const calledMs = Date.now();
		// The questions for keys and for boards share one request.
		const { askedMs, state, ...outcome } = await (this.#asking ??= this.#ask().finally(
			() => (this.#asking = undefined),
		));
		if (state === undefined) return outcome;
		const { ageMs, ...boards } = boardsOf(state);
		const age = ageMs !== undefined && { ageMs: ageMs + calledMs - askedMs };
		return { status: 200, text: JSON.stringify(path === "keys" ? keysOf(state) : { ...boards, ...age }) };
	}

	/** A change goes to one board only, and is never repeated. */
	async #control(path: string, fields: Record<string, string>): Promise<Outcome> {
		const order = { ...fields, seen: `${this.#state?.uptimeMs}` };
		const outcome = await request("POST", `${this.#origin}/${path}`, order, CHANGE_MS);
		// A question that is under way may still bring the old value, and a switch would flip back.
		await this.#asking;
		return outcome;
	}

	async #ask(): Promise<Answer> {
		const usual = askAt(this.#origin);
		const early = await Promise.race([usual, new Promise<undefined>((resolve) => setTimeout(resolve, PATIENCE_MS))]);
		this.#addresses = early?.members ?? this.#addresses;
		const asking = [usual, ...(early?.state ? [] : this.#origins.filter((one) => one !== this.#origin).map(askAt))];
		const good = asking.map((each) => each.then((answer) => (answer.state ? answer : Promise.reject())));
		const best = await Promise.any(good).catch(async () => this.#bestRefusal(await Promise.all(asking)));
		this.#origin = best.origin;
		this.#state = best.state ?? this.#state;
		return best;
	}

	#bestRefusal(answers: readonly Answer[]): Answer {
		// One board may answer under its name and under its address.
		const states = [...new Map(answers.flatMap(({ lone }) => (lone ? [[lone.board.id, lone]] : []))).values()];
		this.#addresses = answers.find(({ members }) => members)?.members ?? this.#addresses;
		const hasAskedAll = this.#origins.every((origin) => answers.some((one) => one.origin === origin));
		const isWhole = hasAskedAll && answers.every(({ lone, status }) => lone || status === 0);
		this.outage = { states, isWhole };
		return STATUSES.flatMap((status) => answers.filter((one) => one.status === status))[0] ?? answers[0];
	}
}
