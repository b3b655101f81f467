import assert from "node:assert/strict";
import { join } from "node:path";
import { connect, Lock } from "../../../host/exports/client.ts";
import { BalsaMember } from "../../../platform/node/member/member.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster.ts";
import { runCommand } from "../cli/in-process.ts";
import { until } from "../emulator/wait.ts";

describe("a script whose cluster is restored", () => {
	useQuickTime();
	it("says once that no member answers its job, its watch or its lock, and that the id has changed", async () => {
		const members = await HostCluster.start(1);
		const lines: string[][] = [[], [], [], []];
		const options = { members: members.address(1), clusterId: CLUSTER_ID };
		const scripts = await Promise.all(lines.map((own) => connect({ ...options, warn: (line) => own.push(line) })));
		try {
			const job = scripts[0].lead("report", { seconds: 3 });
			let isWatching = false;
			await scripts[1].put("mode", "auto");
			scripts[1].watch("mode", () => void (isWatching = true));
			await until("the job and the watch", () => job.token > 0 && isWatching);
			new Lock(scripts[2].driver, "report").acquire({ seconds: 3 }).catch(() => undefined);

			const [backup, data] = ["old.balsa", "new"].map((name) => join(members.folder, name));
			await members.balsa("backup", backup);
			members.crash(1);
			await runCommand(["restore", backup, "--data", data, "--peers", `1=${members.address(1)}`]);
			const peers = [{ id: 1, address: "127.0.0.1", port: members.port(1) }];
			members.members.set(1, await BalsaMember.open({ id: 1, data, peers }));

			// One call that fails says so by itself.
			await assert.rejects(scripts[3].read("mode", { timeoutMs: 12_000 }), { code: "UNREACHABLE" });
			const warnings = () => lines.map((own) => own.filter((line) => line.includes("no member")));
			await until("the warnings", () => warnings().filter(({ length }) => length > 0).length >= 3);
			assert.deepEqual(
				warnings().map(({ length }) => length),
				[1, 1, 1, 0],
			);
			assert.match(warnings()[0][0], RegExp(`no member of the cluster ${CLUSTER_ID} .* restore .* the new id`));
		} finally {
			await Promise.all(scripts.map((script) => script.close()));
			members.stop();
		}
	});
});
