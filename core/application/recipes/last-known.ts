/** Settings that a board can read before any leader answers, and their age. */
import { compare } from "../../bytes";
import type { Call } from "../../client/call";
import type { Client } from "../../client/client";
import { keyOf } from "../../client/recipes/names";
import { DONE, KEY_NOT_FOUND } from "../../reasons";
import { CALLBACK_WATCH } from "../../text/thrown";
import { BackgroundRequest } from "../background-request";
import { Cluster } from "../cluster";
import { type AsBytes, bytesFrom, checkOptions, checkRange, type Data, keyFrom, valueAs } from "../data";
import { guarded } from "../errors";
import { SECONDS_MAX, SECONDS_MIN } from "../job/lease";
import { SavedKeys } from "../member/saved-keys";
import type { Activity, Runtime } from "../runtime";

const SECONDS = 10;
/**
 * How many times the board asks the leader for the store's revision, to confirm that its settings are up to date, in
 * each period for which a confirmation is valid (the option `seconds`).
 */
const PROBES = 4;
/** How long `lastKnown` tries to save the settings in a snapshot after `close`. */
const CLOSING_MS = 10_000;
/** How often the board checks whether the final snapshot is saved. */
const CLOSING_POLL_MS = 50;

/** The options of `lastKnown`. */
export interface LastKnownOptions {
	/** How long this board's copy counts as current after a leader has confirmed it: 3 to 300, by default 10. */
	readonly seconds?: number;
	/** Is called when the values have been read from flash, when one of them changes, and when `isCurrent` changes. */
	onChange?(): unknown;
}

/** The result of `lastKnown`: this board's copy of some settings, which is readable even without a leader. */
export interface LastKnown {
	/**
	 * Returns the last committed value of a key that this board knows. Unlike `Cluster.get`, it also works before a
	 * leader has answered. The value may be old.
	 * @returns the value, or `undefined` if the board does not know the key
	 * @throws `RangeError` if the key does not begin with the prefix
	 */
	get(key: Data): string | undefined;
	get(key: Data, options: AsBytes): Uint8Array | undefined;
	/**
	 * The age of this board's copy: it has every write that had finished this many milliseconds ago. It is `Infinity`
	 * until a leader has answered since the boot.
	 */
	readonly ageMs: number;
	/** True while this board's copy of the settings counts as up to date: `ageMs` is below the option `seconds`. */
	readonly isCurrent: boolean;
	/** Saves a change that is not on flash yet, and stops asking the leader, taking snapshots and calling `onChange`. */
	close(): void;
}

class Keeper extends BackgroundRequest implements Activity, LastKnown {
	isOver = false;
	private readonly prefix: Uint8Array;
	private readonly saved: SavedKeys;
	/** An arbitrary key within the prefix. A linearizable read of it returns the leader's revision. */
	private readonly probe: Uint8Array;
	private readonly options: LastKnownOptions;
	private readonly currentMs: number;
	/** When this board's copy was last known to be current: the send time of the read that confirmed its revision. */
	private confirmedMs = -Infinity;
	/** The send time of the latest answered request for the leader's revision. */
	private askedMs = -Infinity;
	/** The store revision that the leader last reported. This board's copy is confirmed once it has reached it. */
	private askedRevision = 0;
	private wasCurrent = false;
	/** The value of `Runtime.closings` when this object was made. A change means that the whole `Cluster` was closed. */
	private readonly closings: number;
	/** The deadline for saving the last changed settings to flash after `close`; Infinity until `close` is called. */
	private endMs = Infinity;
	/** After `close`, true while the board still watches the settings for further changes to save. */
	private isLooking = true;

	constructor(runtime: Runtime, prefix: Uint8Array, seconds: number, options: LastKnownOptions) {
		super(runtime);
		this.prefix = prefix;
		this.saved = new SavedKeys(runtime.host, prefix);
		this.probe = keyOf(prefix, "?");
		this.options = options;
		this.currentMs = 1000 * seconds;
		this.closings = runtime.closings;
	}

	get isStopping(): boolean {
		return this.endMs < Infinity && !this.isOver;
	}

	protected get subject(): string {
		return "lastKnown";
	}

	get ageMs(): number {
		return this.runtime.nowMs - this.confirmedMs;
	}

	get isCurrent(): boolean {
		return this.ageMs < this.currentMs;
	}

