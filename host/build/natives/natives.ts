/**
 * Turns functions of a bundle into natives with compact code, for an engine that we cannot change: that of the Moddable
 * SDK. docs/internals/design.md#compact-code explains it.
 *
 * The bundle stays as it is, and the natives replace its functions only at the end. So its top level runs the JavaScript,
 * as it must in the SDK's linker, which has no natives.
 */
import {
	getOuterBindingIdentifiers,
	isClassMethod,
	isClassProperty,
	isIdentifier,
	isStringLiteral,
	isValidIdentifier,
	type Node,
	traverseFast,
} from "@babel/types";
import type { Bundle } from "../toolchain/bundle.ts";
import { apply, programOf } from "../toolchain/source.ts";
import { bytesOf, type Part, type Program, sizeOf, Untranslatable } from "./body.ts";
import { type Class, type Guess, type Owners, ownersIn } from "./classes.ts";
import { type Declaration, type Declarations, findDeclarations } from "./declarations.ts";
import { borrowNames } from "./hidden-fields.ts";
import { OPERATORS } from "./operators.ts";
import { numberFields } from "./private-fields.ts";
import { findInnerMethods, findPrivateMethods, type PrivateMethods, withoutNames } from "./private-methods.ts";
import { findReached } from "./reach.ts";
import { PROBE_DECLARATION, SELF_TEST, SELF_TEST_CODE } from "./self-test.ts";
import { translateFunction } from "./statements.ts";

export interface Natives {
	/** @returns the whole bundle, with the same lines, and `c`, both without the names that only Balsa itself needs */
	withFewerNames(): { code: string; c: string };
	/** The bundle without the JavaScript that never runs if `install` follows its top level at once. It has the same lines. */
	readonly remainder: string;
	/** Of the natives and of their self-test. XS 13 accepts a native only at the top level of a module. */
	readonly declarations: string;
	/** Statements in the scope of the bundle, which put the natives in the places of the functions. */
	readonly install: string;
	/** A file with the code, and a function for each native. */
	readonly c: string;
	/** Titles of the translated functions. */
	readonly translated: readonly string[];
	/** The names of the functions of the top level that only compact code calls. They have no native. */
	readonly unseen: readonly string[];
	/** The chosen functions that stay with the engine's interpreter, each with the reason. */
	readonly refused: readonly string[];
}

/** What a build needs besides the JavaScript. */
export type CompactCode = Pick<Natives, "c" | "refused" | "translated">;

/** The SDK writes this file. It defines `xsID_NAME` for each name that the program has. */
export const IDENTIFIERS_HEADER = '#include "mc.xs.h"';

const placeOf = ({ name, node, owner }: Declaration): string =>
	node.type === "ClassMethod" ? `${owner} ${node.kind} ${name}` : name;

/** The constants are read at the top level, where a class has its outer name. @throws Untranslatable */
function codeOf({ innerName, node, objection, owner = "" }: Declaration, program: Program): Part[] {
	if (objection !== undefined) throw new Untranslatable(objection);
	const outer = (name: string) => (name === innerName ? owner : name);
	return translateFunction(node, {
		owners: program.owners,
		targets: program.targets,
		constant: (expression) => program.constant(outer(expression)),
		kindOf: (name) => program.kindOf(outer(name)),
		listOf: (...words) => program.listOf(...words),
	});
}

interface Row {
	/** Its place among the constants. */
	readonly prototype: number;
	readonly place: string;
}

/** A list with more rows of unlikely classes shares them with other lists. */
const OWN_ROWS_MAX = 3;

class Linker implements Program {
	/** By expression: its place. */
	readonly constants = new Map(Object.values(OPERATORS).map((text, place) => [`(a, b, c) => ${text}`, place]));
	readonly owners: Owners;
	readonly targets = new Map<Node, string>();
	private readonly declarations: Declarations;
	private readonly chosen: ReadonlyMap<Node, Declaration>;
	private readonly functions: ReadonlySet<string>;
	/** By the place of their first method, and by their own: lists of classes. */
	private readonly lists = new Map<string, Map<string, Part[]>>();
	private readonly isFrozen: boolean;

	/** @param isFrozen false if a method may be replaced while the program runs */
	constructor(declarations: Declarations, chosen: readonly Declaration[], isFrozen: boolean, direct?: PrivateMethods) {
		this.declarations = declarations;
		this.owners = ownersIn(declarations.classes);
		this.chosen = new Map(chosen.map((each) => [each.node, each]));
		this.functions = new Set(chosen.map(placeOf));
		this.isFrozen = isFrozen;
		for (const [method, calls] of direct ?? []) for (const call of calls) this.targets.set(call, placeOf(method));
		// `compactTestItself` expects it behind the operators.
		this.constant(SELF_TEST);
		// Each call of a method reads a prototype, so these stand together.
		if (isFrozen) for (const { name } of declarations.classes) this.constant(`${name}.prototype`);
	}

	constant(expression: string): number {
		if (!this.constants.has(expression)) this.constants.set(expression, this.constants.size);
		return this.constants.get(expression) as number;
	}

