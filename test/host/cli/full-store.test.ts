/** What a person can still write when programs have filled the store. */
import assert from "node:assert/strict";
import { DONE, NO_SPACE } from "../../../core/reasons.ts";
import { spareKeys } from "../../../core/store/capacity.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "./host-cluster.ts";

const A = profileNamed("A");

describe("the command line in a full store", () => {
	useQuickTime();

	it("may take the spare room, which a client's program cannot", async () => {
		using cluster = await HostCluster.start(1, 0, [A]);
		const { keys } = cluster.members.get(1)?.running.store ?? assert.fail();
		// As beside a program.
		keys.hasSpare = true;
		const client = await cluster.client();
		for (let at = 0; (await client.put(`filler${at}`, "")).reason === DONE;) at++;
		assert.equal(keys.count, A.limits.keys - spareKeys(A.limits.keys));
		await cluster.done("put", "pump/mode", "off");
		await cluster.done("put", "balsa/reset", "2 pump");
		assert.equal((await client.put("more", "")).reason, NO_SPACE);
		while (keys.count < A.limits.keys) await cluster.done("put", `typed${keys.count}`, "x");
		assert.match((await cluster.balsa("put", "last", "x")).error, /^balsa: NO_SPACE/);
	});
});
