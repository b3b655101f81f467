/**
 * Follows the keys that lower the capacity (the total) of a shared budget, such as the amperes of a fuse. NAME/total
 * applies to all limits of the budget, such as its phases, and NAME/total/LIMIT to one.
 */
import { keyOf } from "../../../client/recipes/names";
import type { Finding } from "../../../wire/problems";
import { textOf } from "../../data";
import { noteLasting } from "../../problems/lasting";
import type { Runtime } from "../../runtime";
import type { View } from "../../view";
import { type Ages, agesOf } from "../age";
import { type Limit, sumOf } from "./division";

/** The parsed value and the version of a store key that caps a shared budget at run time, such as "fuse/total". */
interface Stated {
	/** The cap that a store key sets on the shared budget, for example in amperes; NaN if its value is not a number. */
	readonly total: number;
	readonly modRevision: number;
	readonly version: number;
}

const MISSING: Stated = Object.freeze({ total: Infinity, modRevision: 0, version: 0 });

export function totalKey(budget: Uint8Array, limit: string): Uint8Array {
	return keyOf(budget, limit === "" ? "/total" : `/total/${limit}`);
}

function read(view: View, key: Uint8Array): Stated {
	const entry = view.get(key);
	if (!entry) return MISSING;
	const total = Math.floor(Number(textOf(entry.value).trim() || Number.NaN));
	return { total, modRevision: entry.modRevision, version: entry.version };
}

export class Totals {
	/** All limits of the shared budget, such as three phases, and those from which this board's electrical load draws. */
	private readonly terms: { readonly limits: readonly Limit[]; readonly uses: readonly Limit[] };
	private readonly runtime: Runtime;
	private readonly name: Uint8Array;
	/** The capacities last read from the store: one for each limit, such as a phase, and then the common NAME/total. */
	private seen: readonly Stated[] = [];
	/**
	 * The error message if a key sets the budget's capacity to no number, or to less than the boards' guaranteed amounts
	 * (the option `safe`); otherwise "".
	 */
	private trouble = "";
	/**
	 * Tracks how long ago the budget's capacities were written to the store, to detect stale ones. To save RAM, the field
	 * exists only if a capacity that this board draws from has the option `maxAgeMs`.
	 */
	declare private readonly ages?: Ages;

	constructor(runtime: Runtime, name: Uint8Array, terms: Totals["terms"]) {
		this.runtime = runtime;
		this.name = name;
		this.terms = terms;
		if (terms.uses.some(({ maxAgeMs }) => maxAgeMs < Infinity)) this.ages = agesOf(runtime);
	}

	/** The capacity of each part of the shared budget, such as each phase's amperes, as `look` last read it. */
	get present(): number[] {
		return this.totalsOf(this.seen);
	}

	/**
	 * Reads the shared budget's capacities, such as the amperes of each phase, from the store again.
	 * @returns their history since the last call, as one list of all capacities per change; undefined if the board has
	 * missed a change
	 */
	look(view: View): number[][] | undefined {
		const { limits } = this.terms;
		const names = [...limits.map(({ name }) => name).filter((name) => name !== ""), ""];
		const before = names.map((_, at) => this.seen[at] ?? MISSING);
		const now = names.map((name) => read(view, totalKey(this.name, name)));
		this.seen = now;
		this.noteTrouble();
		const changed = now.filter(({ modRevision }, at) => modRevision !== before[at].modRevision);
		if (changed.some((key) => key.version !== before[now.indexOf(key)].version + 1)) return undefined;
		const keysAt = (revision: number) => now.map((key, at) => (key.modRevision <= revision ? key : before[at]));
		return changed.map(({ modRevision }) => this.totalsOf(keysAt(modRevision)));
	}

	/** The earliest time at which a stored capacity that applies to this board becomes older than `maxAgeMs`. */
	get freshUntilMs(): number {
		const { limits, uses } = this.terms;
		return Math.min(...uses.map((limit) => this.expiryOf(limit, this.seen[limits.indexOf(limit)].modRevision)));
	}

	/**
	 * @param freshUntilMs before this time, the budget's capacity in the store is known not to be stale
	 * @returns the problem if that capacity is invalid or stale
	 */
	problem(freshUntilMs: number): Finding | undefined {
		const stale = this.ages && this.runtime.nowMs >= freshUntilMs ? this.staleness(this.ages.sinceMs) : undefined;
		return this.trouble === "" ? stale : { code: "SHARE_TOTAL", name: textOf(this.name), text: this.trouble };
	}

	/**
	 * Finds a stored capacity, such as a meter's value, that is too old. It reads the store, because `seen` is updated
	 * only while this board asks for a share.
	 * @param sinceMs when the board began to track ages. No problem is reported until `maxAgeMs` after that
	 */
	private staleness(sinceMs: number): Finding | undefined {
		const { nowMs, side } = this.runtime;
		for (const limit of this.terms.uses) {
			const key = totalKey(this.name, limit.name);
			const revision = side.local()?.find(key)?.modRevision ?? 0;
			if (nowMs < this.expiryOf(limit, revision)) continue;
			// No fresh capacity has arrived, but it may be too early to call it stale. Mark the fault STALE_TOTAL as pending,
			// so that it does not count as cleared before a fresh value arrives.
			noteLasting(this.runtime, "STALE_TOTAL", textOf(this.name), "", Infinity);
			if (nowMs < sinceMs + limit.maxAgeMs) continue;
			return { code: "STALE_TOTAL", name: textOf(this.name), text: `no fresh value in ${textOf(key)}` };
		}
		return undefined;
	}

	private expiryOf({ maxAgeMs }: Limit, revision: number): number {
		return this.ages && maxAgeMs < Infinity ? this.ages.reachesMs(revision, maxAgeMs) : Infinity;
	}

	private totalsOf(keys: readonly Stated[]): number[] {
		const common = keys[keys.length - 1].total;
		return this.terms.limits.map(({ safe, total }, at) =>
			Math.max(sumOf(safe), Math.min(total, keys[at].total, common) || 0),
		);
	}

	private noteTrouble(): void {
		const { seen, terms } = this;
		let trouble = "";
		for (const limit of terms.uses) {
			const least = sumOf(limit.safe);
			trouble ||= this.troubleOf(limit.name, seen[terms.limits.indexOf(limit)], least);
			trouble ||= this.troubleOf("", seen[seen.length - 1], least);
		}
		if (trouble !== "" && trouble !== this.trouble) this.runtime.host.print(trouble);
		this.trouble = trouble;
	}

	private troubleOf(limit: string, { total }: Stated, least: number): string {
		if (Math.max(total, 0) >= least) return "";
		const reason = Number.isNaN(total) ? "is no number" : "is below the sum of the safe amounts";
		return `the key ${textOf(totalKey(this.name, limit))} ${reason}, so it counts as ${least}`;
	}
}
