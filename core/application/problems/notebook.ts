/** What a board must remember to know its problems, besides what its activities know. Closing the `Cluster` keeps it. */
import type { Finding } from "../../wire/problems";
import type { Runtime } from "../runtime";

/** A source of a problem that is no activity, such as an alarm. */
export interface Note {
	readonly code: Finding["code"];
	readonly name: string;
	/** When the board forgets the note. */
	readonly untilMs: number;
	/** As `Activity.problem`. */
	problem(): Finding | undefined;
}

/** The most notes with one code. */
export const NOTES_MAX = 16;

/** @returns the board's notes, the oldest first */
export function notesOf(runtime: Runtime): Note[] {
	runtime.notes ??= [];
	return runtime.notes as Note[];
}

/** @returns -1 if the board has no such note */
export function placeOfNote(runtime: Runtime, code: Note["code"], name: string): number {
	const notes = notesOf(runtime);
	for (let at = 0; at < notes.length; at++) if (notes[at].code === code && notes[at].name === name) return at;
	return -1;
}

/** Adds a note, or replaces the one with its code and name. Beyond the bound, the oldest of its code gives way. */
export function keepNote(runtime: Runtime, note: Note): void {
	// Nobody would read the notes of a client.
	if (!runtime.side.isMember) return;
	const notes = notesOf(runtime);
	const at = placeOfNote(runtime, note.code, note.name);
	notes[at < 0 ? notes.length : at] = note;
	const alike = notes.filter(({ code }) => code === note.code);
	if (alike.length > NOTES_MAX) notes.splice(notes.indexOf(alike[0]), 1);
}

/** A problem with a fixed text, such as an alarm. It ends at `untilMs`, unless it is noted again. */
export class TimedNote implements Note, Finding {
	readonly code: Finding["code"];
	readonly name: string;
	readonly untilMs: number;
	text: string;

	constructor(code: Finding["code"], name: string, text: string, untilMs = Infinity) {
		this.code = code;
		this.name = name;
		this.text = text;
		this.untilMs = untilMs;
	}

	problem(): Finding {
		return this;
	}
}
