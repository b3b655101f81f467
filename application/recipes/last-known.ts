/** Settings that a board can read before any leader answers, and their age. */
import { compare } from "../../core/bytes.ts";
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { keyOf } from "../../core/client/recipes/names.ts";
import { DONE, KEY_NOT_FOUND } from "../../core/reasons.ts";
import { CALLBACK_WATCH } from "../../core/text/thrown.ts";
import { hasLapsed, NO_STATE, type View } from "../access/view.ts";
import { Cluster } from "../cluster.ts";
import { SECONDS_MAX, SECONDS_MIN } from "../job/lease.ts";
import { SavedKeys } from "../member/saved-keys.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";
import { type AsBytes, bytesFrom, checkOptions, checkRange, type Data, keyFrom, valueAs } from "../runtime/data.ts";
import { guarded } from "../runtime/errors.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";

const SECONDS = 10;
/**
 * How many times the board asks the leader for the store's revision, to confirm that its settings are up to date, in
 * each period for which a confirmation is valid (the option `seconds`).
 */
const PROBES = 4;
/** How long `lastKnown` tries to save the settings after `close`. */
const CLOSING_MS = 10_000;
/** How often the board checks whether the last change is saved. */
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
	 * leader has answered. The value may be old. But a key with `ttlSeconds` or an ephemeral key shows only while
	 * `Cluster.get` has it too, because it may have expired during a power cut.
	 *
	 * If the board's copy of the store comes later, and differs in a key with the prefix, the board restarts.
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
	/** Saves a change that is not on flash yet, and stops asking the leader, saving and calling `onChange`. */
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
	/** `View.lapsedSeconds` at the last look; -1 until the board has a copy of the store. */
	private lapsedSeconds = -1;
	/** The value of `Runtime.closings` when this object was made. A change means that the whole `Cluster` was closed. */
	private readonly closings: number;
	/** The deadline for saving the last changed settings to flash after `close`; Infinity until `close` is called. */
	private endMs = Infinity;
	/** After `close`, true while the board still watches the settings for further changes to save. */
	private isLooking = true;
	/** True if `SavedKeys.look` has found a change that the program has not been told. */
	private hasNews = false;
	/** The checksum of the keys when `get` answered without a copy of the store, until that copy has been compared. */
	private answered: number | undefined = undefined;

	constructor(runtime: Runtime, selection: Uint8Array | Uint8Array[], seconds: number, options: LastKnownOptions) {
		super(runtime);
		this.prefix = Array.isArray(selection) ? new Uint8Array(0) : selection;
		this.saved = new SavedKeys(runtime.host, selection);
		this.probe = keyOf(this.prefix, "?");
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
		const view = runtime.side.local();
		if (!view && this.answered === undefined) this.noteAnswer();
		const entry = this.saved.get(bytes);
		const value = entry && (view ? !hasLapsed(view, entry) : entry.lease === 0) ? entry.value : undefined;
		return value && valueAs(value, options.bytes);
	}

	private noteAnswer(): void {
		const { runtime, saved } = this;
		if (this.isOver || this.isStopping) return runtime.noteRead();
		saved.replay();
		this.hasNews = saved.look(runtime.nowMs) || this.hasNews;
		// Before the flash is read, the answer is that of a prefix without keys.
		this.answered = Math.max(saved.checksum, 0);
	}

	/** An answer was an early read if the keys have changed since, or if it has hidden a key with a lease. */
	private judgeAnswer(): void {
		const { runtime, saved } = this;
		const isWrong = Math.max(saved.checksum, 0) !== this.answered || (runtime.isReady && saved.hasLeases);
		if (isWrong) runtime.supervisor?.onEarlyRead();
		if (isWrong || runtime.isReady) this.answered = undefined;
	}

	close(): void {
		const { runtime } = this;
		if (this.answered !== undefined) runtime.noteRead();
		// If only `lastKnown` closes, not the `Cluster`, and no setting has changed, skip the save to spare the flash.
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
		const view = this.runtime.view(this.prefix);
		if (view.reach(this.askedRevision)) this.confirmedMs = this.askedMs;
		const hasChanged = this.saved.look(nowMs) || this.hasNews;
		this.hasNews = false;
		if (this.answered !== undefined) this.judgeAnswer();
		const saveMs = this.saved.save(nowMs);
		if (this.seesLapse(view) || hasChanged || this.isCurrent !== this.wasCurrent) this.notify();
		// Do not ask for the leader's revision again until this board's copy has reached the last one. Otherwise a slow
		// copy would never catch up.
		const probeMs = this.confirmedMs === this.askedMs ? this.attempt(nowMs) : Infinity;
		return Math.min(saveMs, probeMs, this.wasCurrent ? this.confirmedMs + this.currentMs : Infinity);
	}

	/** @returns true if a key with a lease may have lapsed or returned since the last call */
	private seesLapse(view: View): boolean {
		if (view.lapsedSeconds === this.lapsedSeconds || view.revision === NO_STATE) return false;
		this.lapsedSeconds = view.lapsedSeconds;
		return this.saved.hasLeases;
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

/** @param selection a prefix, or a list of whole keys */
export function keep(
	runtime: Runtime,
	selection: Uint8Array | Uint8Array[],
	seconds: number,
	options: LastKnownOptions,
): LastKnown {
	const keeper = new Keeper(runtime, selection, seconds, options);
	// It must judge its answers before a job starts, so its turn comes first.
	runtime.activities.unshift(keeper);
	runtime.host.wake();
	return keeper;
}

/**
 * Keeps settings readable when the board boots without a leader, for example while the router is down. It also reports
 * how old this board's copy is. After a power cut, it has each change that the board had applied a minute before. A
 * planned restart saves all changes first.
 *
 * The board saves a change within 18 s, or within 54 s if changes keep coming. A save is one short setting, so the flash
 * lasts ten years however often the keys change. A member on a computer, or a board whose settings are full, takes a snapshot
 * instead. A put that repeats a value causes no save.
 *
 * Balsa does not see a restart that your program makes through the SDK. So call `cluster.close()` first, which saves the
 * changes, and restart from a timer 10 s later.
 * @param prefix selects the keys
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
	return keep(runtime, bytes, seconds, options);
}
