/** Members of the previous release, built from the repository's history, run with today's code and are updated to it. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { BASE_LEVEL } from "../../core/level.ts";
import { CLUSTER_ID, HostCluster } from "../host/cli/host-cluster.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { type Build, inHistory, LEVELS, releasedBuild, todaysBuild } from "./builds.ts";
import { done, IDS, MixedCluster, until } from "./mixed-cluster.ts";

/** The longest value of each profile. Long values fill the log soonest. */
const VALUE_BYTES: { readonly [profile: string]: number } = { F: 256, M: 512 };

let old: Build;
let today: Build;

/** Begins a watch. @returns what ends it when it has that many events, and gives them */
function watch(cluster: MixedCluster, client: Build, key: string, revision: number) {
	const { ended, outcome } = cluster.begin(client, `watch ${key} --rev ${revision} --json`);
	const events = () => outcome.out.split("\n").slice(0, -1);
	return async (count: number): Promise<(string | undefined)[]> => {
		const hasAll = () => events().length >= count || outcome.code >= 0;
		await until(`${count} events`, hasAll).finally(() => process.emit("SIGTERM"));
		assert.equal((await ended).code, 0, outcome.error);
		return events().map((line) => JSON.parse(line).value);
	};
}

async function assertWell(cluster: MixedCluster, client: Build): Promise<void> {
	await cluster.agree(client);
	const members: { problems: string[] }[] = await cluster.json(client, "status");
	assert.deepEqual(
		members.flatMap(({ problems }) => problems),
		[],
	);
}

/** Uses each kind of request with the command of one build. The other build reads the backup. */
async function useAll(cluster: MixedCluster, client: Build, other: Build): Promise<void> {
	const json = (command: string, input?: string) => cluster.json(client, command, input);
	const { revision } = await json("put door shut");
	const events = watch(cluster, client, "door", revision);
	const swap = 'value("door") = "shut"\n\nput door open\n\nget door\n';
	assert.deepEqual([(await json("txn", swap)).succeeded, (await json("txn", swap)).succeeded], [true, false]);
	for (const id of IDS) assert.equal((await json(`get door --follower --from ${id}`)).value, "open");
	const { lease } = await json("lease grant 600");
	await json(`put door mine --lease ${lease}`);
	assert.equal((await json(`lease keep-alive ${lease} --once`)).seconds, 600);
	assert.deepEqual((await json(`lease ttl ${lease}`)).keysHex, [Buffer.from("door").toString("hex")]);
	assert.equal((await json("trace door")).revision, revision + 2);

	const backup = join(cluster.folder, `${revision}.backup`);
	await cluster.done(client, `backup ${backup}`);
	assert.match(await done(other, ["backup", "verify", backup]), new RegExp(`revision ${revision + 2}\\b.* 1 lease`));
	assert.equal((await json(`lease revoke ${lease}`)).deleted, 1);
	assert.deepEqual(await events(4), ["shut", "open", "mine", undefined]);

	await assertWell(cluster, client);
	assert.match(await cluster.done(client, "status"), /^\d +leader /m);
	assert.match(await cluster.done(client, "log"), /leads term/);
	assert.equal((await json("member list")).members.length, IDS.length);
}

/** Each test goes on from the one before. */
function describeMix(profile: string, hasKey: boolean): void {
	let cluster: MixedCluster;

	/** Stops a member until the leader's log has moved on, and checks what it has after its return. */
	async function sendSnapshot(id: number, build: Build): Promise<void> {
		const [{ leader }] = await cluster.agree(build);
		const taken = async () => (await cluster.status(leader, build)).snapshotsTaken;
		await cluster.end(id);
		await cluster.done(build, `put before ${id}`);
		const value = `${id}`.repeat(VALUE_BYTES[profile]);
		const writes = Array.from({ length: 200 }, (_, at) => `put long/${at % 10} ${value}\n`).join("");
		// The log keeps the entries after the older of two snapshots.
		for (const wanted = (await taken()) + 2; (await taken()) < wanted;) await cluster.done(build, "batch", writes);
		await cluster.serve(id, build);
		assert.ok((await cluster.agree(build))[id - 1].snapshotsInstalled > 0, "the log was enough");
		assert.equal((await cluster.json(build, `get before --local --from ${id}`)).value, `${id}`);
	}

	before(async () => {
		cluster = await MixedCluster.format(old, profile, hasKey, LAST_RELEASE.level);
		await Promise.all(IDS.map((id) => cluster.serve(id, old)));
	});

	after(() => cluster?.stop());

	it("today's command works with the release's members", async () => {
		await cluster.agree(today);
		await useAll(cluster, today, old);
	});

	it("each build leads a mixed cluster, for the command of the other", async () => {
		await cluster.serve(3, today);
		await cluster.lead(3, old);
		await useAll(cluster, old, today);
		await cluster.lead(1, today);
		await useAll(cluster, today, old);
	});

	it("today's member installs a snapshot of the release's", () => sendSnapshot(3, today));

	it("the release's member installs a snapshot of today's", async () => {
		await cluster.serve(2, today);
		await cluster.lead(3, old);
		// A tree notes the tombstones that the second deletion passes, in the snapshots that the release opens later.
		const puts = Array.from({ length: 60 }, (_, at) => `put q/${10 + at} x\n`).join("");
		await cluster.done(old, "batch", `${puts}del q/ q/60\ndel q/ q/61\n`);
		await sendSnapshot(1, old);
	});

	it("members return to the release with the flash that today's code wrote", async () => {
		const [{ stateHash }] = await cluster.agree(old);
		for (const id of [2, 3]) await cluster.serve(id, old);
		assert.equal((await cluster.agree(old))[0].stateHash, stateHash);
	});

	it("the release's command works with today's members", async () => {
		for (const id of IDS) await cluster.serve(id, today);
		await cluster.agree(old);
		await useAll(cluster, old, today);
	});
}

