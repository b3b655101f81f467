/** The port `Firmware` of a node beside an application. */
import { releaseWork } from "../../application/member/job-report.ts";
import type { Runtime } from "../../application/runtime/runtime.ts";
import { FIRMWARE_PHASE, type Firmware, PHASE_ON_TRIAL, PHASE_RESTARTING } from "../../core/ports.ts";
import { NATIVE_FIRMWARE } from "../../platform/native/firmware.ts";

interface Timers {
	set(callback: () => void): unknown;
}

interface Beside extends Firmware {
	/** job/saved-faults.ts adds `faults` to a runtime whose program has any. */
	runtime: Runtime & { readonly faults?: { refuseImage(): void } };
	timers: Timers;
	isRestarting?: true;
}

/** It is a prototype, so that its methods stay in flash. */
const BESIDE: Firmware = Object.freeze({
	...NATIVE_FIRMWARE,
	/** To `balsa update`, a trial begins when the program makes its `Cluster`. So nobody can confirm an image before that. */
	state(this: Beside, column: number): number {
		const state = NATIVE_FIRMWARE.state(column);
		if (column !== FIRMWARE_PHASE) return state;
		return this.isRestarting || (state === PHASE_ON_TRIAL && this.runtime.supervisor?.isAhead)
			? PHASE_RESTARTING
			: state;
	},
	confirm(this: Beside): boolean {
		const isConfirmed = NATIVE_FIRMWARE.confirm();
		if (isConfirmed) releaseWork(this.runtime.activities);
		return isConfirmed;
	},
	revert(this: Beside): boolean {
		const isReverted = NATIVE_FIRMWARE.revert?.() === true;
		if (isReverted) this.runtime.faults?.refuseImage();
		return isReverted;
	},
	/** Before an update restarts the board, each `onStop` runs to its end, and the next board need not wait for the lease. */
	restart(this: Beside): void {
		this.isRestarting = true;
		this.timers.set(() => this.runtime.windDown(() => NATIVE_FIRMWARE.restart()));
	},
});

/** @param timers the application's callbacks must not run within a turn of the node */
export function firmwareBeside(runtime: Runtime, timers: Timers): Firmware {
	return Object.assign(Object.create(BESIDE), { runtime, timers });
}
