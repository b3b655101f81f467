/** Estimates what a member leaves of ESP-IDF's heap (docs/esp32.md). */
import { type Creation, machineStackBytes, SLOT_BYTES } from "../toolchain/memory.ts";
import { chipOf } from "./chips.ts";
import { readManifest } from "./manifest.ts";

/** What an idle member took on an emulated C3, without XS and its task: Wi-Fi, lwIP, the other tasks and Balsa's queues. */
const SYSTEM_BYTES = 105_872;
/** platform/moddable/alerts/post.c begins no post with less. */
const POST_BYTES = 54_000;

export function freeHeapBytes(heapBytes: number, creation: Creation): number {
	const engineBytes = creation.chunk.initial + SLOT_BYTES * (creation.heap.initial + creation.stack);
	return heapBytes - SYSTEM_BYTES - engineBytes - machineStackBytes(creation);
}

/**
 * @param heapBytes of the linked image, if there is one
 * @returns a warning if the program has the alerts, and too little heap for a post
 */
export function findSmallHeap(
	{ manifest, target }: { readonly manifest: string; readonly target: string },
	chip: string,
	heapBytes = chipOf(chip).usualHeapBytes,
): string[] {
	const { creation, modules } = readManifest(manifest, target);
	// Only mcconfig can follow an include with a variable, which may have the pools.
	if (!modules.has("balsa/alerts") || !creation.chunk || !creation.heap || heapBytes === undefined) return [];
	const lack = POST_BYTES - freeHeapBytes(heapBytes, creation);
	if (!(lack > 0)) return [];
	return [
		`SMALL_HEAP: an ${chip} without PSRAM would lack about ${lack} bytes of heap for a post, so its alerts may never be sent. Choose profile A or an ESP32-C6, and enlarge the pools under "creation" in manifest.json only as far as \`balsa esp32 memory\` needs.`,
	];
}
