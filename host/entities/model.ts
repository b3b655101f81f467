/** What the page, its server and the bridge share. Names and values are users' text, with escapes for all that is not plain. */
import type { Entity } from "../../core/application/page/entity";
import type { Explanation } from "../admin/explanation";

export type { Entity };

/** What an entities file declares: an entity, or the name of the board whose id is `key`. */
export type Declaration = Entity | { readonly type: "board"; readonly key: string; readonly name: string };

/** By the id of a board: what people call it. */
export type BoardNames = Readonly<Record<number, string>>;

export function entitiesAmong(declarations: readonly Declaration[]): Entity[] {
	return declarations.filter((each) => each.type !== "board");
}

export function boardNamesAmong(declarations: readonly Declaration[]): BoardNames {
	return Object.fromEntries(declarations.flatMap(({ key, name, type }) => (type === "board" ? [[key, name]] : [])));
}

/** Finds what has no ink. The first group is what needs no mark: parts of an emoji, and one space between two words. */
const INVISIBLE =
	/(\p{Extended_Pictographic}\ufe0f|\u200d(?=\p{Extended_Pictographic})|(?<=\S) (?=\S))|[\s\p{Cc}\p{Cf}\p{DI}\u2800]/gu;
const MARKS: Readonly<Record<string, string>> = { " ": "␣", "\t": "\\t" };

/** @returns a key or a value with a mark for each character that a person would overlook, but a program does not */
export function visible(text: string): string {
	return text.replace(INVISIBLE, (found, kept) => kept ?? MARKS[found] ?? `\\u{${found.codePointAt(0)?.toString(16)}}`);
}

/** Its value is that of its key, or else its default. An output has the token of its job's holder as `front`. */
export type EntityRow = Entity & { readonly value?: string | undefined; readonly front?: number | undefined };

export interface KeyRow {
	/** The key's bytes in hexadecimal. */
	readonly hex: string;
	readonly key: string;
	readonly value: string;
	readonly revision: number;
	/** Why the page cannot change the value, or "". */
	readonly fixed: string;
}

/** The page shows keys as current for this long after it has asked for them. */
export const KEYS_FRESH_MS = 7000;

/** The answer to `GET /keys`. */
export interface KeysReply {
	readonly keys: readonly KeyRow[];
	readonly jobs: readonly { readonly name: string; readonly holder: string; readonly waiting: number }[];
	readonly entities: readonly EntityRow[];
	/** The lines of the list of events, if the program keeps one. */
	readonly events?: string | undefined;
	/** False if the cluster has not answered, so that keys, jobs and entities are the last known ones. */
	readonly isCurrent: boolean;
	/** The server's `Date.now()` when it read them; 0 if it never has. */
	readonly readMs: number;
	/** What is missing or out of date, or "". */
	readonly note: string;
	readonly prefix: string;
	readonly mayWrite: boolean;
}

export interface BoardProblem extends Explanation {
	/** True for an alarm of the site. Each board lists it, and it says nothing about that board. */
	readonly isSiteWide?: boolean;
}

export interface BoardHealth {
	readonly id: number;
	/** Its name in the entities file. */
	readonly name?: string | undefined;
	/** Its role in Raft, or "silent". */
	readonly role: string;
	/** Empty for a healthy board. */
	readonly problems: readonly BoardProblem[];
}

export type ListedProblem = BoardProblem & { readonly boards: readonly BoardHealth[] };

export const isAlarm = ({ name }: BoardProblem) => name === "ALARM";

/** @returns each problem once, with the boards that have it. Alarms come first */
export function problemsAmong(boards: readonly BoardHealth[]): ListedProblem[] {
	const list = new Map<string, ListedProblem>();
	for (const board of boards)
		for (const problem of board.problems) {
			const words = JSON.stringify(problem);
			list.set(words, { ...problem, boards: [...(list.get(words)?.boards ?? []), board] });
		}
	return [...list.values()].sort((a, b) => Number(isAlarm(b)) - Number(isAlarm(a)));
}

/** The answer to `GET /boards`. */
export interface BoardsReply {
	/** True if the boards will remind the owner of a problem. */
	readonly reminds?: boolean | undefined;
	readonly boards: readonly BoardHealth[];
	/** By id: the outputs that are on. Only emulated boards with an application have this, and inputs to set. */
	readonly outputs?: Readonly<Record<number, readonly string[]>>;
}
