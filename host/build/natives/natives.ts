/**
 * Turns functions of a bundle into natives, for an engine that we cannot change: that of the Moddable SDK. Decision 33
 * explains it.
 *
 * The bundle stays as it is, and gets some last lines that put the natives in the places of the functions. So its top level
 * runs the JavaScript, as it must in the SDK's linker, which has no natives.
 */
import type { Bundle } from "../toolchain/bundle";
import { compileBytecode, inFolder } from "../toolchain/bytecode";
import { Untranslatable } from "../translator/frame";
import type { Settings } from "../translator/function";
import type { BytecodeFunction, Instruction } from "../translator/listing";
import type { TranslationOptions } from "../translator/program";
import { type TranslatedProgram, Units } from "../translator/units";
import { continuationOf } from "./continuation";
import { type Declaration, findDeclarations } from "./declarations";
import { INTEGERS_FIRST } from "./integers";

export interface Natives extends TranslatedProgram {
	/** The bundle with its new last lines. */
	readonly javascript: string;
}

/** The place of the first constant in the array `translation` (platform/moddable/translated/code.h). */
const FIRST_CONSTANT = 2;
/** The SDK writes this file. It defines `xsID_NAME` for each name that the program has. */
export const IDENTIFIERS_HEADER = '#include "mc.xs.h"';

const readsVariable = ({ name }: Instruction): boolean => name === "get_variable" || name === "get_this_variable";

/** Compiles the functions outside their module, so that the bytecode has the name of each variable that they capture. */
async function compileAlone(bundle: Bundle, chosen: readonly Declaration[], compiler: string) {
	const lines = chosen.flatMap(({ line, text }) => text.split("\n").map((_, i) => line + i));
	const code = chosen.map(({ text }, i) => `export function $${i}${text}`).join("\n");
	const origin = (line: number) => bundle.origin(lines[line - 1] ?? 1);
	const { functions, originOf } = (await inFolder((folder) => compileBytecode(compiler, { code, origin }, [], folder)))
		.program;
	const byName = new Map(functions.map((source) => [source.title.split(" ")[1], source]));
	const sources = chosen.map(({ title }, i) => ({ ...(byName.get(`$${i}`) as BytecodeFunction), title }));
	return { sources, originOf };
}

function idOf(instruction: Instruction, constants: readonly string[]): string {
	const { identifier = "" } = instruction;
	if (readsVariable(instruction))
		return constants.includes(identifier) ? String(FIRST_CONSTANT + constants.indexOf(identifier)) : "ROW";
	if (instruction.name.endsWith("_property") && /\W/.test(identifier))
		throw new Untranslatable(`C cannot have the name ${identifier}`);
	return `xsID_${identifier}`;
}

/** @param compiler the path of the bytecode compiler */
export async function translateToNatives(
	bundle: Bundle,
	options: TranslationOptions,
	compiler: string,
): Promise<Natives> {
	const { constants, functions } = findDeclarations(bundle);
	const chosen = functions.filter(({ title }) => options.chooses(title));
	const { originOf, sources } = await compileAlone(bundle, chosen, compiler);
	const getters = new Set(chosen.flatMap(({ getterOf }) => getterOf ?? []));
	const units = new Units();
	const [natives, replacements, bindings, entries, rows]: string[][] = [[], [], [], [], []];
	for (const [i, source] of sources.entries()) {
		const read = [...source.instructions.values()].filter(readsVariable).map(({ identifier = "" }) => identifier);
		const names = [...new Set(read)].filter((name) => constants.has(name));
		const settings: Settings = {
			...options,
			getters,
			guarded: INTEGERS_FIRST,
			originOf,
			idOf: (at) => idOf(at, names),
		};
		try {
			const translation = units.translate(source, settings);
			const continuation = continuationOf(source, translation);
			const row = rows.length;
			units.add(source.title, translation);
			// XS keeps a native as a primitive, which can have no property.
			natives.push(`function $native${row}() @ "xs_translated${row}"; $native${row} = Object($native${row});`);
			entries.push(`void xs_translated${row}(txMachine* the) { translatedEnter(the); }`);
			replacements.push(chosen[i].replace(`$native${row}`));
			bindings.push(`$native${row}.translation = Object.freeze([${[row, continuation, ...names]}]);`);
			rows.push(`{ ${translation.name}, ${translation.parameters}, ${translation.slots} },`);
		} catch (error) {
			if (!(error instanceof Untranslatable)) throw error;
			units.refused.push(`${source.title}: ${error.message}`);
		}
	}
	// A constant may be a replaced function, so the bindings come last.
	const last = ["const $call = Object(Function.prototype.call);", ...natives, ...replacements, ...bindings];
	const tables = [
		...entries,
		"const txID translationId = xsID_translation;",
		"const Translation translations[] = {",
		...rows,
		"{ 0 } };",
	];
	return {
		...units.finish(`#include "code.h"\n${IDENTIFIERS_HEADER}`, tables),
		javascript: `${bundle.code}\n${last.join("\n")}\n`,
	};
}
