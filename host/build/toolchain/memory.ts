/**
 * The engine's memory on a board. Both pools have a fixed size. An ESP32 has no free block larger than 96 KiB, where
 * Moddable gives an application 78,848 bytes of chunks and 4,928 slots of 16 bytes by default. We may divide this
 * memory in another way, but must not use more.
 */

export interface EngineMemory {
	/** Slots of 16 bytes: objects, properties, closures. */
	slots: number;
	/** Bytes of chunks: buffers, arrays, strings. */
	chunkBytes: number;
	/** Slots of the engine's stack; each level of calls needs about 10. */
	stackSlots: number;
	/** Number of names that can be created while the board runs. */
	names: number;
	/** Board only: puts both pools in the place of the data flash, for programs that do not use that flash. */
	isExternal?: boolean;
	/** The pools of a chip with more RAM than the first ESP32. */
	isLarge?: boolean;
}

export const SLOT_BYTES = 16;
export const POOL_BYTES_MAX = 98_304;
export const POOLS_BYTES_MAX = 157_696;

/** The memory of a board. */
export const BOARD_MEMORY: EngineMemory = {
	slots: 3_456,
	chunkBytes: 96_256,
	stackSlots: 512,
	names: 64,
};

/** The same memory for a node of profile S and a client in one program, which need more objects and shorter buffers. */
export const CLIENT_MEMORY: EngineMemory = { ...BOARD_MEMORY, slots: 4_096, chunkBytes: 83_968 };

/** The same memory for a node with the cluster's key, which needs more of both pools. */
export const KEYED_MEMORY: EngineMemory = { ...BOARD_MEMORY, slots: 3_584, chunkBytes: 98_304 };

/** The same memory for a node of profile F, which has more objects than profile M, no arena, and deeper calls. */
export const TREE_MEMORY: EngineMemory = { ...BOARD_MEMORY, slots: 4_352, chunkBytes: 83_968, stackSlots: 576 };

/** The pools in a manifest of Moddable. */
export interface Creation {
	readonly heap: { readonly initial: number };
	readonly chunk: { readonly initial: number };
	readonly stack: number;
	readonly nativeStack?: number;
}

/** @returns the machine stack of the task that runs XS. The default is `kStack` of the SDK */
export function machineStackBytes({ nativeStack }: Creation): number {
	return nativeStack || 10_240;
}

/** A chip has the SDK's classes in flash, and in C. An emulated board has its simulated ones in RAM, and in JavaScript. */
const SIMULATED_HARDWARE = { slots: 2_560, chunkBytes: 16_384, stackSlots: 320 };

/** The event loop of a chip is in C. */
const STAND_INS = { slots: 64, chunkBytes: 512, stackSlots: 32 };

function memoryOf({ chunk, heap, stack }: Creation, room: typeof STAND_INS): EngineMemory {
	const [slots, chunkBytes] = [heap.initial + room.slots, chunk.initial + room.chunkBytes];
	return { ...KEYED_MEMORY, slots, chunkBytes, stackSlots: stack + room.stackSlots, isLarge: true };
}

/** @returns the memory that a firmware without a program has on an ESP32, and room for what stands in for the SDK */
export function storeMemory(creation: Creation): EngineMemory {
	return memoryOf(creation, STAND_INS);
}

/**
 * @param names at the top level of the program's bundle. A chip has them in separate modules, which are mostly preloaded
 * @returns the memory that an application has on an ESP32, and room for the simulated hardware and for those names
 */
export function applicationMemory(creation: Creation, names: number): EngineMemory {
	const { chunkBytes, slots, stackSlots } = SIMULATED_HARDWARE;
	// The bundle is an async function. XS saves its variables in a chunk, and runs it on top of the frame of its call.
	return memoryOf(creation, {
		slots: slots + names,
		chunkBytes: chunkBytes + names * SLOT_BYTES,
		stackSlots: stackSlots + 2 * names,
	});
}

/** For tests and benchmarks that run several nodes at once: an emulated board has room for them, an ESP32 does not. */
export const WIDE_MEMORY: EngineMemory = {
	slots: 65_536,
	chunkBytes: 2_097_152,
	// Without preloading, each name at the top level of the bundle takes a slot while the bundle loads.
	stackSlots: 8_192,
	names: 256,
};

/** For stores of profile L: a board needs memory outside its processor for them. */
export const EXTERNAL_MEMORY: EngineMemory = { ...WIDE_MEMORY, chunkBytes: 14_000_000, isExternal: true };

/** @throws Error if an ESP32 does not have that much memory */
export function checkMemory(memory: EngineMemory): void {
	if (memory.isLarge) return;
	const slotBytes = memory.slots * SLOT_BYTES;
	if (slotBytes > POOL_BYTES_MAX || memory.chunkBytes > POOL_BYTES_MAX)
		throw new Error(`a pool is over ${POOL_BYTES_MAX} bytes`);
	const bytes = slotBytes + memory.chunkBytes;
	if (bytes > POOLS_BYTES_MAX) throw new Error(`the pools are ${bytes} bytes, over ${POOLS_BYTES_MAX}`);
}
