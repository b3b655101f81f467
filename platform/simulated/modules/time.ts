/** The SDK's module `time`, as its modTime.c behaves on an ESP32. */
import { clock, setNowMs } from "./clock.ts";
import wiring from "./wiring";

export default {
	/** @param seconds since 1970 */
	set(seconds: number): void {
		if (seconds > 0xffffffff)
			wiring.platform.onMistake(`Time.set takes seconds, and ${seconds} looks like milliseconds`);
		wiring.platform.onClock?.("set");
		setNowMs(1000 * (seconds >>> 0));
	},
	get timezone(): number {
		return clock.zoneSeconds ?? 0;
	},
	set timezone(seconds: number) {
		clock.zoneSeconds = seconds | 0;
	},
	get dst(): number {
		return clock.dstSeconds;
	},
	set dst(seconds: number) {
		clock.dstSeconds = seconds | 0;
	},
	/** It becomes negative after 24.8 days. */
	get ticks(): number {
		return wiring.platform.ticks() | 0;
	},
	delta(start: number, end = wiring.platform.ticks()): number {
		return ((end | 0) - (start | 0)) | 0;
	},
};
