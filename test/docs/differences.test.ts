import assert from "node:assert/strict";
import { DIFFERENCES as OF_GATEWAY } from "../../scripts/verify/oracle/gateway/differences.ts";
import { DIFFERENCES as OF_STORE } from "../../sim/store/differences.ts";
import { page } from "./references.ts";

describe("every difference from etcd that an oracle allows", () => {
	it("stands in docs/store.md", () => {
		const [, section] = page("store.md").split("\n## Where Balsa differs\n");
		const rows = OF_STORE.map(({ about, etcd, balsa }) => `| ${about} | ${etcd} | ${balsa} |`);
		assert.deepEqual(section.match(/^\| \w.*/gm), rows);
	});

	it("stands in docs/internals/gateway-limits.md", () => {
		const [section] = page("internals/gateway-limits.md").split("\n## What differs\n")[1].split("\n## ");
		const rows = OF_GATEWAY.map(({ about, etcd, gateway }) => `| ${about} | ${etcd} | ${gateway} |`);
		assert.deepEqual(section.match(/^\| \w.*/gm), rows);
	});
});
