/**
 * A row for each instruction that the translator knows, except branches and returns (function.ts). Any other instruction
 * exits to the interpreter. The engine's xsRun.c is the definition of each.
 */
import { doubleOf, equalityOf, indexOf, int32Of, knownInteger, objectOf, truthOf } from "./conversions";
import { type Frame, MARKS, type SafePoint, THIS, Untranslatable } from "./frame";
import type { Instruction } from "./listing";
import { constant, doubleLiteral, isNumber, type Operand } from "./operands";

interface Context {
	readonly frame: Frame;
	readonly instruction: Instruction;
	readonly getters: ReadonlySet<string>;
	/** The engine's number for the instruction's identifier. */
	readonly id: number;
	/** @returns a C pointer to the record of a safe point */
	recordOf(point: SafePoint): string;
}

type Row = (context: Context) => void;
type Rows = { readonly [name: string]: Row };

/** `this`, the function, and the four slots that `call` reserves. */
const CALL_SLOTS = 6;
const inSlot = (position: number): Operand => ({ place: "stack", position });

function declare(frame: Frame, mark: string): void {
	if (frame.locals.push(mark) > frame.reserved) throw new Untranslatable("a local has no reserved slot");
}

/** Gives a local its first value. */
const initialize =
	(mark: string): Row =>
	({ frame, instruction: { operand: index } }) => {
		const { capturedCount, locals, top } = frame;
		if (mark === MARKS.constant && locals[index - 1] !== MARKS.uninitialized)
			throw new Untranslatable("a constant is initialized twice");
		const isArgument = top.place === "stack" && top.position === -2 - (index - 1 - capturedCount);
		if (isArgument && index - capturedCount <= frame.output.parameters && mark === MARKS.variable)
			if (locals[index - 1] === MARKS.uninitialized) locals[index - 1] = MARKS.parameter;
		frame.store(frame.localPosition(index), top);
		if (locals[index - 1] !== MARKS.parameter) locals[index - 1] = mark;
	};

function setLocal({ frame, instruction: { operand: index } }: Context): void {
	const mark = frame.locals[index - 1];
	if (mark !== MARKS.variable && mark !== MARKS.parameter) throw new Untranslatable("an assignment throws");
	frame.store(frame.localPosition(index), frame.top);
}

/** @returns a C pointer to a slot of the function's environment; `index` counts from 1 */
const captured = (frame: Frame, index: number): string =>
	`firstCaptured(${frame.slot(0)})${"->next".repeat(index - 1)}`;

/** Instructions without a guard. They need no safe point, so their operands stay where they are. */
export const UNGUARDED: Rows = {
	begin_strict: () => {},
	undefined: ({ frame }) => frame.push(constant("undefined")),
	null: ({ frame }) => frame.push(constant("null")),
	false: ({ frame }) => frame.push(constant("boolean", "0")),
	true: ({ frame }) => frame.push(constant("boolean", "1")),
	integer: ({ frame, instruction }) => frame.push(constant("integer", `(txInteger)${instruction.operand}`)),
	number: ({ frame, instruction }) => frame.push(constant("double", doubleLiteral(instruction.operand))),
	this: ({ frame }) => frame.push(inSlot(THIS)),
	argument: ({ frame, instruction }) => frame.push(inSlot(-2 - instruction.operand)),
	void: ({ frame }) => frame.operands.splice(-1, 1, constant("undefined")),
	pop: ({ frame }) => frame.pop(),
	dub: ({ frame }) => frame.push(frame.top),
	dub_at: ({ frame }) => frame.operands.push(...frame.operands.slice(-2)),
	swap: ({ frame }) => frame.operands.push(frame.pop(), frame.pop()),

	reserve: ({ frame, instruction }) => {
		if (frame.reserved + frame.operands.length > 0) throw new Untranslatable("locals are reserved twice");
		frame.reserved = instruction.operand;
	},
	retrieve: ({ frame, instruction }) => {
		if (frame.locals.length > 0) throw new Untranslatable("captured variables stand behind locals");
		for (let i = 0; i < instruction.operand; i++) declare(frame, MARKS.captured);
	},
	// An arrow function has `new.target` and `this` behind its captured variables.
	retrieve_target: () => {},
	retrieve_this: ({ frame }) => frame.store(THIS, { place: "heap", pointer: captured(frame, frame.capturedCount + 2) }),
	new_local: ({ frame }) => declare(frame, MARKS.uninitialized),
	new_temporary: ({ frame }) => {
		declare(frame, MARKS.variable);
		frame.store(frame.localPosition(frame.locals.length), constant("undefined"));
	},
	unwind: ({ frame, instruction }) => frame.locals.splice(frame.locals.length - instruction.operand),
	refresh_local: () => {},
	get_local: ({ frame, instruction: { operand: index } }) => {
		if (frame.locals[index - 1] === MARKS.uninitialized) throw new Untranslatable("a local is read too early");
		frame.push(inSlot(frame.localPosition(index)));
	},
	const_local: initialize(MARKS.constant),
	let_local: initialize(MARKS.variable),
	var_local: initialize(MARKS.variable),
	set_local: setLocal,
	pull_local: (context) => {
		setLocal(context);
		context.frame.pop();
	},

	not: ({ frame }) => frame.push(constant("boolean", frame.define("int", `!${truthOf(frame, frame.pop())}`))),
	strict_equal: ({ frame }) => equality(frame, ""),
	strict_not_equal: ({ frame }) => equality(frame, "!"),

	program_reference: ({ frame }) =>
		frame.push(constant("object", frame.define("txSlot*", `globalOf(${frame.slot(0)})`))),
	call: ({ frame }) => {
		for (const mark of [MARKS.empty, MARKS.empty, MARKS.uninitialized, MARKS.uninitialized])
			frame.push({ place: "reserved", mark });
	},
	run,
	// A tail call keeps its caller's frame. Deep recursion is the interpreter's work, which reuses the frame.
	run_tail: run,
};

