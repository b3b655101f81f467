/**
 * An output pin whose on/off state is kept in a key of the store, its record (record.ts), so that it survives a
 * failover. The pin switches on only when that key allows it, and takes the start of its minimum off time from that
 * key. The output also counts its running time and its starts.
 */

import type { OutputDriver } from "../access/host.ts";
import { type OutputRecord, type Outputs, RestingOutput } from "../job/output.ts";
import type { Place } from "../job/place.ts";
import type { StoredState } from "./value.ts";
import type { RecordWriter } from "./writer.ts";

export class RecordedOutput extends RestingOutput {
	override readonly record: OutputRecord;
	/** The board's place in the job's queue; undefined for an output of `Cluster.output`. */
	readonly place: Place | undefined;
	private readonly writer: RecordWriter;
	private countedMs = 0;
	private isRetired = false;
	private lastAim: StoredState = "unknown";

	constructor(
		outputs: Outputs,
		place: Place | undefined,
		pin: number,
		offLevel: number,
		restMs: number,
		record: OutputRecord,
		writer: RecordWriter,
	) {
		super(outputs, pin, offLevel, restMs);
		this.place = place;
		this.record = record;
		this.writer = writer;
	}

	/**
	 * True if the pin must stay off while the output's state in the store is "off". False if the job may run on several
	 * boards at once (`allowManyHoldersAfterMs`), and without a job.
	 */
	get obeysRecord(): boolean {
		return this.place !== undefined && this.outputs.owner.options.allowManyHoldersAfterMs === undefined;
	}

	/** True if this board was first among the boards that queue for the job, when `RecordWatch` last read the queue. */
	get isFirst(): boolean {
		const { front } = this.writer.watch;
		return front > 0 && front === this.place?.position;
	}

	/** The output state to write to the store. The pin switches on once "starting" is stored. */
	get aim(): StoredState {
		if (this.isDriven) return "on";
		if (this.isWanted && this.endMs === 0 && this.outputs.untilMs !== 0) return "starting";
		return this.restMs > 0 && this.outputs.runtime.nowMs < this.restedMs ? "resting" : "off";
	}

	override get restedMs(): number {
		if (this.endMs === 0 || !this.obeysRecord || !this.isFirst) return this.endMs;
		return Math.min(this.endMs, this.restEndMs(this.writer.watch.offSinceMs));
	}

	protected override get mayStart(): boolean {
		return !this.obeysRecord || (!this.isRetired && this.isFirst && this.writer.allowsOn);
	}

	/**
	 * Keeps this output from switching on again. Called when its job is closed and a new output takes over the key that
	 * stores its state and running time.
	 */
	retire(): void {
		this.isRetired = true;
	}

	override cut(driver: OutputDriver): void {
		const { onUntilMs } = this;
		super.cut(driver);
		this.count(onUntilMs);
	}

	override drive(driver: OutputDriver, untilMs: number): boolean {
		const { onUntilMs } = this;
		const isInTime = this.driveIfRested(driver, untilMs);
		const { aim } = this;
		this.count(onUntilMs);
		if (aim !== this.lastAim) this.outputs.runtime.host.wake();
		this.lastAim = aim;
		return isInTime;
	}

	/**
	 * Counts the output's starts and running time. If the program has hung, the time counts only until the pin switched
	 * off by itself.
	 * @param wasOnUntilMs the pin's deadline before it was driven now
	 */
	private count(wasOnUntilMs: number): void {
		const { writer } = this;
		const { nowMs } = this.outputs.runtime;
		if (nowMs >= this.onUntilMs) this.onUntilMs = 0;
		if (wasOnUntilMs > 0) writer.unsavedMs += Math.min(nowMs, wasOnUntilMs) - this.countedMs;
		else if (this.onUntilMs > 0) writer.unsavedStarts++;
		this.countedMs = nowMs;
	}
}
