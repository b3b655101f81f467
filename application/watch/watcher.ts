/**
 * Implements one `Cluster.watch`, which calls the program for each changed key. If the board's change history does not
 * reach back to the last revision that the watch has reported, the watch compares the keys that it knows with the
 * current ones, and reports the difference.
 */
import { isHidden, mayBeHidden } from "../../core/client/keys.ts";
import { reasonName } from "../../core/reasons.ts";
import { CALLBACK_WATCH } from "../../core/text/thrown.ts";
import { type Entry, type Listener, NO_STATE, type View } from "../access/view.ts";
import { textOf, valueAs } from "../runtime/data.ts";
import { report } from "../runtime/errors.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { KeySet } from "./key-set.ts";

/**
 * The callback of `Cluster.watch`.
 * @param value the key's new value, or `undefined` if the key was deleted
 */
export type OnChange<Value = string> = (key: string, value: Value | undefined) => unknown;

export class Watcher implements Activity, Listener {
	isOver = false;
	private readonly runtime: Runtime;
	private readonly prefix: Uint8Array;
	private readonly view: View;
	private readonly onChange: OnChange<never>;
	private readonly asBytes: boolean;
	/** The watch has reported all changes up to this revision to the program. */
	private revision = NO_STATE;
	/** The keys that the watch has reported to the program, and has not since reported as deleted. */
	private readonly known = new KeySet();
	/** `View.lapsedSeconds` as the program has been told; -1 until the watch meets a key with a lease. */
	private lapsedSeconds = -1;

	constructor(runtime: Runtime, prefix: Uint8Array, onChange: OnChange<never>, asBytes: boolean) {
		this.runtime = runtime;
		this.prefix = prefix;
		this.view = runtime.view(prefix);
		this.view.listen?.(true);
		this.onChange = onChange;
		this.asBytes = asBytes;
	}

	close(): void {
		this.isOver = true;
		this.view.close?.();
	}

	turn(): number {
		const { view } = this;
		const { refusal, revision } = view;
		if (refusal) this.giveUp(refusal);
		if (revision < this.revision || this.isOver) return Infinity;
		if (revision > this.revision && !view.replay(this.prefix, this.revision, this)) this.reportDifference();
		this.revision = revision;
		if (this.lapsedSeconds >= 0 && this.lapsedSeconds !== view.lapsedSeconds) this.reportLapses();
		return Infinity;
	}

	private giveUp(reason: number): void {
		this.runtime.host.print(
			`${reasonName(reason)}: the cluster refuses the watch of "${textOf(this.prefix)}", so it has ended. Check the prefix, and the rights of the client key (\`balsa user list\`)`,
		);
		this.close();
	}

	private reportDifference(): void {
		const { view } = this;
		this.known.forEach((key) => {
			if (!view.find(key)) this.onEvent(key, undefined);
		});
		let end = 0;
		for (const entry of view.entries(this.prefix)) {
			if (entry.modRevision <= this.revision || !this.shows(entry)) continue;
			if (this.hasLapsed(entry)) {
				this.onEvent(entry.key, undefined);
				continue;
			}
			// The watch's first listing may cover the whole store. None of its keys is known yet, so append them without a
			// search for duplicates.
			if (this.revision === NO_STATE) end = this.known.append(entry.key, end, end >> 3);
			else this.known.add(entry.key);
			this.report(entry.key, entry);
		}
		if (end > 0) this.known.reallocate(end);
	}

	/** Reports the keys whose leases have lapsed as deleted, and their values again when a leader vouches for them. */
	private reportLapses(): void {
		this.lapsedSeconds = this.view.lapsedSeconds;
		for (const entry of this.view.entries(this.prefix))
			if (entry.lease !== 0 && this.shows(entry) && this.hasLapsed(entry) === this.known.has(entry.key))
				this.onEvent(entry.key, entry);
	}

	/** A lapse holds until the changes of its outage have been replayed, so that no expired value returns for a moment. */
	private hasLapsed({ lease }: Entry): boolean {
		if (lease === 0) return false;
		const { view } = this;
		if (this.lapsedSeconds < 0) this.lapsedSeconds = view.lapsedSeconds;
		return view.leaseSeconds(lease) <= Math.max(this.lapsedSeconds, view.lapsedSeconds);
	}

	private shows(entry: Entry): boolean {
		const { view } = this;
		return !this.isOver && !(mayBeHidden(entry.key, 0, entry.key.length, view.leaseIdMax) && isHidden(entry, view));
	}

	onEvent(key: Uint8Array, entry: Entry | undefined): void {
		if (entry ? !this.shows(entry) : this.isOver || !this.known.delete(key)) return;
		if (entry && this.hasLapsed(entry)) return this.onEvent(key, undefined);
		if (entry) this.known.add(key);
		this.report(key, entry);
	}

	private report(key: Uint8Array, entry: Entry | undefined): void {
		const name = textOf(key);
		const value = entry && valueAs(entry.value, this.asBytes);
		// Catch errors here, because the helper `guarded` would allocate two closures and a string for each key.
		try {
			const result = this.onChange(name, value as never);
			if (result && result instanceof Promise) result.then(undefined, this.fail.bind(this, name));
		} catch (error) {
			this.fail(name, error);
		}
	}

	private fail(name: string, error: unknown): void {
		report(this.runtime, CALLBACK_WATCH, `the watch of ${name}`, error);
	}
}
