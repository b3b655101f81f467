import assert from "node:assert/strict";
import { Health } from "../../../host/entities/health";
import { BalsaClient } from "../../../platform/node/client/client";
import { parseClusterId } from "../../../platform/node/drivers/cluster-id";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster";

/** Longer than mocha waits, so a question with the client's own time limit fails the test. */
const HOUR_MS = 3_600_000;

describe("the health of the boards", () => {
	let cluster: HostCluster;
	let client: BalsaClient;

	beforeEach(async () => {
		cluster = await HostCluster.start(3);
		await cluster.settle();
	});
	afterEach(() => {
		client.destroy();
		cluster.stop();
	});

	for (const question of ["peers", "metrics"] as const)
		it(`does not wait for a leader that dies before it is asked for its ${question}`, async () => {
			const members = [1, 2, 3].map((id) => ({ id, address: "127.0.0.1", port: cluster.port(id) }));
			const target = { ...(parseClusterId(CLUSTER_ID) ?? assert.fail()), members };
			client = await BalsaClient.open({ ...target, timeoutMs: HOUR_MS });
			const ask = client[question].bind(client);
			let dead = 0;
			Object.assign(client, {
				[question](id: number, timeoutMs?: number) {
					dead ||= id;
					cluster.crash(dead);
					return ask(id, timeoutMs);
				},
			});
			const health = new Health(client, target);
			await health.ask();
			assert.equal((await health.ask()).find(({ id }) => id === dead)?.role, "silent");
		});
});
