/**
 * Estimates how much memory of XS the variables of a program hold. The estimate is low on purpose, so that a warning is
 * rarely wrong: it leaves out closures, promises and the objects of Balsa.
 */
import { isProxy } from "node:util/types";
import { poolsBeside } from "../../build/completion/pools.ts";
import type { LibraryName } from "../library.ts";

/** A property, an item of an array, and the head of an object each take one slot. */
export const SLOT_BYTES = 16;
/** What Balsa and the pump take of both pools, by `npm run footprint -- --pump`. A client has no node. */
const USED_BYTES = { A: 132_200, M: 172_500, F: 173_100, client: 0 };

/** @returns the most bytes that a chip leaves to a program @throws Refusal if no chip would get the program */
export function freeBytesOf(mainFile: string, profile: LibraryName): number {
	const { chunk, heap } = poolsBeside(mainFile, profile);
	return chunk.initial + SLOT_BYTES * heap.initial - USED_BYTES[profile];
}

/** The variables of one boot. language/probes.ts lets the program report each declaration that it runs. */
export class Variables {
	/** By name and line. Of a declaration that runs more than once, only the latest variable is kept. */
	readonly #readers = new Map<string, { readonly read: () => unknown; readonly isRepeated: boolean }>();
	/** Instances of other classes belong to Balsa or to the simulation. */
	readonly #prototypes = new Set<unknown>([null, Object.prototype, Array.prototype, Map.prototype, Set.prototype]);
	/** What the test has given to the program. */
	readonly #foreign: readonly unknown[];
	readonly #texts: ReadonlySet<string>;

	/** @param texts the program's literals, which stay in flash */
	constructor(foreign: readonly unknown[], texts: ReadonlySet<string>) {
		this.#foreign = foreign;
		this.#texts = texts;
	}

	declare(name: string, read: () => unknown): void {
		this.#readers.set(name, { read, isRepeated: this.#readers.has(name) });
	}

	declareClass({ prototype }: { prototype: unknown }): void {
		this.#prototypes.add(prototype);
	}

	/**
	 * Measures each variable. An object counts only for the first variable that reaches it.
	 * @param isInFlash says which objects take no RAM
	 */
	measure(isInFlash = (_: unknown) => false): { name: string; bytes: number; isRepeated: boolean }[] {
		const seen = new Set<unknown>();
		for (const value of this.#foreign) this.#bytesOf(value, seen, isInFlash);
		return [...this.#readers].map(([name, { isRepeated, read }]) => ({
			name,
			isRepeated,
			bytes: this.#bytesOf(read(), seen, isInFlash),
		}));
	}

	#bytesOf(root: unknown, seen: Set<unknown>, isInFlash: (value: unknown) => boolean): number {
		let bytes = 0;
		for (const left = [root]; left.length > 0;) {
			const value = left.pop();
			if (!value || seen.has(value) || isProxy(value) || (typeof value !== "object" && typeof value !== "string"))
				continue;
			seen.add(value);
			const parts = this.#partsOf(value);
			for (const part of parts) left.push(part);
			if (!isInFlash(value)) bytes += SLOT_BYTES * parts.length + this.#ownBytes(value);
		}
		return bytes;
	}

	#partsOf(value: object | string): unknown[] {
		if (ArrayBuffer.isView(value)) return [value.buffer];
		if (!this.#prototypes.has(Object.getPrototypeOf(value))) return [];
		if (value instanceof Map || value instanceof Set) return [...value.keys(), ...value.values()];
		if (Array.isArray(value)) return Object.values(value);
		// A getter of the program must not run.
		return Object.values(Object.getOwnPropertyDescriptors(value)).map((property) => property.value);
	}

	#ownBytes(value: object | string): number {
		if (typeof value !== "string") return value instanceof ArrayBuffer ? value.byteLength : SLOT_BYTES;
		return this.#texts.has(value) ? 0 : value.length;
	}
}
