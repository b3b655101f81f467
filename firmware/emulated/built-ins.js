/** Lets `JSON.stringify` of the emulated boards take objects in flash, as that of a chip does. */
const original = JSON.stringify;

// The engine marks each object to detect cycles, so it refuses one that is in flash.
JSON.stringify = (value, replacer, space) => {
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
