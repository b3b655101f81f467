/** Translates expressions. If the result goes to a variable, only the last instruction that runs writes its register. */
import type * as t from "@babel/types";
import { isIdentifier, traverseFast } from "@babel/types";
import {
	type Body,
	bytesOf,
	FIRST_PARAMETER,
	isByte,
	Label,
	type Operand,
	type Part,
	small,
	UNDEFINED,
	Untranslatable,
} from "./body.ts";
import { type Guess, isMember, type Member } from "./classes.ts";
import { asConditional, groupedRight, isComparison, numberOf } from "./forms.ts";
import { operatorFor } from "./operators.ts";

type Call = t.CallExpression | t.OptionalCallExpression;

type Access = { readonly object: t.Node; readonly property: t.Node };

/** A variable or a property, whose object and key are computed. */
interface Reference {
	read(): Operand;
	/** The register of a variable. */
	readonly register?: number;
	write(value: Operand): void;
}

/** The largest of GUESSES in code.h. */
const GUESS_MAX = 49;
const ZERO = small(0) as Operand;
const WITH_BYTE = new Set(["ADD", "SUBTRACT", "MULTIPLY"]);

export function refuse(node: t.Node): never {
	throw new Untranslatable(`it has a ${node.type} of a kind that is not translated`);
}

function isOptional(node: Call | Member): boolean {
	return "optional" in node && node.optional;
}

function nameOf(key: t.Node): { name: string } {
	if (!isIdentifier(key) || /\W/.test(key.name)) refuse(key);
	return { name: key.name };
}

function changesVariable(nodes: readonly t.Node[]): boolean {
	let isFound = false;
	for (const node of nodes)
		traverseFast(node, (inner) => {
			isFound ||= inner.type === "AssignmentExpression" && isIdentifier(inner.left);
			isFound ||= inner.type === "UpdateExpression" && isIdentifier(inner.argument);
		});
	return isFound;
}

export class Expressions {
	private readonly body: Body;
	private readonly guess: Guess;
	private readonly keepsFirst: boolean;

	/** @param keepsFirst true if the function has a first parameter, and never assigns to it */
	constructor(body: Body, guess: Guess, keepsFirst: boolean) {
		this.keepsFirst = keepsFirst;
		this.body = body;
		this.guess = guess;
	}

	/** @param to a register for the result @returns where the result is; no other new register stays in use */
	value(node: t.Node, to?: number): Operand {
		const { body } = this;
		const { top } = body;
		const result = this.compute(node, () => {
			body.top = top;
			return to ?? body.allocate();
		});
		body.top = top;
		if (to !== undefined) return body.move(to, result);
		return result < top ? result : body.move(body.allocate(), result);
	}

	/** Computes an expression whose value nothing reads. */
	effect(node: t.Node): void {
		const { body } = this;
		const { top } = body;
		this.compute(node.type === "UpdateExpression" ? { ...node, prefix: true } : node, () => {
			body.top = top;
			return body.allocate();
		});
		body.top = top;
	}

	/** Jumps if the expression is as true as `truth`. */
	branch(node: t.Node, truth: boolean, target: Label): void {
		const { body } = this;
		const { top } = body;
		const word = (holds: boolean) => (holds ? "IF" : "UNLESS");
		if (node.type === "UnaryExpression" && node.operator === "!") this.branch(node.argument, !truth, target);
		else if (node.type === "LogicalExpression" && node.operator !== "??") {
			const [decides, next] = [node.operator === "||", new Label()];
			this.branch(node.left, decides, decides === truth ? target : next);
			this.branch(node.right, truth, target);
			body.mark(next);
		} else if (node.type === "BinaryExpression" && isComparison(node)) {
			const relation = operatorFor(`a ${node.operator} b`) ?? "EQUAL";
			const holds = truth !== (node.operator === "!==");
			this.compare(`${word(holds)}_${relation}`, this.object(node.left, [node.right]), node.right, target);
		} else body.jump(target, `${word(truth)}_TRUE`, this.object(node));
		body.top = top;
	}

	compare(instruction: string, register: number, right: t.Node, target: Label): void {
		const number = numberOf(right);
		if (isByte(number)) this.body.jump(target, `${instruction}_BYTE`, register, number);
		else this.body.jump(target, instruction, register, this.value(right));
	}

	/** @returns a register with the value, which stays the same while the later expressions are computed */
	object(node: t.Node, later: readonly t.Node[] = [], skip?: Label): number {
		const { body } = this;
		const isLink = skip !== undefined && node.type.startsWith("Optional") && !node.extra?.["parenthesized"];
		const operand = isLink ? this.link(node as Member | Call, () => body.allocate(), skip) : this.kept(node, later);
		return operand < 0 ? body.move(body.allocate(), operand) : operand;
	}

