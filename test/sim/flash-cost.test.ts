import assert from "node:assert/strict";
import { APPENDS, measureFlash } from "../../sim/bench/flash.ts";

/** By entries of an append: the most bytes and erases for an entry of 96 bytes. */
const LIMITS: { readonly [entries: number]: readonly [number, number] } = { 1: [165, 0.04], 8: [130, 0.032] };

describe("an entry of 96 bytes on flash", () => {
	for (const entries of APPENDS)
		it(`costs few bytes and erases in appends of ${entries}, and the ring wears evenly`, () => {
			const found = measureFlash(entries);
			const [bytes, erases] = LIMITS[entries];
			assert.ok(found.bytesPerEntry <= bytes, `${found.bytesPerEntry} bytes`);
			assert.ok(found.erasesPerEntry <= erases, `${found.erasesPerEntry} erases`);
			assert.ok(found.wearMaxOverMean <= 1.2, `${found.wearMaxOverMean}`);
			assert.ok(found.programsPerBoot <= 2);
		});
});
