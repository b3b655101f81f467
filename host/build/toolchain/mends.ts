/**
 * Our corrections of XS 13.3, the engine of the emulated boards. An ordinary program can reach each of these faults, and
 * test/boards/engine/cases.js has one that does.
 */

export interface Mend {
	readonly inFunction: string;
	readonly text: string | RegExp;
	/** As in `String.replace`, `$&` stands for the text. */
	readonly becomes: string;
}

const change = (inFunction: string, text: Mend["text"], becomes: string): Mend => ({ inFunction, text, becomes });

/** Takes back the line that was begun for a first member. */
const closeEmpty = (bracket: string): Mend =>
	change(
		"fxStringifyJSONProperty",
		new RegExp(`fxStringifyJSONIndent[^;]*;(?=[^;]*"\\${bracket}")`),
		`if (aFlag & 1) $& else if (theStringifier->indent[0])
			theStringifier->offset -= 1 + (theStringifier->level + 1) * theStringifier->indentLength;`,
	);

const readWhole = (getter: string): Mend =>
	change(getter, /value = c_read32\((.*?)\);/, "c_memcpy(&value, $1, sizeof value);");

/** By file of the engine. Each comment names the fault. */
export const MENDS: Readonly<Record<string, readonly Mend[]>> = {
	xsMemory: [
		// The collector takes the spare room of an array with gaps for elements.
		change(
			"fxCheckChunk",
			"the->currentChunksSize += capacity;",
			"$& if (size < capacity) c_memset(data + size, 0, capacity - size);",
		),
		// A long chain of private fields, maps or sets lets the machine stack overwrite the heap.
		change("fxMarkReference", "case XS_PRIVATE_KIND:", "$& fxCheckCStack(the);"),
		change("fxMarkValue", "case XS_PRIVATE_KIND:", "$& fxCheckCStack(the);"),
		change("fxMarkValue", "case XS_LIST_KIND:", "$& fxCheckCStack(the);"),
	],
	xsArray: [
		// Each element of `flat`, and each gap of `sort`, leaves a slot on the stack.
		change("fx_Array_prototype_flatAux", "start++;", "$& mxPop();"),
		change("fxSortArrayItems", "mxDeleteIndex(index);", "$& mxPop();"),
		// All elements of `Array.from({ length })` have the index 0.
		change("fxCreateArray", /fxSetIndexSize\(.*?;/, "{ $& fxIndexArray(the, mxResult->value.reference->next); }"),
		// `Array.from` refuses undefined as its mapper.
		change("fx_Array_from", "(mxArgc > 1)", "$& && !mxIsUndefined(mxArgv(1))"),
		// An assignment to `length` gives the new length, and not the assigned value.
		change("fxArrayLengthSetter", /mxResult->value\.number.*XS_NUMBER_KIND;/, ""),
		// `fill` writes into an array that is frozen, or in flash.
		change("fx_Array_prototype_fill", "if (array &&", "$& !(instance->flag & (XS_DONT_PATCH_FLAG | XS_MARK_FLAG)) &&"),
	],
	// While a preloaded array is copied for its first change, the collector marks its elements in flash.
	xsType: [change("fxAliasInstance", "txSlot* chunk =", "to->value.array.address = C_NULL; $&")],
	xsDataView: [
		// `sort` of a view sorts the start of its buffer.
		change("fx_TypedArray_prototype_sort", "arrayBuffer.address", "$& + view->value.dataView.offset"),
		// Only 32 of 64 bits are read.
		readWhole("fxBigInt64Getter"),
		readWhole("fxBigUint64Getter"),
	],
	xsBigInt: [
		// The lowest 64-bit integer has no positive counterpart, and so counts as a small one.
		change("fxFromBigInt64", "if (value > ", "if (value == INT64_MIN || value > "),
	],
	xsString: [
		// `normalize` passes a string in flash off as a chunk, which the collector then marks.
		change("fx_String_prototype_normalize", "= XS_STRING_KIND;", "= mxThis->kind;"),
		// `substr` takes an infinite length for 0.
		change("fx_String_prototype_substr", "fxToInteger(the, mxArgv(1))", "(txInteger)fxArgToRange(the, 1, 0, 0, size)"),
	],
	// `escape` returns a text as it is if the result would be one byte longer.
	xsGlobal: [change("fx_escape", "if (length ==", "if (length + 1 ==")],
	xsdtoa: [
		// `toFixed(0)` ends with a point below 0.5.
		change("fxNumberToString", /(?<=\*result\+\+ = '0';\s*)\*result\+\+ = '\.';/, "if (decpt || count || pad > 0) $&"),
		// `toPrecision` pads with the wrong number of zeros.
		change("fxNumberToString", "- count - decpt + 1;", "- decpt;"),
	],
	xsre: [
		// A negated set that begins with NUL matches everything.
		change("fxCharSetNot", "if (character < begin)", "if (character >= begin) character = end; else"),
		// After a step back, a group's count of repetitions goes below 0, which lifts its limit.
		change("fxMatchRegExp", "quantifier->max - 1;", "quantifier->max - (quantifier->max > 0);"),
	],
	// The flag `d` gives a wrong end behind a character that is not ASCII.
	xsRegExp: [
		change(
			"fx_RegExp_prototype_exec",
			/end = start \+ [^;]*;/,
			"end = fxUTF8ToUnicodeOffset(argument->value.string, end);",
		),
	],
	// An empty array or object gets an empty line when it is indented.
	xsJSON: [closeEmpty("]"), closeEmpty("}")],
	// After the end of an async generator, `next` gives its own argument as the value.
	xsGenerator: [
		change("fxAsyncGeneratorStep", "mxPush(the->scratch);", "$& if (!status) the->stack->kind = XS_UNDEFINED_KIND;"),
	],
	// `typeof` of a built-in function looks at another slot.
	xsRun: [change("fxRunID", /slot->kind(?= == XS_HOST_FUNCTION_KIND\)\s*\*mxStack = mxFunctionString)/, "byte")],
	// Static fields are made before the class can give an instance its fields.
	xsCode: [
		change(
			"fxClassNodeCode",
			/(if \(self->constructorInit\) \{[^}]*\}\s*)(if \(self->instanceInit\) \{[^}]*\}\s*)(?=coder->classNode)/,
			"$2$1",
		),
	],
};