function equality(frame: Frame, negation: string): void {
	const [other, one] = [frame.pop(), frame.pop()];
	frame.push(constant("boolean", frame.define("int", `${negation}(${equalityOf(frame, one, other)})`)));
}

function run(context: Context): void {
	const count = context.instruction.operand;
	callWith(context, CALL_SLOTS + count, count, (frame, point) => `translatedCall(${frame}, ${point});`);
}

/** Calls a function whose `this` is the lowest of the last `taken` operands. The result takes its place. */
function callWith(
	context: Context,
	taken: number,
	count: number,
	call: (frame: string, point: string) => string,
): void {
	const { frame, instruction } = context;
	frame.flush();
	frame.operands.splice(-taken);
	const position = frame.operandPosition(frame.operands.length);
	const point = context.recordOf(frame.pointAt(instruction.offset, count));
	frame.overwrite(position, "any");
	frame.emit(call(frame.slot(position - THIS), point));
	frame.push(inSlot(position));
	frame.point = undefined;
	// The callee may have removed properties, and the collector may have reused their slots.
	frame.forget("translatedProperty(");
}

const arithmetic =
	(expression: (a: string, b: string) => string): Row =>
	({ frame }) => {
		const [b, a] = [frame.pop(), frame.pop()];
		frame.push(constant("double", frame.define("double", expression(doubleOf(frame, a), doubleOf(frame, b)))));
	};

const unary =
	(expression: (a: string) => string): Row =>
	({ frame }) =>
		frame.push(constant("double", frame.define("double", expression(doubleOf(frame, frame.pop())))));

const bitwise =
	(expression: (a: string, b: string) => string, type: "integer" | "double" = "integer"): Row =>
	({ frame }) => {
		const [b, a] = [frame.pop(), frame.pop()];
		const value = expression(int32Of(frame, a), int32Of(frame, b));
		frame.push(constant(type, frame.define(type === "integer" ? "txInteger" : "double", value)));
	};

const comparison =
	(operator: string): Row =>
	({ frame }) => {
		const operands = [frame.pop(), frame.pop()].reverse();
		const integers = operands.map((operand) => knownInteger(frame, operand));
		const [a, b] = integers.includes(undefined) ? operands.map((operand) => doubleOf(frame, operand)) : integers;
		frame.push(constant("boolean", frame.define("int", `${a} ${operator} ${b}`)));
	};

function toNumeric({ frame }: Context): void {
	if (!isNumber(frame.typeOf(frame.top))) doubleOf(frame, frame.top);
}

/** @returns a C pointer to the slot of an object's property, which may be an accessor */
function propertyOf({ frame, id }: Context, object: Operand): string {
	const lookup = `translatedProperty(${objectOf(frame, object)}, ${id})`;
	return frame.once(lookup, () => frame.define("const txSlot*", lookup));
}

