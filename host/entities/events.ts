/** Puts the list of events into its order and into the owner's words, for the page and `balsa events`. */
import { Wording } from "../../application/alerts/wording.ts";
import {
	BY_CRASH,
	CHANGE,
	EVENTS,
	isAlarm,
	type Line,
	linesIn,
	RESTART,
	STOPPED,
	serialOf,
	TAKEOVER,
	utcMsOf,
} from "../../application/events/lines.ts";
import { REPEATS } from "../../application/events/room.ts";
import type { Pair } from "../../core/client/keys.ts";
import { RESETS } from "../../core/text/resets.ts";
import { METER_CODES, PROBLEM_CODES, THE_SITE } from "../../core/wire/problems.ts";
import { type BoardNames, type Entity, type EntityRow, visible } from "./model.ts";

export interface SiteEvent {
	/** Milliseconds since 1970; null if the board did not know the time. */
	readonly utcMs: number | null;
	readonly kind: "begun" | "ended" | "restart" | "takeover" | "change";
	/** 0 for a problem of the whole site, or of several boards. */
	readonly board: number;
	/** Only for a problem. */
	readonly code?: string;
	/** Of the problem, the job or the key. */
	readonly name: string;
	/** The problem's text, the cause of the restart, or the new value. */
	readonly text: string;
	readonly message: string;
}

const TOGETHER_MS = 60_000;
/** Stands in for the board of a line that several boards share. */
const SEVERAL = -1;
const RESTARTS: Readonly<Record<string, string>> = {
	"power-on": "started when its power came on",
	"brown-out": "restarted because its voltage was too low",
	crash: "restarted after a crash",
	software: "was restarted on purpose",
	unknown: "started",
};

function changeWords({ name, text }: Line, entities: readonly Entity[]): string {
	const entity = entities.find(({ key }) => key === name);
	if (entity?.type === "button") return `${entity.name}: pressed`;
	if (entity?.type === "switch" && [entity.on, entity.off].includes(text))
		return `${entity.name}: switched ${text === entity.on ? "on" : "off"}`;
	return `${entity?.name ?? visible(name)}: set to ${visible(text)} ${entity?.unit ?? ""}`.trim();
}

function eventOf(
	line: Line,
	isEnd: boolean,
	boards: BoardNames,
	entities: readonly Entity[],
): Omit<SiteEvent, "utcMs"> {
	const { board, kind, name, text } = line;
	const who = boards[board] ?? `Board ${board}`;
	if (kind === CHANGE)
		return { kind: "change", board, name, text, message: `${changeWords(line, entities)} from the page` };
	if (kind === TAKEOVER) {
		const job = entities.find((entity) => entity.job === name)?.name ?? `“${visible(name)}”`;
		return { kind: "takeover", board, name, text, message: `${who} took charge of ${job}` };
	}
	if (kind === RESTART) {
		const cause = text === BY_CRASH ? "crash" : (RESETS[+text] ?? RESETS[0]);
		return {
			kind: "restart",
			board,
			name,
			text: cause,
			message: `${who} ${RESTARTS[cause] ?? `restarted (${cause})`}`,
		};
	}
	const isStop = board === THE_SITE && text.startsWith(STOPPED);
	const problem = { board, code: PROBLEM_CODES[+kind] ?? "UNKNOWN", name, text: text.replace(STOPPED, "") };
	const isMerged = board === THE_SITE && !isAlarm(line) && !isStop && problem.code !== "NO_SPACE";
	const isUnwatched = text === "" && METER_CODES.includes(problem.code);
	const { message } = new Wording({ boards: { ...boards, [SEVERAL]: "several boards" } }).post(
		isEnd ? "end" : "begin",
		{ ...problem, board: isMerged ? SEVERAL : board },
		undefined,
		isUnwatched ? "unwatched" : undefined,
	);
	return { kind: isEnd ? "ended" : "begun", ...problem, message };
}

/** @returns the events, the oldest first */
export function eventsIn(lines: string, boards: BoardNames = {}, entities: readonly Entity[] = []): SiteEvent[] {
	const stamped = linesIn(lines)
		.flatMap((line) => [line.begin, line.end].map((stamp, at) => ({ line, stamp, isEnd: at === 1 })))
		.filter(({ stamp }) => serialOf(stamp) > 0)
		.sort((one, other) => serialOf(one.stamp) - serialOf(other.stamp));
	// A board may store an event late, so the times decide. An event without one stays behind all that was stored before it.
	let latestMs = 0;
	const placesMs = new Map<Line, number>();
	const placed = stamped.map(({ isEnd, line, stamp }) => {
		const utcMs = new Date(utcMsOf(stamp)).getTime() || null;
		const placeMs = Math.max(utcMs ?? latestMs, placesMs.get(line) ?? 0);
		placesMs.set(line, placeMs);
		latestMs = Math.max(latestMs, placeMs);
		return { placeMs, event: { utcMs, ...eventOf(line, isEnd, boards, entities) } };
	});
	return placed.sort((one, other) => one.placeMs - other.placeMs).map(({ event }) => event);
}

/** Tells in one line of the boards whose power came on together. */
export function withPowerCuts(events: readonly SiteEvent[], boards: BoardNames): SiteEvent[] {
	const isPowerOn = ({ kind, text, utcMs }: SiteEvent) => kind === "restart" && text === "power-on" && utcMs !== null;
	const groups: SiteEvent[][] = [];
	for (const event of events) {
		const isBeside = (one: SiteEvent) =>
			isPowerOn(one) && one.board !== event.board && Number(event.utcMs) < Number(one.utcMs) + TOGETHER_MS;
		if (isPowerOn(event) && groups[groups.length - 1]?.every(isBeside)) groups[groups.length - 1].push(event);
		else groups.push([event]);
	}
	return groups.map((group) => {
		const names = group.map(({ board }) => boards[board] ?? `board ${board}`).sort();
		return group.length === 1 ? group[0] : { ...group[0], message: `The power came on (${names.join(", ")})` };
	});
}

/**
 * Only the board that holds an event back knows of it. The boards hold back what keeps repeating, so a control that
 * was often changed, and now has another value than its last event, gives that away.
 * @param events the newest first
 */
export function lacksChange({ key, type, value }: EntityRow, events: readonly SiteEvent[]): boolean {
	const changes = events.filter(({ kind, name }) => kind === "change" && name === key);
	if (type === "button" || changes.length < REPEATS) return false;
	return changes[0].text !== value && !changes[0].text.endsWith("…");
}

/** @returns undefined if none of the keys is a shard */
export function eventLinesAmong(pairs: readonly Pair[]): string | undefined {
	const decoder = new TextDecoder();
	const shards = pairs.filter(({ key }) => decoder.decode(key).startsWith(EVENTS));
	return shards.map(({ value }) => decoder.decode(value)).join("\n") || undefined;
}
