/** Today's code sends the datagrams of each release that has recorded them. */
import assert from "node:assert/strict";
import { Golden } from "./golden.ts";
import { wireLines } from "./wire/wire.ts";

describe("today's code has each datagram, fingerprint, column and code", () => {
	let today: Set<string>;
	before(() => {
		today = new Set(wireLines());
	});

	for (const golden of Golden.having("wire.txt"))
		it(`of ${golden.name}`, () => {
			const recorded = `${golden.bytes("wire.txt")}`.trim().split("\n");
			assert.deepEqual([...new Set(recorded).difference(today)], []);
		});
});
