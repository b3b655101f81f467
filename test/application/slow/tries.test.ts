/** What counts as a failed try of an item, and which board gets the next try when. */
import assert from "node:assert/strict";
import { type Item, Queue } from "../../../application/recipes/all.ts";
import { PROFILE_A } from "../../../core/limits.ts";
import { elected, isDrained, keysOf, Plant, type Station } from "../plant.ts";

/** @returns the stations with the Raft leader first, whose claims arrive before those of the others */
async function filled(values: string, count = 3, options = {}) {
	const all = await elected(count);
	for (const value of values) await all.plant.wait(queueOf(all.leader).push(value, options));
	return all;
}

function queueOf({ cluster }: Station, seconds = 5): Queue {
	return new Queue(cluster, "q", { seconds });
}

function keepTaking(station: Station, use: (item: Item) => unknown): void {
	const queue = queueOf(station);
	void (async () => {
		for (;;) await use(await queue.take());
	})();
}

function noteAt(station: Station): string | undefined {
	return station.cluster.get(keysOf(station, "q/").find((key) => key.endsWith("/takes")) ?? "none");
}

async function untilDrained(plant: Plant, station: Station, withinMs: number): Promise<void> {
	await plant.until(() => station.runtime.isReady && isDrained(station), withinMs);
	assert.deepEqual(keysOf(station, "q/aside/"), []);
}

describe("an item that boards take and release", () => {
	for (const [boards, useMs] of [
		[3, 30_000],
		[1, 1000],
	])
		it(`has no backoff among ${boards} boards after each use of ${useMs} ms`, async () => {
			const { plant, stations } = await filled("a", boards);
			const seen: number[] = [];
			const use = (item: Item) => seen.push(item.deliveries) && plant.sleep(useMs).then(() => item.release());
			for (const station of stations) keepTaking(station, use);
			await plant.advance(8.5 * useMs + 500);
			assert.deepEqual(seen, [1, 2, 3, 4, 5, 6, 7, 8, 9]);
		});

	it("has no backoff if only every other release comes at once", async () => {
		const { leader, plant } = await filled("a", 1);
		let last = 0;
		keepTaking(leader, (item) => plant.sleep((last = item.deliveries) % 2 ? 0 : 1000).then(() => item.release()));
		await plant.advance(12_000);
		assert.ok(last >= 20, `${last} deliveries`);
	});

	it("goes to another board at once while the first one backs off", async () => {
		const { leader, plant, second } = await filled("a");
		keepTaking(leader, (item) => item.release());
		await plant.advance(40_000);
		assert.equal((await plant.wait(queueOf(second).take({ timeoutMs: 500 }))).deliveries, 10);
	});

	it("counts the takes in a stored note of release 0.4.0 as failures", async () => {
		const { leader, plant } = await filled("a", 1, { ttlSeconds: 600 });
		const [, key] = keysOf(leader, "q/");
		const [, clock, end] = /^\d+ takes (\S+) (\d+)/.exec(noteAt(leader) ?? "") ?? assert.fail();
		await plant.wait(leader.cluster.put(key, `2 takes ${clock} ${end}`));
		await plant.wait(queueOf(leader).take());
		assert.equal(noteAt(leader), `3 takes ${clock} ${end},3:1`);
		assert.deepEqual(
			Array.from(leader.cluster.list("q/"), ([name]) => name.slice(14)),
			["", "/taken"],
		);
	});
});

describe("a broken worker at the Raft leader", () => {
	const SHAPES = [
		{ title: "quick ones", workMs: 0 },
		{ title: "ones that are busy for longer than all backoffs", workMs: 12_000 },
		{ title: "ones with two tries", workMs: 3000, tries: 2 },
		{ title: "one with a slow link", workMs: 0, sound: 1, delayMs: 130 },
		{ title: "ones whose items expire", workMs: 9000, push: { ttlSeconds: 600 } },
	];
	for (const { delayMs = 0, push = {}, sound = 2, title, tries = 4, workMs } of SHAPES)
		it(`leaves all items to sound workers: ${title}`, async () => {
			const { leader, plant, second, stations } = await filled("0123456789", 3, push);
			plant.slow(second, delayMs);
			queueOf(leader).work(() => assert.fail("broken"), { tries });
			const work = (item: Item) => plant.sleep(workMs).then(() => item.finish({ add: { done: 1 } }));
			for (const station of stations.slice(1, 1 + sound)) queueOf(station).work(work, { tries });
			await untilDrained(plant, leader, 100_000);
			assert.equal(leader.cluster.get("done"), "10");
		});

	it("lets a worker go first that has failed the item earlier", async () => {
		const { leader, plant, second } = await filled("a");
		queueOf(second).work(({ deliveries }) => assert.ok(deliveries > 1));
		await plant.until(() => second.lines.length > 0);
		queueOf(leader).work(() => assert.fail("broken"));
		await untilDrained(plant, leader, 10_000);
	});
});

