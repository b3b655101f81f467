/** A transfer that names no target may be sent again, but leadership changes once. */
import assert from "node:assert/strict";
import { transfer } from "../../../core/client/node-calls.ts";
import { reasonName } from "../../../core/reasons.ts";
import { BASE_ADDRESS, World } from "../../../sim/world/world.ts";
import { SimulatedClient } from "../client/simulated-client.ts";
import { ask, askNode, OPTIONS, started } from "./asked-world.ts";

describe("a transfer to any", () => {
	it("happens once, even if its answer is lost", () => {
		const w = started(new World({ ...OPTIONS, nodes: 5 }));
		const client = new SimulatedClient(w, 1, 1);
		ask(w, (answered) => client.put("a", "b", answered));
		const old = w.leader()!;
		const before = old.replica!.member!.raft.term;
		w.links.cut(old.address, BASE_ADDRESS + 0x100 + 1);
		const { reason } = askNode(w, client, (asked, call) => transfer(asked, call, 0));
		w.run(w.nowMs + 3000);
		const { term } = w.leader()!.replica!.member!.raft;
		assert.equal(term, before + 1, `the call ended with ${reasonName(reason)}`);
	});
});
