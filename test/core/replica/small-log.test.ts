import assert from "node:assert/strict";
import { sectorRoomBytes, snapshotBytesMax } from "../../../core/journal/medium/layout.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { STORAGE_RESERVE_BYTES } from "../../../core/raft/data/proposals.ts";

import { DONE } from "../../../core/reasons.ts";
import { CALM } from "../../../sim/options/links.ts";
import { World } from "../../../sim/world/world.ts";
import { SimulatedClient } from "../client/simulated-client.ts";
import { ask } from "./asked-world.ts";

/** So small that a log refuses proposals long before a third of its sectors is used. */
const SECTOR_BYTES = 1024;
const LIMITS = { ...PROFILE_S, snapshotEvery: 5000 };
/** The smallest log with which a node starts. */
const LOG_SECTORS = Math.ceil((2 * STORAGE_RESERVE_BYTES) / sectorRoomBytes(LIMITS, SECTOR_BYTES)) + 3;
/** Superblocks, hard state and spares. A snapshot slot holds the stream and a header. */
const OTHER_SECTORS = 8 + 2 * Math.ceil((64 + snapshotBytesMax(LIMITS)) / SECTOR_BYTES);

function world(logSectors: number): World {
	const flashBytes = (OTHER_SECTORS + logSectors) * SECTOR_BYTES;
	const made = new World({ seed: 1, nodes: 1, limits: LIMITS, flashBytes, sectorBytes: SECTOR_BYTES, network: CALM });
	made.boot(made.nodes[0]);
	assert.ok(made.runUntil(() => made.leader() !== undefined, 10_000));
	return made;
}

describe("the smallest log on flash", () => {
	// Seeds 4359, 5169 and 5325 of an older simulator: the log refused proposals because it had no room. By its count
	// of used sectors it was not full enough for the snapshot that would have freed some.
	it("takes writes forever, because a log that refuses proposals is due for a snapshot", () => {
		const made = world(LOG_SECTORS);
		const client = new SimulatedClient(made, 1, 1);
		for (let i = 0; i < 200; i++) {
			const { reason } = ask(made, (answered) => client.put(`key${i % 20}`, "x".repeat(200), answered));
			assert.equal(reason, DONE, `write ${i}`);
		}
		assert.ok((made.nodes[0].replica?.member?.snapshots.taken ?? 0) > 2);
	});

	it("is the limit: a smaller one is refused", () => {
		assert.throws(() => world(LOG_SECTORS - 1), /the log on flash is too small for these limits/);
	});
});
