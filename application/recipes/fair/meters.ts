/**
 * Remembers which totals of shared budgets have ever been written, for shares without the option `maxAgeMs`. A key
 * that was never written limits nothing, but one that has expired or was deleted must not look the same. So the first
 * board that sees a total leaves a mark in the store, which outlasts the shares and the boards:
 *
 *   fuse/total/L1 = 24     written by a meter
 *   fuse/.seen/L1          its mark. To do without the meter again, delete both
 */
import type { Client } from "../../../core/client/client.ts";
import { keyOf } from "../../../core/client/recipes/names.ts";
import { DONE, KEY_NOT_FOUND } from "../../../core/reasons.ts";
import { NO_STATE } from "../../access/view.ts";
import { BackgroundRequest } from "../../runtime/background-request.ts";
import type { Activity, Runtime } from "../../runtime/runtime.ts";
import { agesOf } from "../age.ts";

const MARK_PAUSE_MS = 1000;

export interface Meter {
	readonly key: Uint8Array;
	readonly mark: Uint8Array;
	/** As far as this board knows; undefined until it has read the store. */
	wasWritten?: boolean;
	/** True if this board has seen the key, and the store has no mark yet. */
	needsMark?: boolean;
}

export function totalKey(budget: Uint8Array, limit: string, word = "total"): Uint8Array {
	return keyOf(budget, limit === "" ? `/${word}` : `/${word}/${limit}`);
}

export class Meters extends BackgroundRequest implements Activity {
	isOver = false;
	private readonly all: Meter[] = [];
	private unmarked: Meter | undefined;
	/** The store's change counter and its revision at the last look. */
	private lookedAt = NO_STATE;
	private revision = 0;

	static of(runtime: Runtime): Meters {
		const fits = (one: Activity): one is Meters => one instanceof Meters && !one.isOver;
		return runtime.activities.find(fits) ?? runtime.begin(new Meters(runtime));
	}

	protected get subject(): string {
		return "fairShare";
	}

	/** Follows a total from now on, also while the board asks for no share. */
	follow(budget: Uint8Array, limit: string): Meter {
		const key = totalKey(budget, limit);
		const known = this.all.find((meter) => meter.key.join() === key.join());
		if (known) return known;
		this.lookedAt = NO_STATE;
		return this.all[this.all.push({ key, mark: totalKey(budget, limit, ".seen") }) - 1];
	}

	/** Brings each `Meter` up to date. */
	look(): void {
		const { runtime } = this;
		const view = runtime.side.changes === this.lookedAt ? undefined : runtime.side.local();
		if (!view) return;
		this.lookedAt = runtime.side.changes;
		this.unmarked = undefined;
		const before = this.revision;
		this.revision = view.revision;
		for (let at = 0; at < this.all.length; at++) {
			const meter = this.all[at];
			const revision = view.find(meter.key)?.modRevision ?? 0;
			const hasMark = view.find(meter.mark) !== undefined;
			// Ages cost RAM, so they are tracked only from the first total on. That one counts from its arrival here.
			if (revision > 0 && meter.wasWritten === false) agesOf(runtime).times.begin(before, runtime.nowMs);
			meter.needsMark = !hasMark && (revision > 0 || meter.needsMark === true);
			meter.wasWritten = hasMark || meter.needsMark;
			if (meter.wasWritten) agesOf(runtime);
			if (meter.needsMark) this.unmarked = meter;
		}
	}

	close(): void {
		this.isOver = true;
	}

	turn(nowMs: number): number {
		if (this.isOver) return Infinity;
		this.look();
		return this.unmarked ? this.attempt(nowMs) : Infinity;
	}

	begin(client: Client, call: number): number {
		const mark = this.unmarked?.mark;
		return mark ? client.put(call, mark, 0, mark.length, mark, 0, 0) : KEY_NOT_FOUND;
	}

	/** Gives the copy of the store time to show the mark, so that it is not written twice. */
	protected ended(reason: number): void {
		if (reason === DONE) this.dueMs = this.runtime.nowMs + MARK_PAUSE_MS;
	}
}
