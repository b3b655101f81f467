import assert from "node:assert/strict";
import { cases } from "../../cases.ts";
import { LeaseStorm } from "./lease-storm.ts";

const SEEDS = cases(200);

describe("leases under late orders and quick restarts", () => {
	for (const [kind, quietAfterMs, hasProbes] of [
		["", 0, false],
		["with quiescence, ", 300, false],
		["in turns with probes, ", 0, true],
	] as const) {
		it(`serve no stale read, ${kind}${SEEDS} seeds`, () => {
			const sum = { leaseReads: 0, reads: 0, writes: 0, orders: 0 };
			for (let seed = 1; seed <= SEEDS; seed++) {
				const storm = new LeaseStorm(seed, quietAfterMs, hasProbes);
				try {
					storm.run();
				} catch (error) {
					throw new Error(`seed ${seed}: ${error instanceof Error ? error.message : error}`, { cause: error });
				}
				sum.leaseReads += storm.leaseReads;
				sum.reads += storm.reads;
				sum.writes += storm.writes;
				sum.orders += storm.orders;
			}
			console.log(`      ${JSON.stringify(sum)}`);
			assert.ok(sum.leaseReads > 10 * SEEDS && sum.orders > SEEDS && sum.writes > 10 * SEEDS);
		});
	}
});
