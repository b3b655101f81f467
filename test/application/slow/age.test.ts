import assert from "node:assert/strict";
import { ageOf } from "../../../application/recipes/age.ts";
import { RevisionTimes } from "../../../application/recipes/revision-times.ts";
import { Random } from "../../../sim/random.ts";
import { elected } from "../plant.ts";

function assertBound(ageMs: number, trueMs: number): void {
	assert.ok(ageMs >= trueMs && ageMs <= 1.1 * trueMs + 2000, `${ageMs} ms for a true age of ${trueMs} ms`);
}

describe("ageOf", () => {
	it("knows the age of what was written since its first call, also through an outage, and writes nothing", async () => {
		const { leader, plant, second, third } = await elected();
		const age = (key: string) => ageOf(second.cluster, key);
		await plant.wait(third.cluster.put("old", "1"));
		assert.equal(age("old"), Infinity);
		await plant.advance(1500);
		await plant.wait(third.cluster.put("new", "1"));
		const [writtenMs, { lastIndex }] = [plant.nowMs, leader.member.raft.log];
		for (let step = 0; step < 60; step++) {
			await plant.advance(1000);
			assertBound(age("new"), plant.nowMs - writtenMs);
		}
		assert.deepEqual([age("old"), age("missing"), leader.member.raft.log.lastIndex], [Infinity, Infinity, lastIndex]);
		plant.isolate(second);
		await plant.advance(60_000);
		assertBound(age("new"), plant.nowMs - writtenMs);
	});

	it("does not take a value for new that has reached the board late, or that is from before a power cut", async () => {
		const { plant, second, stations, third } = await elected();
		ageOf(second.cluster, "level");
		await plant.advance(1500);
		plant.isolate(second);
		await plant.wait(third.cluster.put("level", "1"));
		await plant.advance(30_000);
		plant.heal();
		await plant.until(() => second.cluster.get("level") === "1");
		assert.ok(ageOf(second.cluster, "level") >= 30_000);
		for (const station of stations) station.boot();
		plant.onStep = () => assert.equal(ageOf(second.cluster, "level"), Infinity);
		await plant.advance(10_000);
		assert.equal(second.cluster.get("level"), "1");
	});

	it("keeps its error within a tenth for ten years of writes, in a table of fixed size", () => {
		for (let seed = 1; seed <= 3; seed++) {
			const [times, random] = [new RevisionTimes(), new Random(seed)];
			const writtenMs = [0];
			const base = 2 ** 40;
			// The first seed has bursts at ever shorter distances, which keeps the most marks.
			const endMs = 10 * 365 * 86_400_000;
			let nowMs = 0;
			while (nowMs < endMs - 1000) {
				times.note(base + writtenMs.length - 1, nowMs);
				writtenMs.push(nowMs + random.below(1000));
				times.note(base + writtenMs.length - 1, (nowMs += 1000));
				const pauseMs = seed === 1 ? 0.039 * (endMs - nowMs) : random.below(100_000) * (seed === 2 ? 1000 : 100);
				nowMs += random.chance(500) ? 0 : Math.floor(pauseMs);
			}
			// With a drift of 1 % each way, the time on the board's clock may be 2 % too high.
			for (let revision = 1; revision < writtenMs.length; revision++)
				assertBound(1.0203 * (nowMs - times.writtenAfterMs(base + revision)), nowMs - writtenMs[revision]);
		}
	});
});
