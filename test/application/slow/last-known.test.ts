/** The recipe `lastKnown`: only committed values, their age, and the wear of the flash. */
import assert from "node:assert/strict";
import { lastKnown } from "../../../application/recipes/all.ts";
import { Plant, type Station } from "../plant.ts";

async function withSetting() {
	const plant = new Plant(3);
	const [leader, follower] = await plant.elect();
	const told: boolean[] = [];
	lastKnown(leader.cluster, "s/");
	const known = lastKnown(follower.cluster, "s/", { onChange: () => told.push(known.isCurrent) });
	await plant.wait(leader.cluster.put("s/a", "old"));
	await plant.advance(1000);
	return { plant, leader, follower, known, told };
}

function windDown({ runtime }: Station): Promise<void> {
	return new Promise((resolve) => runtime.windDown(resolve));
}

/** Boots a board that reaches no leader. */
async function valueAfterBoot(plant: Plant, station: Station): Promise<string | undefined> {
	plant.isolate(station);
	station.boot();
	const known = lastKnown(station.cluster, "s/");
	await plant.advance(3000);
	return known.get("s/a");
}

describe("lastKnown", () => {
	it("never gives a value that is in the board's log and was not committed", async () => {
		const { leader, plant } = await withSetting();
		plant.isolate(leader);
		const { lastIndex } = leader.member.journal;
		leader.cluster.put("s/a", "lost").catch(() => {});
		await plant.advance(25_000);
		assert.ok(leader.member.journal.lastIndex > lastIndex);
		leader.boot();
		const known = lastKnown(leader.cluster, "s/");
		await plant.advance(3000);
		assert.deepEqual([known.get("s/a"), known.isCurrent, known.ageMs], ["old", false, Infinity]);
		plant.heal();
		await plant.until(() => known.isCurrent);
		assert.equal(known.get("s/a"), "old");
		assert.throws(() => known.get("t/a"), RangeError);
	});

	it("tells when its board is cut off and when it has caught up, and counts the time between", async () => {
		const { follower, known, leader, plant, told } = await withSetting();
		told.length = 0;
		plant.isolate(follower);
		await plant.wait(leader.cluster.put("s/a", "new"));
		await plant.advance(30_000);
		assert.deepEqual([told, known.get("s/a"), follower.cluster.isReady], [[false], "old", true]);
		assert.ok(known.ageMs >= 30_000 && known.ageMs < 33_000, `${known.ageMs}`);
		plant.heal();
		await plant.until(() => known.isCurrent);
		assert.deepEqual([told.at(-1), known.get("s/a")], [true, "new"]);
	});

	it("does not call a copy current that hears the leader and lacks its entries", async () => {
		const { follower, known, leader, plant } = await withSetting();
		follower.member.applier.apply = () => false;
		await plant.wait(leader.cluster.put("s/a", "new"));
		await plant.advance(11_000);
		assert.deepEqual([known.get("s/a"), known.isCurrent], ["old", false]);
	});

	it("saves a deletion, and takes no snapshot for other keys or for a boot", async () => {
		const { follower, leader, plant } = await withSetting();
		await plant.wait(leader.cluster.put("s/b", "1"));
		await plant.advance(25_000);
		await plant.wait(leader.cluster.delete("s/a"));
		await plant.advance(25_000);
		plant.isolate(follower);
		follower.boot();
		const known = lastKnown(follower.cluster, "s/");
		await plant.advance(3000);
		assert.deepEqual([known.get("s/a"), known.get("s/b")], [undefined, "1"]);
		plant.heal();
		await plant.wait(leader.cluster.put("other", "1"));
		await plant.advance(30_000);
		assert.equal(follower.member.snapshots.taken, 0);
	});

	it("takes no snapshot for a put that repeats a value, and so saves a real change at once", async () => {
		const plant = new Plant(1);
		const [{ cluster, member }] = await plant.elect();
		lastKnown(cluster, "s/");
		for (const value of ["on", "on", "on", "on", "off"]) {
			await plant.wait(cluster.put("s/heat", value));
			await plant.advance(25_000);
		}
		assert.equal(member.snapshots.taken, 2);
	});

	const endings: Record<string, (site: Awaited<ReturnType<typeof withSetting>>) => unknown> = {
		"a planned restart": ({ follower, plant }) => plant.wait(windDown(follower)),
		"the end of the Cluster": ({ follower }) => follower.cluster.close(),
		"its own end": ({ known }) => known.close(),
	};
	for (const [name, end] of Object.entries(endings))
		it(`saves a recent change at ${name}`, async () => {
			const site = await withSetting();
			await site.plant.wait(site.follower.cluster.put("s/a", "new"));
			await (end(site) ?? site.plant.advance(1000));
			assert.equal(await valueAfterBoot(site.plant, site.follower), "new");
		});

	it("saves what an onStop writes before a planned restart", async () => {
		const { follower, plant } = await withSetting();
		let hasStarted = false;
		follower.cluster.lead("job", {
			onStart: () => (hasStarted = true),
			onStop: () => plant.sleep(1000).then(() => follower.cluster.put("s/a", "stopped")),
		});
		await plant.until(() => hasStarted);
		await plant.wait(windDown(follower));
		assert.equal(await valueAfterBoot(plant, follower), "stopped");
	});

	it("takes no snapshot for a restart without a change, or for a program that opens and closes it all the time", async () => {
		const { follower, plant } = await withSetting();
		await plant.advance(25_000);
		const { snapshots } = follower.member;
		for (let round = 0; round < 5; round++) {
			const known = lastKnown(follower.cluster, "s/");
			await plant.wait(follower.cluster.put("other", String(round)));
			known.close();
		}
		await plant.wait(windDown(follower));
		assert.equal(snapshots.taken, 1);
	});

	it("does not save a state that may be wrong", async () => {
		const { follower, plant } = await withSetting();
		const { comparison, snapshots } = follower.member;
		comparison.isInDoubt = () => true;
		await plant.advance(25_000);
		assert.equal(snapshots.taken, 0);
		Reflect.deleteProperty(comparison, "isInDoubt");
		await plant.until(() => snapshots.taken === 1);
	});

	it("takes sixteen snapshots in a row where it can keep no note, and then about one in a minute", async () => {
		const plant = new Plant(1);
		const [{ cluster, member }] = await plant.elect();
		lastKnown(cluster, "s/");
		for (let change = 0; change < 60; change++) {
			await plant.wait(cluster.put("s/a", String(change)));
			await plant.advance(18_000);
		}
		// The 18 minutes have added 20 to the 16.
		assert.equal(member.snapshots.taken, 36);
	});
});