describe("an item that fails everywhere", () => {
	it("does not hold up the other items, and is set aside after its tries", async () => {
		const { leader, plant, stations } = await filled("x");
		const seen: string[] = [];
		for (const station of stations) queueOf(station).work(({ value }) => assert.ok(seen.push(value) && value !== "x"));
		await plant.until(() => seen.length === 3);
		await plant.wait(queueOf(leader).push("b"));
		await plant.until(() => keysOf(leader, "q/aside/").length === 1, 6000);
		assert.equal(seen.join(""), "xxxbx");
	});

	const KINDS: Record<string, (station: Station, onItem: () => void, crash: () => void) => unknown> = {
		"throws in work": (station, onItem) => queueOf(station).work(() => assert.ok(onItem()), { tries: 1000 }),
		"is released at once": (station, onItem) => keepTaking(station, (item) => (onItem() ?? item).release()),
		"crashes its worker": (station, onItem, crash) =>
			queueOf(station).work(() => new Promise(() => onItem() ?? crash()), { tries: 1000 }),
		"crashes the board that takes it": (station, onItem, crash) =>
			keepTaking(station, () => new Promise(() => onItem() ?? crash())),
	};
	for (const [kind, begin] of Object.entries(KINDS))
		for (const workers of [1, 5])
			it(`is delivered at most 20 times in ten minutes if it ${kind}, with ${workers} boards`, async () => {
				const { plant, stations } = await filled("x", workers);
				let deliveries = 0;
				const start = (station: Station) => {
					const reboot = () => {
						station.boot();
						start(station);
					};
					const crash = () => {
						station.isRunning = false;
						void plant.sleep(500).then(reboot);
					};
					begin(station, () => void deliveries++, crash);
				};
				for (const station of stations) start(station);
				await plant.advance(600_000);
				assert.ok(deliveries >= 9 && deliveries <= 20, `${deliveries} deliveries`);
			});
});

describe("a try that loses its item", () => {
	for (const workers of [1, 2])
		for (const [polls, tries, silenceMs] of [
			[true, 4, 5000],
			[false, 4, 9000],
			[false, 1, 9000],
		] as const)
			it(`has not failed after an outage of ${silenceMs} ms (workers ${workers}, tries ${tries}, reads isHeld: ${polls})`, async () => {
				const { leader, plant, stations } = await filled("a");
				const seen: number[] = [];
				let holder = leader;
				for (const station of stations.slice(1, 1 + workers))
					queueOf(station).work(
						async (item) => {
							holder = station;
							seen.push(item.deliveries);
							for (let second = 0; second < 15 && (!polls || item.isHeld); second++) await plant.sleep(1000);
						},
						{ tries, countOutages: false },
					);
				for (let outage = 1; outage <= 5; outage++) {
					await plant.until(() => seen.length === outage);
					await plant.advance(3000);
					plant.isolate(holder);
					await plant.advance(silenceMs);
					plant.heal();
				}
				await untilDrained(plant, leader, 60_000);
				assert.deepEqual(seen, [1, 2, 3, 4, 5, 6]);
			});

	it("has not failed after an outage of all boards, while the function still runs", async () => {
		const { leader, plant, second } = await filled("a");
		let held: Item | undefined;
		queueOf(second).work((item) => new Promise(() => (held = item)));
		await plant.until(() => held !== undefined);
		plant.passes = () => false;
		await plant.advance(5000);
		assert.equal(held?.isHeld, false);
		plant.heal();
		await plant.until(() => noteAt(leader) === "1 takes,0:");
	});

	for (const seconds of [3, 5])
		it(`has failed if the function blocks past a lease of ${seconds} s`, async () => {
			const { leader, plant, second } = await filled("a");
			let deliveries = 0;
			queueOf(second, seconds).work(async (item) => {
				deliveries = item.deliveries;
				second.isRunning = false;
				await plant.sleep(7000);
				second.isRunning = true;
			});
			await plant.until(() => keysOf(leader, "q/aside/").length === 1, 60_000);
			assert.equal(deliveries, 4);
		});

	it("is set aside by another board if its last try has crashed a board for good", async () => {
		const { leader, plant, second } = await filled("a");
		queueOf(second).work(() => new Promise(() => (second.isRunning = false)), { tries: 1 });
		await plant.until(() => !second.isRunning);
		queueOf(leader).work(() => {}, { tries: 1 });
		await plant.until(() => keysOf(leader, "q/aside/").length === 1, 40_000);
	});
});

