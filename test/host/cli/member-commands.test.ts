/** The command `balsa member`, with members of a host. */
import { strict as assert } from "node:assert";
import { setTimeout as pause } from "node:timers/promises";
import { HIGHEST_LEVEL } from "../../../core/level.ts";
import { OUTCOME_UNKNOWN } from "../../../core/reasons.ts";
import { Administration } from "../../../host/admin/administration.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "./host-cluster.ts";
import { type Outcome, runCommand } from "./in-process.ts";

function assertDone(outcome: Outcome, out: RegExp | string): void {
	assert.equal(outcome.code, 0, outcome.error);
	if (typeof out === "string") assert.equal(outcome.out, out);
	else assert.match(outcome.out, out);
}

function assertRefused(outcome: Outcome, name: string): void {
	assert.deepEqual([outcome.code, outcome.out], [1, ""], outcome.error);
	assert.match(outcome.error, new RegExp(`^balsa: ${name}: `, "m"));
}

describe("balsa member", () => {
	useQuickTime();
	let cluster: HostCluster;
	const balsa = (...words: string[]): Promise<Outcome> => cluster.balsa("member", ...words);
	const list = async () => JSON.parse((await balsa("list", "--json")).out);
	const names = async () =>
		(await list()).members
			.map(
				({ id, incarnation, role }: { id: number; incarnation: number; role: string }) =>
					`${id}.${incarnation} ${role}`,
			)
			.join(", ");

	beforeEach(async () => {
		cluster = await HostCluster.start(3, 2);
		assert.equal((await cluster.balsa("put", "first", "1")).code, 0);
	});
	afterEach(() => cluster.stop());

	it("lists the members with their addresses and progress", async () => {
		await cluster.balsa("put", "colour", "blue");
		const { code, out } = await balsa("list");
		assert.equal(code, 0);
		const lines = out.split("\n");
		assert.match(lines[0], /^id +incarnation +role +address +match\/last +stage$/);
		for (const id of [1, 2, 3])
			assert.match(lines[id], new RegExp(`^${id} +1 +voter +${cluster.address(id)} +\\d+/\\d+ +(leader|votes)`));
		assert.match(lines[4], /^configuration 0, committed; leader [123] of term \d+$/);
		const told = await list();
		assert.deepEqual([told.isCommitted, told.isJoint, told.members.length, told.leaseMs], [true, false, 3, 0]);
	});

	it("adds a node that was formatted to join: it learns, catches up and then votes", async () => {
		for (let i = 0; i < 20; i++) await cluster.balsa("put", `key${i}`, "value");
		assert.equal((await cluster.join(4, 1)).code, 0);
		const added = await balsa("add", "4", "--address", cluster.address(4));
		assertDone(added, "done: 4.1 votes\n");
		assert.match(added.error, /^4\.1: learner\n(4\.1: catching up \d+\/\d+\n)+$/);
		assert.equal(await names(), "1.1 voter, 2.1 voter, 3.1 voter, 4.1 voter");
		assertRefused(await balsa("add", "4", "--address", cluster.address(4)), "ALREADY_A_MEMBER");
		assertRefused(await balsa("promote", "4"), "ALREADY_A_VOTER");
		// The client finds node 4 when it leads, although the command line does not name it.
		assertDone(await cluster.balsa("transfer", "4"), /^leader 4, term /);
		assert.equal((await list()).leader, 4);
		assertDone(await balsa("set", "--lease", "500"), "done: leaseMs 500\n");
	});

	it("keeps a learner until it is promoted, and removes it", async () => {
		await cluster.join(4, 1);
		assertDone(await balsa("add", "4", "--learner", "--address", cluster.address(4)), "done: 4.1 is a learner\n");
		assert.equal(await names(), "1.1 voter, 2.1 voter, 3.1 voter, 4.1 learner");
		assertDone(await balsa("promote", "4.1"), "done: 4.1 votes\n");
		assertDone(await balsa("remove", "4"), "done: 4.1 is no longer a member\n");
		assertRefused(await balsa("remove", "4"), "NO_SUCH_MEMBER");
		assert.equal(await names(), "1.1 voter, 2.1 voter, 3.1 voter");
	});

	it("removes a leader, after which another node leads, but never the last voter", async () => {
		assertDone(await cluster.balsa("transfer", "2"), /^leader 2/);
		assertDone(await balsa("remove", "2"), "done: 2.1 is no longer a member\n");
		assert.equal((await cluster.balsa("put", "a", "b")).code, 0);
		assert.equal((await balsa("remove", "1")).code, 0);
		assertRefused(await balsa("remove", "3"), "LAST_VOTER");
		assert.equal(await names(), "3.1 voter");
	});

	it("replaces a dead node by another, and a node by its own next incarnation", async () => {
		await cluster.balsa("put", "colour", "blue");
		cluster.crash(2);
		await cluster.join(4, 1);
		const replaced = await balsa("replace", "2", "4", "--address", cluster.address(4), "--json");
		assert.equal(replaced.code, 0, replaced.error);
		const told = JSON.parse(replaced.out);
		assert.equal(told.done, "4.1 has replaced 2.1");
		assert.equal(told.stages.at(-1), "joint");
		assert.equal(await names(), "1.1 voter, 3.1 voter, 4.1 voter");
		cluster.crash(1);
		await cluster.join(1, 2);
		assertDone(await balsa("replace", "1", "1"), "done: 1.2 has replaced 1.1\n");
		assert.equal(await names(), "1.2 voter, 3.1 voter, 4.1 voter");
		assertRefused(await balsa("replace", "1", "1"), "SAME_INCARNATION");
		assertRefused(await balsa("add", "1.1"), "INCARNATION_OVER");
		assertDone(await cluster.balsa("get", "colour"), "blue\n");
	});

	it("adds a witness, which reports itself as one, and replaces it by another", async () => {
		await cluster.balsa("put", "colour", "blue");
		await cluster.join(4, 1, "--witness");
		const added = await balsa("add", "4", "--address", cluster.address(4));
		assertDone(added, "done: 4.1 votes\n");
		assert.match(added.error, /^4\.1: witness learner\n4\.1: catching up /);
		assert.equal(await names(), "1.1 voter, 2.1 voter, 3.1 voter, 4.1 witness");
		cluster.crash(4);
		await cluster.join(5, 1, "--witness");
		const replaced = await balsa("replace", "4", "5", "--witness", "--address", cluster.address(5));
		assertDone(replaced, "done: 5.1 has replaced 4.1\n");
		assert.equal(await names(), "1.1 voter, 2.1 voter, 3.1 voter, 5.1 witness");
		await cluster.join(4, 2);
		assertRefused(await balsa("add", "4", "--witness", "--address", cluster.address(4)), "NOT_A_WITNESS");
		assertDone(await cluster.balsa("get", "colour"), "blue\n");
		// Two full members and a witness are the fewest with which one full member may leave.
		assertDone(await balsa("remove", "1"), "done: 1.1 is no longer a member\n");
		assertDone(await balsa("remove", "2"), "done: 2.1 is no longer a member\n");
		assertRefused(await balsa("remove", "3"), "LAST_VOTER");
	});

	it("replaces a leader that is alive", async () => {
		assertDone(await cluster.balsa("transfer", "3"), /^leader 3/);
		await cluster.join(4, 1);
		const replaced = await balsa("replace", "3", "4", "--address", cluster.address(4));
		assertDone(replaced, "done: 4.1 has replaced 3.1\n");
		assert.equal(await names(), "1.1 voter, 2.1 voter, 4.1 voter");
	});

	it("replaces a leader by its next incarnation, and finds that one as the leader while the old one answers", async () => {
		assertDone(await cluster.balsa("transfer", "2"), /^leader 2/);
		await cluster.joinBeside(2, 4);
		const replaced = await balsa("replace", "2", "2", "--address", cluster.address(4), "--timeout", "15000");
		assertDone(replaced, "done: 2.2 has replaced 2.1\n");
		// The write waits until the old leader has handed over.
		assertDone(await cluster.balsaAt([1, 3], "put", "second", "2"), /^revision/);
		assertDone(await cluster.balsaAt([1, 3], "transfer", "2"), /^leader 2/);
		assert.equal(await names(), "1.1 voter, 2.2 voter, 3.1 voter");
	});

	it("replaces a leader by its next incarnation, which --cluster names in its place", async () => {
		assertDone(await cluster.balsa("transfer", "2"), /^leader 2/);
		await cluster.joinBeside(2, 4);
		const target = ["--cluster", `2=${cluster.address(4)},3=${cluster.address(3)}`, "--cluster-id", CLUSTER_ID];
		const replaced = await runCommand(["member", "replace", "2", "2", ...target, "--timeout", "15000"]);
		assertDone(replaced, "done: 2.2 has replaced 2.1\n");
	});

	it("reports that a node that is down has not caught up, and continues there when it is typed again", async () => {
		const waited = await balsa("add", "4.1", "--address", cluster.address(4), "--timeout", "1500");
		assertRefused(waited, "NOT_CAUGHT_UP");
		assert.match(waited.error, /it came as far as "4\.1: catching up 0\/\d+"/);
		assert.equal(await names(), "1.1 voter, 2.1 voter, 3.1 voter, 4.1 learner");
		await cluster.join(4, 1);
		const elsewhere = await balsa("add", "4.1", "--address", cluster.address(5));
		assertRefused(elsewhere, "ALREADY_A_MEMBER");
		assert.ok(elsewhere.error.includes(`is a learner at ${cluster.address(4)}`));
		assertDone(await balsa("add", "4", "--learner", "--address", cluster.address(4)), "done: 4.1 is a learner\n");
		assertDone(await balsa("add", "4.1", "--address", cluster.address(4)), "done: 4.1 votes\n");
	});

	it("names the refusal of a change, although its last repetition is answered after the time limit", async () => {
		await cluster.join(4, 1);
		await balsa("add", "4", "--learner", "--address", cluster.address(4));
		for (let page = await list(); page.members[3].match < page.index; page = await list()) await pause(20);
		cluster.crash(4);
		await pause((await list()).electionMsMax);
		const timeoutMs = 1500;
		const client = await cluster.client();
		const change = client.change.bind(client);
		let changes = 0;
		// After the first refusal, the network becomes so slow that each answer takes the command's whole time.
		client.change = async (next, waitMs = 0) => {
			const answer = await change(next, waitMs);
			if (++changes === 1) return answer;
			await pause(Math.min(waitMs, timeoutMs));
			return waitMs < timeoutMs ? { ...answer, reason: OUTCOME_UNKNOWN } : answer;
		};
		const administration = new Administration(client, { timeoutMs, stage: () => {} });
		const promoted = administration.promote({ id: 4, incarnation: 1 }).finally(() => client.destroy());
		await assert.rejects(promoted, /NOT_CAUGHT_UP/);
	});

	it("changes the timeouts, and keeps the leases within them", async () => {
		assertDone(await balsa("set", "--lease", "900"), /^done/);
		assertRefused(await balsa("set", "--lease", "0", "--timeouts", "hosts"), "BAD_CONFIGURATION");
		assertDone(await balsa("set", "--lease", "733"), /^done/);
		assertDone(await balsa("set", "--timeouts", "hosts"), /electionMsMin 750/);
		assertRefused(await balsa("set", "--lease", "734", "--timeouts", "hosts"), "BAD_CONFIGURATION");
		assert.equal((await list()).electionMsMin, 750);
		// A script that sets such a lease works with a new cluster of either kind.
		assertDone(await balsa("set", "--lease", "1000"), "done: leaseMs 1000\n");
		const { electionMsMin, heartbeatMs, leaseMs } = await list();
		assert.deepEqual([heartbeatMs, electionMsMin, leaseMs], [150, 1200, 1000]);
		assertDone(await balsa("set", "--lease", "0"), /^done/);
	});

	it("sets values that all members share, and refuses contradictory ones", async () => {
		assertDone(await balsa("set", "--lease", "900", "--quiet-after", "1000"), "done: leaseMs 900, quietAfterMs 1000\n");
		const told = await list();
		assert.deepEqual([told.leaseMs, told.quietAfterMs], [900, 1000]);
		assertRefused(await balsa("set", "--lease", "1200"), "BAD_CONFIGURATION");
		const before = (await list()).index;
		assertDone(await balsa("set", "--lease", "900"), "done: leaseMs 900\n");
		assert.equal((await list()).index, before);
		assertDone(await balsa("set", "--lease", "0", "--quiet-after", "0"), /^done/);
		assertDone(await balsa("set", "--level", `${HIGHEST_LEVEL}`), `done: level ${HIGHEST_LEVEL}\n`);
		assertRefused(await balsa("set", "--level", "1"), "LEVEL_LOWERED");
		assertRefused(await balsa("set", "--level", "99"), "LEVEL_NOT_SPOKEN");
	});

	it("prefers members as leaders, and a replacement gets the priority of the node that it replaces", async () => {
		const done = "done: priority 3 of 2, priority 1 of 3\n";
		assertDone(await balsa("set", "--priority", "2=3", "--priority", "3=1"), done);
		const priorities = async () => (await list()).members.map((member: { priority: number }) => member.priority);
		assert.deepEqual(await priorities(), [0, 3, 1]);
		assert.match((await balsa("list")).out, /^id +incarnation +role +priority +address/);
		await cluster.join(4, 1);
		assertDone(await balsa("replace", "3", "4", "--address", cluster.address(4)), /^done/);
		assert.deepEqual(await priorities(), [0, 3, 1]);
		assertRefused(await balsa("set", "--priority", "9=1"), "NO_SUCH_MEMBER");
		for (const wrong of ["2", "2=4", "2=", "=1", "2=1=1"])
			assert.equal((await balsa("set", "--priority", wrong)).code, 2, wrong);
		assertDone(await balsa("set", "--priority", "2=0", "--priority", "4=0"), /^done/);
	});

	it("reports an unknown outcome while no change can commit, and finds it out later", async () => {
		assertDone(await cluster.balsa("transfer", "1"), /^leader 1/);
		cluster.crash(2);
		cluster.crash(3);
		// Asks only the first member, which leads until it notices that the others are gone.
		const words = ["member", "set", "--quiet-after", "5000", "--timeout", "1000"];
		const outcome = await cluster.balsaAt([1], ...words);
		assert.equal(outcome.code, 3, outcome.error);
		assert.match(outcome.error, /^balsa: OUTCOME_UNKNOWN: .*member list/);
		const later = balsa("set", "--quiet-after", "5000");
		await cluster.boot(2);
		assertDone(await later, "done: quietAfterMs 5000\n");
		assert.equal((await list()).quietAfterMs, 5000);
	});

	it("refuses a change that would cost the live nodes their majority, says what to do, and accepts a repair", async () => {
		cluster.crash(3);
		for (const id of ["2", "1"]) {
			const outcome = await balsa("remove", id);
			assertRefused(outcome, "QUORUM_AT_RISK");
			assert.match(outcome.error, /`balsa status`/);
		}
		assertDone(await cluster.balsa("put", "after", "1"), "revision 2\n");
		assertDone(await balsa("remove", "3.1"), /^done/);
		assert.equal(await names(), "1.1 voter, 2.1 voter");
	});

	it("leaves a leader in place if its removal or replacement is refused", async () => {
		assertDone(await cluster.balsa("transfer", "1"), /^leader 1/);
		const { term } = await list();
		cluster.crash(3);
		assertRefused(await balsa("remove", "1"), "QUORUM_AT_RISK");
		const { leader, term: termAfter } = await list();
		assert.deepEqual([leader, termAfter], [1, term]);
	});

	it("lets two parallel changes both end as requested", async () => {
		await cluster.join(4, 1);
		await cluster.join(5, 1);
		const both = await Promise.all([
			balsa("add", "4", "--address", cluster.address(4)),
			balsa("add", "5", "--address", cluster.address(5)),
			balsa("set", "--quiet-after", "60000"),
		]);
		for (const outcome of both) assert.equal(outcome.code, 0, outcome.error);
		assert.equal(await names(), "1.1 voter, 2.1 voter, 3.1 voter, 4.1 voter, 5.1 voter");
		assert.equal((await list()).quietAfterMs, 60_000);
	});

	it("refuses an incomplete or contradictory command line", async () => {
		for (const words of [
			["add"],
			["add", "0"],
			["add", "4.0"],
			["add", "1.2.3"],
			["add", "4", "--address", "nowhere"],
			["remove", "x"],
			["replace", "1"],
			["set"],
			["set", "--lease", "-1"],
			["grow"],
		])
			assert.equal((await balsa(...words)).code, 2, words.join(" "));
		assert.equal((await balsa("add", "4")).code, 2);
		assertRefused(await balsa("add", "4", "--address", cluster.address(4)), "UNREACHABLE");
		assertRefused(await balsa("promote", "9"), "NO_SUCH_MEMBER");
		const help = await balsa("replace", "--help");
		assert.equal(help.code, 0);
		assert.match(help.out, /member replace 2 6/);
	});
});
