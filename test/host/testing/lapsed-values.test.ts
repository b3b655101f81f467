/** Keys with a lease on a board for which no leader vouches. */
import assert from "node:assert/strict";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import type { Board } from "../../../host/testing/board.ts";
import { startBoards } from "./any-program.ts";

/** The lease of a value with `ttlSeconds: 30`. */
const LEASE_MS = 62_000;

const leads = ({ member }: Board) => member !== null && member.raft.leader === member.raft.self;

async function site(options: { profile?: "A" | "F" } = {}) {
	const boards = await startBoards(undefined, options);
	await boards.until(() => boards.all.every((board) => board.member && board.cluster.isReady));
	const leader = boards.all.find(leads) as Board;
	const [follower, other] = boards.all.filter((board) => board !== leader);
	return { boards, leader, follower, other };
}

/** @returns the calls of a watch from now on */
function watched({ cluster }: Board): string[] {
	const calls: string[] = [];
	cluster.watch("s/", (key, value) => calls.push(`${key}=${value}`));
	return calls;
}

function listed({ cluster }: Board): string {
	return Array.from(cluster.list("s/"), ([key]) => key).join();
}

describe("a key with a lease", () => {
	for (const [role, profile] of [
		["follower", "A"],
		["leader", "A"],
		["follower", "F"],
	] as const)
		it(`is dropped after the lease's time by a ${role} that is cut off, in profile ${profile}`, async () => {
			const all = await site({ profile });
			const { boards, other } = all;
			const lone = all[role];
			await boards.wait(other.cluster.put("s/fixed", "1"));
			await boards.wait(other.cluster.put("s/long", "2", { ttlSeconds: 3000 }));
			await boards.wait(other.cluster.put("s/online", "3", { ephemeral: true }));
			await boards.wait(other.cluster.put("s/short", "4", { ttlSeconds: 30 }));
			const calls = watched(lone);
			await boards.advance(1000);
			assert.equal(calls.splice(0).length, 4);
			boards.split(lone);
			await boards.advance(9000);
			assert.deepEqual([calls, lone.cluster.get("s/online")], [[], "3"]);
			// A later value expires meanwhile too. The board learns of it when it catches up.
			await boards.wait(other.cluster.put("s/short", "5", { ttlSeconds: 1 }));
			await boards.advance(LEASE_MS - 13_000);
			assert.deepEqual([calls.splice(0), listed(lone)], [["s/online=undefined"], "s/fixed,s/long,s/short"]);
			await boards.advance(7000);
			assert.deepEqual([calls.splice(0), listed(lone)], [["s/short=undefined"], "s/fixed,s/long"]);
			assert.deepEqual([lone.cluster.get("s/short"), lone.cluster.get("s/long")], [undefined, "2"]);
			const late = watched(lone);
			await boards.advance(100);
			assert.deepEqual(late, ["s/fixed=1", "s/long=2"]);
			boards.heal();
			await boards.advance(8000);
			assert.deepEqual([calls, listed(lone)], [["s/online=3"], "s/fixed,s/long,s/online"]);
		});

	it("is dropped by a board that hears the leader but applies nothing", async () => {
		const { boards, follower, leader } = await site();
		await boards.wait(leader.cluster.put("s/online", "1", { ephemeral: true }));
		await boards.until(() => follower.cluster.get("s/online"));
		const { applier } = follower.member ?? assert.fail();
		Object.assign(applier, { apply: () => false });
		Object.defineProperty(applier, "isBehind", { value: false, configurable: true });
		await boards.wait(leader.cluster.put("s/online", "2", { ephemeral: true }));
		await boards.advance(11_000);
		assert.equal(follower.cluster.get("s/online"), undefined);
		for (const name of ["apply", "isBehind"]) Reflect.deleteProperty(applier, name);
		await boards.until(() => follower.cluster.get("s/online") === "2", 2000);
	});

	it("stays on a board that is always a little behind", async () => {
		const { boards, follower, leader } = await site();
		await boards.wait(leader.cluster.put("s/online", "1", { ephemeral: true }));
		const calls = watched(follower);
		await boards.until(() => calls.length > 0);
		const { raft } = follower.member ?? assert.fail();
		raft.applicableIndex = () => Math.max(raft.appliedIndex, raft.commitIndex - 1);
		for (let count = 0; count < 25; count++) {
			await boards.wait(leader.cluster.put("count", String(count)));
			await boards.advance(1000);
		}
		assert.deepEqual([calls, follower.cluster.get("count")], [["s/online=1"], "23"]);
	});

	it("stays through a slow election, although its lease is shorter", async () => {
		const { boards, follower, leader, other } = await site();
		const calls = watched(follower);
		await boards.wait(follower.cluster.put("s/a", "1", { ttlSeconds: 1 }));
		leader.cutPower();
		other.pause(4500);
		await boards.advance(4400);
		await boards.until(() => leads(follower) || leads(other));
		assert.deepEqual(calls, ["s/a=1"]);
		await boards.until(() => calls.length === 2);
	});

	it("is dropped by a member that has been removed", async () => {
		const { boards, follower, leader } = await site();
		await boards.wait(leader.cluster.put("s/online", "1", { ephemeral: true }));
		const { raft } = leader.member ?? assert.fail();
		const next = new Configuration(3);
		const { addresses, ports } = raft.configuration;
		next.copyNumbers(raft.configuration);
		for (const { id } of boards.all)
			if (id !== follower.id) next.add(id, 1, ROLE_VOTER, addresses[id - 1], ports[id - 1]);
		assert.ok((leader.member?.changeConfiguration(next, raft.configuration.index) ?? -1) >= 0);
		await boards.advance(20_000);
		assert.deepEqual([follower.cluster.get("s/online"), leader.cluster.get("s/online")], [undefined, "1"]);
	});
});
