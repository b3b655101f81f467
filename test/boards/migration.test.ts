/** Today's emulated boards with the folder that five boards of commit de8e51d left. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Cluster } from "../../host/emulator/cluster.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { startLocalCluster } from "../../host/emulator/local-cluster.ts";
import { BalsaClient } from "../../platform/node/client/client.ts";
import { firmware } from "../../scripts/harness/boards/boards.ts";
import { commandsIn } from "../docs/commands.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { assertGoesOn, unpack } from "../migration/old-clusters.ts";

describe("five boards of de8e51d", () => {
	const folder = mkdtempSync(join(tmpdir(), "bm-"));
	const old = join(folder, "old");
	let cluster: Cluster | undefined;
	before(() => unpack("boards", old));
	afterEach(() => cluster?.stop());
	after(() => rmSync(folder, { recursive: true }));

	it("name `balsa migrate` on their consoles when they get today's firmware", async () => {
		const lines: string[] = [];
		cluster = await startLocalCluster(await firmware(), { folder: old, say: (_, text) => lines.push(text) });
		const advising = () =>
			lines.filter((line) => /^the node does not start: UNKNOWN_FORMAT: .*`balsa migrate`/.test(line));
		await waitFor(
			"five lines",
			60_000,
			advising,
			({ length }) => length === 5,
			() => lines.join("\n"),
		);
	});

	it("serve every key after the migration, and take new writes", async () => {
		const data = join(folder, "new");
		const [migrate] = commandsIn("docs/internals/migration.md", "migrate", {
			"build/cluster-old": old,
			"build/cluster": data,
		});
		const { code, error } = await runCommand(migrate);
		assert.equal(code, 0, error);
		cluster = await startLocalCluster(await firmware(), { folder: data });
		const { clusterHigh, clusterLow, members } = cluster.state();
		const client = await BalsaClient.open({ clusterHigh, clusterLow, members, timeoutMs: 60_000 });
		try {
			await assertGoesOn(client, "boards");
		} finally {
			client.destroy();
		}
	});
});
