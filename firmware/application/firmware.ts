/** The port `Firmware` of a node beside an application. */
import type { Runtime } from "../../core/application/runtime";
import { FIRMWARE_PHASE, type Firmware, PHASE_RESTARTING } from "../../core/ports";
import { NATIVE_FIRMWARE } from "../../platform/native/firmware";

/**
 * Before an update restarts the board, each `onStop` runs to its end, and the next board need not wait for the lease.
 * @param timers the application's callbacks must not run within a turn of the node
 */
export function firmwareBeside(runtime: Runtime, timers: { set(callback: () => void): unknown }): Firmware {
	// What it inherits stays in flash.
	const firmware: Firmware = Object.create(NATIVE_FIRMWARE);
	const restart = () => {
		const state = (column: number) => (column === FIRMWARE_PHASE ? PHASE_RESTARTING : NATIVE_FIRMWARE.state(column));
		Object.defineProperty(firmware, "state", { value: state, configurable: true });
		timers.set(() => runtime.windDown(() => NATIVE_FIRMWARE.restart()));
	};
	return Object.defineProperty(firmware, "restart", { value: restart });
}