	/** @param kind "method" if the value is only called */
	get(to: number, object: number, access: Access, kind: "get" | "method" = "get"): number {
		const place = this.listOf(kind, access);
		if (place !== undefined) return this.emit(kind === "get" ? "GETTER" : "METHOD", to, { place }, object);
		if (to !== object) this.select(object);
		return this.emit(`${to === object ? "FOLLOW" : "GET"}_${this.positionOf(access)}`, to, nameOf(access.property));
	}

	private set(value: Operand, object: number, access: Access): void {
		this.select(object);
		this.emit(`SET_${this.positionOf(access)}`, value, nameOf(access.property));
	}

	/** Says whose property the next instruction reads or writes. */
	private select(object: number): void {
		if (!this.isFixed(object)) this.body.emit("OBJECT", object);
	}

	private isFixed(register: number): boolean {
		return register === FIRST_PARAMETER && this.keepsFirst;
	}

	private listOf(kind: "get" | "method", { object, property }: Access): string | undefined {
		const { name } = nameOf(property);
		const guess = this.guess(object, name);
		// A field is read far more often than a getter of the same name, and should not pay for the search.
		if (kind === "get" && guess.likely.every(({ fields }) => fields.includes(name))) return undefined;
		return this.body.program.listOf(kind, name, guess);
	}

	/** @returns how many properties are likely to stand before this one */
	private positionOf({ object, property }: Access): number {
		const { name } = nameOf(property);
		const places = this.guess(object, name).likely.flatMap(({ fields }) =>
			fields.includes(name) ? fields.indexOf(name) : [],
		);
		return places.length === 0 ? 0 : Math.min(GUESS_MAX, ...places);
	}

	private kept(node: t.Node, later: readonly t.Node[]): Operand {
		const { body } = this;
		const { top } = body;
		const operand = this.value(node);
		const isVariable = operand >= FIRST_PARAMETER && operand < top && !this.isFixed(operand);
		return isVariable && changesVariable(later) ? body.move(body.allocate(), operand) : operand;
	}

	private values(nodes: readonly t.Node[]): Operand[] {
		return nodes.map((node, i) => this.kept(node, nodes.slice(i + 1)));
	}

	/** @param out frees the registers of the operands, and returns one for the result */
	private compute(node: t.Node, out: () => number): Operand {
		const [number, conditional] = [numberOf(node), asConditional(node)];
		if (number !== undefined) return this.literal(number, out);
		if (conditional !== undefined) return this.conditional(conditional, out);
		switch (node.type) {
			case "ThisExpression":
				return FIRST_PARAMETER;
			case "Identifier":
				return this.read(node.name, out);
			case "NullLiteral":
				return this.literal(null, out);
			case "BooleanLiteral":
			case "StringLiteral":
				return this.literal(node.value, out);
			case "TemplateLiteral":
				return this.template(node);
			case "UnaryExpression":
				return this.unary(node, out);
			case "BinaryExpression":
				return this.operate(operatorFor(`a ${node.operator} b`) ?? refuse(node), [node.left, node.right], out);
			case "LogicalExpression":
				return this.logical(groupedRight(node), out());
			case "SequenceExpression":
				for (const first of node.expressions.slice(0, -1)) this.effect(first);
				return this.compute(node.expressions[node.expressions.length - 1], out);
			case "AssignmentExpression":
				return this.assign(node);
			case "UpdateExpression":
				return this.update(node);
			case "MemberExpression":
			case "CallExpression":
				return this.link(node, out);
			case "OptionalMemberExpression":
			case "OptionalCallExpression":
				return this.chain(node);
			case "NewExpression":
				return this.invoke("NEW", [this.object(node.callee, node.arguments)], node.arguments, out, UNDEFINED);
			default:
				return refuse(node);
		}
	}

	private emit(instruction: string, to: number, ...operands: Part[]): number {
		this.body.emit(instruction, to, ...operands);
		return to;
	}

	private constant(expression: string, out: () => number): number {
		return this.emit("CONSTANT", out(), ...bytesOf(this.body.program.constant(expression), 2));
	}

	private literal(value: string | number | boolean | null, out: () => number): Operand {
		const operand = small(value);
		if (operand !== undefined) return operand;
		if (typeof value !== "number") return this.constant(JSON.stringify(value), out);
		if (!Object.is(value | 0, value)) return this.constant(Object.is(value, -0) ? "-0" : String(value), out);
		const isShort = Math.abs(value) < 0x8000;
		return this.emit(isShort ? "SHORT" : "INTEGER", out(), ...bytesOf(value, isShort ? 2 : 4));
	}

