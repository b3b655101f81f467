/** A build of release 0.8.0 could hold a cluster, and its boards formatted themselves. */
import assert from "node:assert/strict";
import { Site } from "../release/site.ts";
import { Golden } from "./golden.ts";
import { loadBoards } from "./program.ts";

for (const golden of Golden.having("built-in-settings.json"))
	describe(`boards that a build of ${golden.name} has made members`, () => {
		it("keep their cluster, key, network and port with a build without any value", async () => {
			const site = await Site.start({}, 2);
			const { all, network } = site.boards;
			loadBoards(golden, "built-in", site);
			network.password = "correct horse";
			for (const board of all) {
				board.chip.config = {};
				board.powerOn();
			}
			await site.boards.advance(5000);
			for (const board of all) {
				board.lines.length = 0;
				board.type("show");
				await site.run(board.id, ({ cluster }) => cluster.put(`updated/${board.id}`, "yes"));
				assert.equal(board.cluster.get("pump/mode"), "on");
			}
			const shown = all.map(({ lines }) => lines.filter((line) => /^(network|port|journal) /.test(line)));
			assert.deepEqual(shown, golden.json("built-in-shown.json"));
		});
	});