describe("a worker with countOutages", () => {
	const asideAt = (station: Station) => (station.runtime.isReady ? keysOf(station, "q/aside/").length : 0);
	const accidents: Record<string, (plant: Plant, station: Station, start: (one: Station) => void) => unknown> = {
		"cuts its board off": async (plant, station) => {
			plant.isolate(station);
			const { passes } = plant;
			await plant.sleep(15_000);
			// By now the next board may be the one that is cut off.
			if (plant.passes === passes) plant.heal();
		},
		"cuts the power of all boards": async (plant, _station, start) => {
			await plant.sleep(100);
			for (const station of plant.stations) {
				station.boot();
				start(station);
			}
			await new Promise(() => {});
		},
		"throws, also on the Raft leader": () => assert.fail(),
	};
	for (const [name, accident] of Object.entries(accidents))
		for (const tries of [1, 4])
			it(`delivers an item ${tries} times if the work ${name}, and as often after a retry`, async () => {
				const { leader, plant, stations } = await filled("a");
				let seen = "";
				const start = (station: Station) => {
					const handle = (item: Item) => (seen += item.deliveries) && accident(plant, station, start);
					queueOf(station).work(handle, { tries });
				};
				stations.forEach(start);
				await plant.until(() => asideAt(leader) === 1, 200_000);
				await plant.wait(queueOf(leader).retry());
				await plant.until(() => seen.length > tries && asideAt(leader) === 1, 200_000);
				assert.equal(seen, "1234".slice(0, tries).repeat(2));
			});

	it("counts the deliveries of boards without the option", async () => {
		const { leader, plant } = await filled("a", 1);
		await plant.wait(leader.cluster.put(`${keysOf(leader, "q/")[0]}/takes`, "1 takes,0:"));
		queueOf(leader).work(() => {}, { tries: 1 });
		await plant.until(() => asideAt(leader) === 1);
	});

	it("empties a store that its own queue has filled, again and again", async () => {
		const plant = new Plant(1, { limits: { ...PROFILE_A, keys: 8 } });
		const [leader] = await plant.elect();
		let [pushed, doses] = [0, 0];
		for (let round = 0; round < 20; round++) {
			while (
				await plant.wait(
					queueOf(leader)
						.push("a")
						.then(
							() => true,
							() => false,
						),
				)
			)
				pushed++;
			const worker = queueOf(leader).work(() => doses++, { tries: 1 });
			await untilDrained(plant, leader, 5000);
			worker.close();
		}
		assert.deepEqual([pushed, doses], [120, 120]);
	});

	it("delivers nothing while the store has no room for the count", async () => {
		const plant = new Plant(1, { limits: { ...PROFILE_A, keys: 4 } });
		const [leader] = await plant.elect();
		await plant.wait(queueOf(leader).push("a"));
		await plant.wait(leader.cluster.transaction({ put: { a: "", b: "" } }));
		let doses = 0;
		queueOf(leader).work(() => doses++, { tries: 1 });
		await plant.advance(15_000);
		assert.equal(doses, 0);
		await plant.wait(leader.cluster.delete("a"));
		await untilDrained(plant, leader, 15_000);
		assert.equal(doses, 1);
	});
});

describe("a try after take", () => {
	for (const boards of [1, 3])
		it(`has failed if its release says so, so ${boards} boards back off`, async () => {
			const { plant, stations } = await filled("a", boards);
			let tries = 0;
			const use = (item: Item) => ++tries && plant.sleep(3000).then(() => item.release({ failed: true }));
			for (const station of stations) keepTaking(station, use);
			await plant.advance(240_000);
			assert.equal(tries, 11);
		});

	it("has failed in an outage with countOutages", async () => {
		const { leader, plant, second } = await filled("a");
		await plant.wait(queueOf(second).take({ countOutages: true }));
		plant.isolate(second);
		await plant.advance(15_000);
		plant.heal();
		await plant.advance(10_000);
		assert.match(`${noteAt(leader)}`, /^1 takes,1:/);
	});
});
