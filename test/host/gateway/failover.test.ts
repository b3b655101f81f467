import assert from "node:assert/strict";
import { useQuickTime } from "../../quick-time.ts";
import { describeEtcdctl, etcdctl } from "./etcdctl.ts";
import { Running } from "./running.ts";
import { ServedCluster } from "./served-cluster.ts";

describeEtcdctl("etcdctl goes on when a gateway or the leader dies", () => {
	useQuickTime();
	let served: ServedCluster;
	beforeEach(async () => {
		served = await ServedCluster.start();
	});
	afterEach(() => served.stop());

	it("with its watch, without a gap, and with its lock", async () => {
		const gateways = [await served.open(), await served.open()];
		const addresses = gateways.map(({ port }) => `127.0.0.1:${port}`);
		const both = addresses.join();
		const watch = new Running(both, ["watch", "count", "--rev", "1"]);
		const lock = new Running(both, ["lock", "job", "--ttl", "30"]);
		const running = [watch, lock];
		try {
			await lock.until("job/");
			const next = new Running(both, ["lock", "job", "--ttl", "30", "echo", "next"]);
			running.push(next);
			let count = 0;
			const put = async (address: string) => {
				for (let i = 0; i < 5; i++) assert.equal(await etcdctl(address, ["put", "count", `${++count}`]), "OK\n");
			};
			await put(addresses[0]);
			await watch.until("\n5\n");
			served.cluster.crash(await served.leader());
			await put(addresses[0]);
			await watch.until("\n10\n");
			await gateways[0].close();
			await put(addresses[1]);
			await watch.until("\n15\n");
			const values = watch.output.match(/^\d+$/gm);
			assert.deepEqual(
				values,
				Array.from({ length: 15 }, (_, at) => `${at + 1}`),
			);
			assert.equal(next.output, "");
			await lock.stop();
			await next.until("next\n");
		} finally {
			await Promise.all(running.map((each) => each.stop()));
		}
	});
});
