/** What has led to a failure: every fault, the programs' last events one by one, and their earlier events folded. */
import { seconds } from "./duration";

const LAST_EVENTS = 10;
const FOLDED_MAX = 50;

interface Line {
	readonly atMs: number;
	readonly text: string;
	/** How many lines of the same kind have followed before the next fault, and the last of them. */
	repeats?: { readonly count: number; readonly last: Line };
}

/** @returns the same text for events that differ only in a figure, other than a board's id, a pin or a digital level */
function kindOf(event: string): string {
	return /^pin /.test(event) ? event.replace(/0\.\d+$/, "") : event.replace(/-?[\da-f.]*\d[\da-f.]*/g, "");
}

/** When lines must go, those with the lowest rank go first. */
function rankOf({ repeats, text }: Line): number {
	if (/: [A-Z_]+$|exception/.test(text)) return 3;
	return Number(!text.endsWith(": done")) + Number(repeats === undefined);
}

function textOf({ atMs, repeats, text }: Line): string {
	const more = repeats ? ` (and ${repeats.count} more like it, until ${seconds(repeats.last.atMs)})` : "";
	return `  ${seconds(atMs)}: ${text}${more}`;
}

export class Timeline {
	readonly #faults: Line[] = [];
	readonly #last: (Line & { readonly kind: string })[] = [];
	readonly #folded = new Map<string, Line>();

	addFault(atMs: number, text: string): void {
		this.#faults.push({ atMs, text });
	}

	addEvent(atMs: number, id: number, event: string): void {
		const kind = `${this.#faults.length} ${id} ${kindOf(event)}`;
		if (this.#last.push({ atMs, kind, text: `  board ${id}: ${event}` }) <= LAST_EVENTS) return;
		const [line] = this.#last.splice(0, 1);
		const first = this.#folded.get(line.kind);
		if (first === undefined) this.#folded.set(line.kind, line);
		else first.repeats = { count: (first.repeats?.count ?? 0) + 1, last: line };
	}

	get lines(): string[] {
		const folded = [...this.#folded.values()];
		const kept = new Set([...folded].sort((one, other) => rankOf(one) - rankOf(other)).slice(-FOLDED_MAX));
		const shown = folded.filter((line) => kept.has(line) || rankOf(line) === 3);
		const all = [...this.#faults, ...shown, ...this.#last].sort((one, other) => one.atMs - other.atMs);
		const missing = folded.length - shown.length;
		return [
			...(missing > 0 ? [`  (${missing} lines are left out, but no fault and no failed call)`] : []),
			...all.map(textOf),
		];
	}
}
