/**
 * Consensus has a façade: the product changes a node only through raft.ts, recovery.ts and effects.ts of core/raft.
 * The simulator and the tests may reach inside, because they damage nodes on purpose.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { withProject } from "../../../release/surface/modules.ts";
import { Trespasses } from "../trespasses.ts";

const ROOT = join(import.meta.dirname, "../../../..");
const EXAMPLES = join(ROOT, "test/core/raft/trespasser.ts");

function filesIn(folder: string): string[] {
	return readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
		.filter((name) => name.endsWith(".ts") && !name.endsWith(".d.ts"))
		.map((name) => join(ROOT, folder, name));
}

describe("the façade of consensus", () => {
	const product = ["core", "application", "platform", "firmware", "host"]
		.flatMap(filesIn)
		.filter((path) => !path.includes("/core/raft/"));
	let inProduct: string[];
	let inExamples: string[];

	before(() => {
		const files = product.filter((path) => /\braft\b/.test(readFileSync(path, "utf8")));
		withProject([...files, EXAMPLES], (project) => {
			const trespasses = new Trespasses(project);
			inProduct = files.flatMap((path) => trespasses.in(path).map((code) => `${relative(ROOT, path)}: ${code}`));
			inExamples = trespasses.in(EXAMPLES);
		});
	});

	it("is the only way by which the product changes a node", () => assert.deepEqual(inProduct, []));

	it("is checked for changes through aliases, rows, inner methods and rules, and not for reads", () => {
		const marked = readFileSync(EXAMPLES, "utf8").matchAll(/^\s*(.*); \/\/ trespass$/gm);
		assert.deepEqual(
			inExamples,
			[...marked].map(([, code]) => code),
		);
	});
});
