/** What a link to the page holds after its "#": the source of the stream, the commit, and a moment. */
import { NO_FAULT } from "../options/command.ts";
import { isFaultName } from "../options/names.ts";
import type { Overrides } from "../options/options.ts";
import { parseStrike, strikeText } from "../options/palette.ts";
import { isStory, type Story } from "./titles.ts";

export type Simulated = { readonly seed: number; readonly overrides: Overrides } | { readonly story: Story };
/** `live` is the token that `balsa view` demands. */
export type Source = Simulated | { readonly live: string };

export interface Link {
	readonly source: Source;
	/** The page opens paused at this moment; without one, it plays. */
	readonly atMs?: number | undefined;
	readonly commit?: string | undefined;
}

/** A calm cluster, to which only the palette does harm. Its seed has no leases, so that clocks may be wrong. */
export const PLAYGROUND = Object.freeze({
	seed: 5162,
	overrides: { nodes: 5, clients: 1, durationMs: 90_000, only: [] },
});

/** @returns the link from its "#" on */
export function linkText({ atMs, commit, source }: Link): string {
	const fields = "seed" in source ? { seed: source.seed, ...fieldsOf(source.overrides) } : source;
	const given = Object.entries({ ...fields, commit, at: atMs }).filter(([, value]) => value !== undefined);
	return `#${given.map(([name, value]) => `${name}=${encodeURI(String(value))}`).join("&")}`;
}

function fieldsOf({ aged, clients, durationMs, nodes, only, strikes, wildClocks, without }: Overrides) {
	const named = only?.length === 0 ? NO_FAULT : only;
	return { nodes, clients, durationMs, only: named, without, wildClocks, aged, strikes: strikes?.map(strikeText) };
}

/** @throws Error that names the wrong field */
export function parseLink(text: string): Link {
	const fields = new Map(
		Array.from(text.matchAll(/(\w+)=([^&]*)/g), ([, name, value]) => [name, decodeURIComponent(value)]),
	);
	const wrong = (name: string): never => {
		throw new Error(`The link has a wrong value for "${name}". Correct it, or choose a story.`);
	};
	const integer = (name: string, least: number, most: number) => {
		const value = Number(fields.get(name));
		return Number.isInteger(value) && value >= least && value <= most ? value : wrong(name);
	};
	const list = (name: string) =>
		fields
			.get(name)
			?.split(",")
			.filter((word) => word !== NO_FAULT) ?? [];
	const faults = (name: string) => list(name).map((word) => (isFaultName(word) ? word : wrong(name)));
	const rest = { atMs: fields.has("at") ? integer("at", 0, Infinity) : undefined, commit: fields.get("commit") };
	const [live, story] = [fields.get("live"), fields.get("story")];
	if (live !== undefined) return { source: { live }, ...rest };
	if (story !== undefined) return { source: { story: isStory(story) ? story : wrong("story") }, ...rest };
	if (!fields.has("seed")) return { source: { story: "pump" }, ...rest };
	const overrides: Overrides = {
		...(fields.has("nodes") && { nodes: integer("nodes", 1, 7) }),
		...(fields.has("clients") && { clients: integer("clients", 1, 64) }),
		...(fields.has("durationMs") && { durationMs: integer("durationMs", 1, 3_600_000) }),
		...(fields.has("only") && { only: faults("only") }),
		...(fields.has("without") && { without: faults("without") }),
		...(fields.get("wildClocks") === "true" && { wildClocks: true }),
		...(fields.get("aged") === "true" && { aged: true }),
		...(fields.has("strikes") && { strikes: list("strikes").map((word) => parseStrike(word) ?? wrong("strikes")) }),
	};
	return { source: { seed: integer("seed", 1, 0xffffffff), overrides }, ...rest };
}
