/** What the page, its server and the bridge share. Names and values are users' text, with escapes for all that is not plain. */
import type { Entity } from "../../application/page/entity.ts";
import type { Problem } from "../../core/wire/problems.ts";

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
	/** True if the board that answers holds events back. */
	readonly hasLateEvents?: boolean | undefined;
	/** False if the cluster has not answered, so that keys, jobs and entities are the last known ones. */
	readonly isCurrent: boolean;
	/** The server's `Date.now()` when it read them; 0 if it never has. */
	readonly readMs: number;
	/** What is missing or out of date, or "". */
	readonly note: string;
	readonly prefix: string;
	readonly mayWrite: boolean;
	/** True if the link can cause faults and set inputs, which only a local cluster allows. */
	readonly mayStrike?: boolean;
}

export interface BoardRow {
	readonly id: number;
	/** Its name in the entities file. */
	readonly name?: string | undefined;
	/** Its role in Raft, or "silent". The boards' page knows no roles. */
	readonly role?: string;
	/** True if it has fallen silent within SILENT_MS, so that its leases may still stand. */
	readonly isJustLost?: boolean;
}

/** The `text` of such a problem is what the program has thrown. */
export const isProgramFailure = ({ code }: Pick<Problem, "code">) => code.startsWith("PROGRAM_");

/** The answer to `GET /boards`. */
export interface BoardsReply {
	/** Sorted by id. */
	readonly boards: readonly BoardRow[];
	/** A board of which there is no recent word has NO_ANSWER. `seenMs` dates a tap on "Seen"; null if its time is lost. */
	readonly problems: readonly (Problem & { readonly seenMs?: number | null })[];
	/** At most so long before the question, there was word of each other board. It is missing if nobody can say that. */
	readonly ageMs?: number | undefined;
	/** The problems in the words of `balsa status`. */
	readonly messages?: readonly string[];
	/** True if the boards will remind the owner of a problem. */
	readonly reminds?: boolean | undefined;
	/** By id: the outputs that are on. Only emulated boards with an application have this, and inputs to set. */
	readonly outputs?: Readonly<Record<number, readonly string[]>>;
}
