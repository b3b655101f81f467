/** A Raft leader with a bad link gives its leadership away, and a network that is bad everywhere does not make it wander. */
import assert from "node:assert/strict";
import { LEADER } from "../../../core/raft/data/role.ts";
import { Plant, type Station } from "../plant.ts";

const leads = ({ member }: Station) => member.raft.role === LEADER;

/** @returns the times at which terms begin, in whole seconds from now */
async function termsIn(plant: Plant, milliseconds: number): Promise<number[]> {
	const [startMs, times] = [plant.nowMs, [] as number[]];
	const latest = () => Math.max(...plant.stations.map(({ member }) => member.raft.term));
	let term = latest();
	plant.onStep = () => {
		if (latest() > term) times.push(Math.floor((plant.nowMs - startMs) / 1000));
		term = latest();
	};
	await plant.advance(milliseconds);
	return times;
}

describe("a Raft leader beside an application", () => {
	it("stays while its round trip is shorter than a heartbeat, or only a follower is slow", async () => {
		const plant = new Plant(3);
		const [leader, follower] = await plant.elect();
		plant.slow(leader, 60);
		assert.deepEqual(await termsIn(plant, 20_000), []);
		plant.slow(follower, 500);
		assert.deepEqual(await termsIn(plant, 20_000), []);
	});

	it("hands over after 16 late heartbeats, to a member that answers promptly", async () => {
		const plant = new Plant(5);
		const [leader] = await plant.elect();
		const slow = plant.stations.filter((station) => station !== leader).slice(0, 2);
		const delayOf = (id: number) => (id === leader.id ? 100 : slow.some((station) => station.id === id) ? 200 : 0);
		plant.passes = (datagram) =>
			Boolean((datagram.dueMs = plant.nowMs + delayOf(datagram.from) + delayOf(datagram.to)));
		const terms = await termsIn(plant, 5000);
		assert.deepEqual([terms, [leader, ...slow].some(leads)], [[2], false]);
	});

	it("does not count a late heartbeat now and then", async () => {
		const plant = new Plant(3);
		await plant.elect();
		plant.passes = () => plant.nowMs % 1500 >= 150;
		assert.deepEqual(await termsIn(plant, 60_000), []);
	});

	it("steps down if its link is too bad for a transfer", async () => {
		const plant = new Plant(3);
		const [leader] = await plant.elect();
		leader.member.raft.transferLeadership = () => 0;
		plant.slow(leader, 200);
		await plant.advance(8000);
		assert.deepEqual([leads(leader), plant.stations.some(leads)], [false, true]);
	});

	it("does not stand first in the next election if it loses its majority during the transfer", async () => {
		const plant = new Plant(3);
		const [leader] = await plant.elect();
		const { raft } = leader.member;
		plant.slow(leader, 200);
		await plant.until(() => raft.transfer.target >= 0);
		plant.passes = () => false;
		await plant.until(() => !leads(leader));
		assert.ok(raft.electionDeadlineMs - plant.nowMs > 4800);
	});

	it("stays if the others are no majority without it", async () => {
		const plant = new Plant(3);
		const [, slow, dead] = await plant.elect();
		dead.isRunning = false;
		plant.slow(slow, 200);
		assert.deepEqual(await termsIn(plant, 20_000), []);
	});

	it("changes once in a network that is slow everywhere", async () => {
		const plant = new Plant(3);
		await plant.elect();
		plant.passes = (datagram) => Boolean((datagram.dueMs = plant.nowMs + 100));
		assert.deepEqual(await termsIn(plant, 300_000), [2]);
	});

	it("changes at most once for each member if 30 % of all datagrams are lost at random", async () => {
		const plant = new Plant(3);
		await plant.elect();
		plant.passes = () => !plant.random.chance(300);
		const terms = await termsIn(plant, 900_000);
		assert.ok(terms.length <= 3, String(terms));
	});

	it("changes ever more seldom in a network that is lossy everywhere, and is quick again after ten good seconds", async () => {
		const plant = new Plant(3);
		await plant.elect();
		plant.passes = () => plant.nowMs % 900 >= 450;
		const terms = await termsIn(plant, 900_000);
		const gaps = [...terms.slice(3), 900].map((seconds, at) => seconds - terms[at + 2]);
		assert.ok(Math.min(...gaps) >= 60 && Math.max(...gaps) >= 240, String(terms));
		plant.heal();
		await plant.advance(10_000);
		plant.slow((await plant.elect())[0], 100);
		assert.deepEqual(await termsIn(plant, 5000), [2]);
	});
});
