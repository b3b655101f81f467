/** What the measured board is connected to: inputs at rest, one browser, and a server that accepts each post. */
import { ENDED, FREE, TAKEN } from "../../../application/page/server.ts";
import { copy } from "../../../core/bytes.ts";
import { state } from "../../../firmware/emulated/chip/stand-ins.ts";
import { flashSize } from "../../../platform/qemu/board";

export * from "../../../platform/moddable/natives";

/** The flash has one more sector than the journal, with the name of the suite. */
export const partitionOpen = (): number => flashSize() - 4096;

// An idle board calls these natives most often. Declared functions become compact code, which comes closest to their C.

export function milliseconds(): number {
	return state().nowMs;
}

function nothing(): number {
	return 0;
}

export { nothing as consoleRead, nothing as datagramReceive };

export function multicastReceive(): void {}

/** Each class of `device.io`. */
export default class Pin {
	read(): number {
		return world().reading ?? 1;
	}
	readUint16(): number {
		return 0;
	}
	write(): void {}
}

interface Visit {
	readonly line: Uint8Array;
	head?: string | null;
	isOver?: boolean;
	resolve(head: unknown): void;
}

/** Modules are in flash, so the state is global. */
export const world = () => globalThis as { visit?: Visit | undefined; hasPosted?: boolean; reading?: number };

/** Sends a request to the page. @throws Error unless the status is 200 */
export async function browse(line: Uint8Array): Promise<void> {
	const head = await new Promise((resolve) => (world().visit = { line, resolve }));
	if (!String(head).startsWith("HTTP/1.1 200")) throw new Error(`the page has answered ${head}`);
}

export const pageListen = (): boolean => true;

export function pageRead(slot: number, target: Uint8Array): number {
	const visit = slot === 0 ? world().visit : undefined;
	if (visit === undefined) return FREE;
	copy(target, 0, visit.line, 0, visit.line.length);
	return visit.isOver ? ENDED : visit.line.length;
}

export function pageWrite(_slot: number, text: string | null): number {
	(world().visit as Visit).head ??= text;
	return TAKEN;
}

export function pageEnd(): void {
	(world().visit as Visit).isOver = true;
}

export function pageFree(): void {
	const { head, isOver, resolve } = world().visit as Visit;
	world().visit = undefined;
	resolve(isOver ? head : "too slowly");
}

export const postBegin = (): boolean => (world().hasPosted = true);
export const postOutcome = (): number => 200;
