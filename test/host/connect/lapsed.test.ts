/** The watch of a computer that no leader answers. */
import assert from "node:assert/strict";
import { connect } from "../../../host/exports/client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster.ts";
import { until } from "../emulator/wait.ts";

describe("a watch on a computer", () => {
	useQuickTime();
	it("drops a key whose lease has lapsed in an outage, and has it again with the leader", async function () {
		this.timeout(120_000);
		const members = await HostCluster.start(1);
		const own = await connect({ members: members.address(1), clusterId: CLUSTER_ID, warn() {} });
		try {
			const values = new Map<string, string | undefined>();
			await own.put("s/fixed", "1");
			await own.put("s/long", "2", { ttlSeconds: 3000 });
			await own.put("s/online", "3", { ephemeral: true });
			const view = Reflect.get(
				own.watch("s/", (key, value) => values.set(key, value)),
				"view",
			);
			await until("the first values", () => values.size === 3);
			await until("the long lease's time", () => view.leaseSeconds?.(view.get(Buffer.from("s/long")).lease) !== 1);
			members.crash(1);
			await until("the lapse", () => values.get("s/online") === undefined);
			assert.deepEqual([...values.values()], ["1", "2", undefined]);
			await members.boot(1);
			await until("the return", () => values.get("s/online") === "3");
		} finally {
			await own.close();
			members.stop();
		}
	});
});
