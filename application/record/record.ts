/**
 * An output that keeps a record: one key says whether the output is on, and counts its starts and its running time. A
 * new holder of the job then waits only for the remainder of the rest (the minimum off time):
 *
 *   record    off │ on                │ resting                      │ on
 *   board 1         ╞═══ pin ═══╡ writes      ✗ dies
 *   board 2                             ├─ sees it ─ rest ─────────┤   ╞═══ pin ═══
 *
 * Here "off" includes "resting". The numbers in brackets name mutation tests. While the record says "off", the pins of
 * all boards that keep the record are low, because:
 *
 * 1. A pin rises only when its board has seen that it is first in the queue (430), and that the record does not say "off"
 *    (430b). No write of "off" by this board may be under way (430c). Each write expects one version of the record
 *    (430d), so a delayed "off" cannot be applied once the next version exists. A missing record keeps no pin low, so a
 *    record is never created as "off" (430e).
 * 2. A board writes "off" only while its pin is low. The write is applied only while that board is first in the queue
 *    (431), or the queue is empty (431b). All earlier holders have stopped by then (../job/campaign.ts).
 * 3. A waiter (a board in the job's queue) enrols in the record to promise that it follows these rules. Waiters enrol
 *    in queue order (432), and join only at the queue's end. So all up to one queue position, `enrolled`, are enrolled.
 *
 * A board counts a rest from the time at which it saw "off" itself, by its own clock. So a lagging copy of the store
 * only lengthens a rest, and after a boot the board waits for a whole rest (433). The board restarts the rest whenever
 * a pin may have been high:
 *
 * 4. The record has said anything but "off", however briefly (433b).
 * 5. The board has missed changes, as when it installs a snapshot (433c).
 * 6. A waiter that has not enrolled may have held the job (433d), however briefly (433e). Its starts may be unrecorded.
 *
 * A job with `allowManyHoldersAfterMs` cannot follow rule 1 (434). So it neither enrols (434b) nor shortens a rest (434c).
 *
 * Neither does an output without a job. Its board signs the state with a lease, so that the state is unknown once the
 * board has died. If several boards keep one such record, it has their sums, and says "on" while any of them is on.
 */
import { bytesOf } from "../../core/client/recipes/names.ts";
import type { Finding } from "../../core/wire/problems.ts";
import { Cluster } from "../cluster.ts";
import type { Campaign } from "../job/campaign.ts";
import { LEASE_SECONDS, Lease } from "../job/lease.ts";
import type { OutputMaker, OutputRecord, Outputs } from "../job/output.ts";
import { Place } from "../job/place.ts";
import { keyFrom, textOf } from "../runtime/data.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { TokenBucket } from "../runtime/token-bucket.ts";
import { RecordedOutput } from "./output.ts";
import { isOff, type OutputState, outputState, presentState, type StoredState } from "./value.ts";
import { RecordWatch } from "./watch.ts";
import { RecordWriter } from "./writer.ts";

/** While an output is on, its running time is saved in its record in the store this often. */
const SAVE_MS = 60_000;
/**
 * The burst size of the token bucket that limits routine writes of an output pin's state and counters to the store. It
 * gains a token per PAUSE_MS. Urgent writes, such as the "starting" that must be stored before the pin rises, bypass the
 * limit. They stay rare, because each needs a change of the job's queue or a routine write of "off" before it.
 */
const BURST = 6;
const PAUSE_MS = 20_000;

class Recorder implements Activity, OutputMaker {
	isOver = false;
	readonly watch: RecordWatch;
	private readonly runtime: Runtime;
	private readonly writer: RecordWriter;
	private readonly writes = new TokenBucket(PAUSE_MS);
	private output: RecordedOutput | undefined = undefined;
	/**
	 * This board's position in the queue of candidates when it last held the job. It lets the board recognize a stored
	 * "on" as its own after it has left the queue.
	 */
	private heldAt = 0;
	/** Only for an output without a job. */
	declare private lease?: Lease;

	constructor(runtime: Runtime, watch: RecordWatch) {
		this.runtime = runtime;
		this.watch = watch;
		this.writer = new RecordWriter(runtime, watch);
	}

	get state(): OutputState {
		const { output, runtime } = this;
		if (output?.isOn) return "on";
		if (output && (output.outputs.owner.heldToken || this.lease)) return output.aim === "resting" ? "resting" : "off";
		if (this.isOver || !runtime.calls.link.hasLeader || output?.isFirst) return "unknown";
		return this.storedState;
	}

	private get storedState(): OutputState {
		const { front, lease, prefix, value } = this.watch;
		if (lease === 0) return presentState(value, front);
		if (value && this.runtime.view(prefix).hasLease(lease)) return outputState(value);
		return isOff(value?.state) ? "off" : "unknown";
	}

	get hours(): number | undefined {
		return this.watch.value && this.watch.value.seconds / 3600;
	}

	get starts(): number | undefined {
		return this.watch.value?.starts;
	}

	/** True if the key meant for the pin's state and counters holds unrelated data, which must not be overwritten. */
	private get isTaken(): boolean {
		return this.watch.modRevision > 0 && !this.watch.value;
	}

	problem(): Finding | undefined {
		if (!this.isTaken) return this.writer.problem();
		return {
			code: "WRITE_REFUSED",
			name: textOf(this.watch.key),
			text: "the key has no record of an output; delete it",
		};
	}

