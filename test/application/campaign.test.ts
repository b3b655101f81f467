/** `Cluster.lead`: at most one board leads, and one does whenever it can. */
import assert from "node:assert/strict";
import { Configuration, ROLE_LEARNER, ROLE_VOTER } from "../../core/configuration.ts";
import { noteOldImage } from "../../core/journal/boot/remains.ts";
import { SECRET_BYTES } from "../../core/journal/secret.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { KEYS_ADD, KEYS_REMOVE, KEYS_USE, OPERATION_GET } from "../../core/wire/client-messages.ts";
import { CLIENT_ID, RECEIVER_AT, SENDER_AT } from "../../core/wire/frame.ts";
import { Plant, PORT, Station } from "./plant.ts";

/** Notes each start and stop. A start beside a running pump fails the test. */
class Pumps {
	readonly events: string[] = [];
	readonly tokens: number[] = [];
	readonly running = new Set<number>();
	private readonly plant: Plant;
	private most = 0;

	constructor(plant: Plant) {
		this.plant = plant;
		plant.onStep = () => assert.ok(this.most <= 1, `two pumps: ${this.events}`);
	}

	/** The station stands behind those that have stood before. */
	async stand({ cluster, id }: Station) {
		const leadership = cluster.lead("pump", {
			onStart: (token) => {
				this.events.push(`+${id}`);
				this.tokens.push(token);
				this.most = Math.max(this.most, this.running.add(id).size);
			},
			onStop: () => {
				this.events.push(`-${id}`);
				this.running.delete(id);
			},
		});
		await this.plant.advance(600);
		return leadership;
	}
}

/** `first` leads the pump, `second` is next, and `leader` leads the cluster. */
async function line(plant = new Plant(3)) {
	const [leader, first, second] = await plant.elect();
	const pumps = new Pumps(plant);
	const leadership = await pumps.stand(first);
	await pumps.stand(second);
	assert.deepEqual(pumps.events, [`+${first.id}`]);
	const handedOver = [`+${first.id}`, `-${first.id}`, `+${second.id}`];
	return { plant, leader, first, second, pumps, leadership, handedOver };
}

function placesOf({ member }: Station): string[] {
	const { keys } = member.store;
	return [...keys.sorted.subarray(0, keys.size)]
		.filter((slot) => keys.versions[slot] > 0)
		.map((slot) => Buffer.from(keys.bytes.subarray(keys.keyOffset(slot)).slice(0, keys.keyLength(slot))).toString());
}

function membersOf(roles: Record<number, number>): Configuration {
	const members = new Configuration(PROFILE_A.members);
	for (const [id, role] of Object.entries(roles)) members.add(Number(id), 1, role, Number(id), PORT);
	return members;
}

