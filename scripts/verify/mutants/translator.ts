/** Mistakes that the translator to C and its runtimes could have. */
import type { Mutant } from "./mutant";

const inFolder =
	(folder: string) =>
	(name: string, file: string, from: string, to = "") => ({ name, edits: { path: `${folder}/${file}`, from, to } });
const translator = inFolder("host/build/translator");
const runtime = inFolder("platform/qemu/translated");
const natives = inFolder("host/build/natives");
const nativesRuntime = inFolder("platform/moddable/translated");

const SAFE_POINTS = [
	translator(
		"a write to a property keeps the safe point",
		"instructions.ts",
		"frame.point = undefined;\n\t// A lookup",
		"// A lookup",
	),
	translator(
		"a write to an element keeps the safe point",
		"instructions.ts",
		"frame.push(value);\n\tframe.point = undefined;\n}",
		"frame.push(value);\n}",
	),
	translator(
		"a call keeps the safe point",
		"instructions.ts",
		"frame.point = undefined;\n\t// The callee",
		"// The callee",
	),
	translator("a write to a variable keeps the safe point", "frame.ts", "mark === MARKS.variable || "),
	translator("a write to a parameter keeps the safe point", "frame.ts", "position > this.environment || "),
	translator("a constant's slot is used again under its safe point", "frame.ts", " || mark === MARKS.constant"),
	translator(
		"a label keeps the safe point of its first way",
		"frame.ts",
		"!== JSON.stringify(other.point)",
		"=== String(other)",
	),
];

const DATA_FLOW = [
	translator("a label keeps the types of its first way", "frame.ts", "either(type, other.typeAt(position))", "type"),
	translator("a label takes a double for an integer", "operands.ts", '? "number" : "any"', '? one : "any"'),
	translator("a loop does not revise its label", "function.ts", "if (hasChanged && ", "if (known === undefined && "),
	translator(
		"an operand follows its variable",
		"frame.ts",
		'operand.place === "stack" && operand.position === position);',
		"operand === undefined);",
	),
	translator("an operand follows its property", "instructions.ts", 'frame.detach(({ place }) => place === "heap");'),
	translator("a variable's old number is used again", "frame.ts", "this.forget(this.slot(position));"),
	translator("a lookup outlives a call", "instructions.ts", 'frame.forget("translatedProperty(");'),
	translator(
		"a lookup outlives a write to its object's property",
		"instructions.ts",
		'frame.forget("translatedProperty(c");',
	),
	translator(
		"an accessor is taken as a value",
		"frame.ts",
		"this.output.accessorGuards.delete(operand);",
		"this.output.lines[this.output.accessorGuards.get(operand) ?? -1] = '';",
	),
	translator(
		"a branch is threaded with the wrong truth",
		"function.ts",
		'truth === (name === "branch_if")',
		'truth !== (name === "branch_if")',
	),
];

const OPERATORS = [
	translator("`>>>` gives a signed integer", "instructions.ts", '& 31)`, "double")', '& 31)`, "integer")'),
	translator("`<<` takes four bits of its count", "instructions.ts", " & 31))`", " & 15))`"),
	translator("`-` makes 0 of 0", "instructions.ts", "=> `-(", "=> `0 - ("),
	translator("`<=` is `<`", "instructions.ts", 'less_equal: comparison("<=")', 'less_equal: comparison("<")'),
	translator("a negative number is an index", "conversions.ts", " >= 0`);", " != -1`);"),
	translator("`?.` keeps null", "function.ts", 'taken.push(constant("undefined"))', "taken.push(tested)"),
	runtime("a remainder loses the sign of zero", "values.c", "a > 0 && "),
	runtime(
		"a whole double is not equal to its integer",
		"values.c",
		"if (other->kind == XS_NUMBER_KIND) return equalsDouble(one, other->value.number);",
		"if (other->kind == XS_NUMBER_KIND) return one->kind == XS_NUMBER_KIND && equalsDouble(one, other->value.number);",
	),
];

const RUNTIME = [
	runtime(
		"a translated frame has the flag of a native",
		"frames.c",
		"\tframe->flag = TRANSLATED_FLAG;",
		"\tframe->flag = XS_C_FLAG;",
	),
	runtime("a frozen property is written", "ordinary.h", "property->flag & (XS_DONT_SET_FLAG | XS_MARK_FLAG) || "),
	runtime(
		"a proxy is searched as a plain object",
		"ordinary.h",
		"if (!isPlain(object, id))",
		"if (!isPlain(object, id) && !id)",
	),
	runtime(
		"an element's getter is taken as a value",
		"ordinary.h",
		"item && item->kind != XS_ACCESSOR_KIND ? item",
		"item ? item",
	),
	runtime("a missing argument is not undefined", "calls.c", "int i = argumentCount;", "int i = argumentCount + 1;"),
	runtime("`new` runs translated code", "calls.c", " || frame[TARGET].kind != XS_UNDEFINED_KIND"),
	runtime("an exit loses the parameters", "frames.c", "(i - capturedCount)", "(i + 0 * capturedCount)"),
	runtime("an exit forgets the locals in scope", "frames.c", "environment - point->scope;", "environment;"),
	runtime("frames are not completed for the collector", "../engine/memory.c", "translatedCompleteFrames(the), "),
	runtime(
		"a stack trace has no line for a translated caller",
		"frames.c",
		"call ? bytecodeAt(call) + 1",
		"call ? returnAddress",
	),
];

const NATIVES = [
	nativesRuntime("natives: an integer product loses -0", "run.c", " && (z != 0 || (x | y) >= 0)"),
	nativesRuntime("natives: an integer remainder loses -0", "run.c", "MODULO, x >= 0 && ", "MODULO, "),
	nativesRuntime("natives: a frozen property is written", "run.c", "(XS_DONT_SET_FLAG | XS_MARK_FLAG)", "XS_MARK_FLAG"),
	nativesRuntime("natives: a failed write does not throw", "run.c", "the->frame->flag |= XS_STRICT_FLAG;"),
	nativesRuntime("natives: registers keep old values", "run.c", "slot < top; slot++", "slot < top; slot += 9"),
	nativesRuntime("natives: a fraction becomes an integer", "numbers.c", "digits << 1 << exponent | "),
	nativesRuntime("natives: a large word is read as negative", "objects.c", "word > INT32_MAX && ", "word == 1 && "),
	natives("natives: an operand follows its variable", "expressions.ts", " && changesVariable(later)", " && !later"),
	natives("natives: `?.` keeps its register", "expressions.ts", "body.move(to, UNDEFINED);"),
	natives(
		"natives: a field does not hide a method",
		"classes.ts",
		"for (const field of fields) methods.delete(field);",
	),
	natives(
		"natives: a variable is taken for a constant",
		"declarations.ts",
		"namesOf)].filter((name) => !assigned.has(name))",
		"namesOf)]",
	),
	natives("natives: a constructor is replaced", "declarations.ts", " && !hasThis(statement)"),
];

export const TRANSLATOR_MUTANTS: readonly Mutant[] = [SAFE_POINTS, DATA_FLOW, OPERATORS, RUNTIME, NATIVES]
	.flat()
	.map((mutant, at) => ({
		...mutant,
		id: `t${at + 1}`,
		oracle: "S4",
		why: "the C does not do what the bytecode does",
	}));
