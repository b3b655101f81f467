/** Each release, built from the repository's history, runs with today's code. Each test goes on from the one before. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { BUILD } from "../../core/raft/data/levels";
import { type Build, IS_WHOLE, inHistory, inThisRun, releasedBuild, todaysBuild } from "./builds";
import { done, IDS, MixedCluster, until } from "./mixed-cluster";
import { RELEASES, type Release } from "./released";

/** The longest value of each profile. Long values fill the log soonest. */
const VALUE_BYTES: { readonly [profile: string]: number } = { F: 256, M: 512 };
/** The mixes of all releases make more writes than profile M has keys, so the oldest keys are deleted. */
const KEYS_MAX = 200;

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

	await cluster.agree(client);
	const problems = (await json("status")).flatMap((member: { problems: string[] }) => member.problems);
	assert.deepEqual(problems, []);
	assert.match(await cluster.done(client, "status"), /^\d +leader /m);
	assert.match(await cluster.done(client, "log"), /leads term/);
	assert.equal((await json("member list")).members.length, IDS.length);
}

function describeUpdate(release: Release, profile: string, hasKey: boolean): void {
	const raise = `member set --level ${BUILD.highest}`;
	let old: Build;
	let today: Build;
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
		for (const wanted = (await taken()) + 2; (await taken()) < wanted; ) await cluster.done(build, "batch", writes);
		await cluster.serve(id, build);
		assert.ok((await cluster.agree(build))[id - 1].snapshotsInstalled > 0, "the log was enough");
		assert.equal((await cluster.json(build, `get before --local --from ${id}`)).value, `${id}`);
	}

	before(async () => {
		[old, today] = [await releasedBuild(release), await todaysBuild()];
		cluster = await MixedCluster.format(old, profile, hasKey);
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

	if (release.level < BUILD.highest)
		it("the level is not raised while a member runs the release", async () => {
			// A release may format at a level below its highest one.
			const { level } = await cluster.json(old, "member list");
			const { code, error } = await cluster.begin(today, raise).ended;
			assert.deepEqual([code, error.split(": ")[1]], [1, "LEVEL_NOT_SPOKEN"]);
			assert.equal((await cluster.json(old, "member list")).level, level);
		});

	it("members return to the release with the flash that today's code wrote", async () => {
		const [{ stateHash }] = await cluster.agree(old);
		for (const id of [2, 3]) await cluster.serve(id, old);
		assert.equal((await cluster.agree(old))[0].stateHash, stateHash);
	});

	it("a rolling update fails no write of the release's command, and its watch misses none", async () => {
		const values = ["0"];
		const events = watch(cluster, old, "count", (await cluster.json(old, "put count 0")).revision);
		for (const id of IDS) {
			let isUpdated = false;
			const update = cluster.serve(id, today).then(() => cluster.agree(old));
			const write = async () => {
				await cluster.done(old, `put count ${values.push(`${values.length}`) - 1}`);
				return isUpdated;
			};
			await Promise.all([update.finally(() => (isUpdated = true)), until("the update ends", write)]);
		}
		assert.deepEqual(await events(values.length), values);
	});

	it("the release's command works with today's members", () => useAll(cluster, old, today));

	if (release.level < BUILD.highest) {
		it("and at today's highest level", async () => {
			await cluster.done(today, raise);
			assert.equal((await cluster.json(old, "member list")).level, BUILD.highest);
			await useAll(cluster, old, today);
		});

		it("then the release refuses a member's flash by name, and writes nothing", async () => {
			await cluster.end(1);
			const flash = () => readFileSync(join(cluster.folder, "1.flash"));
			const before = flash();
			await assert.rejects(cluster.serve(1, old), /LEVEL_NOT_SPOKEN/);
			assert.ok(flash().equals(before));
			await cluster.serve(1, today);
			await cluster.agree(old);
		});
	}
}

/** @returns each way to give so many members one of the builds, without regard to their order */
function mixes(builds: readonly Build[], members: number): Build[][] {
	if (members === 0) return [[]];
	return builds.flatMap((build, at) => mixes(builds.slice(at), members - 1).map((others) => [build, ...others]));
}

function describeMixes(): void {
	const written: string[] = [];
	let running: readonly Build[] = [];
	let round = 0;
	let builds: Build[];
	let cluster: MixedCluster;

	/** Restarts the members whose build changes. Each member then leads for one write, and has all earlier writes. */
	async function run(mix: readonly Build[]): Promise<void> {
		await Promise.all(IDS.map((id, at) => mix[at] === running[at] || cluster.serve(id, mix[at])));
		running = mix;
		round++;
		for (const id of IDS) {
			const client = builds[(id + round) % builds.length];
			await cluster.lead(id, client);
			if (written.length === KEYS_MAX) await cluster.done(client, `delete ${written.shift()}`);
			written.push(`mix/${100 + round}/${id}`);
			await cluster.done(client, `put ${written.at(-1)} x`);
			assert.equal(await cluster.done(client, "get mix/ --prefix --keys-only"), `${written.join("\n")}\n`);
		}
	}

	before(async () => {
		builds = [];
		for (const release of inThisRun()) builds.push(await releasedBuild(release));
		builds.push(await todaysBuild());
		cluster = await MixedCluster.format(builds[0], "M", true);
	});

	after(() => cluster?.stop());

	it("each mix of builds keeps every write, whichever member leads", async () => {
		for (const mix of mixes(builds, IDS.length)) await run(mix);
	});

	it("each build opens the flash of the others", async () => {
		for (const shift of [0, 1, 0]) await run(IDS.map((id) => builds[(id + shift) % builds.length]));
	});

	it("three builds serve each kind of request to the command of each", async () => {
		for (const [at, client] of builds.entries()) await useAll(cluster, client, builds.at(at - 1) as Build);
	});

	it("the last release and today's code work at its highest level, and open each other's flash", async () => {
		const [last, today] = builds.slice(-2);
		await run([last, today, last]);
		await cluster.done(last, `member set --level ${RELEASES.at(-1)?.level}`);
		await run([last, today, last]);
		await run([today, last, today]);
	});
}

describe("all releases with today's code", () => inHistory(RELEASES, describeMixes));

for (const release of IS_WHOLE ? RELEASES : RELEASES.slice(0, 1))
	describe(`release ${release.version} with today's code:`, () =>
		inHistory([release], () => {
			describe("profile M, with a key", () => describeUpdate(release, "M", true));
			describe("profile F, without a key", () => describeUpdate(release, "F", false));
		}));
