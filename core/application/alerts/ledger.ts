/**
 * Compares the problems that stand with those that have been posted, and says which post is due.
 *
 * There is no sender that could die. All boards keep a ledger, and share it through one key with a line for each problem:
 *
 *   +2 ALARM cellar    its begin has been posted
 *   ?3 NO_ANSWER       nobody knows what was posted last, so its begin is due if it stands, and its end if it does not
 *
 * A board writes "?" before it posts an end. So "+" never hides a problem that has returned after its sender has died.
 * What the store does not take stays in RAM, and then each board posts it.
 */
import { bytesOf } from "../../client/recipes/names";
import { decodeReport, encodeReport } from "../../text/problem-report";
import { RELAYED_BYTES_MAX } from "../../wire/problems";
import { doubled } from "../chore";
import type { Problem } from "../problems/reporter";
import { flat, isDelivered, NO_URL } from "./post";

const UNTOLD = "";
const TOLD = "+";
const DOUBTFUL = "?";

/** A problem is over when it has been missing for so long. A restart or an election hides it for less. */
const END_MS = 30_000;
/** The site may post so many messages at once, and then one per pause. That is 176 a day; ntfy.sh takes 250. */
const BURST = 32;
const PAUSE_MS = 600_000;
/** Ends leave the rest of the burst to new problems. A flapping alarm cannot take it, because it needs its ends. */
const BURST_OF_ENDS = 16;
/** Beyond so many entries, the ledger forgets those that are over and not in the store. */
const ENTRIES_MAX = 32;
export const RETRY_MS_MIN = 5000;
export const RETRY_MS_MAX = 300_000;

export class Entry implements Problem {
	readonly board: number;
	readonly code: string;
	readonly name: string;
	text = "";
	/** Undefined if the board cannot tell. */
	stands: boolean | undefined = undefined;
	/** When `stands` has changed. */
	sinceMs = 0;
	/** What this board knows to be posted, and what the store says. */
	told = UNTOLD;
	saved = UNTOLD;
	/** The backoff after its last post, which is 0 unless that has failed, and the end of the backoff. */
	backoffMs = 0;
	retryMs = 0;

	constructor(board: number, code: string, name: string) {
		this.board = board;
		this.code = code;
		this.name = name;
	}

	get id(): string {
		return `${this.board} ${this.code} ${this.name}`;
	}

	get isPending(): boolean {
		return this.stands !== undefined && this.told !== (this.stands ? TOLD : UNTOLD);
	}
}

/** @returns the problem as the other boards get it: shortened, and without halves of surrogate pairs */
function relayed({ name, text }: Problem): { name: string; text: string } {
	const report = encodeReport([{ code: "ALARM", name: flat(name), text: flat(text) }], RELAYED_BYTES_MAX);
	return decodeReport(report, 0, report.length)[0];
}

function recordOf(entries: readonly Entry[], added?: Entry): Uint8Array {
	const kept = entries.filter((entry) => entry === added || (entry.saved !== UNTOLD && entry.told !== UNTOLD));
	return bytesOf(kept.map(({ id, told }) => told + id).join("\n"));
}

export class Ledger {
	entries: Entry[] = [];
	/** The entry whose post is under way. */
	current: Entry | undefined = undefined;
	/** When another board has posted last. */
	othersMs = 0;
	private hasRead = false;
	/** For the rate limit: when the pauses of all posts so far have passed. */
	private paidMs = 0;

	private entryOf(board: number, code: string, name: string): Entry {
		const entry = new Entry(board, code, name);
		return this.entries.find(({ id }) => id === entry.id) ?? this.entries[this.entries.push(entry) - 1];
	}

