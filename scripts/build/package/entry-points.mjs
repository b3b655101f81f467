/** A project includes Balsa's manifests from the root of the package, or of a clone. Git has them only in their folder. */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const FOLDER = "firmware/manifests";
/** The build adds the others itself. */
const OF_PROJECTS = /^manifest-(application|client|library|lsm)/;

/** Writes a file into the root for each manifest that a project may name, which only includes it. */
export function writeEntryPoints(root) {
	for (const name of readdirSync(join(root, FOLDER)))
		if (OF_PROJECTS.test(name)) writeFileSync(join(root, name), `{ "include": ["./${FOLDER}/${name}"] }\n`);
}
