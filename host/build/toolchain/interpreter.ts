/**
 * The engine's interpreter with a few lines replaced. Its source is pinned by hash. Macros change most of it
 * (platform/qemu/engine/interpreter/interpreter.c), but they cannot change what the file defines itself.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { BUILD, XS } from "../../paths";

/** Lines of the source, their replacements, and how often each must occur. */
type Edit = readonly [from: string, to: string, times: number];

/** @returns an edit that takes the test of the stack's bound from a push, which `next` follows */
const untested = (slots: number, next: string): Edit => [
	`			mxAllocStack(${slots});\n			${next}\n`,
	`			pushUntested(${slots});\n			${next}\n`,
	1,
];

const EDITS: readonly Edit[] = [
	// Each instruction reads its number itself. If the previous instruction read it, the compiler would store and load
	// it each time, because no register is free.
	["goto *bytes[byte]", "goto *bytes[*(txU1*)mxCode]", 4],
	["#define mxCase(OPCODE) OPCODE:\n", "#define mxCase(OPCODE) OPCODE: byte = *(txU1*)mxCode;\n", 1],
	// The stack's bound never moves. Calls and most other instructions that push test it, and leave room for the others.
	["if ((mxStack - _COUNT) < the->stackBottom) {", "if ((mxStack - _COUNT) < stackBound) {", 1],
	[
		"	txU1 primitive = 0;\n",
		"	txU1 primitive = 0;\n	txSlot* const stackBound = the->stackBottom + imageOperandsMax;\n",
		1,
	],
	untested(1, "*mxStack = *mxFrameThis;"),
	untested(1, "*mxStack = *(mxStack + 1);"),
	untested(1, "*mxStack = *slot;"),
	untested(4, "slot = mxStack;"),
	[
		"mxPushKind(XS_INTEGER_KIND);\n			mxStack->value.integer = mxRunS1(1);\n",
		"pushUntested(1);\n			beginSlot(mxStack, XS_INTEGER_KIND);\n			mxStack->value.integer = mxRunS1(1);\n",
		1,
	],
	["	mxStack->next = C_NULL;  \\\n	mxInitSlotKind(mxStack, _KIND); \\\n", "	beginSlot(mxStack, _KIND); \\\n", 1],
	// The most frequent case comes before the general one.
	["mxCase(XS_CODE_GET_PROPERTY)\n", "mxCase(XS_CODE_GET_PROPERTY)\n			getFoundProperty;\n", 1],
	["mxCase(XS_CODE_SET_PROPERTY)\n", "mxCase(XS_CODE_SET_PROPERTY)\n			setFoundProperty;\n", 1],
	["mxCase(XS_CODE_AT)\n", "mxCase(XS_CODE_AT)\n			getElementAt;\n", 1],
	["mxCase(XS_CODE_SET_PROPERTY_AT)\n", "mxCase(XS_CODE_SET_PROPERTY_AT)\n			setElementAt;\n", 1],
	// Sequences of instructions that are executed at once.
	["		&&XS_CODE_PROFILE,\n", "		&&XS_CODE_PROFILE,\n		fusedLabels\n", 1],
	["mxCase(XS_NO_CODE)\n", "fusedCases\n		mxCase(XS_NO_CODE)\n", 1],
	["c_memset(mxStack, 0, index * sizeof(txSlot));", "clearLocals(index);", 1],
	["mxCase(XS_CODE_GET_LOCAL_1)\n", "mxCase(XS_CODE_GET_LOCAL_1)\n			getLocal;\n", 1],
	[
		"			variable->value = mxStack->value;\n			mxBreak;\n",
		"			variable->value = mxStack->value;\n			popValue;\n			mxBreak;\n",
		8,
	],
	[
		"			slot->kind = XS_BOOLEAN_KIND;\n			slot->value.boolean = offset;\n",
		"			branchUnless(offset);\n			slot->kind = XS_BOOLEAN_KIND;\n			slot->value.boolean = offset;\n",
		6,
	],
	// Functions that were translated to C.
	[
		"slot->value.code.address = mxCode;\n",
		"slot->value.code.address = mxCode;\n			mxFunctionInstanceHome(variable)->ID = translationAt(mxCode);\n",
		1,
	],
	["(!mxFrame || (mxFrame->flag & XS_C_FLAG))", "(!mxFrame || (mxFrame->flag & (XS_C_FLAG | TRANSLATED_FLAG)))", 1],
	["property->ID = fxGenerateProfileID(the);", "property->ID = XS_NO_ID;", 1],
	["mxCode = slot->value.code.address;\n", "mxCode = slot->value.code.address;\n						enterTranslation;\n", 1],
	["		offset = count;\n", "		resumeTranslation;\n		offset = count;\n", 1],
	// The source is one off here, so that `--` makes 2^31 - 1 of -2^31.
	["mxStack->value.integer != -2147483647)", "mxStack->value.integer != INT32_MIN)", 1],
];

/**
 * @returns path of the C file that interpreter.c includes; it is written if it is missing or outdated
 */
export function interpreterSource(): string {
	let text = readFileSync(join(XS, "sources", "xsRun.c"), "utf8");
	for (const [from, to, times] of EDITS) {
		const parts = text.split(from);
		if (parts.length !== times + 1) throw new Error(`the interpreter's source has another "${from.trim()}"`);
		text = parts.join(to);
	}
	const path = join(BUILD, "engine", "edited-interpreter.c");
	if (!existsSync(path) || readFileSync(path, "utf8") !== text) {
		mkdirSync(dirname(path), { recursive: true });
		writeFileSync(`${path}.${process.pid}.tmp`, text);
		renameSync(`${path}.${process.pid}.tmp`, path);
	}
	return path;
}
