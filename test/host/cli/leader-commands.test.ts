/** The commands transfer and drain, and reads from one member, with three members of a host. */
import { strict as assert } from "node:assert";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "./host-cluster.ts";
import type { Outcome } from "./in-process.ts";

describe("balsa: leadership, and reads at one member", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3);
	const balsa = (...words: string[]): Promise<Outcome> => cluster.balsa(...words);

	it("moves leadership to the requested member, or to any other", async () => {
		assert.equal((await balsa("put", "colour", "blue")).code, 0);
		for (const id of [1, 2, 3])
			assert.match((await balsa("transfer", String(id))).out, new RegExp(`^leader ${id}, term `));
		assert.match((await balsa("transfer")).out, /^leader [12], term /);
		const none = await balsa("transfer", "9");
		assert.deepEqual(
			[none.code, none.error],
			[1, "balsa: NOT_A_VOTER: there is no such voter that could lead; `balsa member list` shows the voters\n"],
		);
	});

	it("shows in the status what only the leader knows, although the command line names only a follower", async () => {
		assert.equal((await balsa("transfer", "3")).code, 0);
		// After this read, member 1 knows its leader.
		assert.equal((await balsa("get", "colour", "--follower", "--from", "1")).code, 0);
		const { configuration, progress } = cluster.members.get(3)?.running.raft ?? assert.fail();
		progress.paths.bytes[configuration.slotOf(2)] = 688;
		const { out } = await cluster.balsaAt([1], "status");
		assert.match(out, /^node 3 found that the path to node 2 loses long datagrams/m);
	});

	it("keeps leadership away from a draining member until the drain ends", async () => {
		assert.equal((await balsa("transfer", "2")).code, 0);
		assert.match((await balsa("drain", "2")).out, /^member 2 drains; the leader is [13]\n/);
		const refused = await balsa("transfer", "2");
		assert.equal(refused.code, 3, refused.error);
		assert.equal((await balsa("drain", "2", "--end")).out, "member 2 may lead again\n");
		assert.equal((await balsa("transfer", "2")).out.slice(0, 8), "leader 2");
	});

	it("reads from any member, and prints how old a local answer is", async () => {
		const { out } = await balsa("put", "colour", "green");
		const revision = out.trim().split(" ")[1];
		for (const id of ["1", "2", "3"]) {
			assert.equal((await balsa("get", "colour", "--follower", "--from", id)).out, "green\n");
			const local = await balsa("get", "colour", "--local", "--from", id, "--not-before", revision);
			assert.equal(local.out, "green\n");
			assert.match(
				local.error,
				new RegExp(`^member ${id}: revision ${revision}, index \\d+, leader heard \\d+ ms ago\n`),
			);
		}
		const told = JSON.parse((await balsa("get", "colour", "--local", "--json")).out);
		assert.ok(told.value === "green" && told.index > 0 && told.leaderAgeMs < 1000, JSON.stringify(told));
		const early = await balsa("get", "colour", "--local", "--not-before", String(Number(revision) + 1000));
		assert.match(early.error, /^balsa: REVISION_NOT_REACHED: /);
		assert.equal(early.code, 1);
		assert.equal((await balsa("get", "colour", "--local", "--follower")).code, 2);
		assert.equal((await balsa("get", "colour", "--from", "2")).code, 2);
	});
});
