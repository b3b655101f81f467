/** A counter that sums up pulses in RAM, and periodically adds the sum to its key in the store. */
import { CALLBACK_COUNTER } from "../../core/text/thrown.ts";
import type { Finding } from "../../core/wire/problems.ts";
import { OUTLASTING, Wait } from "../calls/waiting.ts";
import type { Cluster } from "../cluster.ts";
import { type CallOptions, checkCall, checkOptions, checkRange, type Data, keyFrom, textOf } from "../runtime/data.ts";
import { CLOSED, ClusterError, guarded } from "../runtime/errors.ts";
import type { Activity } from "../runtime/runtime.ts";
import { Receipts } from "./receipts.ts";
import { adding, planUpdate } from "./values.ts";

const SECONDS = 60;
const SECONDS_MAX = 86_400;
/** After each failed write, the pause before the next write doubles, up to this time. */
const BACKOFF_MS_MAX = 60_000;

/** The handle through which this board adds pulses to a counter in the store. `pulseCounter` returns it. */
export interface PulseCounter {
	/** Counts a pulse, or any whole number of them. It returns at once and allocates nothing, also in an outage. */
	add(amount?: number): void;
	/** The sum of the pulses that this board has not written yet. A power cut loses them. */
	readonly pending: number;
	/**
	 * Writes the pending pulses now, for example before the board sleeps. If the call rejects, the counter keeps them and
	 * tries again later.
	 */
	flush(options?: CallOptions): Promise<void>;
	/** Writes the pending pulses, and ends the counter. Later pulses are not written. */
	close(): void;
}

class Gatherer implements Activity, PulseCounter {
	pending = 0;
	isOver = false;
	/** True from `close` until the last pulses are written. */
	isStopping = false;
	private readonly receipts: Receipts;
	private readonly key: Uint8Array;
	private readonly intervalMs: number;
	private pauseMs: number;
	/** When the next write begins; Infinity while a write is under way. */
	private dueMs: number;
	/** How many writes of the pulse count to the store have succeeded or failed. */
	private writes = 0;
	/** The error of the last write, if it has failed. */
	private failure: unknown;
	/** `flush` waits until this many writes of the pulse count have ended. */
	private wantedWrites = 0;

	constructor(receipts: Receipts, key: Uint8Array, intervalMs: number) {
		const { host, nowMs } = receipts.runtime;
		this.receipts = receipts;
		this.key = key;
		this.pauseMs = this.intervalMs = intervalMs;
		// Boards that boot together should not write at the same moments.
		this.dueMs = nowMs + (intervalMs * (1 + (host.id % 8))) / 8;
	}

	private get subject(): string {
		return `the count of ${textOf(this.key)}`;
	}

	add(amount = 1): void {
		if (!Number.isSafeInteger(amount) || !Number.isSafeInteger(this.pending + amount))
			throw new RangeError("the amount for a counter must be a whole number");
		this.pending += amount;
	}

	flush(options: CallOptions = {}): Promise<void> {
		return this.receipts.runtime.watched(this.awaitWrite(options));
	}

	private async awaitWrite(options: CallOptions): Promise<void> {
		checkCall(options);
		const wait = new Wait(this.receipts.runtime, this.subject, options, OUTLASTING);
		const writes = this.hurry();
		wait.isInDoubt = true;
		await wait.until(() => this.writes >= writes || this.isOver);
		if (this.failure) throw this.failure;
		if (this.writes < writes && this.pending !== 0) throw new ClusterError(CLOSED, this.subject);
	}

	close(): void {
		if (this.isOver || this.isStopping) return;
		this.isStopping = true;
		this.hurry();
	}

	problem(): Finding | undefined {
		const { failure } = this;
		if (!failure) return undefined;
		const text = failure instanceof ClusterError ? failure.code : String(failure);
		return { code: "WRITE_REFUSED", name: this.subject, text };
	}

	/**
	 * Asks for a write of all pulses so far. A write that is already under way may lack some, so it does not count.
	 * @returns the value that `writes` will have when the requested write has ended
	 */
	private hurry(): number {
		this.wantedWrites = this.writes + (this.dueMs === Infinity ? 2 : 1);
		this.receipts.runtime.host.wake();
		return this.wantedWrites;
	}

	turn(nowMs: number): number {
		if (this.isOver || this.dueMs === Infinity) return Infinity;
		if (nowMs < this.dueMs && this.writes >= this.wantedWrites) return this.dueMs;
		this.dueMs = Infinity;
		if (this.pending === 0) this.end(nowMs, true);
		else this.begin(nowMs);
		return this.dueMs;
	}

	private begin(nowMs: number): void {
		const onEnd = (hasSucceeded: boolean) => this.end(nowMs, hasSucceeded);
		guarded(this.receipts.runtime, CALLBACK_COUNTER, this.subject, () => this.write(), onEnd);
	}

	private async write(): Promise<void> {
		const { key, receipts } = this;
		const wait = new Wait(receipts.runtime, this.subject, {}, OUTLASTING);
		let amount = 0;
		const change = (value: Uint8Array | undefined) => {
			amount = this.pending;
			return adding(amount)(value);
		};
		try {
			await receipts.enter(wait);
			await receipts.write(wait, { contested: [key], plan: (draft) => planUpdate(wait, draft, key, change) });
			this.pending -= amount;
		} catch (error) {
			// If it cannot be known whether the write was applied, assume that it was, so that no pulse is counted twice.
			if (wait.isInDoubt) this.pending -= amount;
			this.failure = error;
			throw error;
		} finally {
			receipts.leave(wait);
		}
	}

	private end(beganMs: number, hasSucceeded: boolean): void {
		if (hasSucceeded) this.failure = undefined;
		this.pauseMs = Math.max(this.intervalMs, hasSucceeded ? 0 : Math.min(2 * this.pauseMs, BACKOFF_MS_MAX));
		this.dueMs = beganMs + this.pauseMs;
		this.writes++;
		this.isOver = this.isStopping && this.writes >= this.wantedWrites;
		if (this.isOver) this.isStopping = false;
		this.receipts.runtime.host.wake();
	}
}

/**
 * Counts frequent events, such as the pulses of a flow meter. The board gathers them in RAM, and adds their sum to the
 * key at an interval, exactly once. Several boards can count into one key. An outage loses nothing, but a power cut
 * loses the pulses since the last write.
 *
 * An interval without pulses costs no write. A planned restart writes the pending pulses, and waits up to 10 s for
 * that.
 * @param key holds the count as a decimal number, as for `add`
 * @param options `seconds` is the interval: 1 to 86,400, by default 60. Each write wears the flash of all members
 * @example
 * import { pulseCounter } from "balsa/recipes";
 *
 * const litres = pulseCounter(cluster, "litres", { seconds: 10 });
 * for (let pulse = 0; pulse < 500; pulse++) litres.add();
 * await litres.flush();
 * trace(cluster.get("litres"), "\n"); // 500
 */
export function pulseCounter(cluster: Cluster, key: Data, options: { readonly seconds?: number } = {}): PulseCounter {
	const receipts = Receipts.of(cluster, "pulseCounter");
	const { runtime } = receipts;
	const bytes = keyFrom(key, runtime.host.limits);
	checkOptions(options, { seconds: "number" });
	const { seconds = SECONDS } = options;
	checkRange(seconds, "seconds", 1, SECONDS_MAX);
	return runtime.begin(new Gatherer(receipts, bytes, 1000 * seconds));
}
