/** Five boards with the engine that an ESP32 has, on flash that has aged. */
import assert from "node:assert/strict";
import { PROFILE_M } from "../../core/limits.ts";
import { DONE, reasonName } from "../../core/reasons.ts";
import { buildFirmware, buildProgress } from "../../host/build/board-firmware.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { PARTITION_BYTES } from "../../platform/node/drivers/flash.ts";
import { Aging } from "../../scripts/harness/boards/aging.ts";
import { Boards } from "../../scripts/harness/boards/boards.ts";

/** Five boots and an election on a busy host. */
const PATIENCE_MS = 60_000;

/** By key: its value and the revision of its last change. */
type Pairs = Map<string, [string, number]>;

function keyOf(number: number): string {
	return `key/${String(number).padStart(5, "0")}`;
}

async function switchOff({ cluster }: Boards): Promise<void> {
	await Promise.all(cluster.members.map((member) => member.switchOff()));
}

async function switchOn(boards: Boards): Promise<void> {
	await Promise.all(boards.cluster.members.map((member) => member.switchOn()));
	await boards.leader(MEMBERS, 1, PATIENCE_MS);
}

async function pairsOf(client: BalsaClient): Promise<Pairs> {
	const { pairs, reason } = await client.range("key/", "key0");
	assert.equal(reasonName(reason), "DONE");
	const text = (bytes: Uint8Array) => Buffer.from(bytes).toString();
	return new Map(pairs.map(({ key, modRevision, value }) => [text(key), [text(value), modRevision]]));
}

describe("five boards with the flashed engine and aged flash", () => {
	let boards: Boards;

	afterEach(async function () {
		// The logs of a test that has failed stay.
		await (this.currentTest?.state === "passed" ? boards.remove() : boards?.stop());
	});

	it("lose power together and serve all data again, with a key and a ring of single writes that has wrapped", async () => {
		boards = await Boards.start(
			"aged",
			true,
			"M",
			await buildFirmware(buildProgress, { isInterpreted: true, name: "aged" }),
		);
		await switchOff(boards);
		const aging = new Aging(boards, PROFILE_M, PARTITION_BYTES);
		const pairs: Pairs = new Map();
		let puts = 0;
		const putWhile = (isYoung: (member: Aging["members"][number]) => boolean) => {
			for (; aging.members.some(isYoung); puts++) {
				const [key, value] = [keyOf(puts % 240), `${puts}`];
				pairs.set(key, [value, aging.put(key, value)]);
			}
		};
		putWhile(({ journal }) => journal.log.ring.headSequence <= journal.log.ring.sectors);
		// The worst moment for all at once: nearly the most log that a snapshot leaves, which is some 2,000 entries.
		aging.snapshot();
		putWhile(({ applier, storage }) => applier.replayWork < 0.95 * storage.replayWorkMax);
		aging.end();
		await switchOn(boards);
		const client = await boards.open(undefined, PATIENCE_MS);
		for (let put = 0; put < 10; put++) {
			const { reason, revision } = await client.put(keyOf(put), "on the boards");
			assert.equal(reason, DONE);
			pairs.set(keyOf(put), ["on the boards", revision]);
		}

		await switchOff(boards);
		await switchOn(boards);
		assert.deepEqual(await pairsOf(client), pairs);
		assert.equal((await client.put("after", "the power cut")).reason, DONE);
		await boards.settle();
		assert.deepEqual(boards.consoles.crashes, []);
	});
});
