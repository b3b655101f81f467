import assert from "node:assert/strict";
import { Both } from "./both.ts";
import { describeEtcdctl } from "./etcdctl.ts";
import { Running } from "./running.ts";

describeEtcdctl("an etcdctl that runs on prints the same for the gateway as for etcd", () => {
	let both: Both;
	const running: Running[] = [];
	beforeEach(async () => {
		both = await Both.start();
	});
	afterEach(async () => {
		await Promise.all(running.splice(0).map((each) => each.stop()));
		await both.stop();
	});

	/** Starts a program at each. */
	const start = (...words: string[]) => {
		const pair = [both.etcdAddress, both.gatewayAddress].map((address) => new Running(address, words));
		running.push(...pair);
		return pair;
	};

	/** Begins a watch at each. @returns functions that wait for a text, and compare what was printed up to it */
	function watch(...words: string[]): (last: string) => Promise<string> {
		const [etcd, gateway] = start("watch", ...words);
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
		while (running.some(({ output }) => output === "")) await both.ask("put", "lamp/1", "on");
		await both.ask("put", "lamp/2", "end");
		for (const each of running) {
			await each.until("end\n");
			assert.match(each.output, /^(PUT\nlamp\/1\non\n)+PUT\nlamp\/2\nend\n$/);
		}
	});

	it("a watch of a revision that was compacted", async () => {
		for (const value of ["1", "2", "3"]) await both.ask("put", "a", value);
		await both.ask("compaction", "6");
		await watch("a", "--rev", "4")("Error: ");
	});

	/** @returns the outputs without the leases in the keys */
	const outputs = (pair: readonly Running[]) => pair.map(({ output }) => output.replace(/\/[\da-f]+\n/g, "/LEASE\n"));

	it("when a lock goes from one to the next", async () => {
		const first = start("lock", "printer");
		await Promise.all(first.map((each) => each.until("printer/")));
		const second = start("lock", "printer", "echo", "done");
		await Promise.all(first.map((each) => each.stop()));
		await Promise.all(second.map((each) => each.until("done\n")));
		for (const pair of [first, second]) assert.equal(...(outputs(pair) as [string, string]));
	});

	it("when a leader is elected, and another one follows", async () => {
		const first = start("elect", "boiler", "kitchen");
		await Promise.all(first.map((each) => each.until("kitchen\n")));
		const observer = start("elect", "--listen", "boiler");
		await Promise.all(observer.map((each) => each.until("kitchen\n")));
		const second = start("elect", "boiler", "cellar");
		await Promise.all(first.map((each) => each.stop()));
		await Promise.all([...second, ...observer].map((each) => each.until("cellar\n")));
		for (const pair of [first, second, observer]) assert.equal(...(outputs(pair) as [string, string]));
	});
});
