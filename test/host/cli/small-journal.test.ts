/** Profile A in the journal of 448 KiB that two firmware slots leave in 4 MB. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { PUT, REGISTER } from "../../../core/command.ts";
import { ENTRY_HEADER_BYTES } from "../../../core/entry.ts";
import { planLayout, sectorRoomBytes, snapshotBytesMax } from "../../../core/journal/medium/layout.ts";
import { canMove } from "../../../core/journal/slot-moves.ts";
import { PROFILE_A } from "../../../core/limits.ts";
import { STORAGE_RESERVE_BYTES } from "../../../core/raft/data/proposals.ts";
import { DONE } from "../../../core/reasons.ts";
import { joiningConfiguration } from "../../../core/replica/format.ts";
import { capacityBytes, pairBytes } from "../../../core/store/capacity.ts";
import { bytesWriter, writeWhole } from "../../../platform/node/files/durable-file.ts";
import { formattedImage, ImageFlash } from "../../../platform/node/member/image.ts";
import { flashPath } from "../../../platform/node/member/member.ts";
import { profileNamed, profileOfFile, SMALL_PARTITION_BYTES } from "../../../platform/node/member/profile.ts";
import { BenchNode, formatted } from "../../../sim/bench/node.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "./host-cluster.ts";
import { runCommand } from "./in-process.ts";

const { commandBytes, keyBytes, logBytes, valueBytes } = PROFILE_A;
/** So many of the largest keys and values fill the store. */
const KEYS = Math.floor(capacityBytes(PROFILE_A) / pairBytes(keyBytes, valueBytes));
const keyOf = (number: number) => `${number % KEYS}`.padStart(keyBytes, "k");
const textOf = (number: number) => `${number}`.padStart(valueBytes, "v");

describe("the small journal of profile A", () => {
	useQuickTime();
	it("holds both snapshots at their largest, and a log of far more than the RAM and the reserve", () => {
		const layout = planLayout(new ImageFlash(undefined, SMALL_PARTITION_BYTES), PROFILE_A);
		assert.deepEqual([layout.snapshotSectors, layout.logSectors, canMove(layout)], [6, 92, true]);
		assert.ok(layout.snapshotCapacity() >= snapshotBytesMax(PROFILE_A));
		const room = layout.logSectors * sectorRoomBytes(PROFILE_A, layout.sectorSize);
		assert.ok(room > 20 * (logBytes + 2 * STORAGE_RESERVE_BYTES + ENTRY_HEADER_BYTES + commandBytes));
	});

	it("refuses no write of the largest key and value to a full store, while its log wraps and it reboots", () => {
		const flash = formatted(new ImageFlash(undefined, SMALL_PARTITION_BYTES), PROFILE_A);
		const node = new BenchNode(flash, PROFILE_A);
		for (let boots = 0, puts = 0; boots < 3; boots++) {
			node.start().lead();
			if (boots === 0) node.propose(REGISTER);
			node.settle();
			const { ring } = node.member.journal.log;
			for (const end = ring.headSequence + 1.5 * ring.sectors; ring.headSequence < end; puts++) {
				node.propose(PUT, Buffer.from(keyOf(puts)), Buffer.from(textOf(puts)));
				node.settle();
			}
			assert.deepEqual([node.member.store.revision, node.member.store.keys.count], [puts, KEYS]);
		}
	});

	it("takes a full snapshot from a member with 1 MiB, and is served, inspected and recovered", async () => {
		using cluster = await HostCluster.start(1, 1, [profileNamed("A")]);
		await cluster.settle();
		const client = await cluster.client();
		// The leader's log no longer has the first of these.
		for (let put = 0; put < 2 * PROFILE_A.snapshotEvery + KEYS; put += 4) {
			const answers = await Promise.all([0, 1, 2, 3].map((at) => client.put(keyOf(put + at), textOf(put))));
			assert.ok(answers.every(({ reason }) => reason === DONE));
		}
		const path = flashPath(cluster.folder, 2);
		const identity = { clusterHigh: 0x0ba15a00, clusterLow: 0x11223344, id: 2, incarnation: 1 };
		const image = formattedImage(identity, joiningConfiguration(identity), PROFILE_A, SMALL_PARTITION_BYTES);
		writeWhole(path, bytesWriter(image));
		await cluster.boot(2);
		const added = await cluster.balsa("member", "add", "2", "--address", cluster.address(2));
		assert.equal(added.code, 0, added.error);
		assert.ok((cluster.members.get(2)?.running.journal.snapshotIndex ?? 0) >= PROFILE_A.snapshotEvery);
		for (const id of [1, 2]) cluster.crash(id);

		assert.match((await runCommand(["flash", "verify", path])).out, /whole/);
		assert.equal((await runCommand(["recover", path, "--force", "--cluster-id", CLUSTER_ID])).code, 0);
		const { name, partitionBytes } = profileOfFile(path);
		assert.deepEqual([name, partitionBytes, readFileSync(path).length], ["A", 448 * 1024, 448 * 1024]);
		await cluster.boot(2);
		assert.equal(cluster.members.get(2)?.running.store.keys.count, KEYS);
		cluster.crash(2);

		writeFileSync(path, readFileSync(path).fill(0, 0, 8192));
		assert.match((await runCommand(["flash", "inspect", path])).out, /SUPERBLOCK_DAMAGED/);
	});
});
