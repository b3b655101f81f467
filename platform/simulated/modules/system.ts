/** The SDK's module `embedded:system`, which is `device.system` too. */
import wiring from "./wiring";

export default {
	restart(): never {
		wiring.platform.restart?.();
		throw new Error("the program has called device.system.restart, and this is no board. Start it again");
	},

	/** On an ESP32 it only blocks. */
	sleep(delayMs: number): void {
		wiring.platform.timers.delay(delayMs);
	},
};
