/**
 * Settings that a board has before any leader answers, and their age.
 *
 * After a start, a node cannot tell which entries of its log were committed. Its snapshot has only committed ones. So the
 * board takes a snapshot soon after a setting has changed, and the next boot reads the setting from there.
 */

import { compare } from "../../bytes";
import type { Call } from "../../client/call";
import type { Client } from "../../client/client";
import { keyOf } from "../../client/recipes/names";
import { isReceivingSnapshot } from "../../raft/rules/snapshot";
import { DONE, KEY_NOT_FOUND } from "../../reasons";
import type { Member } from "../../replica/member";
import { NO_LEASE } from "../../store/leases";
import type { Range } from "../../store/range";
import type { Store } from "../../store/store";
import { CALLBACK_WATCH } from "../../text/thrown";
import { Chore } from "../chore";
import { type AsBytes, Cluster } from "../cluster";
import { rangeOf } from "../copy";
import { bytesFrom, checkOptions, checkRange, type Data, keyFrom, valueAt } from "../data";
import { guarded } from "../errors";
import { SECONDS_MAX, SECONDS_MIN } from "../lease";
import type { Activity, Runtime } from "../runtime";

const SECONDS = 10;
/** The board asks the leader so many times within `seconds`. */
const PROBES = 4;
/** Changes within this time share one snapshot. */
const GATHER_MS = 20_000;
/** A snapshot erases its sectors. So many may come in a row, and after those one in each pause: 96 a day. */
const SNAPSHOTS_AT_ONCE = 16;
const SNAPSHOT_PAUSE_MS = 900_000;

export interface LastKnownOptions {
	/** The copy counts as current for so long after a leader has confirmed it: 3 to 300, by default 10. */
	readonly seconds?: number;
	/** Runs when the values have been read from flash, when one of them changes, and when `isCurrent` changes. */
	onChange?(): unknown;
}

/** What `lastKnown` returns. */
export interface LastKnown {
	/**
	 * As `Cluster.get`, but also before a leader has answered. The value was committed, and may be old.
	 * @throws RangeError for a key without the prefix
	 */
	get(key: Data): string | undefined;
	get(key: Data, options: AsBytes): Uint8Array | undefined;
	/** The copy has every write that had ended so many milliseconds ago. Infinity until a leader has answered in this boot. */
	readonly ageMs: number;
	/** True while `ageMs` is below `seconds`. */
	readonly isCurrent: boolean;
	close(): void;
}

class Keeper extends Chore implements Activity, LastKnown {
	isOver = false;
	private readonly prefix: Uint8Array;
	private readonly range: Range;
	/** Any key within the prefix, whose linearizable read tells the leader's revision. */
	private readonly probe: Uint8Array;
	private readonly options: LastKnownOptions;
	private readonly currentMs: number;
	/** When the last read left that the copy has caught up with; and the same for a later read, with its revision. */
	private confirmedMs = -Infinity;
	private askedMs = -Infinity;
	private askedRevision = 0;
	private wasCurrent = false;
	/** The revision of the last look. The keys' number and their latest change then: each change moves one of the two. */
	private lookedAt = -1;
	private count = -1;
	private latest = 0;
	/** The index that a snapshot must reach to have all changes, and when it is due. */
	private unsavedIndex = 0;
	private saveMs = Infinity;
	/** When all snapshots so far are paid for by their pauses. */
	private paidMs = 0;

	constructor(runtime: Runtime, prefix: Uint8Array, seconds: number, options: LastKnownOptions) {
		super(runtime);
		this.prefix = prefix;
		this.range = rangeOf(prefix);
		this.probe = keyOf(prefix, "?");
		this.options = options;
		this.currentMs = 1000 * seconds;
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
		runtime.copy.finish();
		const store = runtime.copy.committed();
		if (store === null || !store.view.get(bytes, 0, bytes.length, 0)) return undefined;
		const { valueLength, valueOffset } = store.view.found;
		return valueAt(store.keys.bytes, valueOffset, valueLength, options.bytes === true);
	}

	close(): void {
		this.isOver = true;
	}

	turn(nowMs: number, copy: Store | null): number {
		if (this.isOver) return Infinity;
		const member = this.runtime.host.node?.member;
		const store = this.runtime.copy.committed();
		if (copy !== null && copy.revision >= this.askedRevision) this.confirmedMs = this.askedMs;
		const hasChanged = store !== null && store.revision !== this.lookedAt && this.look(store);
		if (member && hasChanged) this.plan(nowMs, member);
		const saveMs = member && store !== null ? this.save(nowMs, member) : Infinity;
		if (hasChanged || this.isCurrent !== this.wasCurrent) this.tell();
		// Another answer would only move the revision that a slow copy has to reach.
		const probeMs = this.confirmedMs === this.askedMs ? this.attempt(nowMs, copy) : Infinity;
		return Math.min(saveMs, probeMs, this.wasCurrent ? this.confirmedMs + this.currentMs : Infinity);
	}

	/** @returns true if a key with the prefix has changed */
	private look({ revision, view }: Store): boolean {
		const { count, latest } = this;
		this.lookedAt = revision;
		this.count = this.latest = 0;
		for (view.seek(this.range, 0, NO_LEASE); view.next(); this.count++)
			this.latest = Math.max(this.latest, view.found.modRevision);
		return this.count !== count || this.latest !== latest;
	}

	private plan(nowMs: number, { raft }: Member): void {
		this.unsavedIndex = raft.appliedIndex;
		if (this.saveMs === Infinity) this.saveMs = this.nextSaveMs(nowMs);
	}

	private nextSaveMs(nowMs: number): number {
		return Math.max(nowMs + GATHER_MS, this.paidMs - (SNAPSHOTS_AT_ONCE - 1) * SNAPSHOT_PAUSE_MS);
	}

	/** Begins the snapshot that is due. @returns when it wants to look again */
	private save(nowMs: number, { comparison, raft, snapshots }: Member): number {
		if (raft.snapshot.index >= this.unsavedIndex) this.saveMs = Infinity;
		if (nowMs < this.saveMs) return this.saveMs;
		// An own snapshot would end an incoming one, and a state that may be wrong must not get onto the flash.
		if (!(snapshots.writing || snapshots.opening || isReceivingSnapshot(raft) || comparison.isInDoubt())) {
			snapshots.take();
			this.runtime.host.wake();
			this.paidMs = Math.max(this.paidMs, nowMs) + SNAPSHOT_PAUSE_MS;
		}
		this.saveMs = this.nextSaveMs(nowMs);
		return this.saveMs;
	}

	private tell(): void {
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
 * Keeps the keys with a prefix readable through a start without a leader, and tells how old this board's copy is.
 * @param prefix of settings, which change a few times a day. Each change costs a snapshot
 * @example
 * const settings = lastKnown(cluster, "settings/", { onChange: () => heater.write(settings.get("settings/heat") === "on") });
 */
export function lastKnown(cluster: Cluster, prefix: Data, options: LastKnownOptions = {}): LastKnown {
	const runtime = Cluster.runtimeOf(cluster, "lastKnown");
	const bytes = bytesFrom(prefix, "the prefix");
	if (bytes.length >= runtime.host.limits.keyBytes)
		throw new RangeError("the prefix must be shorter than the longest key");
	checkOptions(options, { seconds: "number", onChange: "function" });
	const { seconds = SECONDS } = options;
	checkRange(seconds, "seconds", SECONDS_MIN, SECONDS_MAX);
	return runtime.begin(new Keeper(runtime, bytes, seconds, options));
}
