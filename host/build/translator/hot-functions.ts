/** The functions that a firmware runs as C. `npm run hot-functions` chooses them by a profile. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { IS_INSTALLED, ROOT } from "../../paths";
import { ANONYMOUS } from "./listing";
import type { TranslatedProgram } from "./units";

export const HOT_FUNCTIONS = "host/build/translator/hot-functions.txt";

/** @returns their titles, "FILE NAME" */
export function hotFunctions(): Set<string> {
	const lines = readFileSync(join(ROOT, HOT_FUNCTIONS), "utf8").split("\n");
	return new Set(lines.filter((line) => line !== "" && !line.startsWith("#")));
}

/** @returns true if the file seems to declare the function, which a program without a use for it may lack */
function isDeclared(title: string): boolean {
	const [file, name] = title.split(" ");
	const path = join(ROOT, file);
	const declaration = new RegExp(`\\s${name.replace(/\W/g, "\\$&")}(\\(|<| =|: \\()`);
	return existsSync(path) && (name === ANONYMOUS || declaration.test(readFileSync(path, "utf8")));
}

/**
 * A function that was renamed would silently become slow. An installed package lacks the files of other programs.
 * @throws Error if a listed function no longer exists, or cannot be translated
 */
export function checkHotFunctions(hot: ReadonlySet<string>, { refused, translated }: TranslatedProgram): void {
	const problems = [...hot]
		.filter((title) => !translated.includes(title))
		.flatMap(
			(title) =>
				refused.find((line) => line.startsWith(`${title}:`)) ??
				(IS_INSTALLED || isDeclared(title) ? [] : `${title}: it does not exist`),
		);
	if (problems.length === 0) return;
	const advice = `Correct these lines of ${HOT_FUNCTIONS}, or run \`npm run hot-functions\`.`;
	throw new Error(`Some hot functions cannot be translated to C. ${advice}\n  ${problems.join("\n  ")}`);
}