	private read(name: string, out: () => number): Operand {
		const variable = this.body.variable(name);
		if (variable?.isDeclared === false) throw new Untranslatable(`it reads ${name} before its declaration`);
		if (variable !== undefined) return variable.register;
		if (name === "undefined") return UNDEFINED;
		if (name === "arguments" || name === "eval") throw new Untranslatable(`it has \`${name}\``);
		if (this.body.program.kindOf(name) !== "variable") return this.constant(name, out);
		const reader = this.constant(`() => ${name}`, () => this.body.allocate());
		return this.emit("CALL", out(), reader, 1, UNDEFINED);
	}

	private template({ expressions, quasis }: t.TemplateLiteral): Operand {
		const [text, part] = [this.body.allocate(), this.body.allocate()];
		const head = quasis[0].value.cooked ?? "";
		if (head || expressions.length === 0) this.literal(head, () => text);
		for (const [i, expression] of expressions.entries()) {
			const isFirst = i === 0 && !head;
			this.emit("TO_STRING", isFirst ? text : part, this.value(expression, part), ZERO);
			if (!isFirst) this.emit("ADD", text, text, part);
			const { cooked } = quasis[i + 1].value;
			if (!cooked) continue;
			this.literal(cooked, () => part);
			this.emit("ADD", text, text, part);
		}
		return text;
	}

	private operate(instruction: string, [left, ...rest]: readonly t.Node[], out: () => number): number {
		return this.apply(instruction, this.kept(left, rest), rest[0], out);
	}

	/** Computes an operator whose left operand is ready. */
	private apply(instruction: string, a: Operand, right: t.Node | undefined, out: () => number): number {
		const number = right && numberOf(right);
		if (WITH_BYTE.has(instruction) && a >= 0 && isByte(number) && number >= 0)
			return this.emit(`${instruction}_BYTE`, out(), a, number);
		const b = right ? this.value(right) : ZERO;
		return this.emit(instruction, out(), a, b);
	}

	private unary(node: t.UnaryExpression, out: () => number): Operand {
		const { argument, operator } = node;
		if (operator === "void") {
			this.effect(argument);
			return UNDEFINED;
		}
		// `typeof` does not throw for a name that nothing declares.
		if (operator === "typeof" && isIdentifier(argument) && !this.body.variable(argument.name)) refuse(node);
		const instruction = operatorFor(operator === "typeof" ? "typeof a" : `${operator}a`);
		return this.operate(instruction ?? refuse(node), [argument], out);
	}

	private conditional({ alternate, consequent, test }: t.ConditionalExpression, out: () => number): number {
		const [otherwise, end] = [new Label(), new Label()];
		this.branch(test, false, otherwise);
		const to = out();
		if (consequent.type === "BooleanLiteral" && alternate.type === "BooleanLiteral")
			this.body.jump(end, "BOOLEAN", to, Number(consequent.value));
		else {
			this.value(consequent, to);
			this.body.jump(end);
		}
		this.body.mark(otherwise);
		this.value(alternate, to);
		this.body.mark(end);
		return to;
	}

	private logical({ left, operator, right }: t.LogicalExpression, wanted: number): number {
		const [to, end] = [this.value(left, this.body.isNamed(wanted) ? this.body.allocate() : wanted), new Label()];
		this.body.jump(end, { "&&": "UNLESS_TRUE", "||": "IF_TRUE", "??": "UNLESS_NULLISH" }[operator], to);
		this.value(right, to);
		this.body.mark(end);
		return to;
	}

	/** @param later what is computed before the reference is written */
	private reference(node: t.Node, later: readonly t.Node[]): Reference {
		const { body } = this;
		if (node.type === "MemberExpression" && node.computed) {
			const [object, key] = [this.object(node.object, [node.property, ...later]), this.kept(node.property, later)];
			return {
				read: () => this.emit("GET_AT", body.allocate(), object, key),
				write: (value) => body.emit("SET_AT", object, key, value),
			};
		}
		if (node.type === "MemberExpression") {
			const object = this.object(node.object, later);
			return {
				read: () => this.get(body.allocate(), object, node),
				write: (value) => this.set(value, object, node),
			};
		}
		const variable = isIdentifier(node) ? body.variable(node.name) : undefined;
		if (!variable?.isDeclared || variable.isConstant) throw new Untranslatable("it assigns to no variable of its own");
		const { register } = variable;
		return { register, read: () => this.kept(node, later), write: (value) => body.move(register, value) };
	}

	private assign(node: t.AssignmentExpression): Operand {
		const { left, operator, right } = node;
		const { read, register, write } = this.reference(left, [right]);
		let result: Operand;
		if (operator === "=") result = this.value(right, register);
		else if (operator === "&&=" || operator === "||=" || operator === "??=") {
			const end = new Label();
			result = this.body.move(register ?? this.body.allocate(), read());
			this.body.jump(end, { "&&=": "UNLESS_TRUE", "||=": "IF_TRUE", "??=": "UNLESS_NULLISH" }[operator], result);
			write(this.value(right, result));
			this.body.mark(end);
			return result;
		} else {
			const a = read();
			result = this.apply(operatorFor(`a ${operator.slice(0, -1)} b`) ?? refuse(node), a, right, () => register ?? a);
		}
		write(result);
		return result;
	}

