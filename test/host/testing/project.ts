/** Small projects in temporary folders, for tests of `balsa/testing`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const IMPORTS = `import Cluster from "balsa"; import Digital from "pins/digital"; import Timer from "timer"; import Time from "time";`;

/** Call it inside `describe`. @returns a function that writes a project, and returns the path of its main file */
export function projects(): (code: string, manifest?: object) => string {
	let root: string;
	before(() => (root = mkdtempSync(join(tmpdir(), "bt "))));
	after(() => rmSync(root, { recursive: true }));
	return (code, manifest) => {
		const folder = mkdtempSync(join(root, "p"));
		if (manifest) writeFileSync(join(folder, "manifest.json"), JSON.stringify(manifest));
		writeFileSync(join(folder, "main.js"), IMPORTS + code);
		return join(folder, "main.js");
	};
}
