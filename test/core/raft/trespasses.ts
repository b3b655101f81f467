/**
 * Finds the code that changes a node of consensus past its façade. An object belongs to a node if its class is of
 * core/raft, or if the code reaches it from such an object: by fields, rows, variables or a field that keeps it.
 */
import * as ast from "typescript/ast";
import { type Symbol as Name, type Project, SymbolFlags, type Type, TypeFlags } from "typescript/sync";

const FACADE = /\/core\/raft\/(raft|recovery|effects)\.ts$/;
/** The caller owns the messages that it hands to a node. */
const INNER = /(?<!\/test)\/core\/raft\/(?!data\/messages)/;
/** The methods of arrays and views that change them. */
const WRITING_METHODS = /^(set\w*|fill|copyWithin|sort|reverse|push|pop|shift|unshift|splice)$/;
const OBJECT = TypeFlags.Object | TypeFlags.Union | TypeFlags.TypeParameter;
/** In place of the number of a parameter: the object whose method runs. */
const THIS = -1;

type Node = ast.Node;
type Facts = { readonly name: Name | undefined; readonly type: Type | undefined };

function descendants(node: Node, found: Node[] = []): Node[] {
	found.push(node);
	node.forEachChild((child) => void descendants(child, found));
	return found;
}

/** @returns the object of `object.field` or `object[row]` */
function holderOf(node: Node): Node | undefined {
	return ast.isPropertyAccessExpression(node) || ast.isElementAccessExpression(node) ? node.expression : undefined;
}

/** @returns the place that an assignment, an increment or a decrement writes */
function placeOf(node: Node): Node | undefined {
	const { FirstAssignment, LastAssignment, MinusMinusToken, PlusPlusToken } = ast.SyntaxKind;
	if (ast.isBinaryExpression(node)) {
		const { kind } = node.operatorToken;
		return kind >= FirstAssignment && kind <= LastAssignment ? node.left : undefined;
	}
	if (!ast.isPrefixUnaryExpression(node) && !ast.isPostfixUnaryExpression(node)) return undefined;
	return node.operator === PlusPlusToken || node.operator === MinusMinusToken ? node.operand : undefined;
}

/** By name of a variable, or of a field of `this`: what the code assigns to it. */
type Assignments = Map<string, Node[]>;

function assignmentsIn(nodes: readonly Node[]): Assignments {
	const values: Assignments = new Map();
	for (const node of nodes) {
		if (!ast.isBinaryExpression(node) || node.operatorToken.kind !== ast.SyntaxKind.EqualsToken) continue;
		const { left, right } = node;
		const isOwn = ast.isPropertyAccessExpression(left) && left.expression.kind === ast.SyntaxKind.ThisKeyword;
		const place = isOwn ? left.name : left;
		if (ast.isIdentifier(place)) values.set(place.text, [...valuesOf(place, values), right]);
	}
	return values;
}

function valuesOf(name: Node, scope: Assignments): Node[] {
	return (ast.isIdentifier(name) && scope.get(name.text)) || [];
}

export class Trespasses {
	private readonly project: Project;
	/** By function: the parameters whose objects it changes. */
	private readonly changed = new Map<Node, Set<number>>();
	private readonly facts = new Map<Node, Map<Node, Facts>>();
	private readonly inner = new Map<Type, boolean>();

	constructor(project: Project) {
		this.project = project;
	}

	/** @returns the text of each expression in a file that changes a node */
	in(path: string): string[] {
		const file = this.project.program.getSourceFile(path)!;
		const nodes = descendants(file);
		const scope = assignmentsIn(nodes);
		const isInner = (object: Node) => this.waysTo(object, scope).some((step) => this.isOfInnerClass(step));
		const changesInner = (node: Node) => this.objectsChangedBy(node).some(isInner);
		// To follow each call would take long, so this follows only those that are given a part of a node.
		const isSuspect = (node: Node) => !ast.isCallExpression(node) || [node.expression, ...node.arguments].some(isInner);
		const found = nodes.filter((node) => isSuspect(node) && changesInner(node));
		return found.map((node) => file.text.slice(node.pos, node.end).trim().split("\n").pop()!.trim());
	}