describe("lead", () => {
	for (const index of [1, 2 ** 32 - 4, 2 ** 40 - 4, 6_307_200_000_000, 0x9ffffffffffc, 2 ** 48 - 2 ** 20])
		it(`has one holder, and then the next, if the ids of leases begin at ${index}`, async () => {
			const { handedOver, leader, leadership, plant, pumps } = await line(
				new Plant(3, { age: { index, revision: 1 } }),
			);
			await plant.wait(leader.cluster.put("pump/r202612291200", "17"));
			assert.deepEqual([...leader.cluster.list("pump/")], [["pump/r202612291200", "17"]]);
			leadership.close();
			assert.equal(leadership.token, 0);
			await plant.advance(500);
			assert.deepEqual(pumps.events, handedOver);
		});

	it("does not start on a board that misses its own key among the waiters", async () => {
		const { first, leader, pumps } = await line();
		leader.runtime.view(new Uint8Array()).entries = () => [];
		await pumps.stand(leader);
		assert.deepEqual(pumps.events, [`+${first.id}`]);
	});

	it("has the keys of the recipes' line, and writes nothing while nothing changes", async () => {
		const { leader, plant, pumps } = await line();
		const { ids } = leader.member.store.leases;
		const expected = [...ids].filter(Boolean).map((id) => `pump/w${id.toString(16).padStart(12, "0")}`);
		assert.deepEqual(placesOf(leader), expected);
		const { lastIndex } = leader.member.raft.log;
		await plant.advance(30_000);
		assert.deepEqual([leader.member.raft.log.lastIndex, pumps.events.length], [lastIndex, 1]);
	});

	it("stops on a board that is cut off, before the next one starts with a larger token", async () => {
		const { first, handedOver, plant, pumps } = await line();
		plant.isolate(first);
		await plant.advance(7000);
		assert.deepEqual(pumps.events, handedOver);
		assert.ok(pumps.tokens[1] > pumps.tokens[0]);
	});

	it("stops a second before its lease can end, because its turn may come late", async () => {
		const { first, plant, pumps } = await line();
		let renewedMs = 0;
		plant.passes = ({ bytes, from }) => {
			if (from === first.id && bytes[SENDER_AT] === CLIENT_ID) renewedMs = plant.nowMs;
			return true;
		};
		await plant.until(() => renewedMs > 0);
		await plant.advance(100);
		plant.isolate(first);
		await plant.until(() => pumps.running.size === 0);
		assert.equal(plant.nowMs - renewedMs, 4000);
	});

	it("counts its lease from the request, not from the answer", async () => {
		const { first, plant, pumps } = await line();
		let answeredMs = 0;
		plant.passes = (datagram) => {
			if (answeredMs > 0) return datagram.from !== first.id && datagram.to !== first.id;
			if (datagram.to !== first.id || datagram.bytes[RECEIVER_AT] !== CLIENT_ID) return true;
			answeredMs = plant.nowMs;
			datagram.dueMs = answeredMs + 500;
			return true;
		};
		await plant.until(() => pumps.running.size === 0);
		assert.ok(plant.nowMs > answeredMs + 3500 && plant.nowMs <= answeredMs + 4020, `${plant.nowMs - answeredMs} ms`);
	});

	it("gives way if its renewals arrive, but their answers do not", async () => {
		const { first, handedOver, plant, pumps } = await line();
		plant.dropAnswers(first);
		await plant.until(() => !pumps.running.has(first.id));
		await plant.advance(500);
		assert.deepEqual(pumps.events, handedOver);
	});

	it("has one chance of two seconds to renew its lease after an election", async () => {
		const { first, leader, plant, pumps, second } = await line();
		await pumps.stand(leader);
		plant.passes = () => false;
		await plant.advance(20_000);
		plant.isolate(first);
		await plant.elect();
		plant.dropAnswers(first);
		await plant.until(() => first.runtime.calls.link.hasLeader);
		const electedMs = plant.nowMs;
		await plant.until(() => pumps.running.size > 0);
		assert.deepEqual([...pumps.running], [second.id]);
		assert.ok(plant.nowMs - electedMs >= 2000 && plant.nowMs - electedMs < 2500, `${plant.nowMs - electedMs} ms`);
	});

	it("counts an answer that takes longer than its repetitions", async () => {
		const { first, plant, pumps } = await line();
		plant.slow(first, 900);
		await plant.advance(30_000);
		assert.deepEqual(pumps.events, [`+${first.id}`]);
	});

	it("lets other calls repeat four times a second on a link whose renewals are quick, and less often on a slow one", async () => {
		for (const [delayMs, least, most] of [
			[0, 7, 10],
			[500, 3, 5],
		]) {
			const { first, plant } = await line();
			plant.slow(first, delayMs);
			await plant.advance(20_000);
			plant.dropAnswers(first);
			first.cluster.read("a").catch(() => {});
			await plant.advance(2000);
			const calls = first.runtime.calls.link.client?.attempts.calls ?? [];
			const count = calls.find((call) => call.isUnderWay() && call.operation === OPERATION_GET)?.attempts ?? 0;
			assert.ok(count >= least && count <= most, `${count} with ${delayMs} ms`);
		}
	});

	it("pauses ever longer after each onStart that fails, up to a minute, and from the start after a success", async () => {
		const plant = new Plant(1);
		const [{ cluster }] = await plant.elect();
		const times: number[] = [];
		let stops = 0;
		const onStart = () => assert.ok(times.push(plant.nowMs) === 9);
		cluster.lead("pump", { onStart, onStop: () => stops++ });
		await plant.until(() => times.length === 9, 200_000);
		await plant.wait(cluster.delete(placesOf(plant.stations[0])[0]));
		await plant.until(() => times.length === 11);
		const pauses = times.slice(1).map((ms, at) => Math.floor((ms - times[at]) / 1000));
		assert.deepEqual([pauses, stops], [[1, 2, 4, 8, 16, 32, 60, 60, 0, 1], 11]);
	});

	it("ignores the rejection of an onStart whose leadership is over", async () => {
		const plant = new Plant(1);
		const [station] = await plant.elect();
		const rejections: ((error: Error) => void)[] = [];
		const onStart = () => new Promise((_, reject) => rejections.push(reject));
		const leadership = station.cluster.lead("pump", { onStart, onStop() {} });
		await plant.until(() => leadership.token > 0);
		await plant.wait(station.cluster.delete(placesOf(station)[0]));
		await plant.until(() => rejections.length === 2);
		rejections[0](new Error("late"));
		await plant.advance(100);
		assert.ok(leadership.token > 0);
	});

	for (const hasOtherJob of [false, true])
		it(`awaits an onStop that never ends for its seconds, ${hasOtherJob ? "beside" : "without"} another job`, async () => {
			const plant = new Plant(3);
			const [, first, second] = await plant.elect();
			const leadership = first.cluster.lead("pump", { seconds: 7, onStart() {}, onStop: () => new Promise(() => {}) });
			const other = first.cluster.lead("fan", { seconds: hasOtherJob ? 7 : 8, onStart() {}, onStop() {} });
			await plant.advance(600);
			const pumps = new Pumps(plant);
			await pumps.stand(second);
			const { token } = other;
			leadership.close();
			leadership.close();
			await plant.advance(6990);
			assert.equal(pumps.running.size, 0);
			await plant.advance(400);
			assert.deepEqual([pumps.running.size, token > 0, other.token], [1, true, token]);
		});

	it("does not start again on the same board before its onStop has ended", async () => {
		const plant = new Plant(1);
		const [station] = await plant.elect();
		let end = () => {};
		const leadership = station.cluster.lead("pump", {
			onStart() {},
			onStop: () => new Promise<void>((r) => (end = r)),
		});
		await plant.until(() => leadership.token > 0);
		await plant.wait(station.cluster.delete(placesOf(station)[0]));
		await plant.advance(2000);
		assert.equal(leadership.token, 0);
		end();
		await plant.until(() => leadership.token > 0, 200);
	});

	it("lets the end of a board wait ten seconds at most", async () => {
		const plant = new Plant(1);
		const [{ cluster, runtime }] = await plant.elect();
		const leadership = cluster.lead("pump", { seconds: 60, onStart() {}, onStop: () => new Promise(() => {}) });
		await plant.until(() => leadership.token > 0);
		const waits: number[] = [];
		const startMs = plant.nowMs;
		runtime.windDown(() => waits.push(plant.nowMs - startMs));
		await plant.advance(12_000);
		assert.deepEqual(waits, [10_000]);
	});

	it("excludes a second campaign of the same board, and leaves no lease behind", async () => {
		const plant = new Plant(1);
		const [station] = await plant.elect();
		const both = [1, 2].map(() => station.cluster.lead("pump", { onStart() {}, onStop() {} }));
		await plant.advance(1000);
		assert.equal(both.filter(({ token }) => token > 0).length, 1);
		station.cluster.close();
		await plant.advance(500);
		assert.deepEqual([station.member.store.leases.count, station.runtime.isIdle], [0, true]);
	});

	it("leaves no key behind if another campaign takes its lease over at once", async () => {
		const { first, handedOver, leadership, plant, pumps } = await line();
		leadership.close();
		first.cluster.lead("fan", { onStart() {}, onStop() {} });
		await plant.advance(600);
		assert.deepEqual(pumps.events, handedOver);
	});

	it("keeps trying to revoke its lease while there is no room for its session", async () => {
		const plant = new Plant(1);
		const [{ cluster, member }] = await plant.elect();
		const leadership = cluster.lead("pump", { seconds: 300, onStart() {}, onStop() {} });
		await plant.until(() => leadership.token > 0);
		const admit = plant.refuseSessions();
		leadership.close();
		await plant.advance(15_000);
		assert.equal(member.store.leases.count, 1);
		admit();
		await plant.until(() => member.store.leases.count === 0, 70_000);
	});

	it("revokes the leases of its last boot", async () => {
		const { first, plant, pumps, second } = await line();
		await plant.wait(first.cluster.put("here", "", { ephemeral: true }));
		pumps.running.clear();
		first.boot();
		await plant.advance(1000);
		assert.deepEqual([[...pumps.running], second.member.store.leases.count], [[second.id], 1]);
	});

	for (const [what, change] of Object.entries({
		"another journal": (text: string) => `9${text}`,
		"a boot that this journal has not had": (text: string) => text.replace(" 1 ", " 2 "),
	}))
		it(`revokes no lease from the note of ${what}`, async () => {
			const { first, leader, plant } = await line();
			first.noted = change(first.noted);
			first.boot();
			await plant.advance(1000);
			assert.deepEqual([leader.member.store.leases.count, first.noted], [2, ""]);
		});

	it("goes on with its token after an outage that its lease has survived", async () => {
		const { first, plant, pumps } = await line();
		plant.passes = () => false;
		await plant.advance(60_000);
		plant.heal();
		await plant.advance(6000);
		assert.deepEqual(pumps.events, [`+${first.id}`, `-${first.id}`, `+${first.id}`]);
		assert.equal(pumps.tokens[1], pumps.tokens[0]);
	});

	it("keeps its place when somebody overwrites its key, and the key gets its lease back", async () => {
		const { first, leader, plant, pumps, second, leadership } = await line();
		await plant.wait(leader.cluster.put(placesOf(leader)[0], "by hand"));
		await plant.advance(1000);
		assert.deepEqual([...pumps.running], [first.id]);
		leadership.close();
		await plant.advance(1000);
		assert.deepEqual([...pumps.running], [second.id]);
	});

	it("does not start from a copy that is older than the answer about its lease", async () => {
		const { first, handedOver, leader, plant, pumps } = await line();
		// An election gives the first board a chance to renew. Its client then gets through, but its node applies nothing new.
		const { raft } = first.member;
		raft.applicableIndex = () => raft.appliedIndex;
		plant.passes = () => false;
		await plant.until(() => pumps.running.size === 0);
		plant.isolate(first);
		await plant.wait(leader.cluster.delete(placesOf(leader)[0]));
		plant.heal();
		await plant.advance(3000);
		assert.deepEqual(pumps.events, handedOver);
	});

	it("leaves the line if its copy no longer follows, so that it blocks nobody", async () => {
		const { leader, leadership, plant, pumps, second } = await line();
		await pumps.stand(leader);
		const { raft } = second.member;
		raft.applicableIndex = () => raft.appliedIndex;
		leadership.close();
		await plant.advance(8000);
		assert.deepEqual([...pumps.running], [leader.id]);
	});

	it("does not wait for a setting that is as long as a place", async () => {
		const plant = new Plant(1);
		const [station] = await plant.elect();
		const pumps = new Pumps(plant);
		await plant.wait(station.cluster.put("pump/water-level-1", "", { ephemeral: true }));
		await pumps.stand(station);
		assert.equal(pumps.running.size, 1);
	});

	it("fences a transaction", async () => {
		const { first, leadership, plant } = await line();
		assert.equal(await plant.wait(first.cluster.transaction({ leading: leadership, put: { a: "1" } })), true);
		leadership.close();
		assert.equal(await plant.wait(first.cluster.transaction({ leading: leadership, put: { a: "2" } })), false);
		assert.equal(first.cluster.get("a"), "1");
	});

	it("waits for room in a full store, says so once, and does not fill the log", async () => {
		const plant = new Plant(1, { limits: { ...PROFILE_A, keys: 2 } });
		const [station] = await plant.elect();
		const pumps = new Pumps(plant);
		for (const key of ["a", "b"]) await plant.wait(station.cluster.put(key, ""));
		await pumps.stand(station);
		await plant.advance(1000);
		const { lastIndex } = station.member.raft.log;
		await plant.advance(30_000);
		assert.equal(station.member.raft.log.lastIndex, lastIndex);
		assert.deepEqual(station.lines, ["lead waits for room in the cluster: NO_SPACE"]);
		await plant.wait(station.cluster.delete("a"));
		await plant.until(() => pumps.running.size === 1, 1000);
	});

	it("goes on through a rotation of the key", async () => {
		const { plant, pumps } = await line(new Plant(3, { hasKey: true }));
		const next = Uint8Array.of(2, ...new Uint8Array(SECRET_BYTES).fill(7));
		for (const [step, bytes] of [
			[KEYS_ADD, next],
			[KEYS_USE, Uint8Array.of(2)],
			[KEYS_REMOVE, Uint8Array.of(1)],
		] as const)
			for (const { member } of plant.stations) {
				assert.equal(member.requests.keyOrders?.follow(step, bytes, 0, bytes.length), 0);
				await plant.advance(200);
			}
		await plant.advance(10_000);
		assert.deepEqual([pumps.events.length, pumps.running.size], [1, 1]);
	});

	it("follows a leader that was no member when it began, and starts on a board that waited to be added", async () => {
		const { first, leader, leadership, plant, pumps, second } = await line();
		const fourth = new Station(plant, 4, null);
		plant.stations.push(fourth);
		await pumps.stand(fourth);
		assert.equal(fourth.cluster.isReady, false);
		for (const role of [ROLE_LEARNER, ROLE_VOTER]) {
			const next = membersOf({ 1: ROLE_VOTER, 2: ROLE_VOTER, 3: ROLE_VOTER, 4: role });
			next.copyNumbers(leader.member.raft.configuration);
			if (role === ROLE_VOTER) next.priorities[3] = 3;
			assert.ok(leader.member.changeConfiguration(next, leader.member.raft.configuration.index) >= 0);
			await plant.advance(3000);
		}
		await plant.until(() => fourth.member.raft.leader === fourth.member.raft.self);
		await plant.advance(6000);
		assert.deepEqual(pumps.events, [`+${first.id}`]);
		second.cluster.close();
		leadership.close();
		await plant.until(() => pumps.running.has(4), 1000);
	});

	it("starts on a board whose node returns in its next incarnation", async () => {
		const { leadership, plant, pumps, second } = await line(new Plant(3, { hasKey: true }));
		noteOldImage(second.member.journal.medium, 1);
		second.boot();
		await pumps.stand(second);
		leadership.close();
		await plant.until(() => pumps.running.has(second.id), 60_000);
		assert.equal(second.member.journal.incarnation, 2);
	});
});

