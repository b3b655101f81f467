import { strict as assert } from "node:assert";
import { CONFLICT, DONE, KEY_NOT_FOUND } from "../../../core/reasons.ts";
import { World } from "../../../sim/world/world.ts";
import { ask, booted, OPTIONS } from "../replica/asked-world.ts";
import { SimulatedClient } from "./simulated-client.ts";

describe("client and whole replicas", () => {
	it("writes, reads and closes with the production code of both sides", () => {
		const w = booted(new World({ ...OPTIONS, nodes: 5 }));
		const client = new SimulatedClient(w, 1, 1);
		const revisions = ["a", "b", "c"].map((value) => ask(w, (answered) => client.put("key", value, answered)).revision);
		assert.deepEqual(revisions, [1, 2, 3]);
		const found = ask(w, (answered) => client.get("key", answered));
		assert.equal(found.value, "c");
		assert.equal(found.modRevision, 3);
		assert.equal(ask(w, (answered) => client.get("other", answered)).reason, KEY_NOT_FOUND);
		assert.equal(ask(w, (answered) => client.compareAndPut("key", 2, "d", answered)).reason, CONFLICT);
		assert.equal(ask(w, (answered) => client.close(answered)).reason, DONE);
		assert.equal(w.leader()?.replica?.member?.store.sessions.count, 0);
	});
});