	/** Asks the compiler about all names and objects of a file at once: single questions take several times as long. */
	private factsOf(node: Node): Facts | undefined {
		const file = node.getSourceFile();
		if (!this.facts.has(file)) {
			const { checker } = this.project;
			const names = descendants(file).filter(
				(each) => ast.isIdentifier(each) || each.kind === ast.SyntaxKind.ThisKeyword,
			);
			const [symbols, types] = [checker.getSymbolAtLocation(names), checker.getTypeAtLocation(names)];
			this.facts.set(file, new Map(names.map((name, at) => [name, { name: symbols[at], type: types[at] }])));
		}
		return this.facts.get(file)!.get(ast.isPropertyAccessExpression(node) ? node.name : node);
	}

	private nameOf(node: Node): Name | undefined {
		const name = this.factsOf(node)?.name;
		return name !== undefined && name.flags & SymbolFlags.Alias ? this.project.checker.getAliasedSymbol(name) : name;
	}

	private isOfInnerClass(node: Node): boolean {
		const type = this.factsOf(node)?.type;
		if (type === undefined || (type.flags & OBJECT) === 0) return false;
		if (!this.inner.has(type)) {
			const name = this.project.checker.getNonNullableType(type)?.getSymbol();
			const isClass = name !== undefined && (name.flags & SymbolFlags.Class) !== 0;
			this.inner.set(type, isClass && INNER.test(name.declarations[0].path));
		}
		return this.inner.get(type)!;
	}

	/** @returns the objects that one expression changes, itself or in the function that it calls */
	private objectsChangedBy(node: Node): Node[] {
		const place = placeOf(node);
		if (place !== undefined) return [holderOf(place) ?? []].flat();
		if (!ast.isCallExpression(node)) return [];
		const name = this.nameOf(node.expression);
		const home = name?.valueDeclaration;
		if (name === undefined || home === undefined || FACADE.test(home.path)) return [];
		const receiver = holderOf(node.expression);
		if (home.path.endsWith(".d.ts")) return receiver && WRITING_METHODS.test(name.name) ? [receiver] : [];
		const changed = [...this.parametersChangedBy(home.resolve(this.project)!)];
		return changed.flatMap((at) => (at === THIS ? receiver : node.arguments[at]) ?? []);
	}

	private parametersChangedBy(callee: Node): Set<number> {
		const known = this.changed.get(callee);
		if (known !== undefined) return known;
		const changed = new Set<number>();
		this.changed.set(callee, changed);
		if (!ast.isFunctionDeclaration(callee) && !ast.isMethodDeclaration(callee)) return changed;
		const nodes = descendants(callee);
		const scope = assignmentsIn(nodes);
		for (const object of nodes.flatMap((node) => this.objectsChangedBy(node)))
			for (const step of this.waysTo(object, scope)) {
				if (step.kind === ast.SyntaxKind.ThisKeyword) changed.add(THIS);
				if (ast.isParameterDeclaration(step) && step.parent === callee) changed.add(callee.parameters.indexOf(step));
			}
		return changed;
	}

	/**
	 * @param scope the assignments that count
	 * @returns an object, and each expression and parameter from which the code has reached it
	 */
	private waysTo(object: Node, scope: Assignments): Node[] {
		const steps = new Set([object]);
		for (const step of steps) for (const source of this.sourcesOf(step, scope)) if (source) steps.add(source);
		return [...steps];
	}

	private sourcesOf(node: Node, scope: Assignments): (Node | undefined)[] {
		if (ast.isParenthesizedExpression(node) || ast.isNonNullExpression(node) || ast.isAsExpression(node))
			return [node.expression];
		if (ast.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse];
		if (ast.isBinaryExpression(node)) return [node.left, node.right];
		if (ast.isVariableDeclaration(node)) return [node.initializer];
		if (ast.isBindingElement(node))
			return [node.parent.parent, ...valuesOf((node.propertyName ?? node.name) as Node, scope)];
		if (ast.isElementAccessExpression(node)) return [node.expression];
		if (ast.isPropertyAccessExpression(node)) return [node.expression, ...valuesOf(node.name, scope)];
		if (!ast.isIdentifier(node)) return [];
		return [this.nameOf(node)?.valueDeclaration?.resolve(this.project), ...valuesOf(node, scope)];
	}
}