describe("a job whose onStart awaits a put into a full store", () => {
	for (const keepOnError of [false, true])
		it(keepOnError ? "goes on with keepOnError" : "is given up", async () => {
			const plant = new Plant(1, { limits: { ...PROFILE_A, keys: 1 } });
			const [{ cluster, lines }] = await plant.elect();
			let stops = 0;
			const job = cluster.lead("pump", { keepOnError, onStart: () => cluster.put("by", "1"), onStop: () => stops++ });
			await plant.advance(800);
			assert.deepEqual([job.token > 0, stops], keepOnError ? [true, 0] : [false, 1]);
			assert.match(lines[0], /onStart has thrown ClusterError: NO_SPACE/);
		});
});

describe("a program's key that spells a future lease", () => {
	it("blocks no job, and does not let the board with that lease overtake the holder", async () => {
		const plant = new Plant(3);
		const [first, second] = await plant.elect();
		for (let id = 20; id < 50; id++)
			await plant.wait(first.cluster.put(`pump/w${id.toString(16).padStart(12, "0")}`, ""));
		const jobs = [first.cluster.lead("pump")];
		await plant.until(() => jobs[0].token > 0);
		jobs.push(second.cluster.lead("pump"));
		await plant.advance(3000);
		assert.deepEqual([jobs[0].token > 30, jobs[1].token], [true, 0]);
		jobs[0].close();
		await plant.until(() => jobs[1].token > 30);
	});
});
