/**
 * A native cannot return into the middle of its bytecode. So each translated native gets a **continuation**: the same
 * bytecode as a function of JavaScript that can begin at any safe point. It has a variable for each slot of the frame.
 *
 *   function half(a) { return a / 2; }
 *
 *   function ($a0, $at, $1, $2, $3) {
 *     for (;;) switch ($at) {
 *       case 14: $2 = $1; $3 = 2; $2 = $2 / $3; return $2;
 *   } }
 */
import { Untranslatable } from "../translator/frame";
import type { Translation } from "../translator/function";
import type { BytecodeFunction, Instruction } from "../translator/listing";

/** The slots that `call` and `new` reserve below `this` and the function. */
const RESERVED_SLOTS = 4;

/** The variables of the operand stack at one instruction. */
class Stack {
	/** Slots in use, with those of the locals. */
	height = 0;
	/** For each call whose arguments are being computed: true if it is a `new`. */
	calls: readonly boolean[] = [];

	copy(): Stack {
		return Object.assign(new Stack(), this);
	}

	/** @param depth 0 for the uppermost operand */
	at(depth: number): string {
		return `$${this.height - depth}`;
	}

	pop(): string {
		return `$${this.height--}`;
	}

	/** @returns the statement that pushes a value */
	push(expression: string): string {
		return `$${++this.height} = ${expression};`;
	}

	/** @param slots that the call has beyond the operands that are there */
	beginCall(isNew: boolean, slots: number): string {
		this.calls = [...this.calls, isNew];
		this.height += slots;
		return "";
	}
}

/** @returns the statements for an instruction */
type Row = (stack: Stack, instruction: Instruction, next: Instruction | undefined) => string;

const nothing: Row = () => "";
const value =
	(expression: string): Row =>
	(stack) =>
		stack.push(expression);
const unary =
	(operator: string): Row =>
	(stack) =>
		stack.push(`${operator} ${stack.pop()}`);
const binary =
	(operator: string): Row =>
	(stack) => {
		const [b, a] = [stack.pop(), stack.pop()];
		return stack.push(`${a} ${operator} ${b}`);
	};
const setLocal: Row = (stack, { operand }) => `$${operand} = ${stack.at(0)};`;

/** `typeof` does not throw for a name that nothing declares. */
const getVariable: Row = (stack, { identifier }, next) =>
	`${stack.at(0)} = ${next?.name === "typeof" ? `typeof ${identifier} === "undefined" ? undefined : ` : ""}${identifier};`;

const run: Row = (stack, { operand: count }) => {
	const words = Array.from({ length: count }, () => stack.pop()).reverse();
	const isNew = stack.calls.at(-1);
	stack.calls = stack.calls.slice(0, -1);
	stack.height -= RESERVED_SLOTS;
	const [second, first] = [stack.pop(), stack.pop()];
	return stack.push(isNew ? `new ${first}(${words})` : `$call.call(${[second, first, ...words]})`);
};

const OPERATORS = Object.entries({
	...{ add: "+", subtract: "-", multiply: "*", divide: "/", modulo: "%", exponentiation: "**" },
	...{ bit_and: "&", bit_or: "|", bit_xor: "^", left_shift: "<<", signed_right_shift: ">>" },
	...{ unsigned_right_shift: ">>>", less: "<", less_equal: "<=", more: ">", more_equal: ">=" },
	...{ strict_equal: "===", strict_not_equal: "!==", instanceof: "instanceof" },
});

