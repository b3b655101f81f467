/** What has led to a failure: every fault, the last events and inputs one by one, and the earlier ones folded. */
import { seconds } from "./duration.ts";

/** How many of the last lines of each sort stay unfolded. So busy inputs do not displace the programs' events. */
const LAST = { event: 10, input: 10, analog: 4 };
const FOLDED_MAX = 50;

interface Line {
	readonly atMs: number;
	readonly text: string;
	/** How many lines of the same kind have followed before the next fault, and the last of them. */
	repeats?: { readonly count: number; readonly last: Line };
}

/** @returns the same text for events that differ only in a figure, other than a board's id, a pin or a digital level */
function kindOf(event: string): string {
	if (/^(analog )?input /.test(event)) return event.replace(/ (gets .*|is [\d.]+( V)?)$/, "");
	return /^pin /.test(event) ? event.replace(/0\.\d+$/, "") : event.replace(/-?[\da-f.]*\d[\da-f.]*/g, "");
}

/** When lines must go, those with the lowest rank go first. */
function rankOf({ repeats, text }: Line): number {
	if (/: [A-Z_]+$|: restarts, /.test(text)) return 3;
	if (/: (analog )?input /.test(text) && repeats) return 0;
	return Number(!text.endsWith(": done")) + Number(repeats === undefined);
}

function textOf({ atMs, repeats, text }: Line): string {
	const more = repeats ? ` (and ${repeats.count} more like it, until ${seconds(repeats.last.atMs)})` : "";
	return `  ${seconds(atMs)}: ${text}${more}`;
}

export class Timeline {
	readonly #faults: Line[] = [];
	readonly #last: Record<keyof typeof LAST, (Line & { readonly kind: string })[]> = {
		input: [],
		analog: [],
		event: [],
	};
	readonly #folded = new Map<string, Line>();

	addFault(atMs: number, text: string): void {
		this.#faults.push({ atMs, text });
	}

	addEvent(atMs: number, id: number, event: string): void {
		const kind = `${this.#faults.length} ${id} ${kindOf(event)}`;
		const sort = event.startsWith("input ") ? "input" : event.startsWith("analog input ") ? "analog" : "event";
		if (this.#last[sort].push({ atMs, kind, text: `  board ${id}: ${event}` }) <= LAST[sort]) return;
		const [line] = this.#last[sort].splice(0, 1);
		const first = this.#folded.get(line.kind);
		if (first === undefined) this.#folded.set(line.kind, line);
		else first.repeats = { count: (first.repeats?.count ?? 0) + 1, last: line };
	}

	get lines(): string[] {
		const folded = [...this.#folded.values()];
		const kept = new Set([...folded].sort((one, other) => rankOf(one) - rankOf(other)).slice(-FOLDED_MAX));
		const shown = folded.filter((line) => kept.has(line) || rankOf(line) === 3);
		const last = Object.values(this.#last).flat();
		const all = [...this.#faults, ...shown, ...last].sort((one, other) => one.atMs - other.atMs);
		const missing = folded.length - shown.length;
		return [
			...(missing > 0 ? [`  (${missing} lines are left out, but no fault and no failed call)`] : []),
			...all.map(textOf),
		];
	}
}