/** Gives each member today's build, the leader last, while the release's command writes. @returns the values written */
async function updateAll(cluster: MixedCluster): Promise<string[]> {
	const values: string[] = [];
	const [{ leader }] = await cluster.agree(old);
	for (const id of [...IDS.filter((each) => each !== leader), leader]) {
		let isUpdated = false;
		const update = cluster.serve(id, today).then(() => cluster.agree(old));
		const write = async () => {
			await cluster.done(old, `put count ${values.push(`${values.length + 1}`)}`);
			return isUpdated;
		};
		await Promise.all([update.finally(() => (isUpdated = true)), until("the update ends", write)]);
	}
	return values;
}

async function roll(level: number): Promise<void> {
	const cluster = await MixedCluster.format(old, "M", true, level);
	const levelNow = async () => (await cluster.json(old, "member list")).level;
	try {
		await Promise.all(IDS.map((id) => cluster.serve(id, old)));
		assert.equal(await levelNow(), level);
		const events = watch(cluster, old, "count", (await cluster.json(old, "put count 0")).revision);
		const [holder, standby] = [cluster.begin(old, "elect pump old"), cluster.begin(today, "elect pump new")];
		const elected = () => [holder, standby].map(({ outcome }) => outcome.out !== "");
		await until("one is elected", () => elected().includes(true));
		const before = elected();

		const values = ["0", ...(await updateAll(cluster))];
		await until("the level rises", async () => (await levelNow()) === BASE_LEVEL);
		assert.deepEqual([elected(), before.filter(Boolean).length], [before, 1]);
		assert.deepEqual([holder.outcome.code, standby.outcome.code], [-1, -1], "an election has ended");
		// The signal that ends the watch ends the elections too.
		assert.deepEqual(await events(values.length), values);
		await Promise.all([holder.ended, standby.ended]);
		await assertWell(cluster, today);

		// The release opens the flash after the raise, and after a crash.
		await Promise.all(IDS.map((id) => cluster.end(id, "SIGKILL")));
		await Promise.all(IDS.map((id) => cluster.serve(id, old)));
		await assertWell(cluster, old);
		assert.equal((await cluster.json(old, "get count")).value, values.at(-1));
	} finally {
		process.emit("SIGTERM");
		await cluster.stop();
	}
}

async function refuseOld(): Promise<void> {
	using cluster = await HostCluster.start(1, 1, undefined, [], LAST_RELEASE.level + 1);
	const own = ["--id=2", "--data", cluster.folder];
	await done(old, ["format", "--join", "--no-key", ...own, "--cluster-id", CLUSTER_ID]);
	const child = spawn(process.execPath, [old.path, "serve", ...own, "--peers", cluster.addresses([2])]);
	try {
		await once(child.stdout, "data");
		for (const name of ["2", "2.1"]) {
			const { error } = await cluster.balsa("member", "add", name, "--address", cluster.address(2), "--timeout=3000");
			assert.match(error, /^balsa: LEVEL_NOT_SPOKEN: 2\.1 cannot join, because it runs too old a release/m);
		}
	} finally {
		child.kill("SIGKILL");
	}
}

describe(`processes of ${LAST_RELEASE.version} with today's code:`, () =>
	inHistory([LAST_RELEASE], () => {
		before(async () => {
			[old, today] = [await releasedBuild(), await todaysBuild()];
		});

		describe("a mixed cluster of profile M, with a key", () => describeMix("M", true));
		describe("a mixed cluster of profile F, without a key", () => describeMix("F", false));
		it("a cluster of a later level refuses one, and says why", refuseOld);
		describe("a rolling update loses no write, has one holder, and reaches the base level", () => {
			for (const level of LEVELS) it(`from level ${level}`, () => roll(level));
		});
	}));
