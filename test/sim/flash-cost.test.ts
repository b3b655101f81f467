import assert from "node:assert/strict";
import { APPENDS, measureFlash } from "../../sim/bench/flash.ts";

/** By entries of an append: the most bytes and erases for an entry of 96 bytes. */
const LIMITS: { readonly [entries: number]: readonly [number, number] } = { 1: [165, 0.04], 8: [130, 0.032] };

describe("an entry of 96 bytes on flash", () => {
	for (const entries of APPENDS)
		it(`costs few bytes and erases in appends of ${entries}, and the ring wears evenly`, () => {
			const found = JSON.parse(measureFlash(entries)) as { readonly [figure: string]: number };
			const [bytes, erases] = LIMITS[entries];
			assert.ok(found["flash_bytes_per_entry"] <= bytes, `${found["flash_bytes_per_entry"]} bytes`);
			assert.ok(found["flash_erases_per_entry"] <= erases, `${found["flash_erases_per_entry"]} erases`);
			assert.ok(found["wear_max_over_mean"] <= 1.2, `${found["wear_max_over_mean"]}`);
			assert.ok(found["flash_programs_per_boot"] <= 2);
		});
});
