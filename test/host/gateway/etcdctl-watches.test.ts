import assert from "node:assert/strict";
import { Both } from "./both.ts";
import { describeEtcdctl } from "./etcdctl.ts";
import { Running } from "./running.ts";

describeEtcdctl("etcdctl watch prints the same for the gateway as for etcd", () => {
	let both: Both;
	const watches: Running[] = [];
	beforeEach(async () => {
		both = await Both.start();
	});
	afterEach(async () => {
		await Promise.all(watches.splice(0).map((watch) => watch.stop()));
		await both.stop();
	});

	/** Begins a watch at each. @returns functions that wait for a text, and compare what was printed up to it */
	function watch(...words: string[]): (last: string) => Promise<string> {
		const [etcd, gateway] = [both.etcdAddress, both.gatewayAddress].map(
			(address) => new Running(address, ["watch", ...words]),
		);
		watches.push(etcd, gateway);
		return async (last) => {
			await Promise.all([etcd.until(last), gateway.until(last)]);
			assert.equal(gateway.output, etcd.output);
			return gateway.output;
		};
	}

	it("events of the past and of the future, of one key, of a range and of a prefix", async () => {
		await both.ask("put", "room/1", "a");
		await both.ask("put", "room/1", "b");
		const all = watch("room/", "--prefix", "--rev", "4", "--prev-kv");
		const one = watch("room/1", "--rev", "5");
		const range = watch("room/2", "room/4", "--rev", "1");
		await both.ask("put", "room/3", "c");
		await both.ask("put", "room/4", "d");
		await both.ask("del", "room/", "--prefix");
		await both.ask("put", "room/3", "end");
		await both.ask("put", "room/1", "end");
		assert.match(await all("room/1\nend\n"), /DELETE\nroom/);
		assert.match(await one("end\n"), /DELETE\nroom/);
		assert.match(await range("end\n"), /DELETE\nroom/);
	});

	it("a watch from now on", async () => {
		watch("lamp", "--prefix");
		// Nothing tells when etcdctl has begun. So a key changes until both have seen it.
		while (watches.some(({ output }) => output === "")) await both.ask("put", "lamp/1", "on");
		await both.ask("put", "lamp/2", "end");
		for (const each of watches) {
			await each.until("end\n");
			assert.match(each.output, /^(PUT\nlamp\/1\non\n)+PUT\nlamp\/2\nend\n$/);
		}
	});

	it("a watch of a revision that was compacted", async () => {
		for (const value of ["1", "2", "3"]) await both.ask("put", "a", value);
		await both.ask("compaction", "6");
		await watch("a", "--rev", "4")("Error: ");
	});
});