	makeOutput(outputs: Outputs, pin: number, offLevel: number, restMs: number): RecordedOutput {
		const { place } = outputs.owner as Partial<Campaign>;
		const key = textOf(this.watch.key);
		const name = textOf(this.watch.name);
		if (this.isOver && !this.runtime.isWindingDown)
			throw new Error(`the record ${key} was closed with its Cluster; call outputRecord again`);
		if (place && (place.constructor !== Place || textOf(place.name) !== name))
			throw new TypeError(`the record ${key} fits only an output of lead("${name}")`);
		if (this.output?.outputs.owner.isOpen)
			throw new Error(`pin ${this.output.pin} has the record ${key} already; give each output a record of its own`);
		this.output?.retire();
		if (!place && !this.isOver) this.lease = Lease.hold(this.runtime, LEASE_SECONDS);
		this.output = new RecordedOutput(outputs, place, pin, offLevel, restMs, this, this.writer);
		return this.output;
	}

	close(): void {
		if (!this.isOver) this.lease?.release();
		this.isOver = true;
	}

	turn(nowMs: number): number {
		const { output, runtime, watch } = this;
		// If the pin's stored state or the job's queue of candidates has changed, ask for another turn. The job's code
		// may have run earlier in this pass, before the change was read.
		if (watch.look(runtime.view(watch.prefix), nowMs)) runtime.host.wake();
		if (!(output && runtime.isReady && !this.isOver && !this.isTaken && this.writer.settle())) return Infinity;
		if (output.place) this.save(output, output.place, nowMs);
		else this.saveOwn(output, this.lease as Lease, nowMs);
		return Infinity;
	}

	private hasCountsToSave({ isOn }: RecordedOutput): boolean {
		return this.writer.unsavedStarts > 0 || this.writer.unsavedMs >= (isOn ? SAVE_MS : 1000);
	}

	private saveOwn(output: RecordedOutput, { id, isAlive }: Lease, nowMs: number): void {
		const { runtime, watch, writer, writes } = this;
		const { front, lease, prefix, value } = watch;
		const { aim } = output;
		const isOthers =
			lease === 0 ? front > 0 && value?.holder === front : lease !== id && runtime.view(prefix).hasLease(lease);
		const mayTell = isAlive && (!isOthers || (aim === "on" && value?.state !== "on"));
		const isDue = (mayTell && (aim !== value?.state || lease !== id)) || this.hasCountsToSave(output);
		if (isDue && nowMs >= writes.freeMs(BURST) && writer.offerOwn(mayTell ? aim : undefined, id)) writes.spend(nowMs);
	}

	private save(output: RecordedOutput, place: Place, nowMs: number): void {
		const { writes, writer } = this;
		const { front, value } = this.watch;
		if (output.isFirst) this.heldAt = front;
		const state = this.stateToSave(output);
		const enrols = this.mayEnrol(output, place);
		const isNews = state !== undefined && state !== value?.state;
		const needsOn = (state === "starting" || state === "on") && !writer.allowsOn;
		const isUrgent = enrols || (output.isFirst && value?.holder !== front) || needsOn;
		const isDue = isNews || this.hasCountsToSave(output);
		if (!isUrgent && !(isDue && nowMs >= writes.freeMs(BURST))) return;
		if (writer.offer(place, state, enrols) && !isUrgent) writes.spend(nowMs);
	}

	/** @returns the output's state to store in its record; undefined if this board may not change the stored state */
	private stateToSave(output: RecordedOutput): StoredState | undefined {
		const { front, value } = this.watch;
		if (output.isFirst) return value ? output.aim : "unknown";
		// The job's last holder records its output as "off" after leaving the job's queue, because there may be no next
		// holder to do that.
		const wasOn = front === 0 && presentState(value, this.heldAt) === "on";
		return wasOn && !output.isOn ? "off" : undefined;
	}

	private mayEnrol(output: RecordedOutput, { position }: Place): boolean {
		const { queue, value } = this.watch;
		if (!value || position <= value.enrolled || !output.obeysRecord) return false;
		const at = queue.indexOf(position);
		return at === 0 || (at > 0 && queue[at - 1] <= value.enrolled);
	}
}

/**
 * Keeps the state, the hours and the starts of a job's output in one key (docs/recipes.md). Give the result to `output`
 * as the option `record`. A board that gets the job then waits only for the remainder of `restMs`. A board without the
 * output can use the result to read the record.
 * @param key the name of the job, a slash, and a name of your choice. For `Cluster.output`, any name takes the place of the
 * job's. A second call with this key returns the same object
 * @example
 * import { outputRecord } from "balsa/recipes";
 *
 * const record = outputRecord(cluster, "cooling/record");
 * cluster.lead("cooling").output(4, { restMs: 300_000, record }).write(1);
 */
export function outputRecord(cluster: Cluster, key: string): OutputRecord {
	const runtime = Cluster.runtimeOf(cluster, "outputRecord", false);
	if (!runtime.side.isMember) throw new TypeError("outputRecord works only on a member");
	const slash = typeof key === "string" ? key.lastIndexOf("/") : 0;
	if (slash < 1) throw new TypeError('outputRecord needs a key that begins with its job, such as "pump/record"');
	const isSame = (one: Activity): one is Recorder =>
		one instanceof Recorder && !one.isOver && textOf(one.watch.key) === key;
	const watch = new RecordWatch(keyFrom(key, runtime.host.limits), bytesOf(key.slice(0, slash + 1)));
	return runtime.activities.find(isSame) ?? runtime.begin(new Recorder(runtime, watch));
}
