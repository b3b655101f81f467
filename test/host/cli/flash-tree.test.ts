import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command, PUT, REGISTER } from "../../../core/command.ts";
import { PROFILE_F, PROFILE_F_PARTITION_BYTES } from "../../../core/limits.ts";
import { RUNS_MAX, SNAPSHOTS } from "../../../core/lsm/runs.ts";
import { treeEngineOf } from "../../../core/store/lsm/engine.ts";
import type { FlashReport } from "../../../host/cli/node/flash/report.ts";
import { CALM } from "../../../sim/options/links.ts";
import { World } from "../../../sim/world/world.ts";
import { temporaryFolder } from "../../folders.ts";
import { runCommand } from "./in-process.ts";

const KEYS = 600;

/** @returns the flash of a node of profile F whose snapshot has KEYS keys, and the offset of one of their tables */
function flashWithKeys(): { bytes: Uint8Array; table: number } {
	const world = new World({
		seed: 1,
		nodes: 1,
		limits: PROFILE_F,
		flashBytes: PROFILE_F_PARTITION_BYTES,
		network: CALM,
	});
	const [node] = world.nodes;
	world.boot(node);
	world.run(10_000);
	const { replica } = node;
	const member = replica?.member;
	const engine = treeEngineOf(member?.machine);
	assert.ok(replica && member && engine);
	const command = Object.assign(new Command(), { operation: REGISTER, keyLength: 3, valueLength: 30 });
	const entry = new Uint8Array(100);
	for (let key = 0; key <= KEYS; key++) {
		const length = command.write(entry, 0, 100, Buffer.from(`${((key * 7) % KEYS) + 100}`), new Uint8Array(30));
		assert.ok(replica.propose(entry, 0, length) >= 0);
		world.wake(node, 0);
		world.run(world.nowMs + 50);
		Object.assign(command, { operation: PUT, session: member.store.sessions.table[0].id, sequence: key + 1 });
	}
	world.run(world.nowMs + 10_000);
	member.snapshots.take();
	world.run(world.nowMs + 10_000);
	const { runs, tables } = engine.tree;
	return {
		bytes: node.flash.bytes,
		table: tables.offsetOf(runs.sectorOf(runs.stacks[(SNAPSHOTS + member.journal.snapshots.newestSlot) * RUNS_MAX], 0)),
	};
}

describe("balsa flash inspect, with keys on flash", () => {
	it("shows levels, runs, fill and wear, and that a table has rotted", async () => {
		using folder = temporaryFolder();
		const path = join(folder.path, "1.flash");
		const { bytes, table } = flashWithKeys();
		writeFileSync(path, bytes);
		const { content }: FlashReport = JSON.parse((await runCommand(["flash", "inspect", path, "--json"])).out);
		assert.equal(
			content?.tree?.runs.reduce((sum, { records }) => sum + records, 0),
			KEYS,
		);
		const { out } = await runCommand(["flash", "inspect", path]);
		assert.match(out, /282-759 +tree +\d runs? in \d+ sectors, .* free; erased 1× on average/);
		assert.match(out, /level 1: \d+ tables, \d\d% full/);
		bytes[table + 20] ^= 1;
		writeFileSync(path, bytes);
		assert.match((await runCommand(["flash", "inspect", path])).out, /tree +DAMAGED[^$]*cannot start/);
	});
});
