/** The files of the project. A downloaded archive has no git that could list them. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../host/paths.ts";

/** What .gitignore names, and the hidden files of git and of editors. */
const IGNORED = [
	/(^|\/)(node_modules|\.git|\.#.*)$|\.(log|tgz)$/,
	/^(examples\/[^/]+\/)?(build|coverage|cluster\.env|cluster\.key|links\.json)$/,
	/^\.(?!ci\/|devcontainer\/|github\/)[^/]+\//,
];

/** @returns the paths from the root, in order */
export function projectFiles(folder = ""): string[] {
	return readdirSync(join(ROOT, folder), { withFileTypes: true })
		.flatMap((entry) => {
			const path = join(folder, entry.name);
			if (IGNORED.some((pattern) => pattern.test(path))) return [];
			return entry.isDirectory() ? projectFiles(path) : [path];
		})
		.sort();
}
