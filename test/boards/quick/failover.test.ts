/** The main job, once. */
import assert from "node:assert/strict";
import { reasonName } from "../../../core/reasons.ts";
import { withBoards } from "../../../scripts/harness/boards/boards.ts";

describe("five boards with a key", () => {
	it("keep a write when their leader loses power, and take the next one", () =>
		withBoards(
			"failover",
			async (boards) => {
				const { id, term } = await boards.leader();
				const client = await boards.open();
				assert.equal(reasonName((await client.put("pump", "on")).reason), "DONE");
				await boards.cluster.request({ command: "node", action: "kill", id });
				await boards.leader(boards.alive, term + 1);
				assert.equal(Buffer.from((await client.get("pump")).value).toString(), "on");
				assert.equal((await client.put("pump", "off")).revision, 2);
			},
			true,
		));
});
