import assert from "node:assert/strict";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { openJournal } from "../../../core/journal/boot/open.ts";
import type { Journal } from "../../../core/journal/journal.ts";
import { MEMBER_LIMIT, READY, statusName } from "../../../core/journal/status.ts";
import { type Limits, PROFILE_M } from "../../../core/limits.ts";
import { BUILD } from "../../../core/raft/data/levels.ts";
import { formatNode } from "../../../core/replica/format.ts";
import { judgeJournal } from "../../../core/replica/snapshot/level-check.ts";
import { MemoryFlash } from "../../../sim/flash/memory-flash.ts";

const IDENTITY = { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 };

function members(count: number): Configuration {
	const configuration = new Configuration(count);
	for (let id = 1; id <= count; id++) configuration.add(id, 1, ROLE_VOTER, 0x0a000000 + id, 7000);
	return configuration;
}

describe("a cluster of more members than a build holds", () => {
	const larger: Limits = { ...PROFILE_M, members: 8 };

	it("stops the node with MEMBER_LIMIT, not with a reason about levels", () => {
		const flash = new MemoryFlash(1024 * 1024, 4096);
		formatNode(flash, larger, IDENTITY, members(8));
		const open = (limits: Limits) => {
			const judge = (journal: Journal, keepsLog: boolean) => judgeJournal(journal, keepsLog, limits, BUILD);
			const found = openJournal(flash, limits, null, judge);
			return statusName(typeof found === "number" ? found : READY);
		};
		assert.equal(open(PROFILE_M), statusName(MEMBER_LIMIT));
		assert.equal(open(larger), statusName(READY));
	});

	it("cannot be formatted, and the flash stays blank", () => {
		const flash = new MemoryFlash(1024 * 1024, 4096);
		assert.throws(() => formatNode(flash, PROFILE_M, IDENTITY, members(8)), /MEMBER_LIMIT/);
		assert.ok(flash.bytes.every((byte) => byte === 0xff));
	});
});
