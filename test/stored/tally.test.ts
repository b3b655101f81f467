/** Members with a state machine of their own, whose flash a release has written (make.ts). */
import assert from "node:assert/strict";
import { TAGS_LEVEL } from "../../core/level.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { STATE_BYTES_MAX, Tally } from "../sim/tally.ts";
import { TallySite } from "../sim/tally-site.ts";
import { Golden } from "./golden.ts";

for (const golden of Golden.having("tally.json"))
	describe(`the largest state and commands of one's own, from ${golden.name}`, () => {
		it("open whole, and later commands are applied once", () => {
			const images = [1, 2, 3].map((id) => golden.bytes(`tally-${id}.flash.gz`));
			const site = new TallySite({ images, machine: () => new Tally(STATE_BYTES_MAX.A) });
			const { checksum, revision } = site.settle();
			assert.deepEqual({ checksum, revision }, golden.json("tally.json"));

			site.raise(TAGS_LEVEL);
			let sent = 0;
			for (; !site.leader.replica?.member?.snapshots.taken; sent++) {
				const call = site.beginUnanswered(DONE, PROFILE_A.commandBytes);
				site.world.links.calm();
				assert.equal(site.end(call), DONE);
			}
			for (const node of site.world.nodes) site.world.crash(node);
			assert.equal(site.settle().revision, revision + sent);
		});
	});
