/** All pages of docs/reference. */
import { join } from "node:path";
import { ROOT } from "../../../host/paths";
import { apiPages } from "./api";
import { commandsPage } from "./commands";
import { errorsPage } from "./errors";

export const FOLDER = join(ROOT, "docs/reference");

/** @returns the text of each page, by its file name */
export function referencePages(): Map<string, string> {
	return new Map([["commands.md", commandsPage()], ["errors.md", errorsPage()], ...apiPages()]);
}
