/** Today's emulated boards with the folder that five boards of commit de8e51d left. */
import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { appendCrc32c } from "../../core/bytes";
import { clusterSeed, TAG_BYTES } from "../../core/wire/frame";
import type { Cluster } from "../../host/emulator/cluster";
import { waitFor } from "../../host/emulator/expect";
import { startLocalCluster } from "../../host/emulator/local-cluster";
import { BalsaClient } from "../../platform/node/client/client";
import { firmware } from "../../scripts/harness/boards/boards";
import { commandsIn } from "../docs/commands";
import { runCommand } from "../host/cli/in-process";
import { assertGoesOn, unpack } from "../migration/old-clusters";
import { OLD_DATAGRAMS } from "../migration/old-datagrams";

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

	it("serve every key after the migration, take new writes, and count the old release's datagrams", async () => {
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
		const socket = createSocket("udp4");
		try {
			await assertGoesOn(client, "boards");
			// They are for member 3 of another cluster: give them this one's id and tag.
			for (const bytes of OLD_DATAGRAMS.map((datagram) => Buffer.from(datagram))) {
				bytes.writeUInt16BE(clusterLow & 0xffff, 2);
				appendCrc32c(clusterSeed(clusterHigh, clusterLow), bytes, 0, bytes.length - TAG_BYTES);
				socket.send(bytes, cluster.member(3).record.port, "127.0.0.1");
			}
			const count = async () => (await client.status(3)).status?.["droppedOldRelease"];
			await waitFor("their count", 60_000, count, (found) => found === OLD_DATAGRAMS.length, String);
		} finally {
			socket.close();
			client.destroy();
		}
	});
});
