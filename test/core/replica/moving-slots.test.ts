/** Whole nodes move their snapshot slots from level 2 on, and not before. */
import assert from "node:assert/strict";
import { Configuration } from "../../../core/configuration.ts";
import { ENTRY_CONFIGURATION } from "../../../core/entry.ts";
import { gapEnd } from "../../../core/journal/slot-moves.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { MOVING_SLOTS_LEVEL } from "../../../core/raft/data/levels.ts";
import { finishRecovery, prepareRecovery, readSurvivor, type Survivor } from "../../../core/replica/recover.ts";
import { ConfigurationCodec } from "../../../core/wire/configuration.ts";
import { WearingNode } from "../../../sim/bench/wear.ts";
import type { MemoryFlash } from "../../../sim/flash/memory-flash.ts";
import { entry, LoneFollower, noOp } from "./lone-follower.ts";

const LIMITS = { ...PROFILE_S, snapshotEvery: 100 };
const FLASH_BYTES = 256 * 1024;
const NEW = { clusterHigh: 7, clusterLow: 9, id: 1, incarnation: 2 };

function nodeAt(level: number): WearingNode {
	return new WearingNode({ profile: "M", level, valueBytes: 100, keys: 20 }, LIMITS, FLASH_BYTES);
}

function survivorOn(flash: MemoryFlash): Survivor {
	const survivor = readSurvivor(flash, LIMITS);
	assert.ok(typeof survivor !== "number", `status ${survivor}`);
	return survivor;
}

describe("the snapshot slots of a node", () => {
	it("stay at level 1, where the hard state keeps its format", () => {
		const node = nodeAt(1);
		node.goRound(3);
		const { hardState, slotsMove } = node.member.journal;
		assert.deepEqual([slotsMove, hardState.moves, node.flash.bytes[2 * 4096 + 64 + 4]], [false, 0, 3]);
	});

	it("may move when the raise is applied, not when it is only in the log", () => {
		const lone = new LoneFollower(LIMITS, FLASH_BYTES, 1);
		const next = new Configuration(LIMITS.members);
		next.copyFrom(lone.configuration);
		next.level = MOVING_SLOTS_LEVEL;
		next.index = 2;
		const bytes = new Uint8Array(300);
		const end = new ConfigurationCodec().write(bytes, 0, bytes.length, next);
		lone.append(2, 1, [0, 0], 1, [noOp(1), entry(ENTRY_CONFIGURATION, 1, bytes.slice(0, end))]);
		lone.boot();
		assert.deepEqual([lone.member.raft.configuration.level, lone.member.journal.slotsMove], [2, false]);
		lone.append(2, 1, [2, 1], 2, []);
		assert.equal(lone.member.journal.slotsMove, true);
	});

	it("are no obstacle to a recovery by force in place, wherever they are", () => {
		const node = nodeAt(MOVING_SLOTS_LEVEL);
		const { hardState, log } = node.member.journal;
		for (let moves = 0; moves < 22; moves++) {
			node.move(1);
			// The newest entries are at the home of a slot.
			assert.equal(log.ring.headSequence, gapEnd(log.ring.layout, hardState));
			const flash = node.flash.copy();
			const hash = survivorOn(flash).store.stateHash();
			const sectors = prepareRecovery(survivorOn(flash), LIMITS, NEW);
			assert.equal(survivorOn(flash.copy()).store.stateHash(), hash, "the first step has harmed the survivor");
			assert.equal(finishRecovery(flash, LIMITS, NEW, sectors), true);
			const { journal, store } = survivorOn(flash);
			assert.deepEqual([journal.clusterHigh, store.keys.count], [NEW.clusterHigh, node.member.store.keys.count]);
		}
	});
});
