/** A build of release 0.8.0 could hold a cluster, and its boards formatted themselves. */
import assert from "node:assert/strict";
import { type Board, Boards } from "../../../host/exports/testing.ts";
import { checkOut } from "../../release/builds.ts";

const RELEASE_0_8_0 = "52182f03";

/** @returns what `show` says about a board's network, port, cluster, id and key */
async function settingsOf(boards: Boards, board: Board): Promise<string[]> {
	board.lines.length = 0;
	board.type("show");
	await boards.advance(500);
	return board.lines.filter((line) => /^(network|port|journal) /.test(line));
}

describe("boards that a build of 0.8.0 has made members", () => {
	it("keep their cluster, key and network in an update to a build without any value", async () => {
		const boards = await Boards.start({
			program: new URL("../application/id.program.js", import.meta.url),
			wire(board) {
				board.sources = checkOut(RELEASE_0_8_0);
				const { config } = board.chip;
				// Each board finds its id by its MAC, and none has the default port.
				const members = config["members"].replace(/(\d)=[\d.]+/g, "$&:710$1/240ac400000$1");
				board.chip.config = { ...config, members, node: "", password: "correct horse", clusterLevel: "8" };
			},
		});
		boards.network.password = "correct horse";
		await boards.advance(100);
		await boards.wait(boards.all[0].cluster.put("pump/mode", "on"));
		for (const board of boards.all) {
			const before = await settingsOf(boards, board);
			assert.match(before.join("\n"), new RegExp(`\\.1${board.id}\nport +710${board.id}\n.* node ${board.id} .*key 1`));
			board.sources = undefined;
			board.chip.config = {};
			board.powerOn();
			await boards.advance(5000);
			assert.deepEqual(await settingsOf(boards, board), before);
			await boards.wait(board.cluster.put(`updated/${board.id}`, "yes"));
		}
		for (const { cluster } of boards.all) assert.equal(cluster.get("pump/mode"), "on");
	});
});
