/** The SDK's module `timer`, which is C on a chip. The one of platform/simulated would cost more than an idle turn. */
import { SDK, state } from "../../../firmware/emulated/chip/stand-ins.ts";

export default {
	...SDK.timer,
	repeat: (callback: () => void, repeatMs: number) => SDK.timer.set(callback, repeatMs, repeatMs),
	clear(timer: unknown): void {
		state().alarms = state().alarms.filter((alarm) => alarm !== timer);
	},
};
