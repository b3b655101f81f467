import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { EtcdClient } from "../../../scripts/harness/etcd-client";
import { ServedCluster } from "./served-cluster";

const CLIENTS = 50;

describe("writes at the gateway", () => {
	it("share a few sessions, happen once each, and leave no session behind", async () => {
		const served = await ServedCluster.start();
		const gateway = await served.open();
		const client = new EtcdClient(`127.0.0.1:${gateway.port}`);
		const sessions = () => served.cluster.members.get(1)?.running.store.sessions.count ?? -1;
		try {
			const put = async (at: number) => {
				const key = Buffer.from(`key ${at % 10}`);
				await client.call("KV.Put", { key, value: Buffer.from(`${at}`) });
			};
			await Promise.all(Array.from({ length: CLIENTS }, (_, at) => put(at)));
			const request = { key: Buffer.from("key "), range_end: Buffer.from("key!") };
			const { kvs } = await client.call<{ kvs: { version: number }[] }>("KV.Range", request);
			assert.deepEqual(
				kvs.map(({ version }) => version),
				Array.from({ length: 10 }, () => CLIENTS / 10),
			);
			while (sessions() < 4) await sleep(10);
			assert.equal(sessions(), 4);
			await gateway.close();
			while (sessions() > 0) await sleep(10);
		} finally {
			client.close();
			await served.stop();
		}
	});
});
