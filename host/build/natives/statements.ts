/** Translates a function, statement by statement. */
import type * as t from "@babel/types";
import { getBindingIdentifiers, isBooleanLiteral, isIdentifier } from "@babel/types";
import { assignedNames } from "../toolchain/source.ts";
import { Body, Label, type Part, type Program, UNDEFINED } from "./body.ts";
import { guessIn } from "./classes.ts";
import { Expressions, refuse } from "./expressions.ts";
import { asConditional } from "./forms.ts";

/** Where `break` and `continue` go. */
interface Exits {
	readonly end?: Label;
	readonly again?: Label;
}

/** @returns the variables that the statements declare, each with true if it is a constant */
function declaredBy(statements: readonly t.Node[]): [string, boolean][] {
	return statements.flatMap((node) => {
		if (node.type !== "VariableDeclaration") return [];
		if (node.kind !== "let" && node.kind !== "const") refuse(node);
		return Object.keys(getBindingIdentifiers(node)).map((name): [string, boolean] => [name, node.kind === "const"]);
	});
}

class Statements {
	private readonly body: Body;
	private readonly expressions: Expressions;

	constructor(body: Body, expressions: Expressions) {
		this.body = body;
		this.expressions = expressions;
	}

	function(params: readonly t.Node[], block: t.BlockStatement): void {
		// A pattern's argument has a register too, with a name that no variable can have.
		const plain = params.map((node, i) => (node.type === "ObjectPattern" ? hidden(`${i}`) : node));
		const names = plain.map((node) => (node.type === "AssignmentPattern" ? node.left : node));
		const inner = params.flatMap((node) =>
			node.type === "ObjectPattern" ? Object.keys(getBindingIdentifiers(node)) : [],
		);
		const variables = [...names.map((node) => (isIdentifier(node) ? node.name : refuse(node))), ...inner];
		this.body.scope(
			variables.map((name) => [name, false]),
			() => {
				for (const [i, node] of plain.entries()) {
					this.bind(node, (register) => register);
					if (node !== params[i]) this.declareVariable(params[i], node);
				}
				this.statement(block, {});
				if (block.body.at(-1)?.type !== "ReturnStatement") this.body.emit("RETURN", UNDEFINED);
			},
		);
	}

	/** Declares a variable, which may have a default. @param fill gives its register the first value */
	private bind(node: t.Node, fill: (register: number) => void): void {
		const name = node.type === "AssignmentPattern" ? node.left : node;
		const variable = (isIdentifier(name) && this.body.variable(name.name)) || refuse(node);
		fill(variable.register);
		if (node.type === "AssignmentPattern") {
			const given = new Label();
			this.body.jump(given, "UNLESS_EQUAL", variable.register, UNDEFINED);
			this.expressions.value(node.right, variable.register);
			this.body.mark(given);
		}
		variable.isDeclared = true;
	}

	private declareVariable(id: t.Node, init?: t.Node | null): void {
		const { body, expressions } = this;
		if (id.type === "ObjectPattern" && id.properties.length > 0 && init) {
			const object = expressions.object(init, [id]);
			for (const property of id.properties) {
				if (property.type !== "ObjectProperty" || property.computed) refuse(property);
				this.bind(property.value, (register) =>
					expressions.get(register, object, { object: init, property: property.key }),
				);
			}
		} else this.bind(id, (register) => (init ? expressions.value(init, register) : body.move(register, UNDEFINED)));
	}

	private statement(node: t.Node, exits: Exits): void {
		const { body, expressions } = this;
		const { top } = body;
		if (node.type === "BlockStatement") body.scope(declaredBy(node.body), () => this.all(node.body, exits));
		else if (node.type === "VariableDeclaration" && node.kind !== "var")
			for (const { id, init } of node.declarations) this.declareVariable(id, init);
		else if (node.type === "ExpressionStatement") this.effect(node.expression);
		else if (node.type === "IfStatement") this.if(node, exits);
		else if (node.type === "ForStatement" || node.type === "WhileStatement" || node.type === "DoWhileStatement")
			this.loop(node);
		else if (node.type === "SwitchStatement") this.switch(node, exits);
		else if (node.type === "BreakStatement" || node.type === "ContinueStatement") body.jump(targetOf(node, exits));
		else if (node.type === "ReturnStatement") this.return(node.argument);
		else if (node.type === "ThrowStatement") body.emit("THROW", 0, expressions.value(node.argument), UNDEFINED);
		else if (node.type !== "EmptyStatement") refuse(node);
		body.top = top;
	}

	private all(nodes: readonly t.Node[], exits: Exits): void {
		for (const node of nodes) this.statement(node, exits);
	}

