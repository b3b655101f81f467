/** A node takes its snapshots by the work that a boot would have. test/boards/bounds.test.ts counts the instructions. */
import assert from "node:assert/strict";
import { GRANT, PUT, PUT_LEASED, REVOKE } from "../../../core/command.ts";
import { OPENINGS_LEVEL } from "../../../core/level.ts";
import { type Limits, PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../../core/limits.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { formatted } from "../../../sim/bench/node.ts";
import { keyOf, Rig } from "../../../sim/bench/rig.ts";
import { MemoryFlash } from "../../../sim/flash/memory-flash.ts";

const VALUE = Uint8Array.of(1);

function flashOf(limits: Limits): MemoryFlash {
	return formatted(new MemoryFlash(PROFILE_F_PARTITION_BYTES, 4096), limits, { level: OPENINGS_LEVEL });
}

function booted(limits: Limits, flash = flashOf(limits)): Rig {
	const rig = new Rig(limits, NODE_CIPHER, flash, () => 0);
	rig.applyLog();
	rig.register();
	return rig;
}

/** Leaves the lease's id in the rig's command. */
function grant(rig: Rig): void {
	rig.command.number = 0xffff;
	rig.run(GRANT);
	rig.command.number = rig.voter.member.raft.appliedIndex;
}

/** @returns the writes between the next two snapshots */
function period(rig: Rig, write = () => rig.run(PUT, keyOf(999), VALUE)): number {
	const { snapshots } = rig.voter.member;
	const { taken } = snapshots;
	let writes = 0;
	while (snapshots.taken === taken) write();
	for (; snapshots.taken === taken + 1; writes++) write();
	return writes;
}

describe("snapshots for the sake of a boot", () => {
	it("come sooner after commands that cost more than to overwrite a key", () => {
		const rig = booted(PROFILE_M);
		const plain = period(rig);
		grant(rig);
		const leased = period(rig, () => rig.run(PUT_LEASED, keyOf(0), VALUE));
		const opening = period(rig, () => rig.runOnce(PUT, keyOf(0), VALUE));
		assert.ok(leased < 0.6 * plain && opening < 0.5 * plain, JSON.stringify({ plain, leased, opening }));
	});

	it("come sooner while a tree has many keys with a lease, also after a boot", () => {
		const flash = flashOf(PROFILE_F);
		let rig = booted(PROFILE_F, flash);
		const plain = period(rig);
		grant(rig);
		const lease = rig.command.number;
		for (let key = 0; key < 256; key++) rig.run(PUT_LEASED, keyOf(key), VALUE);
		const leased = period(rig);
		rig = booted(PROFILE_F, flash);
		const afterBoot = period(rig);
		rig.command.number = lease;
		rig.run(REVOKE);
		const ended = period(rig);
		const figures = JSON.stringify({ plain, leased, afterBoot, ended });
		assert.ok(Math.max(leased, afterBoot) < 0.6 * plain && ended > 0.9 * plain, figures);
	});
});
