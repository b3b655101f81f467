/**
 * An output pin whose on/off state is kept in a key of the store, its record (record.ts), so that it survives a
 * failover. The pin switches on only when that key allows it, and takes the start of its minimum off time from that
 * key. The output also counts its running time and its starts.
 */

import type { OutputDriver } from "../host";
import type { Campaign } from "../job/campaign";
import { type OutputRecord, type Outputs, RestingOutput } from "../job/output";
import type { OutputState } from "./value";
import type { RecordWriter } from "./writer";

export class RecordedOutput extends RestingOutput {
	override readonly record: OutputRecord;
	readonly job: Campaign;
	private readonly writer: RecordWriter;
	/** The time at which the pin switches off by itself unless it is driven again; 0 while the pin is off. */
	private onUntilMs = 0;
	private countedMs = 0;
	private isRetired = false;
	private lastAim: OutputState = "unknown";

	constructor(
		job: Campaign,
		pin: number,
		offLevel: number,
		restMs: number,
		record: OutputRecord,
		writer: RecordWriter,
	) {
		super(job.outputs as Outputs, pin, offLevel, restMs);
		this.job = job;
		this.record = record;
		this.writer = writer;
	}

	/**
	 * True if the pin must stay off while the output's state in the store is "off". False if the job may run on several
	 * boards at once (`allowManyHoldersAfterMs`).
	 */
	get obeysRecord(): boolean {
		return this.job.options.allowManyHoldersAfterMs === undefined;
	}

	/** True if this board was first among the boards that queue for the job, when `RecordWatch` last read the queue. */
	get isFirst(): boolean {
		const { front } = this.writer.watch;
		return front > 0 && front === this.job.place.position;
	}

	get isPinOn(): boolean {
		return this.outputs.runtime.nowMs < this.onUntilMs;
	}

	/** The output state to write to the store. It becomes "on" first, and the pin switches on once that is stored. */
	get aim(): OutputState {
		if (this.isOn || (this.isWanted && this.endMs === 0 && this.outputs.untilMs !== 0)) return "on";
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
		super.cut(driver);
		this.count(0);
	}

	override drive(driver: OutputDriver, untilMs: number): boolean {
		const isInTime = this.driveIfRested(driver, untilMs);
		const { aim } = this;
		this.count(this.isOn && isInTime ? untilMs : 0);
		if (aim !== this.lastAim) this.outputs.runtime.host.wake();
		this.lastAim = aim;
		return isInTime;
	}

	/**
	 * Counts the output's starts and running time. If the program has hung, the time counts only until the pin switched
	 * off by itself.
	 * @param untilMs when the pin will switch off unless it is driven again; 0 if it is off
	 */
	private count(untilMs: number): void {
		const { onUntilMs, writer } = this;
		const { nowMs } = this.outputs.runtime;
		if (onUntilMs > 0) writer.unsavedMs += Math.min(nowMs, onUntilMs) - this.countedMs;
		else if (nowMs < untilMs) writer.unsavedStarts++;
		this.onUntilMs = nowMs < untilMs ? untilMs : 0;
		this.countedMs = nowMs;
	}
}
