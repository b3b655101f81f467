/** Makes the C files for the chosen functions of a program, for the emulated board's engine. Decision 33 explains it. */
import { Untranslatable } from "./frame";
import type { Settings } from "./function";
import type { Program } from "./listing";
import { type TranslatedProgram, Units } from "./units";

interface TranslationOptions extends Pick<Settings, "isProfiled" | "exitsAtRandom"> {
	/** Says by its title, "FILE NAME", whether a function is translated. */
	readonly chooses: (title: string) => boolean;
}

export function translateProgram(program: Program, options: TranslationOptions): TranslatedProgram {
	const units = new Units();
	const rows: string[] = [];
	const chosen = program.functions.filter(({ title }) => options.chooses(title));
	const settings: Settings = {
		...options,
		getters: new Set(chosen.flatMap(({ getterOf }) => getterOf ?? [])),
		originOf: program.originOf,
	};
	for (const source of chosen) {
		try {
			const translation = units.translate(source, settings);
			units.add(source.title, translation);
			rows.push(`{ ${translation.name}, ${source.start}, ${translation.parameters} },`);
		} catch (error) {
			if (!(error instanceof Untranslatable)) throw error;
			units.refused.push(`${source.title}: ${error.message}`);
		}
	}
	return units.finish([
		`const unsigned translationCount = ${rows.length}, safePointCount = ${units.points.length};`,
		...["const Translation translations[] = {", "NO_TRANSLATION,", ...rows, "};"],
	]);
}
