/** A board keeps its power while another one takes its id. */
import assert from "node:assert/strict";
import { ownProblems } from "../../application/problems/own.ts";
import { lookForProblems } from "../../application/problems/reporter.ts";
import { alarm, problems } from "../../application/recipes/all.ts";
import { Configuration, ROLE_LEARNER, ROLE_VOTER } from "../../core/configuration.ts";
import { formatNode, joiningConfiguration } from "../../core/replica/format.ts";
import { SAFE, site } from "./fair-site.ts";
import { PORT, Station } from "./plant.ts";

async function replacing() {
	const chargers = await site({ safe: SAFE });
	const { plant, second: old } = chargers;
	const settings = new Map<string, string>();
	Object.assign(old, { memos: { read: (key: string) => settings.get(key) ?? "", write: settings.set.bind(settings) } });
	const successor = new Station(plant, 4, null);
	const identity = { clusterHigh: 1, clusterLow: 2, id: old.id, incarnation: 2 };
	formatNode(successor.flash, successor.limits, identity, joiningConfiguration(identity));
	successor.boot();
	// Its program has the old board's id, and its address stays 4.
	Object.assign(successor.runtime, { host: Object.create(successor, { id: { value: old.id } }) });
	plant.stations.push(successor);
	async function change(oldRole?: number, newRole?: number) {
		const [leader] = await plant.elect();
		const { configuration } = leader.member.raft;
		const next = new Configuration(4);
		next.copyNumbers(configuration);
		for (const id of [1, 2, 3]) {
			if (id !== old.id || oldRole) next.add(id, 1, ROLE_VOTER, id, PORT);
			if (id === old.id && newRole) next.add(id, 2, newRole, 4, PORT);
		}
		assert.ok(leader.member.changeConfiguration(next, configuration.index) >= 0);
		await plant.advance(3000);
	}
	async function replace() {
		await change(ROLE_VOTER, ROLE_LEARNER);
		await change(undefined, ROLE_VOTER);
	}
	return { ...chargers, change, old, replace, successor };
}

describe("a board that waits to be added", () => {
	it("does not take an alarm of the site for its own", async () => {
		const { plant, successor } = await replacing();
		await plant.advance(1000);
		alarm(successor.cluster, "flood", "high", { site: true });
		assert.deepEqual([ownProblems(successor.runtime, undefined), successor.lines], [[], []]);
	});
});

describe("a holder that was removed, and keeps its power", () => {
	it("leaves the job to a member, and does not queue again", async () => {
		const { change, leader, old, plant } = await replacing();
		const held = old.cluster.lead("pump");
		await plant.until(() => held.token > 0);
		const standby = leader.cluster.lead("pump");
		await plant.advance(1000);
		await change();
		await plant.advance(4000);
		assert.deepEqual([held.token, standby.token > 0], [0, true]);
		standby.close();
		await plant.advance(20_000);
		assert.equal(held.token, 0);
	});

	for (const allowManyHoldersAfterMs of [2000, 15_000])
		it(`gives up its safe amount, and a job that needs no majority after ${allowManyHoldersAfterMs} ms`, async () => {
			const { change, leader, old, plant, plug } = await replacing();
			const running = new Set<Station>();
			const lead = (station: Station) =>
				station.cluster.lead("sump", {
					allowManyHoldersAfterMs,
					onStart: () => running.add(station),
					onStop: () => running.delete(station),
				});
			const { told } = plug(old);
			lead(old);
			await plant.advance(1000);
			lead(leader);
			await plant.advance(1000);
			assert.deepEqual([running.size, running.has(old)], [1, true]);
			const { onStep } = plant;
			plant.onStep = () => {
				onStep();
				assert.ok(running.size <= 1, "two holders");
			};
			await change();
			await plant.advance(20_000);
			assert.deepEqual([told.at(-1), running.has(leader)], [0, true]);

			// The program starts before the node, as on a board that finds no router.
			old.boot();
			const { node } = old;
			old.node = null;
			const later = plug(old);
			lead(old);
			await plant.advance(20_000);
			old.node = node;
			await plant.advance(20_000);
			assert.deepEqual([later.told, running.has(leader)], [[], true]);
		});

	it("knows it from its log, if the program asks for the job only after a restart", async () => {
		const { change, old, plant } = await replacing();
		await change();
		old.boot();
		await plant.until(() => old.member !== null);
		let starts = 0;
		old.cluster.lead("sump", { allowManyHoldersAfterMs: 5000, onStart: () => starts++, onStop() {} });
		await plant.advance(20_000);
		assert.equal(starts, 0);
	});
});

describe("a board that was replaced", () => {
	it("does not hide the alarm of its successor", async () => {
		const { leader, old, plant, replace, successor } = await replacing();
		const lists: string[] = [];
		plant.onStep = () => {
			for (const { runtime } of plant.stations) lookForProblems(runtime, undefined);
		};
		problems(old.cluster, () => {});
		await replace();
		alarm(successor.cluster, "flood", "high");
		await plant.advance(3000);
		problems(leader.cluster, (list) => lists.push(list.map(({ board, name }) => `${name} ${board}`).join()));
		for (let reading = 0; reading < 30; reading++, await plant.advance(300))
			alarm(old.cluster, "no sensor", `${reading}`);
		assert.deepEqual(lists, [`flood ${old.id}`]);
	});

	it("gives up its safe amount and its claim, also after a restart", async () => {
		const { leader, old, plant, plug, reach, replace } = await replacing();
		const [, car] = [plug(leader), plug(old)];
		await reach("13,13", 20_000);
		await replace();
		await reach("20,0", 20_000);
		assert.equal(car.isOn(), false);
		old.boot();
		const { told } = plug(old);
		await plant.advance(10_000);
		assert.deepEqual(told, []);
	});

	it("keeps its safe amount while the change is not committed", async () => {
		const { change, leader, old, plant, plug } = await replacing();
		const { told } = plug(old);
		plant.passes = ({ to }) => to !== leader.id || leader.member.raft.configuration.count === 3;
		const changed = change(ROLE_VOTER, ROLE_LEARNER);
		await plant.sleep(1000);
		assert.deepEqual([old.member.raft.configuration.count, told.includes(0)], [4, false]);
		await changed;
	});

	it("has its share again if the successor is removed", async () => {
		const { change, old, plug, reach, successor } = await replacing();
		successor.isRunning = false;
		plug(old);
		await change(ROLE_VOTER, ROLE_LEARNER);
		await reach("0");
		await change(ROLE_VOTER);
		await reach("20", 20_000);
	});
});
