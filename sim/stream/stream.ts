/**
 * The stream that the page shows (docs/page.md). A seed, a story and a running cluster all give the same events, as plain
 * JSON in the order of their times. Times are milliseconds since the stream began.
 */

/** Entries of one term: the term, which is 0 if it is not known, and the first and last index. */
export type TermRun = readonly [term: number, first: number, last: number];

export interface NodeView {
	readonly id: number;
	/** Of core/wire/status.ts `roleName`; or "learner", "witness", "no member", "off", "paused" or "silent". */
	readonly role: string;
	readonly term: number;
	/** When the election timer began and when it ends; null if none runs. */
	readonly timer: readonly [fromMs: number, untilMs: number] | null;
	readonly snapshotIndex: number;
	readonly lastIndex: number;
	readonly commitIndex: number;
	/** The first entry that has rotted, or 0. */
	readonly faultyIndex: number;
	/** The end of the log. */
	readonly runs: readonly TermRun[];
	/** At a leader, by id: the last entry that the peer is known to have. */
	readonly matches: { readonly [id: number]: number };
}

/** Places are numbers of sectors, -1 for none. */
export interface FlashView {
	readonly id: number;
	/** By sector. */
	readonly erases: readonly number[];
	/** Where these regions begin. */
	readonly log: number;
	readonly snapshots: number;
	readonly spare: number;
	/** The first sectors of the snapshot slots, once they move through the log. */
	readonly slots?: readonly number[];
	/** The sector that the log writes to. */
	readonly head: number;
	readonly torn: number;
	readonly retired: number;
}

export interface KeyView {
	readonly key: string;
	readonly value: string;
	readonly createRevision: number;
	readonly modRevision: number;
	readonly version: number;
	/** 0 for none. */
	readonly lease: number;
	/** When the lease ends; null if no leader counts its time. */
	readonly untilMs: number | null;
}

export type DatagramKind = "heartbeat" | "append" | "vote" | "copy" | "answer" | "client";

export const LAMPS = Object.freeze([
	"One leader a term",
	"Log matching",
	"Leader completeness",
	"One applied history",
	"Linearizable so far",
	"Hashes equal",
] as const);
export type Lamp = (typeof LAMPS)[number];

/** What each type of event says. A state lasts until the next event of its type and id. */
interface Bodies {
	/** Comes first. The palette works until `strikesUntilMs`. `note` says what this source cannot show. */
	begin: { strikesUntilMs: number; note: string };
	node: NodeView;
	flash: FlashView;
	/** `note` says why keys are missing. */
	keys: { revision: number; keys: readonly KeyView[]; note: string };
	/** The directed links between nodes that carry nothing. */
	cuts: { links: readonly (readonly [from: number, to: number])[] };
	/** What a node's application has switched on, such as "pin 4". */
	outputs: { id: number; on: readonly string[] };
	/** Numbers of checks so far. The source does not check a lamp that is missing. */
	checks: { counts: { readonly [lamp in Lamp]?: number } };
	/** Ends are ids, 0 for a client. `flightMs` is null if it is lost. */
	datagram: { from: number; to: number; kind: DatagramKind; flightMs: number | null };
	/** A sentence without its subject, which is the node; a whole one for node 0. `isOwn` marks a line of an application. */
	words: { node: number; text: string; isFault: boolean; isOwn?: boolean };
	/** Newly committed entries; a call's milliseconds; the milliseconds of a datagram and its answer. */
	commits: { value: number };
	latency: { value: number };
	roundTrip: { value: number };
	/** A step of a story begins. */
	step: { text: string };
	violation: { lamp: Lamp | null; message: string };
	end: { traceHash: number; events: number };
}

export type EventType = keyof Bodies;
export type EventOf<Type extends EventType> = Readonly<{ type: Type; ms: number } & Bodies[Type]>;
export type StreamEvent = { [Type in EventType]: EventOf<Type> }[EventType];
export type Emit = (event: StreamEvent) => void;

/** A node of which nothing is known. */
export const DARK: Omit<NodeView, "id"> = Object.freeze({
	role: "off",
	term: 0,
	timer: null,
	snapshotIndex: 0,
	lastIndex: 0,
	commitIndex: 0,
	faultyIndex: 0,
	runs: [],
	matches: {},
});

/** When the past is forgotten, each track keeps so many events: a state that lasts, the feed, each violation. */
export const KEPT_EVENTS = 30;

/** @returns the name that a state shares with those that it replaces */
export function trackOf(event: StreamEvent): string {
	return "id" in event ? `${event.type} ${event.id}` : event.type;
}
