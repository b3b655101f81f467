/** What a computer does in a restored cluster, whose revisions and ids of leases have up to 48 bits. */
import assert from "node:assert/strict";
import { Queue } from "../../../application/recipes/all.ts";
import { backupText, readBackupFile } from "../../../host/admin/backup/file.ts";
import { waitersOf } from "../../../host/admin/update/job-site.ts";
import { connect, type RemoteCluster } from "../../../host/exports/client.ts";
import { Overview } from "../../../host/page/server/overview.ts";
import { ViewServer } from "../../../host/page/server/server.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { clusterIdText } from "../../../platform/node/drivers/cluster-id.ts";
import { useQuickTime } from "../../quick-time.ts";
import { FIRST_RELEASE, Scratch } from "../../stored/golden.ts";
import { HostCluster } from "../cli/host-cluster.ts";
import { until } from "../emulator/wait.ts";

const WAIT_MS = 60_000;
/** It has 15 decimal digits, and begins with a letter in a key. */
const REVISION = 0xa00000000000;

describe("a computer in a restored cluster", () => {
	useQuickTime();
	const scratch = new Scratch();
	let members: HostCluster;
	let client: BalsaClient;
	let own: RemoteCluster;
	let overview: Overview;

	beforeEach(async () => {
		const backup = {
			...readBackupFile(FIRST_RELEASE.path("rotated.balsa")),
			revision: REVISION,
			pairs: [],
			leases: [],
		};
		members = await HostCluster.restore(scratch.write("old.balsa", backupText(backup)), 1, "--no-key");
		const target = { ...members.target, members: [] };
		client = await members.client();
		own = await connect({ members: members.address(1), clusterId: clusterIdText(target) });
		overview = new Overview(client, target, "", WAIT_MS, []);
	});
	afterEach(async () => {
		await own.close();
		members.stop();
	});

	it("has one holder of a job, which the page, an update and `balsa lock` see", async () => {
		const first = own.lead("pump", { label: "first" });
		await until("the first holder", () => first.token > REVISION);
		const second = own.lead("pump", { label: "second" });
		await until("the second waiter", () => Reflect.get(second, "place").position > 0);
		assert.notEqual((await members.balsa("lock", "--wait", "300", "pump", "--", "true")).code, 0);
		await own.put("pump/r202612291200", "17");
		assert.deepEqual([...(await own.list("pump/"))], [["pump/r202612291200", "17"]]);
		assert.deepEqual((await overview.keys()).jobs, [{ name: "pump", holder: "first", waiting: 1 }]);
		assert.equal((await waitersOf(client, Buffer.from("pump"))).length, 2);
		assert.equal(second.token, 0);
		first.close();
		await until("the second holder", () => second.token > REVISION);
		second.close();
		assert.equal((await members.balsa("lock", "--wait", `${WAIT_MS}`, "pump", "--", "true")).code, 0);
	});

	it("changes an item in the page's editor, but not its claim", async () => {
		const queue = new Queue(own, "q");
		await queue.push("bed 3");
		await queue.take();
		const [item, claim] = (await client.range("q/", "q0")).pairs;
		const server = Object.assign(await ViewServer.open(), { overview, writeToken: "writer" });
		const edit = ({ key, modRevision }: typeof item) => {
			const query = `token=writer&key=${Buffer.from(key).toString("hex")}&value=a?b&revision=${modRevision}`;
			return fetch(`${server.url}value?${query}`, { method: "POST" }).then((response) => response.text());
		};
		try {
			assert.equal(await edit(item), "");
			assert.match(await edit(claim), /KEY_OF_BALSA/);
			assert.equal(await own.read(item.key), "a?b");
		} finally {
			server.close();
		}
	});
});
