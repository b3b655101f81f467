/**
 * Mends built-ins of XS while the image is linked, before they are frozen (docs/debugging.md). The SDK's linker keeps each
 * built-in that some module names. These names are only texts, so a program that does not use them does not pay for them.
 */
const [DATE, NOTATION, STRINGIFY] = ["Date", "JSON", "stringify"];
const original = globalThis[NOTATION][STRINGIFY];

// `JSON.stringify` skips the engine's own method, which is not an object in a preloaded image.
Object.assign(globalThis[DATE].prototype, {
	toJSON() {
		return Number.isFinite(+this) ? this.toISOString() : null;
	},
});

// The engine marks each object to detect cycles, so it refuses one that is in flash.
globalThis[NOTATION][STRINGIFY] = (value, replacer, space) => {
	try {
		return original(value, replacer, space);
	} catch (error) {
		if (!error?.message?.includes("only value")) throw error;
		return original(value, copying(replacer), space);
	}
};

/** @returns a replacer that does the same, and gives copies. An object has only one copy, so a cycle is still detected */
const copying = (replacer, objects = [], copies = []) =>
	function (key, given) {
		const value = typeof replacer === "function" ? replacer.call(this, key, given) : given;
		if (typeof value !== "object" || !value || [Number, String, Boolean].includes(value.constructor)) return value;
		if (objects.includes(value)) return copies[objects.indexOf(value)];
		const copy = Array.isArray(value) ? [...value] : { __proto__: null };
		if (!Array.isArray(value))
			for (const name of Array.isArray(replacer) ? replacer : Object.keys(value)) copy[name] = value[name];
		objects.push(value);
		copies.push(copy);
		return copy;
	};

// `Promise.any` rejects with this class, which the linker does not know.
void AggregateError;
