/**
 * The faults of all jobs of a board: one for each load and cause. They outlast restarts and updates (fault-setting.ts), and
 * the board itself (fault-key.ts).
 */
import { bytesOf } from "../../core/client/recipes/names.ts";
import { FIRMWARE_PHASE, PHASE_CONFIRMED } from "../../core/ports.ts";
import { LASTING_MS, Note, readNote } from "../runtime/note.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { FaultKey, faultKeyOf, faultsForNewBoard } from "./fault-key.ts";
import { checksumOf, NO_PIN, readFaults, type SavedFault, SETTING, WATCHDOG, writeFaults } from "./fault-setting.ts";
import type { Outputs } from "./output.ts";
import { ResetKey } from "./reset-key.ts";
import { isOnTrial } from "./trial.ts";

const NOT_IN_THIS_BOOT = -1;

/** What this file needs of a `Campaign`. */
export interface Load {
	readonly name: Uint8Array;
	readonly slot?: number;
	readonly isExclusive: boolean;
	readonly outputs?: Outputs;
}

export interface Fault extends SavedFault {
	/** undefined if the fault has ended, but is still in the setting. */
	text: string | undefined;
	/** undefined while the program has no job for the fault's load. */
	owner: Load | undefined;
	/** When the program has last set the fault, or NOT_IN_THIS_BOOT. */
	setMs: number;
	/** When `text` has last changed. */
	changedMs: number;
}

/** To save RAM, a board has the field only once it has had a fault. */
type WithFaults = Runtime & { faults?: SavedFaults };

/** @returns true if the fault is from before this boot, and the program has not set it again */
export function isRestored({ setMs, text }: Fault): boolean {
	return setMs === NOT_IN_THIS_BOOT && Boolean(text);
}

function restored(fault: SavedFault): Fault {
	return { ...fault, text: fault.saved, owner: undefined, setMs: NOT_IN_THIS_BOOT, changedMs: 0 };
}

function pinOf({ outputs }: Load): number {
	return outputs?.all[0]?.pin ?? NO_PIN;
}

/**
 * A load is known by its pin, also if its job has been renamed. Without pins to compare, the order in which the program
 * has asked for its jobs decides. That holds for `lead` with another pin too, while a share then has another load.
 */
function ownerOf({ name, pin, slot }: Fault, loads: readonly Load[]): Load | undefined {
	const named = loads.filter((load) => checksumOf(load.name) === name);
	const mayHavePin = (load: Load) => pin === NO_PIN || pinOf(load) === NO_PIN || load.isExclusive;
	return (
		(named.length > 0 ? named : loads).find(({ outputs }) => outputs?.find(pin)) ??
		named.find((load) => (load.slot ?? 0) === slot && mayHavePin(load))
	);
}

export class SavedFaults implements Activity {
	isOver = true;
	all: Fault[];
	/** When to repeat a write that has failed; Infinity if the last one has succeeded. */
	retryMs = Infinity;
	private readonly runtime: Runtime;
	private readonly note = new Note();
	/** Only on a member whose faults outlast a restart. */
	declare private readonly key?: FaultKey;
	private readonly resetKey = new ResetKey();
	/** True if what has begun under the running image ends when another image boots. */
	private isTentative: boolean;
	private isRefused = false;

	private constructor(runtime: Runtime) {
		this.runtime = runtime;
		this.isTentative = isOnTrial(runtime.host);
		if (runtime.side.isMember && runtime.host.memos) this.key = new FaultKey(runtime);
		this.all = readFaults(runtime.host).map(restored);
		this.write();
	}

	get outlivesProgram(): boolean {
		return true;
	}

	static of(runtime: WithFaults): SavedFaults {
		runtime.faults ??= new SavedFaults(runtime);
		return runtime.faults;
	}

	/** @returns undefined if the board has had no fault */
	static find(runtime: WithFaults): SavedFaults | undefined {
		return runtime.faults ?? (readNote(runtime.host, SETTING) ? SavedFaults.of(runtime) : undefined);
	}

	/**
	 * Call it once in each boot of a member, when that has its copy of the store.
	 * @param isNew true if the board's settings have never been compared with the store
	 * @returns true if the board has taken faults over. The jobs that are open already do not know of them
	 */
	static meetStore(runtime: WithFaults, isNew: boolean): boolean {
		const taken = isNew ? faultsForNewBoard(runtime) : [];
		// The board may have restarted between the end of its last fault and that of its key.
		if (taken.length === 0 && !runtime.side.local()?.find(faultKeyOf(runtime.host.id))) return false;
		const faults = SavedFaults.of(runtime);
		for (const one of taken)
			if (!faults.all.some(({ cause, name, slot }) => name === one.name && slot === one.slot && cause === one.cause))
				faults.all.push(restored(one));
		faults.write();
		return taken.length > 0;
	}

	/** Call it when the program has made a job. */
	add(load: Load, others: readonly Load[]): void {
		const { slot = 0 } = load;
		const named = this.all.filter(({ name }) => name === checksumOf(load.name));
		if (!named.some((one) => one.slot === slot))
			for (const one of named)
				if (one.isOfAnyLoad && isRestored(one)) this.all.push({ ...one, slot, pin: NO_PIN, isOfAnyLoad: false });
		this.assign([...others, load]);
	}

