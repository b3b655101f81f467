import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Writers } from "../../../host/gateway/writers.ts";
import { EtcdClient } from "../../../scripts/harness/etcd-client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { ServedCluster } from "./served-cluster.ts";

const CLIENTS = 50;

describe("writes at the gateway", () => {
	useQuickTime();
	it("happen once each, and leave no session behind", async () => {
		await using served = await ServedCluster.start();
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
			while (sessions() < 1) await sleep(10);
			await gateway.close();
			while (sessions() > 0) await sleep(10);
		} finally {
			client.close();
		}
	});

	it("share four sessions, however many are under way", async () => {
		await using served = await ServedCluster.start();
		const writers = new Writers(() => served.cluster.target);
		try {
			const put = (at: number) => writers.use((client) => client.put("key", `${at}`));
			const answers = await Promise.all(Array.from({ length: 2 * CLIENTS }, (_, at) => put(at)));
			assert.equal(new Set(answers.map(({ revision }) => revision)).size, 2 * CLIENTS);
			assert.equal(served.cluster.members.get(await served.leader())?.running.store.sessions.count, 4);
		} finally {
			await writers.close();
		}
	});
});
