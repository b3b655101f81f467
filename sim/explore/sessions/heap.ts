/**
 * Saves and restores a graph of objects that allocates nothing, as those of the core do. Unlike `Fields`, it also
 * restores references, because the session table and a client's queue reorder their records.
 */

/** Pairs of a cell's number and its value, for each cell that differs from the start. */
export type Saved = readonly unknown[];

type Owner = Record<string, unknown>;

export class Heap {
	/** A cell is a property of an object, or else a byte of a buffer. */
	private readonly properties: { owner: Owner; name: string; first: unknown }[] = [];
	private readonly buffers: { bytes: Uint8Array; first: Uint8Array }[] = [];

	/** @param ignored objects that never change, or whose content does not outlast a step */
	constructor(root: object, ignored: readonly object[]) {
		this.walk(root, new Set(ignored.map(memoryOf)));
	}

	private walk(value: unknown, seen: Set<object>): void {
		if (typeof value !== "object" || value === null) return;
		const object = memoryOf(value);
		if (seen.has(object) || Object.isFrozen(object)) return;
		seen.add(object);
		if (object instanceof ArrayBuffer) {
			const bytes = new Uint8Array(object);
			this.buffers.push({ bytes, first: bytes.slice() });
		}
		for (const [name, first] of Object.entries(object)) {
			this.properties.push({ owner: object as Owner, name, first });
			this.walk(first, seen);
		}
	}

	save(): Saved {
		const { buffers, properties } = this;
		const saved: unknown[] = [];
		let cell = 0;
		for (const { first, name, owner } of properties) {
			if (owner[name] !== first) saved.push(cell, owner[name]);
			cell++;
		}
		for (const { bytes, first } of buffers)
			for (let at = 0; at < bytes.length; at++, cell++) if (bytes[at] !== first[at]) saved.push(cell, bytes[at]);
		return saved;
	}

	restore(saved: Saved): void {
		let at = 0;
		let cell = 0;
		for (const { first, name, owner } of this.properties) {
			const isSaved = saved[at] === cell++;
			const value = isSaved ? saved[at + 1] : first;
			if (isSaved) at += 2;
			if (owner[name] !== value) owner[name] = value;
		}
		for (const { bytes, first } of this.buffers) {
			bytes.set(first);
			for (; (saved[at] as number) < cell + bytes.length; at += 2)
				bytes[(saved[at] as number) - cell] = saved[at + 1] as number;
			cell += bytes.length;
		}
	}
}

function memoryOf(object: object): object {
	return ArrayBuffer.isView(object) ? object.buffer : object;
}
