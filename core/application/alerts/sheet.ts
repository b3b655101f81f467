/**
 * The keys through which the boards share their ledgers. Each has a line for a problem, with its state (entry.ts) and its id:
 *
 *   +2 ALARM cellar
 *   ?3 NO_ANSWER
 *
 * The first key stays, and the others exist only while many problems stand. What the store does not take stays in RAM, and
 * then each board posts it.
 */
import { bytesOf } from "../../client/recipes/names";
import { textOf } from "../data";
import type { Writer } from "../problems/writer";
import { NO_STATE, type View } from "../view";
import { END_MS, type Entry, isTold, type State, UNTOLD } from "./entry";
import type { Ledger } from "./ledger";
import { POSTED } from "./records";

const SHEETS = 6;

interface Sheet {
	readonly key: Uint8Array;
	/** The modification revision, and the bytes and lines of the value, when the board has read it. */
	revision: number;
	bytes: number;
	lines: number;
}

export class Sheets {
	/** True if a line has found no room in any sheet. */
	areFull = false;
	private readonly ledger: Ledger;
	private readonly sheets: Sheet[] = [];
	/** Of the store, when the board had read all sheets. */
	private revision = NO_STATE;

	constructor(ledger: Ledger) {
		this.ledger = ledger;
		for (let at = 0; at < SHEETS; at++)
			this.sheets.push({ key: bytesOf(at === 0 ? POSTED : `${POSTED}/${at}`), revision: NO_STATE, bytes: 0, lines: 0 });
	}

	/** Gives the ledger one sheet that has changed, which bounds the turn. @returns false if there was none */
	read(view: View, nowMs: number): boolean {
		for (let at = 0; at < SHEETS && view.revision !== this.revision; at++) {
			const sheet = this.sheets[at];
			const before = sheet.revision;
			sheet.revision = view.find(sheet.key)?.modRevision ?? 0;
			if (sheet.revision === Math.max(before, 0)) continue;
			const value = view.get(sheet.key)?.value ?? new Uint8Array(0);
			const lines = new Map<string, State>();
			for (const line of textOf(value).match(/^[+?*#=]\d+ \w+ .*$/gm) ?? []) lines.set(line.slice(1), line[0] as State);
			sheet.bytes = value.length;
			sheet.lines = lines.size;
			this.ledger.read(at, lines, before === NO_STATE, nowMs);
			return true;
		}
		this.revision = view.revision;
		return false;
	}

	/** Offers the next change. A new line comes last and alone, because a full store refuses it. */
	write(writer: Writer, bytesMax: number, nowMs: number): void {
		const { entries } = this.ledger;
		let added: Entry | undefined;
		let surplus = 0;
		for (let at = 0; at < SHEETS; at++) surplus += this.sheets[at].lines;
		for (let at = 0; at < entries.length; at++) {
			const { recorded, sheet, sight, sightMs, state } = entries[at];
			if (recorded !== UNTOLD) surplus--;
			if (state === recorded) continue;
			if (recorded !== UNTOLD) return this.offer(writer, sheet);
			// A doubt waits, because the line of a board that has posted may be on its way.
			if (isTold(state)) added = entries[at];
			else if (sight !== "stands" && nowMs >= sightMs + END_MS / 2) added ??= entries[at];
		}
		this.areFull = false;
		if (surplus > 0) this.dropDoubles(writer);
		else if (added) this.add(writer, added, bytesMax);
	}

	/** Two boards may have added one problem to different sheets. */
	private dropDoubles(writer: Writer): void {
		this.offer(
			writer,
			this.sheets.findIndex(({ lines }, at) => lines > this.entriesOf(at).length),
		);
	}

	private add(writer: Writer, added: Entry, bytesMax: number): void {
		const room = bytesMax - bytesOf(`\n${added.state}${added.id}`).length;
		const at = this.sheets.findIndex(({ bytes }) => bytes <= room);
		this.areFull = at < 0;
		if (at >= 0) this.offer(writer, at, added);
	}

	private entriesOf(sheet: number): Entry[] {
		return this.ledger.entries.filter((entry) => entry.sheet === sheet && entry.recorded !== UNTOLD);
	}

	private offer(writer: Writer, at: number, added?: Entry): void {
		const kept = this.entriesOf(at).concat(added ?? []);
		const text = kept.flatMap(({ id, state }) => (state === UNTOLD ? [] : state + id)).join("\n");
		writer.offer(this.sheets[at].key, this.sheets[at].revision, text === "" && at > 0 ? null : bytesOf(text));
	}
}
