/** Mistakes that the translator to C and its runtimes could have. */
import type { Mutant } from "./mutant";

const inFolder =
	(folder: string) =>
	(name: string, file: string, from: string, to = "") => ({ name, edits: { path: `${folder}/${file}`, from, to } });
const translator = inFolder("host/build/translator");
const shared = inFolder("platform/native/translated");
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
	shared("a remainder loses the sign of zero", "values.c", "a > 0 && "),
	shared(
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
	shared("a frozen property is written", "ordinary.h", "property->flag & (XS_DONT_SET_FLAG | XS_MARK_FLAG) || "),
	shared(
		"a proxy is searched as a plain object",
		"ordinary.h",
		"if (!isPlain(object, id))",
		"if (!isPlain(object, id) && !id)",
	),
	shared(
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
	nativesRuntime("natives: an integer product loses -0", "numbers.c", " && (*product != 0 || (a | b) >= 0)"),
	nativesRuntime("natives: an integer remainder loses -0", "numbers.c", "a < 0 || "),
	nativesRuntime("natives: NaN is equal to a number", "numbers.c", "a == b ? IS_EQUAL : IS_UNORDERED", "IS_EQUAL"),
	nativesRuntime(
		"natives: an element behind the end is read",
		"objects.c",
		"if (index >= (txIndex)",
		"if (index > (txIndex)",
	),
	nativesRuntime(
		"natives: an exit loses the parameters",
		"calls.c",
		"frame + FIRST_ARGUMENT - i);\n\t\telse",
		"frame + FIRST_ARGUMENT);\n\t\telse",
	),
	nativesRuntime(
		"natives: the collector finds unwritten slots",
		"calls.c",
		"clearUnwritten(frame + THIS + call->slots, call);",
	),
	natives(
		"natives: a continuation calls without `this`",
		"continuation.ts",
		"[second, first, ...words]",
		'[second, "undefined", ...words]',
	),
	natives("natives: a continuation keeps null in `?.`", "continuation.ts", " = undefined; ", "; "),
	natives("natives: a variable is taken for a constant", "declarations.ts", ".filter((name) => !assigned.has(name))"),
	natives("natives: a constructor is replaced", "declarations.ts", ' && !has(statement, "ThisExpression")'),
];

export const TRANSLATOR_MUTANTS: readonly Mutant[] = [SAFE_POINTS, DATA_FLOW, OPERATORS, RUNTIME, NATIVES]
	.flat()
	.map((mutant, at) => ({
		...mutant,
		id: `t${at + 1}`,
		oracle: "S4",
		why: "the C does not do what the bytecode does",
	}));
