/** The stories of the page. Each checks its own words (sim/stories/stage.ts). */
import assert from "node:assert/strict";
import { Run } from "../../sim/run/run.ts";
import { Stage, stageOptions } from "../../sim/stories/stage.ts";
import { type Story, TITLES } from "../../sim/stream/titles.ts";
import { recorded } from "./recorded.ts";

describe("the story", () => {
	for (const story of Object.keys(TITLES) as Story[])
		it(`${story} happens as it is told, in steps of two sentences`, () => {
			const timeline = recorded({ story });
			const steps = timeline.all("step");
			assert.deepEqual(timeline.all("violation"), []);
			assert.ok(steps.length >= 3);
			assert.equal(new Set(steps.map(({ ms }) => ms)).size, steps.length, "a step takes no time");
			for (const { text } of steps) assert.match(text, /^[^.]+\. [^.]+\.$/);
		});

	it("of a minority that elects a leader fails", () => {
		const untrue = (stage: Stage) => {
			stage.strike("kill", 2, 3);
			stage.elect(1);
		};
		assert.throws(
			() => new Stage(new Run(stageOptions(3, 0), null, null), () => {}).perform(untrue),
			/not true that node 1 leads/,
		);
	});
});
