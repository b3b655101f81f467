/** The port `Firmware` of a node beside an application. */
import type { Runtime } from "../../core/application/runtime";
import type { Firmware } from "../../core/ports";
import { NATIVE_FIRMWARE } from "../../platform/native/firmware";

/**
 * Before an update restarts the board, each campaign gets its `onStop`, and the next board need not wait for the lease.
 * @param timers the application's callbacks must not run within a turn of the node
 */
export function firmwareBeside(runtime: Runtime, timers: { set(callback: () => void): unknown }): Firmware {
	return {
		...NATIVE_FIRMWARE,
		restart() {
			NATIVE_FIRMWARE.restart();
			timers.set(() => runtime.closeAll());
		},
	};
}