	kindOf(name: string): ReturnType<Program["kindOf"]> {
		if (this.functions.has(name)) return "code";
		if (this.declarations.natives.has(name)) return "native";
		return this.declarations.constants.has(name) ? "constant" : "variable";
	}

	listOf(kind: string, name: string, { likely, possible }: ReturnType<Guess>): string | undefined {
		const [first, all] = [this.rowsOf(kind, name, likely), this.rowsOf(kind, name, possible)];
		const others = all.filter(({ prototype }) => first.every((row) => row.prototype !== prototype));
		if (all.length === 0) return undefined;
		// Dozens of classes have a method such as `begin`, and a whole list for each likely class would cost flash.
		if (first.length > 0 && others.length > OWN_ROWS_MAX) return this.addList(name, first, this.addList(name, all));
		return this.addList(name, [...first, ...others]);
	}

	private rowsOf(kind: string, name: string, classes: readonly Class[]): Row[] {
		return classes.flatMap((each) => {
			const method = each.methods.get(name);
			const isKnown = this.isFrozen && this.declarations.meaning.isFoundByClass(name, each.name);
			const declaration = isKnown && method?.kind === kind ? this.chosen.get(method) : undefined;
			return declaration ? [{ prototype: this.constant(`${each.name}.prototype`), place: placeOf(declaration) }] : [];
		});
	}

	/** @param next the place of a list in which the search goes on @returns the list's own place */
	private addList(name: string, rows: readonly Row[], next?: string): string {
		const parts: Part[] = [
			{ name },
			...rows.flatMap(({ place, prototype }) => [...bytesOf(prototype, 2), { place }, 1]),
		];
		parts.splice(-1, 1, ...(next === undefined ? [0] : [-1, { place: next }, 0]));
		const key = JSON.stringify(parts);
		this.lists.set(rows[0].place, (this.lists.get(rows[0].place) ?? new Map()).set(key, parts));
		return key;
	}

	/** @returns each function and list by its place. A list stands before its first method, in the same line of the cache */
	blocks(): Block[] {
		const codes = Array.from(this.chosen, ([, each]): Block => [placeOf(each), codeOf(each, this)]);
		return codes.flatMap((code) => [...(this.lists.get(code[0]) ?? []), code]);
	}
}

type Block = readonly [place: string, parts: Part[]];

function offsetsOf(blocks: readonly Block[]): Map<string, number> {
	const offsets = new Map<string, number>();
	let size = 0;
	for (const [place, parts] of blocks) {
		offsets.set(place, size);
		size += sizeOf(parts);
	}
	return offsets;
}

/** @returns the table of the code, and a function of C for each native */
function linesOfC(blocks: readonly Block[], offsets: Map<string, number>, natives: readonly Declaration[]): string[] {
	const textOf = (part: Part) => {
		if (typeof part !== "object") return typeof part === "number" ? part & 0xff : part;
		return "name" in part ? `NAME(xsID_${part.name})` : bytesOf(offsets.get(part.place) as number, 3);
	};
	const enterOf = ({ owner }: Declaration) => (owner === undefined ? "compactEnterFunction" : "compactEnterMethod");
	return [
		...['#include "code.h"', IDENTIFIERS_HEADER, "const txID compactConstantsId = xsID_balsaConstants;"],
		...Object.keys(OPERATORS).map((name, place) => `_Static_assert(OP_${name} == ${place}, "the order of operators");`),
		...["const txU1 compactCode[] = {", ...blocks.map(([, parts]) => `${parts.map(textOf)},`), "};"],
		...natives.map(
			(each, row) => `void xs_compact${row}(txMachine* the) { ${enterOf(each)}(the, ${offsets.get(placeOf(each))}); }`,
		),
	];
}

/** A variable or a new name for each native would cost flash. */
const nativeFor = ({ name }: Declaration, row: number): string =>
	`function ${isValidIdentifier(name) ? name : `$${name}`}() @ "xs_compact${row}"`;

/** XS makes a native a primitive, which takes no slots. @returns the statement that puts it in a function's place */
function replacement({ name, node, owner }: Declaration, row: number, needsObject: boolean): string {
	const object = `Object($natives[${row}])`;
	const value = needsObject ? object : `$natives[${row}]`;
	if (node.type !== "ClassMethod") return `${name} = ${value};`;
	const property = node.kind === "get" ? `get: ${object}` : `value: ${value}`;
	return `Object.defineProperty(${owner}.prototype, "${name}", { ${property} });`;
}

function installLines(replacements: readonly string[], constants: readonly string[]): string[] {
	return [
		...replacements,
		// A constant may be a replaced function, so the constants come last.
		`globalThis.balsaConstants = Object.freeze([${constants.join(",\n")}]);`,
		'Object.defineProperty(globalThis, "balsaConstants", { configurable: false, enumerable: false, writable: false });',
		"$natives.length = 0; Object.freeze($natives);",
	];
}

