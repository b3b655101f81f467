import assert from "node:assert/strict";
import { Configuration } from "../../core/configuration.ts";
import { PROBES_LEVEL } from "../../core/level.ts";
import { cases } from "../cases.ts";
import { Site } from "./failover.ts";

const { stallMs } = new Configuration(1);

const seeds = (count: number) => Array.from({ length: count }, (_, at) => at + 1);

describe("boards whose leader dies", () => {
	for (const nodes of [3, 5])
		it(`acknowledge the next write after a median of 0.8 s at most, as ${nodes} members`, () => {
			const runs = seeds(30).map((seed) => new Site(seed, nodes).failOver());
			const times = runs.map(({ writeMs }) => writeMs).sort((one, other) => one - other);
			console.log(`      median ${times[15]} ms, worst ${times[29]} ms`);
			assert.ok(times[15] <= 800, String(times));
			for (const { elections, leaderMs, requests, writeMs } of runs) {
				assert.equal(elections, 1);
				// The client needs a pause and a few round trips, and asks about six times a second.
				assert.ok(writeMs - leaderMs <= 400, `the client was ${writeMs - leaderMs} ms late`);
				assert.ok(requests <= 14, `the client sent ${requests} requests`);
			}
		});

	it("are found by a client as soon if another member is dead too", () => {
		for (const seed of seeds(8)) {
			const site = new Site(seed, 5);
			site.w.crash(site.w.nodes.filter((node) => node !== site.w.leader())[seed % 4]);
			const { leaderMs, writeMs } = site.failOver();
			assert.ok(writeMs - leaderMs <= 700, `seed ${seed}: the client was ${writeMs - leaderMs} ms late`);
		}
	});
});

describe("boards whose leader lives", () => {
	it("keep it although a fifth of all datagrams is lost, and each erase stalls them for the longest time", () => {
		for (const seed of seeds(cases(10))) assert.equal(new Site(seed, 3, 2).endure(200, 60_000).elections, 0);
	});

	it("do not doubt it if it stalls for the longest time just before a heartbeat, but do after a longer stall", () => {
		for (const nodes of [3, 5]) assert.equal(new Site(1, nodes).stallLeader(stallMs), 0);
		assert.notEqual(new Site(1, 3).stallLeader(stallMs + 100), 0);
	});

	it("keep it once each of them has been blocked by its program", () => {
		for (const seed of seeds(cases(10))) {
			const site = new Site(seed, 5);
			assert.equal(site.blockAll(9), site.blockAll(60), `seed ${seed}`);
		}
	});

	it("have fewer slow writes with probes than without, if links fail in bursts", () => {
		const slow = (level: number) => new Site(1, 3, 1, level).slowSeconds(1, 1000, 400);
		const [without, probing] = [slow(PROBES_LEVEL - 1), slow(PROBES_LEVEL)];
		assert.ok(probing < without, `${probing} and ${without}`);
	});

	it("send no probe on a good network", () => {
		const datagrams = (level: number) => new Site(1, 3, 1, level).idleDatagrams();
		assert.equal(datagrams(PROBES_LEVEL), datagrams(PROBES_LEVEL - 1));
	});
});