	get(key: Data): string | undefined;
	get(key: Data, options: AsBytes): Uint8Array | undefined;
	get(key: Data, options: { readonly bytes?: boolean } = {}): string | Uint8Array | undefined {
		const { prefix, runtime } = this;
		const bytes = keyFrom(key, runtime.host.limits);
		checkOptions(options, { bytes: "boolean" });
		if (compare(bytes, 0, Math.min(bytes.length, prefix.length), prefix, 0, prefix.length) !== 0)
			throw new RangeError("the key must begin with the prefix that lastKnown has got");
		runtime.side.local();
		const entry = this.saved.get(bytes);
		return entry && valueAs(entry.value, options.bytes);
	}

	close(): void {
		const { runtime } = this;
		// If only `lastKnown` closes, not the `Cluster`, and no setting has changed, skip the snapshot to spare the flash.
		if (runtime.closings === this.closings && !this.saved.hasChanged) this.isOver = true;
		this.endMs = Math.min(this.endMs, runtime.nowMs + CLOSING_MS);
		runtime.host.wake();
	}

	/** Saves the settings to flash after `close`, including changes by jobs and queue workers that are still stopping. */
	private finish(nowMs: number): number {
		if (this.isLooking) this.saved.look(nowMs);
		this.isLooking &&= this.runtime.activities.some((one) => one.isStopping && !(one instanceof Keeper));
		this.isOver = (this.saved.saveNow(nowMs) && !this.isLooking) || nowMs >= this.endMs;
		return nowMs + CLOSING_POLL_MS;
	}

	turn(nowMs: number): number {
		if (this.isOver) return Infinity;
		if (this.isStopping) return this.finish(nowMs);
		if (this.runtime.view(this.prefix).reach(this.askedRevision)) this.confirmedMs = this.askedMs;
		const hasChanged = this.saved.look(nowMs);
		const saveMs = this.saved.save(nowMs);
		if (hasChanged || this.isCurrent !== this.wasCurrent) this.notify();
		// Do not ask for the leader's revision again until this board's copy has reached the last one. Otherwise a slow
		// copy would never catch up.
		const probeMs = this.confirmedMs === this.askedMs ? this.attempt(nowMs) : Infinity;
		return Math.min(saveMs, probeMs, this.wasCurrent ? this.confirmedMs + this.currentMs : Infinity);
	}

	private notify(): void {
		this.wasCurrent = this.isCurrent;
		guarded(this.runtime, CALLBACK_WATCH, "onChange of lastKnown", () => this.options.onChange?.());
	}

	begin(client: Client, call: number): number {
		return client.get(call, this.probe, 0, this.probe.length);
	}

	protected ended(reason: number, call: Call | null): void {
		if (call === null || (reason !== DONE && reason !== KEY_NOT_FOUND)) return;
		this.askedMs = call.sentMs;
		this.askedRevision = call.revision;
		this.dueMs = call.sentMs + this.currentMs / PROBES;
	}
}

/**
 * Keeps settings readable when the board boots without a leader, for example while the router is down. It also reports
 * how old this board's copy is. The board saves a change to flash after 20 s, or later if changes are frequent, so a
 * power cut within that time brings back the earlier value. A planned restart saves the change first.
 *
 * The board saves by taking a snapshot, because after a boot it cannot know which entries of its log were committed. It
 * takes up to 16 snapshots in quick succession, and then one every 15 minutes. A put that repeats a value causes none.
 *
 * Balsa does not see a restart that your program makes through the SDK. So call `cluster.close()` first, which begins
 * the snapshot, and restart from a timer 10 s later.
 * @param prefix selects the keys. Use it for settings that change a few times a day, because each change costs a
 * snapshot
 * @example
 * import { lastKnown } from "balsa/recipes";
 *
 * const settings = lastKnown(cluster, "settings/", {
 * 	onChange() {
 * 		trace("heating is ", settings.get("settings/heat") ?? "off", "\n"); // heating is on
 * 	},
 * });
 * await cluster.put("settings/heat", "on");
 */
export function lastKnown(cluster: Cluster, prefix: Data, options: LastKnownOptions = {}): LastKnown {
	const runtime = Cluster.runtimeOf(cluster, "lastKnown");
	if (!runtime.side.isMember)
		throw new TypeError("lastKnown needs a copy of the store, which only a member has; use watch");
	const bytes = bytesFrom(prefix, "the prefix");
	if (bytes.length >= runtime.host.limits.keyBytes)
		throw new RangeError("the prefix must be shorter than the longest key");
	checkOptions(options, { seconds: "number", onChange: "function" });
	const { seconds = SECONDS } = options;
	checkRange(seconds, "seconds", SECONDS_MIN, SECONDS_MAX);
	return runtime.begin(new Keeper(runtime, bytes, seconds, options));
}
