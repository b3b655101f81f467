import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DIFFERENCES } from "../../scripts/verify/oracle/gateway/differences.ts";
import { ROOT } from "./references.ts";

describe("docs/internals/gateway-limits.md", () => {
	it("names every difference from etcd that the oracle allows", () => {
		const sections = readFileSync(join(ROOT, "docs/internals/gateway-limits.md"), "utf8").split("\n## ");
		const lines = sections.find((section) => section.startsWith("What differs\n"))?.split("\n");
		assert.deepEqual(
			lines?.filter((line) => /^\| \w/.test(line)),
			DIFFERENCES.map(({ about, etcd, gateway }) => `| ${about} | ${etcd} | ${gateway} |`),
		);
	});
});
