/**
 * Follows the keys that lower the capacity (the total) of a shared budget, such as the amperes of a fuse. NAME/total
 * applies to all limits of the budget, such as its phases, and NAME/total/LIMIT to one.
 */
import type { Finding } from "../../../core/wire/problems.ts";
import type { View } from "../../access/view.ts";
import { noteLasting } from "../../problems/lasting.ts";
import { textOf } from "../../runtime/data.ts";
import type { Runtime } from "../../runtime/runtime.ts";
import { type Ages, agesOf } from "../age.ts";
import { type Limit, sumOf } from "./division.ts";
import { type Meter, Meters, totalKey } from "./meters.ts";

/** The parsed value and the version of a store key that caps a shared budget at run time, such as "fuse/total". */
interface Stated {
	/** The cap that a store key sets on the shared budget, for example in amperes; NaN if its value is not a number. */
	readonly total: number;
	readonly modRevision: number;
	readonly version: number;
}

const MISSING: Stated = Object.freeze({ total: Infinity, modRevision: 0, version: 0 });

/** Without the option `maxAgeMs`, a total that has been written is stale after this time. */
const AGE_MS_DEFAULT = 120_000;

/** A key whose total can become stale for this board's load. */
interface Aging {
	readonly key: Uint8Array;
	readonly maxAgeMs: number;
	/** Only without the option `maxAgeMs`. With it, a key is stale even before its first write. */
	readonly meter?: Meter;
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
	private readonly aging: Aging[] = [];
	/** To save RAM, these two exist only if they are needed. */
	declare private readonly meters?: Meters;
	declare private ages?: Ages;

	constructor(runtime: Runtime, name: Uint8Array, terms: Totals["terms"]) {
		this.runtime = runtime;
		this.name = name;
		this.terms = terms;
		const byDefault = new Set<string>();
		for (const { maxAgeMs, name: limit } of terms.uses) {
			if (maxAgeMs === undefined) byDefault.add(limit).add("");
			else if (maxAgeMs < Infinity) this.aging.push({ key: totalKey(name, limit), maxAgeMs });
		}
		if (this.aging.length > 0) this.ages = agesOf(runtime);
		for (const limit of byDefault) {
			this.meters ??= Meters.of(runtime);
			const meter = this.meters.follow(name, limit);
			this.aging.push({ key: meter.key, maxAgeMs: AGE_MS_DEFAULT, meter });
		}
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
		this.meters?.look();
		this.noteTrouble();
		const changed = now.filter(({ modRevision }, at) => modRevision !== before[at].modRevision);
		if (changed.some((key) => key.version !== before[now.indexOf(key)].version + 1)) return undefined;
		const keysAt = (revision: number) => now.map((key, at) => (key.modRevision <= revision ? key : before[at]));
		return changed.map(({ modRevision }) => this.totalsOf(keysAt(modRevision)));
	}

	/** The earliest time at which a stored capacity that applies to this board becomes older than `maxAgeMs`. */
	get freshUntilMs(): number {
		return Math.min(...this.aging.map((aging) => this.expiryOf(aging)));
	}

	/**
	 * @param freshUntilMs before this time, the budget's capacity in the store is known not to be stale
	 * @returns the problem if that capacity is invalid or stale
	 */
	problem(freshUntilMs: number): Finding | undefined {
		const stale = this.runtime.nowMs >= freshUntilMs ? this.staleness() : undefined;
		return this.trouble === "" ? stale : { code: "SHARE_TOTAL", name: textOf(this.name), text: this.trouble };
	}

	/**
	 * Finds a stored capacity, such as a meter's value, that is too old. No problem is reported until the board has
	 * tracked ages for `maxAgeMs`.
	 */
	private staleness(): Finding | undefined {
		const { nowMs } = this.runtime;
		for (let at = 0; at < this.aging.length; at++) {
			const { key, maxAgeMs } = this.aging[at];
			if (nowMs < this.expiryOf(this.aging[at])) continue;
			// No fresh capacity has arrived, but it may be too early to call it stale. Mark the fault STALE_TOTAL as pending,
			// so that it does not count as cleared before a fresh value arrives.
			noteLasting(this.runtime, "STALE_TOTAL", textOf(this.name), "", Infinity);
			if (nowMs < (this.ages as Ages).sinceMs + maxAgeMs) continue;
			return { code: "STALE_TOTAL", name: textOf(this.name), text: `no fresh value in ${textOf(key)}` };
		}
		return undefined;
	}

	private expiryOf({ key, maxAgeMs, meter }: Aging): number {
		const { runtime } = this;
		if (meter && !meter.wasWritten) return Infinity;
		this.ages ??= agesOf(runtime);
		return this.ages.reachesMs(runtime.side.local()?.find(key)?.modRevision ?? 0, maxAgeMs);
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