	/** Gives the faults to their loads. Call it when the program has opened an output. */
	assign(loads: readonly Load[]): void {
		for (const fault of this.all) {
			if (fault.setMs === NOT_IN_THIS_BOOT || !loads.includes(fault.owner as Load)) fault.owner = ownerOf(fault, loads);
			if (fault.owner && fault.pin === NO_PIN) fault.pin = pinOf(fault.owner);
		}
		if (this.retryMs === Infinity) this.write();
	}

	/** @param cause undefined for any of the program's. @returns the load's latest fault that stands */
	standing(load: Load, cause?: string): Fault | undefined {
		for (let at = this.all.length - 1; at >= 0; at--) {
			const fault = this.all[at];
			const fits = cause === undefined ? fault.cause !== WATCHDOG : fault.cause === cause;
			if (fits && fault.owner === load && fault.text !== undefined) return fault;
		}
		return undefined;
	}

	/** It allocates nothing if nothing changes. @param text undefined ends the fault */
	set(load: Load, cause: string, text: string | undefined): void {
		const { all } = this;
		let isKnown = false;
		for (let at = 0; at < all.length; at++) {
			if (all[at].owner !== load || all[at].cause !== cause) continue;
			isKnown = true;
			this.change(all[at], text);
		}
		if (isKnown || text === undefined) return;
		const { nowMs } = this.runtime;
		const whose = { owner: load, name: checksumOf(load.name), slot: load.slot ?? 0, pin: pinOf(load) };
		all.push({ ...whose, cause, text, saved: text, inherited: undefined, setMs: nowMs, changedMs: nowMs });
		this.write();
	}

	endAll(load: Load): void {
		for (const fault of this.all) if (fault.owner === load) this.change(fault, undefined);
	}

	private change(fault: Fault, text: string | undefined): void {
		const { nowMs } = this.runtime;
		if (text !== undefined) fault.setMs = nowMs;
		if (text === fault.text) return;
		fault.text = text;
		fault.changedMs = nowMs;
		if (text !== fault.saved && this.maySave(fault, nowMs)) this.save(fault);
	}

	/** Each text has limits of its own, so that one that flaps never delays a latch or its reset. Numbers do not count. */
	private maySave({ cause, name, saved, slot, text }: Fault, nowMs: number): boolean {
		const kind = `${name} ${slot} ${cause} ${(text ?? `end of ${saved}`).slice(0, 120).replace(/[-.\d]+/g, "")}`;
		return this.note.admits(kind, nowMs);
	}

	private save(fault: Fault): void {
		fault.saved = fault.text;
		this.all = this.all.filter(({ saved }) => saved !== undefined);
		this.write();
	}

	private write(): void {
		const { runtime } = this;
		if (this.isConfirmed) this.isTentative = false;
		const isSaved = writeFaults(this.note, runtime, this.all, this.isTentative);
		if (!isSaved && this.retryMs === Infinity)
			runtime.host.print(
				"the settings have no room for the faults of the jobs, so a restart would undo the last change",
			);
		this.retryMs = isSaved ? Infinity : runtime.nowMs + LASTING_MS;
		this.key?.set(this.all);
		this.isOver = runtime.closings > 0 || this.isIdle;
		if (!this.isOver && !runtime.activities.includes(this)) runtime.begin(this);
	}

	private get isIdle(): boolean {
		return this.all.length === 0 && this.retryMs === Infinity && this.key?.isCurrent !== false;
	}

	private get isConfirmed(): boolean {
		return !this.isRefused && this.runtime.host.firmware?.state(FIRMWARE_PHASE) === PHASE_CONFIRMED;
	}

	turn(nowMs: number): number {
		const { all } = this;
		const mustWrite = nowMs >= this.retryMs || (this.isTentative && this.isConfirmed);
		for (let at = 0; at < all.length; at++) {
			const fault = all[at];
			if (fault.text !== fault.saved && nowMs >= fault.changedMs + LASTING_MS) this.save(fault);
		}
		if (mustWrite) this.write();
		if (this.runtime.side.isMember) this.lookForReset();
		this.key?.look(nowMs);
		this.isOver ||= this.isIdle;
		return Infinity;
	}

	/** A person can end the faults that a job has kept from before the boot. */
	private lookForReset(): void {
		const job = this.resetKey.poll(this.runtime);
		if (job === undefined) return;
		const name = checksumOf(bytesOf(job));
		for (const fault of this.all)
			if (isRestored(fault) && (fault.owner ? checksumOf(fault.owner.name) : fault.name) === name)
				this.change(fault, undefined);
		this.runtime.host.wake();
	}

	close(): void {
		for (const fault of this.all) if (fault.text !== fault.saved) this.save(fault);
		this.isOver = true;
	}

	/** Lets the faults that began under the running image end when another image boots. */
	refuseImage(): void {
		this.isRefused = this.isTentative = true;
		this.write();
	}
}
