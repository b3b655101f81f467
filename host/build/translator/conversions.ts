/**
 * Operands as values of C. A conversion guards the kind of its operand, unless the data flow has shown it. So translated
 * code never converts a string or an object: that could run a script, and the interpreter does it.
 */
import type { Frame } from "./frame";
import { isNumber, type Operand, type Type } from "./operands";

/** @returns the operand's value if it is known to have a type, as a member of the engine's union */
function typed(frame: Frame, operand: Operand, type: Type, member: string): string | undefined {
	if (frame.typeOf(operand) !== type) return undefined;
	return operand.place === "constant" ? operand.value : `${frame.pointerTo(operand)}->value.${member}`;
}

export const knownInteger = (frame: Frame, operand: Operand) => typed(frame, operand, "integer", "integer");

/** @returns a `txSlot*` to the instance */
export function objectOf(frame: Frame, operand: Operand): string {
	const known = typed(frame, operand, "object", "reference");
	if (known !== undefined) return known;
	const slot = frame.pointerToGuard(operand);
	frame.guard(`${slot}->kind == XS_REFERENCE_KIND`);
	frame.learn(operand, "object");
	return `${slot}->value.reference`;
}

/** @returns a `double` */
export function doubleOf(frame: Frame, operand: Operand): string {
	const integer = knownInteger(frame, operand);
	const known = integer === undefined ? typed(frame, operand, "double", "number") : `(double)${integer}`;
	if (known !== undefined) return known;
	const slot = frame.pointerToGuard(operand);
	const read = () => {
		if (isNumber(frame.typeOf(operand))) return frame.define("double", `numberIn(${slot})`);
		frame.learn(operand, "number");
		return frame.define("double", `NUMBER(${slot}, ${frame.exit})`);
	};
	return operand.place === "stack" ? frame.once(`number in ${slot}`, read) : read();
}

/** @returns a `txInteger`, by ToInt32 (ECMA-262 §7.1.6) */
export function int32Of(frame: Frame, operand: Operand): string {
	const known = knownInteger(frame, operand);
	if (known !== undefined) return known;
	if (operand.place === "constant") return frame.define("txInteger", `toInt32(${doubleOf(frame, operand)})`);
	return frame.define("txInteger", `INT32(${frame.pointerToGuard(operand)}, ${frame.exit})`);
}

/** @returns a `txIndex`; the guard holds for whole numbers from 0 to 2^31 - 1 */
export function indexOf(frame: Frame, operand: Operand): string {
	const isDouble = operand.place === "constant" || frame.typeOf(operand) === "double";
	const exact = () => (isDouble ? `toIndex(${doubleOf(frame, operand)})` : `indexIn(${frame.pointerToGuard(operand)})`);
	const index = frame.define("txInteger", knownInteger(frame, operand) ?? exact());
	frame.guard(`${index} >= 0`);
	return `(txIndex)${index}`;
}

/** @returns a condition, by ToBoolean (ECMA-262 §7.1.2) */
export function truthOf(frame: Frame, operand: Operand): string {
	return typed(frame, operand, "boolean", "boolean") ?? `isTruthy(${frame.pointerTo(operand)})`;
}

/** @returns a condition for `===` (ECMA-262 §7.2.15) */
export function equalityOf(frame: Frame, one: Operand, other: Operand): string {
	const [oneType, otherType] = [frame.typeOf(one), frame.typeOf(other)];
	if (isNumber(oneType) && isNumber(otherType)) {
		const [a, b] = [knownInteger(frame, one), knownInteger(frame, other)];
		return a !== undefined && b !== undefined ? `${a} == ${b}` : `${doubleOf(frame, one)} == ${doubleOf(frame, other)}`;
	}
	if (oneType !== "any" && otherType === "any") return equalityOf(frame, other, one);
	const slot = frame.pointerTo(one);
	if (otherType === "undefined" || otherType === "null") return `${slot}->kind == XS_${otherType.toUpperCase()}_KIND`;
	if (otherType === "integer") return `equalsInteger(${slot}, ${knownInteger(frame, other)})`;
	if (isNumber(otherType)) return `equalsDouble(${slot}, ${doubleOf(frame, other)})`;
	return `translatedEquals(${slot}, ${frame.pointerTo(other)})`;
}
