/** The npm package `etcd3`, a client of etcd that is neither ours nor etcd's own. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";
import { Both } from "./both.ts";
import { describeEtcdctl } from "./etcdctl.ts";

/** Does what the examples of the package do. @returns what they find */
async function examples(address: string): Promise<object> {
	const client = new Etcd3({ hosts: address });
	try {
		await client.put("foo").value("bar");
		const read = [await client.get("foo").string(), await client.getAll().prefix("f").strings()];

		const seen: string[] = [];
		const watcher = await client.watch().key("watched").create();
		watcher.on("put", ({ value }) => seen.push(value.toString()));
		for (const value of ["1", "2"]) await client.put("watched").value(value);
		while (seen.length < 2) await sleep(10);
		await watcher.cancel();

		const lease = client.lease(10);
		await lease.put("leased").value("x");
		const leased = [await client.get("leased").string()];
		await lease.revoke();
		leased.push(String(await client.get("leased").string()));

		const swap = client.if("foo", "Value", "==", "bar").then(client.put("foo").value("baz"));
		const { succeeded } = await swap.else(client.put("foo").value("no")).commit();
		const memory = await client.stm().transact(async (transaction) => {
			const value = await transaction.get("foo").string();
			await transaction.put("foo").value(`${value}!`);
			return value;
		});
		const locked = await client.lock("printer").do(async () => client.getAll().prefix("printer").count());

		const election = client.election("boiler", 5);
		const campaign = election.campaign("kitchen");
		await once(campaign, "elected");
		const leader = await election.leader();
		await campaign.resign();
		const { deleted } = await client.delete().all();
		return { read, seen, leased, succeeded, memory, locked, leader, deleted };
	} finally {
		client.close();
	}
}

describeEtcdctl("the client etcd3", () => {
	let both: Both;
	before(async () => {
		both = await Both.start();
	});
	after(() => both.stop());

	it("finds the same at the gateway as at etcd", async () => {
		const found = await examples(both.gatewayAddress);
		assert.deepEqual(found, await examples(both.etcdAddress));
		assert.deepEqual(found, {
			read: ["bar", { foo: "bar" }],
			seen: ["1", "2"],
			leased: ["x", "null"],
			succeeded: true,
			memory: "baz",
			locked: 1,
			leader: "kitchen",
			deleted: "2",
		});
	});
});
