import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Gateway } from "../../../host/gateway/gateway.ts";
import { PROFILES } from "../../../platform/node/member/profile.ts";
import { EtcdClient } from "../../../scripts/harness/etcd-client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "../cli/host-cluster.ts";

/** A multiple of the operations of a transaction. */
const DELETIONS = 1024;
/** Comparisons and operations of a transaction in each profile. */
const OPERATIONS_MAX = 16;

describe("the gateway", () => {
	useQuickTime();
	// The history of profile L holds a thousand events.
	const cluster = HostCluster.ofSuite(1, 0, [PROFILES[1]]);
	let gateway: Gateway;
	let client: EtcdClient;

	before(async () => {
		gateway = await Gateway.open({ cluster: cluster.target, listen: "127.0.0.1:0" });
		client = new EtcdClient(`127.0.0.1:${gateway.port}`);
	});
	after(async () => {
		client.close();
		await gateway.close();
	});

	it("sends a thousand deletions of one revision in parts, if the client wants that", async () => {
		for (let first = 0; first < DELETIONS; first += OPERATIONS_MAX) {
			const puts = Array.from({ length: OPERATIONS_MAX }, (_, at) => {
				return { request_put: { key: Buffer.from(`part ${first + at}`), value: Buffer.from("x") } };
			});
			await client.call("KV.Txn", { success: puts });
		}
		const range = { key: Buffer.from("part "), range_end: Buffer.from("part!") };
		const parts: { readonly fragment: boolean; readonly events: readonly object[] }[] = [];
		const stream = client.stream("Watch.Watch");
		stream.on("data", (response: (typeof parts)[number]) => parts.push(response));
		stream.on("error", () => undefined);
		stream.write({ create_request: { ...range, fragment: true } });
		while (parts.length === 0) await sleep(10);
		await client.call("KV.DeleteRange", range);
		while (parts.length < 3) await sleep(10);
		stream.cancel();
		assert.deepEqual(
			parts.slice(1).map(({ events, fragment }) => [events.length, fragment]),
			[
				[1000, true],
				[DELETIONS - 1000, false],
			],
		);
	});
});
