/**
 * Each member shares one number under the key `balsa/readings/NAME/ID`. The boards have no common clock, and a write may
 * be committed long after it was sent. So a reading is dated by an anchor, which is the latest revision that its writer
 * has seen:
 *
 *   VALUE REVISION OFFSET      "21.5 42 3000" was set 3,000 ms after its writer saw revision 42
 *
 *   writer    ────────── sees 42 ──── 3,000 ms ──── set ── write ──────▶
 *   reader    ── 41 ─┬─ 42 is committed
 *                    └ the earliest time of 42 (age.ts), so the `set` was at least 3,000 ms later
 *
 * A board cannot date a revision from before its boot or from an outage. So it then writes, also if it has no reading,
 * to give all boards an anchor that it can date. An empty value says that the board has no reading.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { DRIFT_PER_MILLE } from "../../core/configuration.ts";
import { DONE } from "../../core/reasons.ts";
import { type Entry, NO_STATE } from "../access/view.ts";
import { Cluster } from "../cluster.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";
import { checkOptions, checkRange, keyFrom, textOf, WEEK_MS } from "../runtime/data.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { TokenBucket } from "../runtime/token-bucket.ts";
import { agesOf } from "./age.ts";

/** With less, seven boards would wear out the smallest flash within ten years. */
const AGE_MS_MIN = 30_000;
/** The time between two writes, as a part of `maxAgeMs`. The rest of a third is for the write itself. */
const PAUSE_SHARE = 0.3;
/** An anchor is vague if it may make a reading look older by this part of `maxAgeMs`. */
const VAGUE_SHARE = 0.15;
/** `Ages` errs by less than this part of an anchor's age. */
const ERROR_SHARE = 0.1;
/** After a boot or an outage: one write for an anchor, one for the reading, and one for a sensor that starts late. */
const WRITES_AT_ONCE = 3;

/** The reading of one board. */
export interface Reading {
	/** The member id of the board. */
	readonly id: number;
	/** What that board has given to `set`. */
	readonly value: number;
}

/** The result of `readings`. Neither call throws, waits or costs a restart. */
export interface Readings {
	/**
	 * Gives this board's latest reading. Call it with each reading, also with an unchanged one, and at least twice within
	 * `maxAgeMs`. It allocates nothing, and the board writes in the background.
	 * @param value `undefined`, and anything else that is no finite number, withdraws this board's reading
	 */
	set(value: number | undefined): void;
	/**
	 * Lists the readings that were set less than `maxAgeMs` ago. This board's own reading is there at once, and needs no
	 * network. That of another board may go missing a little early, but never late.
	 * @returns a new array, in the order of the ids
	 */
	fresh(): Reading[];
}

interface Dated extends Reading {
	readonly untilMs: number;
}

class SharedReadings extends BackgroundRequest implements Activity, Readings {
	isOver = false;
	readonly prefix: string;
	private readonly prefixBytes: Uint8Array;
	private readonly maxAgeMs: number;
	private readonly ages = agesOf(this.runtime);
	private readonly writes: TokenBucket;
	private value: number | undefined = undefined;
	private setMs = 0;
	/** True if the store lacks the latest `set`, or has it with a vague anchor. */
	private isUnwritten = false;
	/** The revision of this board's last write. The next one waits until the copy has it, to get a newer anchor. */
	private written = 0;
	private anchor = NO_STATE;
	/** When this board first saw the revision `anchor`. */
	private anchorMs = 0;
	/** The other boards' readings at the revision `lookedAt`. */
	private others: readonly Dated[] = [];
	private lookedAt = NO_STATE;

	constructor(runtime: Runtime, prefix: string, maxAgeMs: number) {
		super(runtime);
		this.prefix = prefix;
		this.prefixBytes = bytesOf(prefix);
		this.maxAgeMs = maxAgeMs;
		this.writes = new TokenBucket(Math.floor(PAUSE_SHARE * maxAgeMs));
	}

	protected get subject(): string {
		return `${this.prefix}${this.runtime.host.id}`;
	}

	set(given: number | undefined): void {
		const value = Number.isFinite(given) ? given : undefined;
		if (value === undefined && this.value === undefined) return;
		this.value = value;
		this.setMs = this.runtime.nowMs;
		if (!this.isUnwritten) this.runtime.host.wake();
		this.isUnwritten = true;
	}

	fresh(): Reading[] {
		this.look();
		const { maxAgeMs, runtime, setMs, value } = this;
		const { host, nowMs } = runtime;
		const found = this.others.filter(({ untilMs }) => nowMs < untilMs).map(({ id, value }) => ({ id, value }));
		if (value !== undefined && nowMs < setMs + leastOf(maxAgeMs)) found.push({ id: host.id, value });
		return found.sort((one, other) => one.id - other.id);
	}

	private look(): void {
		const { lookedAt, prefixBytes, runtime } = this;
		if (!runtime.side.local()) return;
		const view = runtime.view(prefixBytes);
		this.lookedAt = view.revision;
		if (view.isUnchanged?.(prefixBytes, lookedAt)) return;
		const others: Dated[] = [];
		for (const entry of view.entries(prefixBytes)) {
			const reading = this.readingOf(entry);
			if (reading && reading.id !== runtime.host.id) others.push(reading);
		}
		this.others = others;
	}

