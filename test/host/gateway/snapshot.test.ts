import assert from "node:assert/strict";
import { join } from "node:path";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "../cli/host-cluster.ts";
import { describeEtcdctl, etcdctl } from "./etcdctl.ts";
import { ServedCluster } from "./served-cluster.ts";

describeEtcdctl("etcdctl snapshot save", () => {
	useQuickTime();
	it("saves a backup of which `balsa restore` makes a new cluster", async () => {
		await using served = await ServedCluster.start();
		const address = `127.0.0.1:${(await served.open()).port}`;
		const path = join(served.cluster.folder, "snapshot.db");
		// More than one part of the answer: 16 KiB, and half as much again for numbers and names.
		for (let key = 0; key < 30; key++) await etcdctl(address, ["put", `key${key}`, "\u0001".repeat(500)]);
		assert.match(await etcdctl(address, ["snapshot", "save", path]), /Snapshot saved at .*snapshot\.db/);
		using restored = await HostCluster.restore(path, 1);
		const { out } = await restored.balsa("range", "--json");
		assert.equal(out, (await served.cluster.balsa("range", "--json")).out);
		assert.equal(out.trim().split("\n").length, 30);
	});
});
