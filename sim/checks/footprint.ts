/**
 * Measures how much an object of the core holds: all fields of all objects that it refers to, all elements of its
 * arrays, and all bytes of its buffers. A node allocates everything at its start, so this number must not change: a
 * leak of one object an hour shows, whatever the engine's garbage collector does.
 */

/** Fields with ports. These belong to the platform, which here is the simulator. */
const PORTS: readonly string[] = Object.freeze(["ports", "network", "flash", "chip", "clock", "trace"]);

/** @param root everything that it reaches through fields and elements is counted once, without functions */
export function footprint(root: object): number {
	const seen = new Set<object>([root]);
	const open: object[] = [root];
	let total = 0;
	for (let thing = open.pop(); thing !== undefined; thing = open.pop()) {
		if (ArrayBuffer.isView(thing)) {
			total += thing.byteLength;
			continue;
		}
		// A frozen object is a module's constant: it was there before the node named it, and cannot grow.
		const isConstant = Object.isFrozen(thing);
		for (const key in thing) {
			if (PORTS.includes(key)) continue;
			const value = (thing as { readonly [key: string]: unknown })[key];
			if (!isConstant) total++;
			if (typeof value !== "object" || value === null || seen.has(value)) continue;
			seen.add(value);
			open.push(value);
		}
	}
	return total;
}
