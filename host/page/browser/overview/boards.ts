/** Gives the overview the answers of `balsa view` from the state of any living board (core/application/page/protocol.ts). */
import type { LoneState, State } from "../../../../core/application/page/protocol";
import type { BoardProblem, BoardsReply, KeysReply } from "../../../entities/model";
import { LINK, NO_ANSWER, type Outcome, request } from "./request";

/** A board waits three seconds for a leader, and five more for a change. */
const STATE_MS = 4000;
const CHANGE_MS = 10_000;
/** The statuses that a board gives, the most telling first. */
const STATUSES = [200, 403, 409, 503];
/** As in core/wire/problems.ts. */
const THE_SITE = 0;

interface Answer extends Outcome {
	readonly origin: string;
	readonly state?: State;
	readonly lone?: LoneState;
}

function keysOf({ entities, events, mayWrite }: State): KeysReply {
	const jobs = entities.flatMap(({ holder, job }) =>
		job && holder !== undefined ? { name: job, holder, waiting: 0 } : [],
	);
	return { keys: [], jobs, entities, events, isCurrent: true, readMs: Date.now(), note: "", prefix: "", mayWrite };
}

export function problemOf({ board, code, isLastKnown, name, text }: State["problems"][number]): BoardProblem {
	const detail = isLastKnown ? `${text} (last known)`.trim() : text;
	const words = code.startsWith("PROGRAM_") ? { error: text } : name && { subject: name, detail };
	return { name: code, text: `${code} ${name}`, ...words, ...(board === THE_SITE && { isSiteWide: true }) };
}

function boardsOf({ members, problems, reminds }: State): BoardsReply {
	const boards = members.map(({ id, name }) => {
		const own = problems.filter(({ board }) => board === id || board === THE_SITE).map(problemOf);
		return { id, name, role: own.some((one) => one.name === "NO_ANSWER") ? "silent" : "member", problems: own };
	});
	return { boards: boards.sort((one, other) => one.id - other.id), reminds };
}

/** A reply that is cut short, or that of some other device at a board's old address, counts as none. */
async function askAt(origin: string): Promise<Answer> {
	const outcome = await request("GET", `${origin}/state`, {}, STATE_MS);
	try {
		const state: State | undefined = outcome.status === 200 ? JSON.parse(outcome.text) : undefined;
		if (state?.members.length) return { ...outcome, origin, state };
		if (outcome.status === 503 && outcome.text.startsWith('{"board":'))
			return { ...outcome, origin, lone: JSON.parse(outcome.text) };
		return { ...(STATUSES.indexOf(outcome.status) > 0 ? outcome : NO_ANSWER), origin };
	} catch {
		return { ...NO_ANSWER, origin };
	}
}

export class Boards {
	/** What each board that answers knows by itself. It counts only while none has a majority. */
	lone: readonly LoneState[] = [];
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
		// The questions for keys and for boards share one request.
		const { state, ...outcome } = await (this.#asking ??= this.#ask().finally(() => (this.#asking = undefined)));
		return state ? { status: 200, text: JSON.stringify(path === "keys" ? keysOf(state) : boardsOf(state)) } : outcome;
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
		const first = await askAt(this.#origin);
		this.#addresses = first.members ?? this.#addresses;
		const others = first.state ? [] : this.#origins.filter((origin) => origin !== first.origin).map(askAt);
		const good = others.map((asking) => asking.then((answer) => (answer.state ? answer : Promise.reject())));
		const best = await Promise.any(good).catch(async () => {
			const answers = [first, ...(await Promise.all(others))];
			// One board may answer under its name and under its address.
			this.lone = [...new Map(answers.flatMap(({ lone }) => (lone ? [[lone.board.id, lone]] : []))).values()];
			return STATUSES.flatMap((status) => answers.filter((one) => one.status === status))[0] ?? first;
		});
		this.#origin = best.origin;
		this.#state = best.state ?? this.#state;
		return best;
	}
}
