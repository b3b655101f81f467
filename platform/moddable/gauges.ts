/** Memory of XS on an ESP32, for the status. The SDK counts allocations and collections in instrumented builds only. */
import type { Gauges } from "../../core/ports";
import { GAUGE_HEAP_BYTES, GAUGE_HEAP_FREE_MIN, GAUGE_HEAP_USED_BYTES, GAUGE_RESET_REASON } from "../../core/ports";
import { freeBytes, heapBytes, heapUsedBytes, resetReason } from "./natives";

export class DeviceGauges implements Gauges {
	gauge(which: number): number {
		if (which === GAUGE_HEAP_USED_BYTES) return heapUsedBytes();
		if (which === GAUGE_HEAP_FREE_MIN) return freeBytes(1);
		if (which === GAUGE_RESET_REASON) return resetReason();
		return which === GAUGE_HEAP_BYTES ? heapBytes() : 0;
	}
}
