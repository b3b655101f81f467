/** Gives the older engine of the emulated boards what that of a chip has. */

/** Adds a method that changes a copy of an array. */
function addCopying(name, change) {
	Object.defineProperty(Array.prototype, name, {
		value(...words) {
			const copy = Array.from(this);
			change.apply(copy, words);
			return copy;
		},
	});
}

addCopying("toReversed", Array.prototype.reverse);
addCopying("toSorted", Array.prototype.sort);
addCopying("toSpliced", Array.prototype.splice);
addCopying("with", function (index, value) {
	if (index >= this.length || index < -this.length) throw new RangeError("invalid index");
	this.splice(index, 1, value);
});

// A chip's `JSON.stringify` takes objects in flash.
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