/** A row for each instruction that a continuation may have, except those that branch or return. */
export const STATEMENTS: { readonly [name: string]: Row } = {
	...Object.fromEntries(OPERATORS.map(([name, operator]) => [name, binary(operator)])),
	...{ not: unary("!"), bit_not: unary("~"), minus: unary("-"), plus: unary("+"), to_numeric: unary("- -") },
	...{ increment: unary("++"), decrement: unary("--"), void: unary("void"), typeof: unary("typeof") },
	to_string: (stack) => stack.push(`\`\${${stack.pop()}}\``),
	to_instance: (stack) => `({} = ${stack.at(0)});`,

	...{ undefined: value("undefined"), null: value("null"), true: value("true"), false: value("false") },
	this: value("this"),
	integer: (stack, { operand }) => stack.push(String(operand)),
	number: (stack, { operand }) => stack.push(Object.is(operand, -0) ? "-0" : String(operand)),
	string_archive: (stack, { text }) => stack.push(JSON.stringify(text)),
	argument: (stack, { operand }) => stack.push(`$a${operand}`),

	pop: (stack) => stack.pop() && "",
	dub: (stack) => stack.push(stack.at(0)),
	dub_at: (stack) => stack.push(stack.at(1)) + stack.push(stack.at(1)),
	swap: (stack) => `$at = ${stack.at(0)}; ${stack.at(0)} = ${stack.at(1)}; ${stack.at(1)} = $at;`,

	reserve: (stack, { operand }) => {
		stack.height = operand;
		return "";
	},
	...{ begin_strict: nothing, new_local: nothing, new_temporary: nothing, refresh_local: nothing, unwind: nothing },
	get_local: (stack, { operand }) => stack.push(`$${operand}`),
	...{ const_local: setLocal, let_local: setLocal, var_local: setLocal, set_local: setLocal },
	pull_local: (stack, { operand }) => `$${operand} = ${stack.pop()};`,

	// The continuation stands in the function's own module, so a name needs no object.
	program_reference: value("undefined"),
	...{ get_variable: getVariable, get_this_variable: getVariable },
	set_variable: (stack, { identifier }) => {
		const assigned = stack.pop();
		return `${stack.at(0)} = ${identifier} = ${assigned};`;
	},

	get_property: (stack, { identifier }) => stack.push(`${stack.pop()}.${identifier}`),
	set_property: (stack, { identifier }) => {
		const assigned = stack.pop();
		return stack.push(`${stack.pop()}.${identifier} = ${assigned}`);
	},
	at: nothing,
	get_property_at: (stack) => {
		const key = stack.pop();
		return stack.push(`${stack.pop()}[${key}]`);
	},
	set_property_at: (stack) => {
		const [assigned, key] = [stack.pop(), stack.pop()];
		return stack.push(`${stack.pop()}[${key}] = ${assigned}`);
	},

	call: (stack) => stack.beginCall(false, RESERVED_SLOTS),
	new: (stack) => stack.beginCall(true, 1 + RESERVED_SLOTS),
	...{ run, run_tail: run },
};

/** @param jump gives the statements that go to the instruction's target, with the stack as it is then */
type Branch = (stack: Stack, jump: () => string) => string;

const BRANCHES: { readonly [name: string]: Branch } = {
	branch_if: (stack, jump) => `if (${stack.pop()}) { ${jump()} }`,
	branch_else: (stack, jump) => `if (!${stack.pop()}) { ${jump()} }`,
	branch_chain: (stack, jump) => `if (${stack.at(0)} == null) { ${stack.at(0)} = undefined; ${jump()} }`,
	branch_coalesce: (stack, jump) => {
		const taken = jump();
		return `if (${stack.pop()} != null) { ${taken} }`;
	},
};

/** No instruction follows these. Without `try`, a function does nothing between its result and its end. */
const ENDS: { readonly [name: string]: Branch } = {
	branch: (_, jump) => jump(),
	set_result: (stack) => `return ${stack.pop()};`,
	throw: (stack) => `throw ${stack.pop()};`,
	end: () => "return;",
};

/**
 * @returns a function expression. It needs `$call`, which is `Function.prototype.call`, and the names of the module
 * @throws Untranslatable if the function has an instruction without a row
 */
export function continuationOf({ instructions }: BytecodeFunction, { exits, parameters }: Translation): string {
	const targets = [...instructions.values()].filter(({ name }) => name.startsWith("branch"));
	const labels = new Set([...exits, ...targets.map(({ operand }) => operand)]);
	const stacks = new Map<number, Stack>();
	const reach = (label: number, from: Stack): number => {
		// XS leaves the value of a `switch` on the stack if `continue` ends it.
		if ((stacks.get(label) ?? from).height !== from.height)
			throw new Untranslatable("the ways to a label differ in their operands");
		stacks.set(label, from.copy());
		return label;
	};
	let [body, slots] = ["", 0];
	let stack: Stack | undefined = new Stack();
	for (const instruction of instructions.values()) {
		const { name, next, offset, operand } = instruction;
		const here: Stack | undefined = stack ?? stacks.get(offset);
		if (here === undefined) continue;
		if (labels.has(offset)) body += `case ${reach(offset, here)}: `;
		const jump = () => `$at = ${reach(operand, here)}; break;`;
		const text =
			(ENDS[name] ?? BRANCHES[name])?.(here, jump) ?? STATEMENTS[name]?.(here, instruction, instructions.get(next));
		if (text === undefined) throw new Untranslatable(`it has the instruction ${name}`);
		// Nothing leads to the instructions before the first label.
		if (body !== "") body += text;
		slots = Math.max(slots, here.height);
		stack = name in ENDS ? undefined : here;
	}
	const numbered = (prefix: string, count: number, first: number) =>
		Array.from({ length: count }, (_, i) => `${prefix}${first + i}`);
	const names = [...numbered("$a", parameters, 0), "$at", ...numbered("$", slots, 1)];
	return `function (${names}) { for (;;) switch ($at) { ${body} } }`;
}
