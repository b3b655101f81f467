import assert from "node:assert/strict";
import { PROFILE_M } from "../../core/limits.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { balsa } from "../../scripts/harness/boards/command.ts";
import { LEADER_MS, WRITES_OF_A_LOG, withWriters } from "./with-writers.ts";

/** An IPv4 packet with a datagram of 572 bytes. */
const PATH_BYTES = 600;
/** More entries than a node writes between two snapshots (core/limits.ts). */
const WRITES_OF_A_SNAPSHOT = PROFILE_M.snapshotEvery + 100;

describe("a board behind a path of 600 bytes", () => {
	it("catches up by log and by snapshot, leads, and counts towards a majority", () =>
		withWriters("path", async (boards, writers) => {
			const { cluster, consoles } = boards;
			await cluster.request({ command: "net", action: "mtu", id: 3, bytes: PATH_BYTES });
			await cluster.request({ command: "node", action: "kill", id: 3 });
			await writers.write(WRITES_OF_A_LOG);
			await cluster.request({ command: "node", action: "start", id: 3 });
			await boards.settle(MEMBERS);
			await writers.write(WRITES_OF_A_SNAPSHOT);
			await balsa(boards, "node", "renew", "3");
			await balsa(boards, "member", "replace", "3", "3");
			assert.ok(consoles.snapshotsInstalled > 0, "no snapshot was installed");
			await boards.settle(MEMBERS);
			const { id: leader } = await boards.elected();
			await cluster.request({ command: "node", action: "kill", id: leader });
			await boards.leader(boards.alive, 1, LEADER_MS);
			const other = boards.alive.find((id) => id !== 3) as number;
			await cluster.request({ command: "node", action: "kill", id: other });
			// Three of five boards are left, board 3 among them: no entry commits without it.
			await boards.leader(boards.alive, 1, LEADER_MS);
			await writers.write(WRITES_OF_A_LOG);
			await balsa(boards, "transfer", "3");
			await writers.write(WRITES_OF_A_LOG);
			for (const id of [leader, other]) await cluster.request({ command: "node", action: "start", id });
			await writers.readBack(MEMBERS);
		}));
});