function getProperty(context: Context): void {
	const { frame, getters, instruction } = context;
	const property = propertyOf(context, frame.top);
	// Arrays have their length in an accessor.
	if (instruction.identifier === "length" || getters.has(instruction.identifier ?? "")) {
		frame.guard(`!isUnknown(${property})`);
		callWith(context, 1, 0, (callee, point) => `translatedGet(${callee}, ${point}, ${property});`);
		return;
	}
	const value: Operand = { place: "heap", pointer: property };
	frame.output.accessorGuards.set(value, frame.output.lines.length);
	frame.guard(`${property}->kind != XS_ACCESSOR_KIND`);
	frame.operands.splice(-1, 1, value);
}

function setProperty({ frame, id }: Context): void {
	const [value, object] = [frame.pop(), frame.pop()];
	const property = frame.define("txSlot*", `translatedWritable(${objectOf(frame, object)}, ${id})`);
	frame.guard(property);
	frame.detach(({ place }) => place === "heap");
	frame.assign(property, value);
	frame.push(value);
	frame.point = undefined;
	// A lookup in an object that a property refers to is valid only until that property changes.
	frame.forget("translatedProperty(c");
}

function getElement({ frame }: Context): void {
	const [index, array] = [frame.pop(), frame.pop()];
	const source = `${objectOf(frame, array)}, ${frame.indexIn(index)}`;
	const position = frame.operandPosition(frame.operands.length);
	// The slot changes only if the guard holds, so the safe point is still valid for this exit.
	const { exit } = frame;
	frame.guard(`translatedGetElement(${source}, ${frame.overwrite(position, "any")})`, exit);
	frame.push(inSlot(position));
}

function setElement({ frame }: Context): void {
	const [value, index, array] = [frame.pop(), frame.pop(), frame.pop()];
	frame.guard(`translatedSetElement(${objectOf(frame, array)}, ${frame.indexIn(index)}, ${frame.pointerTo(value)})`);
	frame.push(value);
	frame.point = undefined;
}

function getVariable({ frame, id }: Context): void {
	const pointer = frame.define("const txSlot*", `translatedGlobal(${objectOf(frame, frame.pop())}, ${id})`);
	frame.guard(pointer);
	frame.push({ place: "heap", pointer });
}

/** Instructions that may exit, and so need a safe point. */
export const GUARDED: Rows = {
	// Arithmetic is that of doubles, as ECMA-262 §6.1.6.1 defines it. So nothing overflows, and -0 needs no care.
	add: arithmetic((a, b) => `${a} + ${b}`),
	subtract: arithmetic((a, b) => `${a} - ${b}`),
	multiply: arithmetic((a, b) => `${a} * ${b}`),
	divide: arithmetic((a, b) => `${a} / ${b}`),
	modulo: arithmetic((a, b) => `translatedRemainder(${a}, ${b})`),
	increment: unary((a) => `${a} + 1`),
	decrement: unary((a) => `${a} - 1`),
	minus: unary((a) => `-(${a})`),
	plus: toNumeric,
	to_numeric: toNumeric,
	bit_and: bitwise((a, b) => `${a} & ${b}`),
	bit_or: bitwise((a, b) => `${a} | ${b}`),
	bit_xor: bitwise((a, b) => `${a} ^ ${b}`),
	bit_not: ({ frame }) => frame.push(constant("integer", frame.define("txInteger", `~${int32Of(frame, frame.pop())}`))),
	left_shift: bitwise((a, b) => `(txInteger)((txU4)${a} << (${b} & 31))`),
	signed_right_shift: bitwise((a, b) => `${a} >> (${b} & 31)`),
	unsigned_right_shift: bitwise((a, b) => `(txU4)${a} >> (${b} & 31)`, "double"),
	less: comparison("<"),
	less_equal: comparison("<="),
	more: comparison(">"),
	more_equal: comparison(">="),

	to_instance: ({ frame }) => objectOf(frame, frame.top),
	get_property: getProperty,
	set_property: setProperty,
	at: ({ frame }) => {
		const key = frame.pop();
		objectOf(frame, frame.top);
		frame.push(constant("index", indexOf(frame, key)));
	},
	get_property_at: getElement,
	set_property_at: setElement,

	get_closure: ({ frame, instruction: { operand: index } }) => {
		const pointer = frame.define("const txSlot*", `variableOf(${captured(frame, index)})`);
		frame.guard(`${pointer}->kind != XS_UNINITIALIZED_KIND`);
		frame.push({ place: "heap", pointer });
	},
	get_variable: getVariable,
	get_this_variable: getVariable,
};
