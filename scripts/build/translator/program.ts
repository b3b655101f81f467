/** Makes the C files for the chosen functions of a program. Decision 33 explains it. */
import { type SafePoint, Untranslatable } from "./frame";
import { type Settings, translateFunction } from "./function";
import type { Program } from "./listing";

/** Characters of C in one file. Several files are compiled at the same time. */
const UNIT_CHARACTERS = 150_000;

export interface TranslationOptions extends Pick<Settings, "isProfiled" | "exitsAtRandom"> {
	/** Says by its title, "FILE NAME", whether a function is translated. */
	readonly chooses: (title: string) => boolean;
}

export interface TranslatedProgram {
	/** The C files: the tables, then the functions. */
	readonly units: readonly string[];
	/** Titles of the translated functions. */
	readonly translated: readonly string[];
	/** The chosen functions that stay with the interpreter, each with the reason. */
	readonly refused: readonly string[];
}

function pointRow({ argumentCount, layout, offset, parameters, scope }: SafePoint): string {
	return `{ "${layout}", ${offset}, ${parameters}, ${scope}, ${layout.length}, ${argumentCount} },`;
}

export function translateProgram(program: Program, options: TranslationOptions): TranslatedProgram {
	const [translated, refused, declarations, rows, points, units]: string[][] = [[], [], [], [], [], []];
	const chosen = program.functions.filter(({ title }) => options.chooses(title));
	// Arrays have their length in an accessor.
	const getters = new Set(["length", ...chosen.flatMap(({ getterOf }) => getterOf ?? [])]);
	const settings = { ...options, getters, originOf: program.originOf };
	for (const source of chosen) {
		const name = `translated${rows.length}_${source.title.split(" ")[1].replace(/\W/g, "")}`;
		try {
			const translation = translateFunction(source, name, points.length, settings);
			if ((units.at(-1)?.length ?? Infinity) > UNIT_CHARACTERS) units.push('#include "code.h"\n');
			units[units.length - 1] += translation.text;
			translated.push(source.title);
			declarations.push(`TranslatedFunction ${name};`);
			rows.push(`{ ${name}, ${source.start}, ${translation.parameters} },`);
			points.push(...translation.points.map(pointRow));
		} catch (error) {
			if (!(error instanceof Untranslatable)) throw error;
			refused.push(`${source.title}: ${error.message}`);
		}
	}
	const tables = [
		'#include "translated.h"',
		...declarations,
		`const unsigned translationCount = ${rows.length}, safePointCount = ${points.length};`,
		...["const Translation translations[] = {", "NO_TRANSLATION,", ...rows, "};"],
		...["const SafePoint safePoints[] = {", ...points, "{ 0 } };", ""],
	];
	return { units: [tables.join("\n"), ...units], translated, refused };
}
