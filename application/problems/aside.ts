/**
 * Reports a queue's dead-letter items (those "set aside") as a problem. It counts them in the store, so a restart does
 * not end the problem.
 */
import { ASIDE, isAside } from "../../core/client/keys.ts";
import { keyOf } from "../../core/client/recipes/names.ts";
import type { Finding } from "../../core/wire/problems.ts";
import { NO_STATE } from "../access/view.ts";
import type { ProblemSource } from "../runtime/problem-sources.ts";
import type { Runtime } from "../runtime/runtime.ts";

/** A queue's dead-letter items are counted only up to this number, to keep the turn short. */
const COUNT_MAX = 32;

export class AsideItems implements ProblemSource {
	readonly name: string;
	private readonly runtime: Runtime;
	private readonly prefix: Uint8Array;
	/** The store's revision at which the count of the queue's dead-letter items was last known to be correct. */
	private revision = NO_STATE;
	private finding: Finding | undefined = undefined;

	/** @param prefix the name of the queue and a slash */
	constructor(runtime: Runtime, name: string, prefix: Uint8Array) {
		this.runtime = runtime;
		this.name = name;
		this.prefix = keyOf(prefix, ASIDE);
	}

	get code(): "ITEMS_SET_ASIDE" {
		return "ITEMS_SET_ASIDE";
	}

	get untilMs(): number {
		return Infinity;
	}

	problem(): Finding | undefined {
		const view = this.runtime.view(this.prefix);
		const { revision } = view;
		if (revision === NO_STATE || revision === this.revision) return this.finding;
		if (!view.isUnchanged?.(this.prefix, this.revision)) this.count();
		this.revision = revision;
		return this.finding;
	}

	private count(): void {
		const { code, name, prefix, runtime } = this;
		const queue = prefix.subarray(0, -ASIDE.length);
		let count = 0;
		for (const { key } of runtime.view(prefix).entries(prefix)) if (isAside(key, queue) && ++count > COUNT_MAX) break;
		const text = count === 1 ? "1 item" : count > COUNT_MAX ? `more than ${COUNT_MAX} items` : `${count} items`;
		this.finding = count === 0 ? undefined : { code, name, text };
	}
}