	private readingOf(entry: Entry): Dated | undefined {
		const id = Number(textOf(entry.key).slice(this.prefix.length));
		const [value, anchor, offsetMs] = textOf(entry.value).split(" ").map(Number);
		if (!(id > 0 && Number.isFinite(value + offsetMs) && anchor < entry.modRevision)) return undefined;
		return { id, value, untilMs: this.ages.reachesMs(anchor, leastOf(offsetMs) + this.maxAgeMs) };
	}

	/** By how much this board may date the anchor too early. */
	private get doubtMs(): number {
		return this.anchorMs - this.ages.times.writtenAfterMs(this.anchor);
	}

	turn(nowMs: number): number {
		const { revision } = this.runtime.view(this.prefixBytes);
		if (this.isOver || revision === NO_STATE) return Infinity;
		if (revision !== this.anchor) {
			this.anchor = revision;
			this.anchorMs = nowMs;
		}
		// A write would be a vague anchor too, until `Ages` has had an answer of the leader.
		const vagueMs = VAGUE_SHARE * this.maxAgeMs;
		if (nowMs - this.ages.times.writtenAfterMs(Infinity) > vagueMs) return Infinity;
		if (revision < this.written || !(this.isUnwritten || this.doubtMs > vagueMs)) return Infinity;
		const freeMs = this.writes.freeMs(WRITES_AT_ONCE);
		return nowMs < freeMs ? freeMs : this.attempt(nowMs);
	}

	begin(client: Client, call: number): number {
		const { anchor, anchorMs, maxAgeMs, runtime, setMs, value } = this;
		const key = bytesOf(this.subject);
		const text = bytesOf(value === undefined ? "" : `${value} ${anchor} ${setMs - anchorMs}`);
		const errorMs = this.doubtMs + ERROR_SHARE * (runtime.nowMs - anchorMs);
		this.isUnwritten = value !== undefined && errorMs > VAGUE_SHARE * maxAgeMs;
		return client.put(call, key, 0, key.length, text, 0, text.length);
	}

	protected ended(reason: number, call: Call | null): void {
		if (reason === DONE && call !== null) this.written = call.revision;
		else this.isUnwritten = true;
		if (reason === DONE || this.refusal !== DONE) this.writes.spend(this.runtime.nowMs);
	}

	close(): void {
		this.isOver = true;
	}
}

/** @returns a lower bound on a time span, allowing for the drift and the rounding of one board's clock */
function leastOf(milliseconds: number): number {
	return milliseconds - 1 - (Math.abs(milliseconds) * DRIFT_PER_MILLE) / (1000 - DRIFT_PER_MILLE);
}

/**
 * Shares a number, such as a temperature, among the members. Each board sets its own reading, and gets the fresh readings
 * of all. A reading's age counts from its `set`, however long its write was delayed, so no outage or power cut makes an
 * old one look fresh. Call it once, at the start of the program, also on a board without a sensor.
 *
 * While a majority works, the other boards see a change at most a third of `maxAgeMs` late. A board that has booted needs
 * as long to get the others' readings. Each board takes the key `balsa/readings/NAME/ID`, and writes it about three times
 * within `maxAgeMs`. The ages take 4 KB of RAM, which they share with `ageOf` and `onPress`.
 * @param name of the quantity, with up to 45 bytes in profile A
 * @param options `maxAgeMs` is the age at which a reading stops being fresh: 30,000 to a week
 * @throws `TypeError` on a client, and for a name that this board uses already
 * @example
 * import { readings } from "balsa/recipes";
 *
 * const house = readings(cluster, "celsius", { maxAgeMs: 90_000 });
 * house.set(21.5);
 * for (const { id, value } of house.fresh()) trace("board ", id, " has ", value, "\n"); // board 1 has 21.5
 */
export function readings(cluster: Cluster, name: string, options: { readonly maxAgeMs: number }): Readings {
	const runtime = Cluster.runtimeOf(cluster, "readings", false);
	if (!runtime.side.isMember) throw new TypeError("readings works only on a member; use put, and ageOf on the members");
	if (typeof name !== "string" || typeof options !== "object")
		throw new TypeError('readings needs a name and options, such as "celsius", { maxAgeMs: 90_000 }');
	checkOptions(options, { maxAgeMs: "number" });
	checkRange(options.maxAgeMs, "maxAgeMs", AGE_MS_MIN, WEEK_MS);
	const prefix = `${runtime.prefix}readings/${name}/`;
	// A blank board has no id yet, so leave room for the longest.
	keyFrom(`${prefix}255`, runtime.host.limits);
	if (runtime.activities.some((one) => one instanceof SharedReadings && one.prefix === prefix && !one.isOver))
		throw new TypeError(`this board has the readings ${name} already; call readings once, and keep its result`);
	return runtime.begin(new SharedReadings(runtime, prefix, options.maxAgeMs));
}
