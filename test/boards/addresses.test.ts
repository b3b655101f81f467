/** Five boards keep contact when addresses change, or only seem to. */
import assert from "node:assert/strict";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import type { Boards } from "../../scripts/harness/boards/boards.ts";
import { Flooder } from "../../scripts/harness/boards/flooder.ts";
import { recordDatagrams } from "../../scripts/harness/boards/recorded.ts";
import type { Writers } from "../../scripts/harness/boards/writers.ts";
import { LEADER_MS, withWriters } from "./with-writers.ts";

const RECORD_MS = 2000;
const REPLAYED = 100_000;
const REPLAYED_PER_SECOND = 2000;

/** Waits until all boards follow one leader, all writers have their answers, and all states are equal. */
async function expectWell(boards: Boards, writers: Writers): Promise<void> {
	await boards.leader(MEMBERS, 1, LEADER_MS);
	await writers.progress(1, LEADER_MS);
	await writers.stop();
	await writers.readBack(MEMBERS);
}

describe("boards", () => {
	it("stay connected when an attacker replays the members' datagrams from another address under load", () =>
		withWriters("replayed", async (boards, writers) => {
			const flooder = await Flooder.start();
			try {
				writers.start();
				const recorded = (await recordDatagrams(boards, RECORD_MS)).filter(({ isFromMember }) => isFromMember);
				const targets = boards.cluster.state().members.map(({ id, port }) => ({
					port,
					datagrams: recorded.filter(({ receiver }) => receiver === id).map(({ bytes }) => bytes),
				}));
				const limit = REPLAYED / targets.length;
				const before = writers.acknowledged;
				const sent = await flooder.run({ perSecond: REPLAYED_PER_SECOND, targets, limit, isShuffled: true });
				assert.equal(sent, REPLAYED);
				assert.ok(writers.acknowledged > before, "writes are acknowledged meanwhile");
				await expectWell(boards, writers);
			} finally {
				flooder.close();
			}
		}));

	it("find the cluster again after two of them exchanged addresses under load, with or without a power cut", () =>
		withWriters("swapped", async (boards, writers) => {
			const { cluster } = boards;
			writers.start();
			const { id: leader } = await boards.elected();
			const [one, two] = MEMBERS.filter((id) => id !== leader);
			await cluster.request({ command: "net", action: "swap", id: leader, other: one });
			await boards.leader(MEMBERS, 1, LEADER_MS);
			for (const id of [one, two]) await cluster.request({ command: "node", action: "kill", id });
			await cluster.request({ command: "net", action: "swap", id: one, other: two });
			for (const id of [one, two]) await cluster.request({ command: "node", action: "start", id });
			await expectWell(boards, writers);
		}));
});
