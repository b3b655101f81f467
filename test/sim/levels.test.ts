/** Boards are updated one after another under all faults, in the seeds that have updates. */
import assert from "node:assert/strict";
import { Configuration, ROLE_VOTER } from "../../core/configuration.ts";
import { Updater } from "../../sim/actors/updater.ts";
import { drawOptions } from "../../sim/options/options.ts";
import { NEXT_BUILD, NEXT_LEVEL } from "../../sim/world/builds.ts";
import { NO_SERVICES } from "../../sim/world/services.ts";
import type { World } from "../../sim/world/world.ts";
import { observe } from "../core/replica/asked-world.ts";
import { reach, seedsUpTo } from "./reach.ts";
import { buildWorld } from "./updated-world.ts";

const RUNS = 40;

function watch(world: World, updater: Updater): void {
	observe(world, {
		booted: (node) => updater.booted(node),
		traced: (node, event) => updater.traced(node, event),
	});
}

describe("levels in the simulator", () => {
	it(`are raised, and refused if it is too early, within ${RUNS} runs with updates`, () => {
		const seeds = seedsUpTo(10 * RUNS).filter((seed) => drawOptions(seed).updateMs > 0);
		const names = ["updates", "updatesTakenBack", "levelStops", "raisesDone", "raisesRefused"] as const;
		reach(seeds.slice(0, RUNS), {}, (sum) => {
			for (const name of [...names, "secondEntries", "secondEntriesRefused"] as const)
				assert.ok(sum(({ services }) => services[name]) > 0, `${name} never happened`);
		});
	});

	it("may be above that of a board that was not a member at the raise and returned later", () => {
		const world = buildWorld();
		const [leader, updated, removed] = world.nodes;
		const replica = leader.replica ?? assert.fail();
		const configuration = () => replica.member?.raft.configuration ?? assert.fail();
		const services = { ...NO_SERVICES };
		watch(world, new Updater(world, services, 1, 1e9));
		world.crash(updated);
		updated.build = NEXT_BUILD;
		world.boot(updated);
		world.run(world.nowMs + 2000);
		world.crash(removed);
		const all = world.configuration();
		const two = new Configuration(2);
		for (const slot of [0, 1]) two.add(all.ids[slot], 1, ROLE_VOTER, all.addresses[slot], all.ports[slot]);
		two.copyNumbers(all);
		for (const level of [two.level, NEXT_LEVEL]) {
			two.level = level;
			assert.ok(replica.changeConfiguration(two, configuration().index) >= 0);
			world.wake(leader, 0);
			world.run(world.nowMs + 5000);
		}
		assert.equal(configuration().level, NEXT_LEVEL);
		// The board meets the level, which it has never spoken. That is no mistake of the leader.
		world.onLevelStop?.(removed);
		assert.equal(services.levelStops, 1);
	});

	it("are checked against every member: a wrong raise is found", () => {
		const world = buildWorld();
		const updater = new Updater(world, { ...NO_SERVICES }, 1, 1e9);
		const leader = world.leader();
		assert.ok(leader?.replica?.member);
		const { raft } = leader.replica.member;
		const other = world.nodes.find((node) => node !== leader);
		assert.ok(other);
		assert.deepEqual([other.build, leader.build], [world.build, NEXT_BUILD]);
		watch(world, updater);
		// Simulates a leader that did not ask the members.
		raft.levels.lacks = () => false;
		const next = world.configuration();
		next.level = NEXT_LEVEL;
		leader.replica.changeConfiguration(next, raft.configuration.index);
		world.wake(leader, 0);
		assert.throws(() => world.run(world.nowMs + 5000), /the level was raised over node \d, which never spoke it/);
	});
});
