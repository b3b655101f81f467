/** What the translator knows about a value, and how C reads and stores it (platform/qemu/translated/values.h). */

/**
 * The engine keeps a number as an `integer` of 32 bits or as a `double`, and `number` is either. An `index` is the key
 * that the instruction `at` makes of a number.
 */
export type Type = "undefined" | "null" | "boolean" | "integer" | "double" | "number" | "object" | "index" | "any";

/** A value on the operand stack. It is not copied until it must be, so it may still be where it was found. */
export type Operand =
	/** In a constant of C. */
	| { readonly place: "constant"; readonly type: Type; readonly value: string }
	/** In a slot of the engine's stack, at a position relative to the frame's own slot. */
	| { readonly place: "stack"; readonly position: number }
	/** In a slot that C points to: a property or a captured variable, which any assignment may change, or a copy. */
	| { readonly place: "heap" | "copy"; readonly pointer: string }
	/** One of the four slots that `call` leaves for the callee's frame. */
	| { readonly place: "reserved"; readonly mark: string };

export const constant = (type: Type, value = "0"): Operand => ({ place: "constant", type, value });

export const isNumber = (type: Type): boolean => type === "integer" || type === "double" || type === "number";

/** @returns what is known about a value that has one of two types */
export function either(one: Type, other: Type): Type {
	if (one === other) return one;
	return isNumber(one) && isNumber(other) ? "number" : "any";
}

/** @returns the statement that gives a slot a constant's kind and value */
export function assignment(slot: string, type: Type, value: string): string {
	const setter = `set${type[0].toUpperCase()}${type.slice(1)}`;
	return type === "undefined" || type === "null" ? `${setter}(${slot});` : `${setter}(${slot}, ${value});`;
}

/** @returns a literal of C for exactly this number */
export function doubleLiteral(value: number): string {
	if (Number.isNaN(value)) return "C_NAN";
	if (!Number.isFinite(value)) return value > 0 ? "C_INFINITY" : "-C_INFINITY";
	return `${Object.is(value, -0) ? "-" : ""}${value.toExponential()}`;
}