	private return(node?: t.Node | null): void {
		const { body, expressions } = this;
		const [{ top }, conditional] = [body, node && asConditional(node)];
		if (conditional) {
			const otherwise = new Label();
			expressions.branch(conditional.test, false, otherwise);
			this.return(conditional.consequent);
			body.mark(otherwise);
			this.return(conditional.alternate);
		} else body.emit("RETURN", node ? expressions.value(node) : UNDEFINED);
		body.top = top;
	}

	/** The bundle has each assertion as `condition || assert(false, reason)`. */
	private effect(node: t.Expression): void {
		const { body, expressions } = this;
		if (node.type !== "LogicalExpression" || node.operator !== "||" || !isFailure(node.right)) {
			expressions.effect(node);
			return;
		}
		const [fails, end] = [new Label(), new Label()];
		expressions.branch(node.left, false, fails);
		body.mark(end);
		body.seldom(() => {
			body.mark(fails);
			expressions.effect(node.right);
			body.jump(end);
		});
	}

	private if({ alternate, consequent, test }: t.IfStatement, exits: Exits): void {
		if (!alternate && (consequent.type === "BreakStatement" || consequent.type === "ContinueStatement")) {
			this.expressions.branch(test, true, targetOf(consequent, exits));
			return;
		}
		const [otherwise, end] = [new Label(), new Label()];
		this.expressions.branch(test, false, otherwise);
		this.statement(consequent, exits);
		if (alternate) this.body.jump(end);
		this.body.mark(otherwise);
		if (alternate) this.statement(alternate, exits);
		this.body.mark(end);
	}

	/** The test stands behind the body, so a round takes one jump. No closure sees a variable, so all rounds share them. */
	private loop(node: t.ForStatement | t.WhileStatement | t.DoWhileStatement): void {
		const { body, expressions } = this;
		const { init, update } = node.type === "ForStatement" ? node : { init: null, update: null };
		const [start, again, test, end] = [new Label(), new Label(), new Label(), new Label()];
		body.scope(declaredBy(init ? [init] : []), () => {
			if (init?.type === "VariableDeclaration") this.statement(init, {});
			else if (init) expressions.effect(init);
			if (node.type !== "DoWhileStatement" && node.test) body.jump(test);
			body.mark(start);
			this.statement(node.body, { again, end });
			body.mark(again);
			if (update) expressions.effect(update);
			body.mark(test);
			if (node.test) expressions.branch(node.test, true, start);
			else body.jump(start);
			body.mark(end);
		});
	}

	private switch(node: t.SwitchStatement, exits: Exits): void {
		const { body, expressions } = this;
		const { cases, discriminant } = node;
		// A jump to a later case would pass the declaration.
		if (cases.some(({ consequent }) => declaredBy(consequent).length > 0)) refuse(node);
		const [labels, end] = [cases.map(() => new Label()), new Label()];
		const tests = cases.flatMap(({ test }) => test ?? []);
		const value = expressions.object(discriminant, tests);
		const { top } = body;
		for (const [i, { test }] of cases.entries()) {
			if (test) expressions.compare("IF_EQUAL", value, test, labels[i]);
			body.top = top;
		}
		body.jump(labels[cases.findIndex(({ test }) => !test)] ?? end);
		for (const [i, { consequent }] of cases.entries()) {
			body.mark(labels[i]);
			this.all(consequent, { ...exits, end });
		}
		body.mark(end);
	}
}

/** @returns a parameter with a name that no source can have */
function hidden(name: string): t.Identifier {
	return { type: "Identifier", name: `#${name}` };
}

function isFailure(node: t.Node): boolean {
	return node.type === "CallExpression" && isBooleanLiteral(node.arguments[0], { value: false });
}

function targetOf(node: t.BreakStatement | t.ContinueStatement, { again, end }: Exits): Label {
	return (!node.label && (node.type === "BreakStatement" ? end : again)) || refuse(node);
}

/** @returns the function's code @throws Untranslatable with the reason why it stays with the engine's interpreter */
export function translateFunction(node: t.FunctionDeclaration | t.ClassMethod, program: Program): Part[] {
	const body = new Body(program);
	const params = node.type === "ClassMethod" ? [hidden("this"), ...node.params] : node.params;
	const [first] = params;
	const keepsFirst = isIdentifier(first) ? !assignedNames(node).has(first.name) : first?.type === "ObjectPattern";
	new Statements(body, new Expressions(body, guessIn(node, program.owners), keepsFirst)).function(params, node.body);
	return body.finish(params.length);
}
