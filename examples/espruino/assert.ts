/** In place of core/assert.ts: the ES5 form of a subclass of Error does not run on Espruino. */
export function assert(condition: boolean, reason: string): void {
	if (!condition) throw new Error(reason);
}

export function nameError(error: Error, name: string): void {
	error.name = name;
}
