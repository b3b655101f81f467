import assert from "node:assert/strict";
import { truncateSync } from "node:fs";
import { PROFILE_L, PROFILE_M } from "../../../core/limits.ts";
import { BalsaMember, flashPath } from "../../../platform/node/member/member.ts";
import { freePort } from "../../../scripts/harness/ports.ts";
import { suiteFolder } from "../../folders.ts";
import { CLUSTER_ID } from "../../host/cli/host-cluster.ts";
import { runCommand } from "../../host/cli/in-process.ts";
import { useQuickTime } from "../../quick-time.ts";

describe("the profile of a member on Node.js", () => {
	useQuickTime();
	const opened: BalsaMember[] = [];
	const folder = suiteFolder();
	let ports: readonly number[] = [];
	before(async () => {
		ports = [await freePort(), await freePort()];
	});
	afterEach(() => {
		for (const member of opened.splice(0)) member.close();
	});

	/** Formats a member of a new cluster of `count` members, and boots it. */
	async function start(id: number, count: number, ...more: string[]): Promise<BalsaMember> {
		const peers = ports.slice(0, count).map((port, at) => ({ id: at + 1, address: "127.0.0.1", port }));
		const list = peers.map(({ id, port }) => `${id}=127.0.0.1:${port}`).join(",");
		const words = ["format", "--id", `${id}`, "--data", folder, "--cluster-id", CLUSTER_ID, "--force", "--peers", list];
		const { code, error } = await runCommand([...words, "--no-key", "--timeouts", "boards", ...more]);
		assert.equal(code, 0, error);
		const member = await BalsaMember.open({ id, peers, data: folder });
		opened.push(member);
		return member;
	}

	const balsa = (...words: string[]) =>
		runCommand([...words, "--cluster-id", CLUSTER_ID, "--cluster", `1=127.0.0.1:${ports[0]},2=127.0.0.1:${ports[1]}`]);

	it("is M unless `balsa format` is told otherwise, and the flash shows it at the next start", async () => {
		assert.equal((await start(1, 1)).running.raft.limits, PROFILE_M);
		const member = await start(2, 2, "--profile", "L");
		assert.equal(member.running.raft.limits, PROFILE_L);
		member.close();
		truncateSync(flashPath(folder, 2), 1024 * 1024);
		const peers = [{ id: 2, address: "127.0.0.1", port: ports[1] }];
		await assert.rejects(BalsaMember.open({ id: 2, peers, data: folder }), { code: "BAD_FLASH" });
	});

	it("holds a cluster of profile L, which serves clients and can be recovered", async () => {
		const member = await start(1, 1, "--profile", "L");
		assert.equal((await balsa("put", "colour", "blue")).code, 0);
		member.close();
		assert.match((await runCommand(["recover", flashPath(folder, 1)])).out, /revision 1, 1 keys/);
	});

	it("is the same for all members: those that differ do not serve, and `balsa status` says why", async () => {
		await start(1, 2, "--profile", "L");
		await start(2, 2, "--profile", "M");
		let status = await balsa("status");
		for (let tries = 0; tries < 50 && !status.out.includes("OTHER_LIMITS"); tries++) status = await balsa("status");
		assert.match(status.out, /OTHER_LIMITS: member 2 .*--profile/);
	});
});
