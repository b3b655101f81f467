import { CHUNK_BYTES_ALLOCATED, counter, SLOTS_ALLOCATED } from "../../platform/qemu/board";

/** @returns how many slots and bytes of chunks the work allocates, together */
export function allocatedBy(work: () => void): number {
	const before = counter(SLOTS_ALLOCATED) + counter(CHUNK_BYTES_ALLOCATED);
	work();
	return counter(SLOTS_ALLOCATED) + counter(CHUNK_BYTES_ALLOCATED) - before;
}
