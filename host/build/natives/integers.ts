/**
 * The rows that differ for a processor without doubles. They call platform/moddable/translated/numbers.c, which keeps
 * integers where it can. Calls are also shorter than the board's rows, and an ESP32 runs code through a small cache.
 */
import { int32Of, knownInteger } from "../translator/conversions";
import type { Frame } from "../translator/frame";
import { type Context, GUARDED, inSlot, type Row, type Rows } from "../translator/instructions";
import { constant } from "../translator/operands";

/** Takes two operands. @returns a call for them, without its closing parenthesis */
function callOf(frame: Frame, operator: string): string {
	const [b, a] = [frame.pop(), frame.pop()];
	const integer = knownInteger(frame, b);
	const left = frame.pointerToGuard(a);
	if (integer !== undefined) return `translated${operator}Integer(${left}, ${integer}`;
	return `translated${operator}(${left}, ${frame.pointerToGuard(b)}`;
}

/** @param right the second operand, if the instruction has only one */
const arithmetic =
	(operator: string, right?: number): Row =>
	({ frame }) => {
		if (right !== undefined) frame.push(constant("integer", String(right)));
		const call = callOf(frame, operator);
		const position = frame.operandPosition(frame.operands.length);
		// The slot changes only if the guard holds, so the safe point is still valid for this exit.
		const { exit } = frame;
		frame.guard(`${call}, ${frame.overwrite(position, "any")})`, exit);
		frame.push(inSlot(position));
	};

const comparison =
	(relations: string): Row =>
	({ frame }) => {
		const relation = frame.define("int", `${callOf(frame, "Compare")})`);
		frame.guard(relation);
		frame.push(constant("boolean", frame.define("int", `(${relation} & (${relations})) != 0`)));
	};

function shiftUnsigned({ frame }: Context): void {
	const [b, a] = [frame.pop(), frame.pop()];
	const word = frame.define("txU4", `(txU4)${int32Of(frame, a)} >> (${int32Of(frame, b)} & 31)`);
	const position = frame.operandPosition(frame.operands.length);
	frame.emit(`setUnsigned(${frame.overwrite(position, "any")}, ${word});`);
	frame.push(inSlot(position));
}

export const INTEGERS_FIRST: Rows = {
	...GUARDED,
	add: arithmetic("Add"),
	subtract: arithmetic("Subtract"),
	multiply: arithmetic("Multiply"),
	modulo: arithmetic("Modulo"),
	increment: arithmetic("Add", 1),
	decrement: arithmetic("Subtract", 1),
	minus: arithmetic("Multiply", -1),
	unsigned_right_shift: shiftUnsigned,
	less: comparison("IS_LESS"),
	less_equal: comparison("IS_LESS | IS_EQUAL"),
	more: comparison("IS_MORE"),
	more_equal: comparison("IS_MORE | IS_EQUAL"),
};
