/** Mistakes that the translator to compact code, and the C that runs that code, could have. */
import type { Mutant } from "./mutant.ts";

const inFolder =
	(folder: string) =>
	(name: string, file: string, from: string, to = "") => ({ name, edits: { path: `${folder}/${file}`, from, to } });
const natives = inFolder("host/build/natives");
const nativesRuntime = inFolder("platform/moddable/translated");

const NATIVES = [
	nativesRuntime("an integer product loses -0", "run.c", " && (z != 0 || (x | y) >= 0)"),
	nativesRuntime("an integer remainder loses -0", "run.c", "x >= 0 && y > 0, x % y", "y > 0, x % y"),
	nativesRuntime(
		"a write to a frozen or new property is dropped",
		"run.c",
		"else compactSet(the,",
		"else if (!own) compactSet(the,",
	),
	nativesRuntime("a failed write does not throw", "run.c", "the->frame->flag |= XS_STRICT_FLAG;"),
	nativesRuntime("registers keep old values", "run.c", "top[1].kind = top[2].kind = "),
	nativesRuntime("a fraction becomes an integer", "elements.h", "digits << 1 << exponent | "),
	nativesRuntime("a large word is read as negative", "numbers.c", "word <= INT32_MAX", "word != 1"),
	natives("an operand follows its variable", "expressions.ts", " && changesVariable(later)", " && !later"),
	natives("`?.` keeps its register", "expressions.ts", "body.move(to, UNDEFINED);"),
	natives("a field does not hide a method", "classes.ts", "for (const field of fields) methods.delete(field);"),
	natives("a variable is taken for a constant", "declarations.ts", ".filter((name) => !assigned.has(name))"),
	natives("a constructor is replaced", "declarations.ts", " && !hasThis(statement)"),
	natives("a function that is a value is replaced", "meaning.ts", " && !isCalled(path)", " && !path"),
	natives("a method that the top level uses is replaced", "meaning.ts", "if (this.early.has(owner))", "if (!owner)"),
	natives("an own property does not hide a method", "meaning.ts", "!this.defined.has(name) && "),
	nativesRuntime("a subclass loses its `length`", "objects.c", " && isBuiltIn(the, object)"),
	nativesRuntime("the self-test does not run", "run.c", "compactTestItself(the);"),
	nativesRuntime("an accessor is taken for a value", "run.c", "^ y) > referenceKind", "^ y) > 0xffff"),
	nativesRuntime("a sum with a byte wraps around", "run.c", "x + y)) >= x", "x + y)) != x"),
	nativesRuntime("a difference with a byte wraps around", "run.c", "x - y)) <= x", "x - y)) != x"),
	nativesRuntime("a product with a byte wraps around", "run.c", "x >> 24 == 0", "x >> 25 == 0"),
	nativesRuntime("a caller gets its callee's properties", "run.c", "own = registers[LINK].next", "own"),
	nativesRuntime("the engine gets the wrong object", "run.c", "lastObject == pc - 2 ?", "lastObject ?"),
	nativesRuntime("surplus arguments are copied", "run.c", "*words < function[0] ? *words : function[0]", "*words"),
	nativesRuntime("NaN is a large number", "numbers.c", " && in.bits <= (txS8)2047 << 52"),
	nativesRuntime("a quotient by a large number is 0", "numbers.c", " && a->value.integer == 0"),
	nativesRuntime("null equals undefined", "run.c", "REGISTER(1)->kind == b->kind", "isNullish(REGISTER(1))"),
	nativesRuntime("a negative integer is written as a natural one", "run.c", " && z >= 0"),
	natives("a first parameter never changes", "statements.ts", "!assignedNames(node).has(first.name)", "true"),
	natives("a method is found after its arguments", "expressions.ts", "this.isInert(word)", "word"),
	natives("`&&` writes its variable early", "expressions.ts", "this.body.isNamed(wanted)", "false"),
	natives("a negative byte is added", "expressions.ts", " && number >= 0"),
	natives("-0 is a byte", "body.ts", "Object.is((value << 24) >> 24, value)", "(value << 24) >> 24 === value"),
	natives("a far branch keeps its condition", "body.ts", '"UNLESS" : "IF"', '"IF" : "UNLESS"'),
	natives("each left operand is a boolean", "forms.ts", " || !isBoolean(left)"),
	natives("`&&` and `||` are grouped alike", "forms.ts", " || left.operator !== node.operator"),
	natives(
		"the top level calls an emptied function",
		"natives.ts",
		"!declarations.meaning.early.has(owner ?? name)",
		"name",
	),
];

export const TRANSLATOR_MUTANTS: readonly Mutant[] = NATIVES.map((mutant, at) => ({
	...mutant,
	id: `t${at + 1}`,
	oracle: "S4",
	why: "the compact code does not do what the JavaScript does",
}));
