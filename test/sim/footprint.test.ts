import assert from "node:assert/strict";
import { footprint } from "../../sim/checks/footprint.ts";

describe("the footprint of a node", () => {
	it("stays the same when a field comes to name a constant of a module", () => {
		const node: { bookmark: object | null } = { bookmark: null };
		const before = footprint(node);
		node.bookmark = Object.freeze({ resume() {}, set() {} });
		assert.equal(footprint(node), before);
	});

	it("grows with a list, also of functions or behind a frozen object", () => {
		const list: unknown[] = [];
		const node = { holder: Object.freeze({ list }) };
		const before = footprint(node);
		list.push(() => {}, new Uint8Array(10));
		assert.equal(footprint(node), before + 12);
	});
});