	private update({ argument, operator, prefix }: t.UpdateExpression): Operand {
		const { read, register, write } = this.reference(argument, []);
		const current = read();
		const old = prefix ? current : this.emit("NUMERIC", this.body.allocate(), current, ZERO);
		write(this.emit(operator === "++" ? "INCREMENT" : "DECREMENT", register ?? current, old, ZERO));
		return old;
	}

	private chain(node: Member | Call): number {
		const { body } = this;
		const [to, skip, end] = [body.allocate(), new Label(), new Label()];
		this.link(node, () => to, skip);
		body.mark(end);
		body.seldom(() => {
			body.mark(skip);
			body.move(to, UNDEFINED);
			body.jump(end);
		});
		return to;
	}

	/** @param skip where a chain with `?.` goes on if it ends early */
	private link(node: Member | Call, out: () => number, skip?: Label): number {
		if (!isMember(node)) return this.intrinsic(node, out) ?? this.call(node, out, skip);
		const object = this.receiver(node, [], skip);
		const known = this.body.program.targets.get(node);
		if (known !== undefined) return this.invoke("CALL_CODE", [{ place: known }], [], out, object);
		const key = node.computed ? this.value(node.property) : undefined;
		return key === undefined ? this.get(out(), object, node) : this.emit("GET_AT", out(), object, key);
	}

	private receiver(node: Member, later: readonly t.Node[], skip?: Label): number {
		const object = this.object(node.object, [node.property, ...later], skip);
		if (isOptional(node) && skip) this.body.jump(skip, "IF_NULLISH", object);
		return object;
	}

	/** @returns undefined unless it is a function of `Math` that has an instruction */
	private intrinsic({ arguments: words, callee }: Call, out: () => number): number | undefined {
		if (!isMember(callee) || callee.computed || !isIdentifier(callee.object, { name: "Math" })) return undefined;
		const instruction = operatorFor(`Math.${nameOf(callee.property).name}(${["", "a", "a, b"][words.length]})`);
		if (instruction === undefined || this.body.variable("Math")) return undefined;
		if (this.body.program.kindOf("Math") !== "constant") return undefined;
		const [first] = words;
		if (instruction === "FLOOR" && first.type === "BinaryExpression" && first.operator === "/")
			return this.operate("QUOTIENT", [first.left, first.right], out);
		return this.operate(instruction, words, out);
	}

	private call(node: Call, out: () => number, skip?: Label): number {
		const { body } = this;
		const { arguments: words, callee } = node;
		if (isIdentifier(callee) && !body.variable(callee.name)) {
			const kind = body.program.kindOf(callee.name);
			if (kind === "code") return this.invoke("CALL_CODE", [{ place: callee.name }], words, out);
			if (kind === "native")
				return this.invoke("CALL_NATIVE", bytesOf(body.program.constant(callee.name), 2), words, out);
		}
		if (callee.type.startsWith("Optional") && callee.extra?.["parenthesized"]) refuse(callee);
		const receiver = isMember(callee) ? this.receiver(callee, words, skip) : UNDEFINED;
		const known = body.program.targets.get(node);
		if (known !== undefined) return this.invoke("CALL_CODE", [{ place: known }], words, out, receiver);
		// CALL_METHOD finds the method after its arguments are computed, which the program must not notice.
		const isDirect =
			isMember(callee) && !callee.computed && !isOptional(node) && words.every((word) => this.isInert(word));
		const place = isDirect ? this.listOf("method", callee) : undefined;
		if (place !== undefined) return this.invoke("CALL_METHOD", [{ place }], words, out, receiver);
		const target = isMember(callee) ? this.method(callee, receiver) : this.object(callee, words, skip);
		if (isOptional(node) && skip) body.jump(skip, "IF_NULLISH", target);
		return this.invoke("CALL", [target], words, out, receiver);
	}

	/** @returns true if the expression runs no other code, and no other code can change its value */
	private isInert(node: t.Node): boolean {
		if (isIdentifier(node)) return this.body.variable(node.name) !== undefined;
		return numberOf(node) !== undefined || node.type === "ThisExpression" || node.type === "BooleanLiteral";
	}

	private method(node: Member, object: number): number {
		const to = this.body.allocate();
		return node.computed
			? this.emit("GET_AT", to, object, this.value(node.property))
			: this.get(to, object, node, "method");
	}

	private invoke(
		instruction: string,
		head: readonly Part[],
		words: readonly t.Node[],
		out: () => number,
		...receiver: Operand[]
	): number {
		const operands = [...receiver, ...this.values(words)];
		return this.emit(instruction, out(), ...head, operands.length, ...operands);
	}
}