	/** Takes the value of the shared key. A line that has changed counts more than what this board knows. */
	read(record: string, nowMs: number): void {
		const marks = new Map<Entry, string>();
		for (const [, mark, board, code, name] of record.matchAll(/^([+?])(\d+) (\w+) (.*)$/gm))
			marks.set(this.entryOf(Number(board), code, name), mark);
		for (const entry of this.entries) {
			const mark = marks.get(entry) ?? UNTOLD;
			if (mark === entry.saved) continue;
			if (mark !== entry.told && mark !== DOUBTFUL && this.hasRead) {
				this.count(entry, nowMs);
				this.othersMs = nowMs;
			}
			entry.told = entry.saved = mark;
		}
		this.hasRead = true;
	}

	/** @param isInSight says whether the list would have a problem of that board, if it still stood */
	see(list: readonly Problem[], isInSight: (board: number) => boolean, nowMs: number): void {
		const listed = list.map((problem) => {
			const { name, text } = relayed(problem);
			return Object.assign(this.entryOf(problem.board, problem.code, name), { text });
		});
		let excess = this.entries.length - ENTRIES_MAX;
		this.entries = this.entries.filter((entry) => {
			const stands = listed.includes(entry) || (isInSight(entry.board) ? false : undefined);
			if (stands !== entry.stands) entry.sinceMs = nowMs;
			// Its sender may have died before it wrote "+". And an alarm that came and went in an outage deserves a message.
			if (entry.stands && !stands && entry.told === UNTOLD && entry.code === "ALARM") entry.told = DOUBTFUL;
			entry.stands = stands;
			return stands || entry === this.current || entry.saved !== UNTOLD || (entry.told !== UNTOLD && excess-- <= 0);
		});
	}

	/** @param waitMs how long this board leaves a post to the boards before it */
	due(nowMs: number, waitMs: number): Entry | undefined {
		for (let at = 0; at < this.entries.length; at++) {
			const entry = this.entries[at];
			if (!entry.isPending || nowMs < entry.retryMs) continue;
			const allowedMs = this.paidMs - ((entry.stands ? BURST : BURST_OF_ENDS) - 1) * PAUSE_MS;
			const readyMs = entry.sinceMs + (entry.stands ? 0 : END_MS);
			if (nowMs < Math.max(readyMs, allowedMs, this.othersMs) + waitMs) continue;
			if (entry.stands || entry.saved !== TOLD) return entry;
			entry.told = DOUBTFUL;
		}
		return undefined;
	}

	/** Takes the outcome of a post. */
	settle(entry: Entry, isBegin: boolean, outcome: number, nowMs: number): void {
		if (isDelivered(outcome) || (outcome === NO_URL && !isBegin)) {
			entry.told = isBegin ? TOLD : UNTOLD;
			this.count(entry, nowMs);
			return;
		}
		// A post that has failed may have arrived.
		if (!isBegin) entry.told = DOUBTFUL;
		entry.backoffMs = doubled(entry.backoffMs, RETRY_MS_MIN, RETRY_MS_MAX);
		entry.retryMs = nowMs + entry.backoffMs;
	}

	private count(entry: Entry, nowMs: number): void {
		this.paidMs = Math.min(Math.max(this.paidMs, nowMs) + PAUSE_MS, nowMs + BURST * PAUSE_MS);
		entry.backoffMs = entry.retryMs = 0;
	}

	/** @returns the next value of the shared key, if any. A new line comes last and alone, because a full store refuses it */
	change(nowMs: number, bytesMax: number): Uint8Array | undefined {
		let added: Entry | undefined;
		for (let at = 0; at < this.entries.length; at++) {
			const entry = this.entries[at];
			if (entry.told === entry.saved) continue;
			if (entry.saved !== UNTOLD) return recordOf(this.entries);
			// A doubt waits, because a "+" may be on its way.
			if (entry.told === TOLD || (!entry.stands && nowMs >= entry.sinceMs + END_MS / 2)) added ??= entry;
		}
		const record = added && recordOf(this.entries, added);
		return record && record.length <= bytesMax ? record : undefined;
	}
}
