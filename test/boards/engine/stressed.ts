import { join } from "node:path";
import { CORTEX_M, type Processor } from "../../../host/build/toolchain/processors.ts";
import { QEMU } from "../../../host/paths.ts";

/** @returns the emulated board with platform/qemu/engine/stress.c, which collects after so many slots or chunks */
export const stressed = (interval: number): Processor => ({
	...CORTEX_M,
	drivers: [...CORTEX_M.drivers, join(QEMU, "engine/stress.c")],
	link: [
		...CORTEX_M.link,
		`-Wl,--wrap=fxNewSlot,--wrap=fxNewChunk,--wrap=fxNewGrowableChunk,--defsym=stressInterval=${interval}`,
	],
});
