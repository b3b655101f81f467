/** Watches that continue from a revision which the members' history no longer has. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { Gateway } from "../../../host/gateway/gateway.ts";
import { type BalsaClient, withPrefix } from "../../../platform/node/client/client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "../cli/host-cluster.ts";
import { until } from "../emulator/wait.ts";
import { describeEtcdctl } from "./etcdctl.ts";
import { Running } from "./running.ts";
import { WatchClient } from "./watch-client.ts";

describeEtcdctl("a watch from before the history", () => {
	useQuickTime();
	let cluster: HostCluster;
	let native: BalsaClient;
	let gateway: Gateway;
	let client: WatchClient;

	async function open(listen = "127.0.0.1:0"): Promise<void> {
		gateway = await Gateway.open({ cluster: cluster.target, listen });
		client = new WatchClient(gateway.port);
	}

	async function close(): Promise<void> {
		client.close();
		await gateway.close();
	}

	async function use(started: HostCluster): Promise<void> {
		cluster = started;
		await cluster.settle();
		native = await cluster.client();
		await open();
	}

	async function stop(): Promise<void> {
		await close();
		cluster.stop();
	}

	const put = async (key: string) => (await native.put(key, "")).revision;

	/** Overflows the history. A member itself lets a watch pass lost revisions, unless they have a deletion. */
	async function churn(): Promise<void> {
		await Promise.all(Array.from({ length: 200 }, () => put("other")));
		await native.delete("other");
	}

	/** @returns what a watch tells first. Its key is written, so that there is something to tell */
	async function firstNews(name: string, start_revision: number): Promise<string> {
		const id = await client.watch(name, { start_revision });
		await client.allTold(id);
		const next = await put(name);
		await client.until(() => client.told(id).length > 0);
		return client.told(id)[0].replace(`@${next}`, "@next");
	}

	beforeEach(async () => use(await HostCluster.start(1)));
	afterEach(stop);

	it("lets a standby of `etcdctl elect` outlive its gateway", async () => {
		const address = `127.0.0.1:${gateway.port}`;
		const holder = new Running(address, ["elect", "job", "first"]);
		await holder.until("first");
		const standby = new Running(address, ["elect", "job", "second"]);
		const isWatched = () => cluster.members.get(1)?.running.requests.reads.watches.count === 1;
		try {
			await until("the standby's key", async () => (await native.count(...withPrefix("job/"))).count === 2);
			await until("its watch", isWatched);
			await churn();
			await close();
			await open(address);
			await native.delete(holder.output.split("\n")[0]);
			await until("the standby's turn", () => standby.output !== "");
			assert.match(standby.output, /^job\/\w+\n/);
		} finally {
			await Promise.all([holder.stop("SIGKILL"), standby.stop("SIGKILL")]);
		}
	});

	it("goes on for one key that is unchanged, or whose changes the history has", async () => {
		for (const key of ["same", "released"]) await put(key);
		const first = (await put("mark")) + 1;
		await churn();
		const { revision } = await native.delete("released");
		assert.equal(await firstNews("same", first), "same@next");
		assert.equal(await firstNews("released", first), `-released@${revision}`);
	});

	it("ends for a range, and for a key that has changed or does not exist", async () => {
		for (const key of ["range/same", "changed", "deleted"]) await put(key);
		const first = await put("edge");
		for (const key of ["changed", "created", "fleeting"]) await put(key);
		for (const key of ["deleted", "fleeting"]) await native.delete(key);
		await churn();
		for (const name of ["range/", "edge", "changed", "deleted", "created", "fleeting"])
			assert.equal(await firstNews(name, first), "compacted", name);
	});

	it("ends if a restore lies between, also the second one, and goes on within the restored cluster", async () => {
		for (const key of ["across/1", "across/2", "within/1", "within/2"]) await put(key);
		for (const round of [1, 2]) {
			const backup = join(cluster.folder, "old.balsa");
			assert.equal((await cluster.balsa("backup", backup)).code, 0);
			const seen = await put(`across/${round}`);
			const restored = await HostCluster.restore(backup, 1);
			await stop();
			await use(restored);
			const first = (await put("mark")) + 1;
			await churn();
			assert.equal(await firstNews(`across/${round}`, seen + 1), "compacted");
			assert.equal(await firstNews(`within/${round}`, first), `within/${round}@next`);
		}
	});
});
