/** The operators of translated code, in the order of platform/moddable/translated/code.h. */

/** By instruction: the JavaScript that runs if the C does not know the operands. */
export const OPERATORS = Object.freeze({
	...{ ADD: "a + b", SUBTRACT: "a - b", MULTIPLY: "a * b", DIVIDE: "a / b", MODULO: "a % b" },
	...{ AND: "a & b", OR: "a | b", XOR: "a ^ b", LEFT: "a << b", RIGHT: "a >> b", UNSIGNED_RIGHT: "a >>> b" },
	...{ INCREMENT: "++a", DECREMENT: "--a", NUMERIC: "a++", PLUS: "+a", NEGATE: "-a", INVERT: "~a" },
	...{ MIN: "Math.min(a, b)", MAX: "Math.max(a, b)", FLOOR: "Math.floor(a)", QUOTIENT: "Math.floor(a / b)" },
	...{ IMUL: "Math.imul(a, b)", GET_AT: "a[b]" },
	...{ LESS: "a < b", LESS_EQUAL: "a <= b", MORE: "a > b", MORE_EQUAL: "a >= b" },
	...{ POWER: "a ** b", TYPEOF: "typeof a", INSTANCEOF: "a instanceof b", IN: "a in b", LOOSELY_EQUAL: "a == b" },
	// biome-ignore lint/suspicious/noTemplateCurlyInString: it is the text of a function.
	...{ TO_STRING: "`${a}`", THROW: "{ throw a; }", SET_AT: "a[b] = c" },
});

const BY_TEXT = new Map<string, string>(Object.entries(OPERATORS).map(([name, text]) => [text, name]));

/** @param text an expression over `a` and `b` @returns the instruction that computes it, if there is one */
export const operatorFor = (text: string): string | undefined => BY_TEXT.get(text);
