/** Memory of XS on an ESP32, for the status. The SDK counts allocations and collections in instrumented builds only. */
import type { Gauges } from "../../core/ports.ts";
import { GAUGE_HEAP_BYTES, GAUGE_HEAP_FREE_MIN, GAUGE_HEAP_USED_BYTES, GAUGE_RESET_REASON } from "../../core/ports.ts";
import { freeBytes, heapBytes, heapUsedBytes, milliseconds, resetReason } from "./natives";

/** To measure the heap takes a collection. So a flood of questions causes only one in this time. */
const MEASURE_MS = 1000;

export class DeviceGauges implements Gauges {
	private usedBytes = 0;
	private nextMeasureMs = 0;

	gauge(which: number): number {
		if (which === GAUGE_HEAP_USED_BYTES) return this.heapUsedBytes();
		if (which === GAUGE_HEAP_FREE_MIN) return freeBytes(1);
		if (which === GAUGE_RESET_REASON) return resetReason();
		return which === GAUGE_HEAP_BYTES ? heapBytes() : 0;
	}

	private heapUsedBytes(): number {
		const nowMs = milliseconds();
		if (nowMs >= this.nextMeasureMs) {
			this.nextMeasureMs = nowMs + MEASURE_MS;
			this.usedBytes = heapUsedBytes();
		}
		return this.usedBytes;
	}
}
