/** Profile A through the commands and the gateway. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { Etcd3 } from "etcd3";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { PROFILE_A, PROFILE_S } from "../../../core/limits.ts";
import { capacityBytes, pairBytes } from "../../../core/store/capacity.ts";
import { Gateway } from "../../../host/gateway/gateway.ts";
import { formattedImage } from "../../../platform/node/member/image.ts";
import { flashPath } from "../../../platform/node/member/member.ts";
import { PROFILES, profileNamed, profileOf, profileOfFile } from "../../../platform/node/member/profile.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster, ID } from "./host-cluster.ts";
import { runCommand } from "./in-process.ts";

const A = profileNamed("A");
const IDENTITY = { ...ID, id: 1, incarnation: 1 };

describe("profile A", () => {
	useQuickTime();
	it("has room for 128 keys with 8 KiB beside seven places in a line, and for two leases a member", () => {
		const places = PROFILE_A.members * pairBytes("pump/w".length + 12, "board 7".length);
		assert.ok(capacityBytes(PROFILE_A) >= 128 * pairBytes(12, 52) + places);
		assert.ok(PROFILE_A.keys >= 128 + PROFILE_A.members && PROFILE_A.leases >= 2 * PROFILE_A.members);
	});

	it("is told from every other profile by its flash", () => {
		const alone = new Configuration(1);
		alone.add(1, 1, ROLE_VOTER, 1, 1);
		for (const { limits, name, partitionBytes } of PROFILES)
			assert.equal(profileOf(formattedImage(IDENTITY, alone, limits, partitionBytes)).name, name);
		assert.notEqual(profileOf(formattedImage(IDENTITY, alone, PROFILE_S)), A);
	});

	it("is served, reached through the gateway, backed up, restored, inspected and recovered", async () => {
		const cluster = await HostCluster.start(1, 0, [A]);
		const gateway = await Gateway.open({ cluster: cluster.target, listen: "127.0.0.1:0" });
		const etcd = new Etcd3({ hosts: `127.0.0.1:${gateway.port}` });
		try {
			await cluster.settle();
			assert.equal(cluster.members.get(1)?.running.raft.limits, PROFILE_A);
			await Promise.all(Array.from({ length: 40 }, (_, key) => etcd.put(`k${key}`).value("v").exec()));
			assert.equal(await etcd.getAll().count(), 40);
			assert.match((await cluster.balsa("put", "long", "v".repeat(500))).error, /_TOO_LARGE/);
			const [backup, data] = [join(cluster.folder, "a.balsa"), join(cluster.folder, "restored")];
			assert.equal((await cluster.balsa("backup", backup)).code, 0);
			await runCommand(["restore", backup, "--peers", "1=127.0.0.1:7000", "--data", data, "--profile", "A"]);
			assert.equal(profileOfFile(flashPath(data, 1)), A);
			assert.equal((await runCommand(["flash", "inspect", flashPath(data, 1)])).code, 0);
			cluster.crash(1);
			const flash = flashPath(cluster.folder, 1);
			assert.match((await runCommand(["recover", flash, "--force", "--cluster-id", CLUSTER_ID])).out, /--profile A/);
			assert.equal(profileOfFile(flash), A);
		} finally {
			etcd.close();
			await gateway.close();
			cluster.stop();
		}
	});
});