/**
 * Each declared function comes with a prototype, which takes 32 bytes of flash. A function that is only called needs none.
 * @returns statements for the start of the bundle, where no program has frozen the functions yet
 */
function withoutPrototypes(interpreted: readonly Declaration[]): string {
	const called = interpreted.filter(({ isSelfTest, objection, owner }) => !isSelfTest && !owner && !objection);
	return called.map(({ name }) => `${name}.prototype = undefined; `).join("");
}

/**
 * Empties the functions, because their bytecode would be larger than their compact code. A call of an empty one throws a
 * ReferenceError. The engine numbers only the names that it sees, so a last function has those of the compact code.
 */
function withoutBodies(code: string, unused: readonly Declaration[], blocks: readonly Block[]): string {
	const edits = unused.map(({ node: { body } }) => ({
		start: body.start as number,
		end: body.end as number,
		text: "{ $notYetInstalled; }",
	}));
	const nameOf = (part: Part) => (typeof part === "object" && "name" in part ? `a.${part.name};` : "");
	const names = new Set(blocks.flatMap(([, parts]) => parts.map(nameOf)));
	return `${apply(code, edits)}\n(a) => { ${[...names].join("")} };`;
}

/** @returns the names of members, functions and classes. No other foreign name changes a translation */
export function declaredNames({ code }: Bundle): string[] {
	const program = programOf(code + SELF_TEST_CODE);
	const names = new Set(program.body.flatMap((each) => Object.keys(getOuterBindingIdentifiers(each))));
	traverseFast(program, (node) => {
		if (!isClassMethod(node) && !isClassProperty(node)) return;
		if (isIdentifier(node.key)) names.add(node.key.name);
		if (isStringLiteral(node.key)) names.add(node.key.value);
	});
	return [...names];
}

/**
 * @param chooses says by its title, "FILE NAME", whether a function is translated
 * @param isPreloaded true if the classes are frozen after the top level has run
 * @param foreign the names by which other modules may call a method
 * @param isInner as for `findInnerMethods`
 */
export function translateToNatives(
	bundle: Bundle,
	chooses: (title: string) => boolean,
	isPreloaded: boolean,
	foreign: readonly string[] = [],
	isInner: (file: string) => boolean = () => false,
): Natives {
	const declarations = findDeclarations(bundle);
	const refused: string[] = [];
	// A call needs to know whether its function is translated, so a trial comes first.
	const trial = new Linker(declarations, [], false);
	const chosen = declarations.functions.filter((each) => {
		if (each.isSelfTest) return each.name !== SELF_TEST;
		try {
			return chooses(each.title) && codeOf(each, trial).length > 0;
		} catch (error) {
			if (!(error instanceof Untranslatable)) throw error;
			refused.push(`${each.title}: ${error.message}`);
			return false;
		}
	});
	const frozen = isPreloaded ? chosen : [];
	const direct = new Map([
		...findPrivateMethods(bundle, declarations, frozen, foreign),
		...findInnerMethods(declarations, frozen, foreign, isInner),
	]);
	const linker = new Linker(declarations, chosen, isPreloaded, direct);
	const blocks = linker.blocks();
	const offsets = offsetsOf(blocks);
	const reached = findReached(declarations.program, chosen, foreign, isInner);
	// Compact code calls a function by its place. It looks a method up if it has guessed the class wrong.
	const natives = chosen.filter((each) => (each.owner === undefined ? reached.has(each) : !direct.has(each)));
	const c = `${linesOfC(blocks, offsets, natives).join("\n")}\n`;
	// A translated function of the top level is only called, so its object serves nothing but stack traces.
	const needsObject = (each: Declaration) => (each.owner ? reached.has(each) : !isInner(each.title.split(" ")[0]));
	const replacements = natives.map((each, row) => replacement(each, row, needsObject(each)));
	const install = installLines(replacements, [...linker.constants.keys()]).join("\n");
	const own = chosen.filter(({ isSelfTest }) => !isSelfTest);
	const unused = own.filter(({ name, owner }) => !declarations.meaning.early.has(owner ?? name));
	const unseen = chosen.flatMap((each) => (each.owner === undefined && !reached.has(each) ? each.name : []));
	return {
		withFewerNames() {
			const { edits, names } = numberFields(bundle, declarations, foreign);
			const hidden = borrowNames(bundle, declarations, [...foreign, ...names.keys()], isInner, unseen);
			const renamed = c.replace(/(?<=xsID_)\w+/g, (name) => names.get(name) ?? hidden.names.get(name) ?? name);
			const head = withoutPrototypes(declarations.functions.filter((each) => !chosen.includes(each)));
			return { code: head + withoutNames(bundle.code, direct, [...edits, ...hidden.edits]), c: renamed };
		},
		remainder: withoutBodies(bundle.code, unused, blocks),
		declarations: `${SELF_TEST_CODE}\n${PROBE_DECLARATION}\nconst $natives = [${natives.map(nativeFor).join(",\n")}];`,
		install,
		c,
		translated: own.map(({ title }) => title),
		unseen,
		refused,
	};
}
