/** Mistakes that the translator to compact code, and the C that runs that code, could have. */
import type { Mutant } from "./mutant";

const inFolder =
	(folder: string) =>
	(name: string, file: string, from: string, to = "") => ({ name, edits: { path: `${folder}/${file}`, from, to } });
const natives = inFolder("host/build/natives");
const nativesRuntime = inFolder("platform/moddable/translated");

const NATIVES = [
	nativesRuntime("an integer product loses -0", "run.c", " && (z != 0 || (x | y) >= 0)"),
	nativesRuntime("an integer remainder loses -0", "run.c", "MODULO, x >= 0 && ", "MODULO, "),
	nativesRuntime("a frozen property is written", "run.c", "XS_DONT_SET_FLAG | XS_MARK_FLAG", "XS_MARK_FLAG"),
	nativesRuntime("a failed write does not throw", "run.c", "the->frame->flag |= XS_STRICT_FLAG;"),
	nativesRuntime("registers keep old values", "run.c", "slot < top; slot++", "slot < top; slot += 9"),
	nativesRuntime("a fraction becomes an integer", "numbers.c", "digits << 1 << exponent | "),
	nativesRuntime("a large word is read as negative", "objects.c", "word > INT32_MAX && ", "word == 1 && "),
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
];

export const TRANSLATOR_MUTANTS: readonly Mutant[] = NATIVES.map((mutant, at) => ({
	...mutant,
	id: `t${at + 1}`,
	oracle: "S4",
	why: "the compact code does not do what the JavaScript does",
}));
