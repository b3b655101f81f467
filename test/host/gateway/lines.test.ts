import assert from "node:assert/strict";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { withPrefix } from "../../../platform/node/client/client.ts";
import { EtcdClient } from "../../../scripts/harness/etcd-client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { placesAt } from "./many-watches.ts";
import { ServedCluster } from "./served-cluster.ts";

describe("the gateway's services Lock and Election", () => {
	useQuickTime();
	let served: ServedCluster;
	let keys: EtcdClient;
	const clients: EtcdClient[] = [];

	const open = (port: number, ...service: string[]) => {
		const client = new EtcdClient(`127.0.0.1:${port}`, ...service);
		clients.push(client);
		return client;
	};
	const grant = async () => (await keys.call<{ ID: number }>("Lease.LeaseGrant", { TTL: 60 })).ID;

	beforeEach(async () => {
		served = await ServedCluster.start();
		keys = open((await served.open()).port);
	});
	afterEach(async () => {
		for (const client of clients.splice(0)) client.close();
		await served.stop();
	});

	it("give a lock to one client after the other, also through another gateway", async () => {
		const [one, other] = await Promise.all([served.open(), served.open()]);
		const locks = [one, other].map(({ port }) => open(port, "lock.proto", "v3lockpb"));
		const name = Buffer.from("printer");
		const [first, second, third] = [await grant(), await grant(), await grant()];
		const { key } = await locks[0].call<{ key: Buffer }>("Lock.Lock", { name, lease: first });
		assert.equal(key.toString(), `printer/${first.toString(16)}`);
		// A client that stands in the line again gets what it has.
		assert.deepEqual((await locks[1].call<{ key: Buffer }>("Lock.Lock", { name, lease: first })).key, key);
		const order: number[] = [];
		const impatient = locks[1].call("Lock.Lock", { name, lease: second }, 500);
		await assert.rejects(impatient, /DEADLINE_EXCEEDED/);
		const waiting = locks[1].call("Lock.Lock", { name, lease: third }).then(() => order.push(2));
		order.push(1);
		await locks[1].call("Lock.Unlock", { key });
		await waiting;
		assert.deepEqual(order, [1, 2]);
		const unknown = locks[0].call("Lock.Lock", { name, lease: 12345 });
		await assert.rejects(unknown, /requested lease not found/);
	});

	it("let many calls wait at a few places, and tell a waiter whose lease has ended", async () => {
		const { port } = await served.open();
		const [locks, elections] = [open(port, "lock.proto", "v3lockpb"), open(port, "election.proto", "v3electionpb")];
		const name = Buffer.from("printer");
		const [first, second, third] = [await grant(), await grant(), await grant()];
		const { key } = await locks.call<{ key: Buffer }>("Lock.Lock", { name, lease: first });
		const observers = Array.from({ length: 60 }, () => elections.stream("Election.Observe").end({ name }));
		const leaders = async () => {
			const told = await Promise.all(observers.map((observer) => once(observer, "data")));
			return [...new Set(told.map(([{ kv }]) => kv.lease))];
		};
		assert.deepEqual(await leaders(), [first]);
		const lock = (lease: number) => locks.call("Lock.Lock", { name, lease }, 120_000);
		const lost = assert.rejects(lock(second), /requested lease not found/);
		const waiting = Array.from({ length: 20 }, () => lock(third));
		const native = await served.cluster.client();
		while ((await native.count(...withPrefix("printer/"))).count < 3) await sleep(20);
		assert.ok((await placesAt(native, [1, 2, 3])) <= 8);
		native.destroy();
		await keys.call("Lease.LeaseRevoke", { ID: second });
		await lost;
		const [next] = await Promise.all([leaders(), locks.call("Lock.Unlock", { key }), ...waiting]);
		assert.deepEqual(next, [third]);
		for (const observer of observers) observer.on("error", () => undefined).cancel();
	});

	it("elect a leader in a cluster that was never written, and tell observers what it proclaims", async () => {
		const elections = open((await served.open()).port, "election.proto", "v3electionpb");
		const name = Buffer.from("boiler");
		for (const method of ["KV.Range", "Cluster.MemberList", "Maintenance.Status", "Lease.LeaseLeases"]) {
			const { header } = await keys.call<{ header: { revision: number } }>(method, { key: name });
			assert.ok(header.revision > 0, method);
		}
		await assert.rejects(elections.call("Election.Leader", { name }), /election: no leader/);
		const seen: string[] = [];
		const observing = elections.stream("Election.Observe");
		const untilSeen = async (value: string) => {
			while (seen.at(-1) !== value) await new Promise((resolve) => setTimeout(resolve, 20));
		};
		observing.on("data", ({ kv }: { kv: { value: Buffer } }) => seen.push(kv.value.toString()));
		observing.on("error", () => undefined);
		observing.write({ name });
		observing.end();
		const campaign = async (value: string) => {
			const request = { name, lease: await grant(), value: Buffer.from(value) };
			return (await elections.call<{ leader: object }>("Election.Campaign", request)).leader;
		};
		const leader = await campaign("kitchen");
		await untilSeen("kitchen");
		await elections.call("Election.Proclaim", { leader, value: Buffer.from("kitchen, warm") });
		const next = campaign("cellar");
		await untilSeen("kitchen, warm");
		await elections.call("Election.Resign", { leader });
		await assert.rejects(elections.call("Election.Proclaim", { leader, value: name }), /election: not leader/);
		await next;
		const { kv } = await elections.call<{ kv: { value: Buffer } }>("Election.Leader", { name });
		assert.equal(kv.value.toString(), "cellar");
		await untilSeen("cellar");
		assert.deepEqual(seen, ["kitchen", "kitchen, warm", "cellar"]);
		observing.cancel();
	});
});
