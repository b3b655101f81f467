/** Memory of V8, for the status. V8 has no counters of allocations, so these are 0. */
import { GAUGE_HEAP_BYTES, GAUGE_HEAP_USED_BYTES, type Gauges } from "../../../core/ports.ts";

export class NodeGauges implements Gauges {
	gauge(which: number): number {
		if (which === GAUGE_HEAP_USED_BYTES) return process.memoryUsage().heapUsed;
		if (which === GAUGE_HEAP_BYTES) return process.memoryUsage().heapTotal;
		return 0;
	}
}
