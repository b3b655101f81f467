/** Memory of the engine on the emulated board, for the status. */
import {
	GAUGE_CHUNK_BYTES_ALLOCATED,
	GAUGE_COLLECTION_MICROSECONDS,
	GAUGE_COLLECTIONS,
	GAUGE_HEAP_BYTES,
	GAUGE_HEAP_FREE_MIN,
	GAUGE_HEAP_USED_BYTES,
	GAUGE_RESET_REASON,
	GAUGE_SLOTS_ALLOCATED,
	type Gauges,
} from "../../core/ports.ts";
import {
	CHUNK_BYTES_ALLOCATED,
	CHUNK_BYTES_CAPACITY,
	CHUNK_BYTES_USED,
	COLLECTION_MICROSECONDS,
	COLLECTIONS,
	counter,
	HEAP_FREE_MIN,
	RESET_REASON,
	SLOTS_ALLOCATED,
	SLOTS_CAPACITY,
	SLOTS_USED,
} from "./board";

/** Bytes of a slot of XS on a 32-bit processor. */
const SLOT_BYTES = 16;

export class BoardGauges implements Gauges {
	gauge(which: number): number {
		switch (which) {
			case GAUGE_HEAP_USED_BYTES:
				return counter(SLOTS_USED) * SLOT_BYTES + counter(CHUNK_BYTES_USED);
			case GAUGE_HEAP_BYTES:
				return counter(SLOTS_CAPACITY) * SLOT_BYTES + counter(CHUNK_BYTES_CAPACITY);
			case GAUGE_SLOTS_ALLOCATED:
				return counter(SLOTS_ALLOCATED);
			case GAUGE_CHUNK_BYTES_ALLOCATED:
				return counter(CHUNK_BYTES_ALLOCATED);
			case GAUGE_COLLECTIONS:
				return counter(COLLECTIONS);
			case GAUGE_HEAP_FREE_MIN:
				return counter(HEAP_FREE_MIN);
			case GAUGE_RESET_REASON:
				return counter(RESET_REASON);
			case GAUGE_COLLECTION_MICROSECONDS:
				return counter(COLLECTION_MICROSECONDS);
			default:
				return 0;
		}
	}
}
