import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DIFFERENCES } from "../../sim/store/differences.ts";
import { ROOT } from "./references.ts";

describe("docs/store.md", () => {
	it("names every difference from etcd that the oracle allows", () => {
		const [, section] = readFileSync(join(ROOT, "docs/store.md"), "utf8").split("\n## Where Balsa differs\n");
		const rows = section.split("\n").filter((line) => /^\| \w/.test(line));
		assert.deepEqual(
			rows,
			DIFFERENCES.map(({ about, etcd, balsa }) => `| ${about} | ${etcd} | ${balsa} |`),
		);
	});
});
