import assert from "node:assert/strict";
import { Both } from "./both.ts";
import { describeEtcdctl } from "./etcdctl.ts";
import { Running } from "./running.ts";

describeEtcdctl("etcdctl prints the same for the gateway as for etcd", () => {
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
