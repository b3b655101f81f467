/** All pages of docs/reference. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../host/paths.ts";
import { apiPages } from "./api.ts";
import { commandsPage } from "./commands.ts";
import { errorsPage } from "./errors.ts";

export const FOLDER = join(ROOT, "docs/reference");

/** Puts the name of a module in quotes, as an import has it, so that it does not look like the path of a file. */
function withQuotedModules(text: string): string {
	return text.replace(/`((?:core|application|firmware|platform)\/[\w/-]+)`/g, (all, name) =>
		existsSync(join(ROOT, name)) ? all : `\`"${name}"\``,
	);
}

/** @returns the text of each page, by its file name */
export function referencePages(): Map<string, string> {
	const pages = new Map([["commands.md", commandsPage()], ["errors.md", errorsPage()], ...apiPages()]);
	return new Map(Array.from(pages, ([name, text]) => [name, withQuotedModules(text)]));
}
