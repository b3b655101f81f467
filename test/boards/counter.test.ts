/** Three real boards with the firmware of examples/counter.board.ts: a state machine of one's own instead of the store. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DONE } from "../../core/reasons.ts";
import { COMMAND_BYTES } from "../../examples/counter.ts";
import { buildBoard } from "../../host/build/emulated/build.ts";
import type { Cluster } from "../../host/emulator/cluster.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { startLocalCluster } from "../../host/emulator/local-cluster.ts";
import { BalsaClient } from "../../platform/node/client/client.ts";

const MEMBERS = [1, 2, 3];
const LEVEL_MS = 30_000;

function ledsOf(sum: number): string {
	return [0, 1, 2, 3, 4, 5, 6, 7].map((led) => ((sum >> led) & 1 ? "*" : ".")).join("");
}

describe("three boards with a state machine of one's own", () => {
	let folder: string;
	let cluster: Cluster | undefined;
	let client: BalsaClient | undefined;
	before(() => {
		folder = mkdtempSync(join(tmpdir(), "bs-"));
	});
	after(async () => {
		client?.destroy();
		await cluster?.stop();
		rmSync(folder, { recursive: true, force: true });
	});

	it("show the same LEDs, also after one of them has lost its power", async () => {
		const { path } = await buildBoard({ entry: "examples/counter.board.ts", name: "counter" });
		/** By board: the LEDs that it printed last. */
		const leds = new Map<number, string>();
		cluster = await startLocalCluster(path, {
			folder,
			members: MEMBERS,
			say: (id, text) => {
				const match = /LEDs (\S+)/.exec(text);
				if (match !== null) leds.set(id, match[1]);
			},
		});
		const { clusterHigh, clusterLow, members } = cluster.state();
		client = await BalsaClient.open({ clusterHigh, clusterLow, members, timeoutMs: LEVEL_MS });
		let sum = 0;
		const press = async (board: number, from: number, to: number) => {
			for (let count = from; count <= to; count++) {
				const command = new Uint8Array(COMMAND_BYTES);
				command.set([board, count]);
				const answer = await client?.propose(command);
				assert.deepEqual([answer?.reason, answer?.revision], [DONE, ++sum]);
			}
		};
		const areLevel = (ids: readonly number[]) =>
			waitFor(
				`boards ${ids} show ${ledsOf(sum)}`,
				LEVEL_MS,
				() => ids.map((id) => leds.get(id)),
				(seen) => seen.every((each) => each === ledsOf(sum)),
			);

		await press(1, 1, 5);
		await areLevel(MEMBERS);
		await cluster.member(2).switchOff();
		await press(3, 1, 6);
		await areLevel([1, 3]);
		leds.delete(2);
		await cluster.member(2).switchOn();
		await areLevel(MEMBERS);
		await press(2, 1, 8);
		await areLevel(MEMBERS);
	});
});
