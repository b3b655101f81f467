/** Recipes that wait outlast every refusal that can pass. */
import assert from "node:assert/strict";
import { mock } from "node:test";
import { Barrier } from "../../../../core/client/recipes/barrier.ts";
import type { Driver } from "../../../../core/client/recipes/driver.ts";
import { Election } from "../../../../core/client/recipes/election.ts";
import { Lock } from "../../../../core/client/recipes/lock.ts";
import type { WaitOptions } from "../../../../core/client/recipes/wait.ts";
import { grant } from "../../../../core/client/store-calls.ts";
import { DONE, LEASE_LIMIT, NO_LEADER, SESSION_LIMIT } from "../../../../core/reasons.ts";
import { later, RecipeWorld } from "./recipe-world.ts";

const WAITS: { [name: string]: (driver: Driver, options: WaitOptions) => Promise<unknown> } = {
	acquire: (driver, options) => new Lock(driver, "printer").acquire(options),
	campaign: (driver, options) => new Election(driver, "led").campaign("hall", options),
	pass: (driver, options) => new Barrier(driver, "gate").pass(options),
};

/** @returns a driver whose call with this number, from 1 on, is refused three times without being sent */
function refusing(driver: Driver, number: number, reason: number): Driver {
	let calls = 0;
	return {
		nowMs: () => driver.nowMs(),
		sleep: (ms) => driver.sleep(ms),
		call: (timeoutMs, verb) => driver.call(timeoutMs, ++calls >= number && calls < number + 3 ? () => reason : verb),
	};
}

for (const [name, wait] of Object.entries(WAITS))
	describe(`a program that waits in ${name}`, () => {
		it("outlasts a cluster that is off for longer than a call takes, and hears of the delay", async () => {
			const w = new RecipeWorld(1);
			for (const node of w.world.nodes) w.world.crash(node);
			const delays: number[] = [];
			const waiting = wait(w.programs[0], { onDelay: (reason) => delays.push(reason) });
			await w.run(35_000);
			for (const node of w.world.nodes) w.world.boot(node);
			assert.ok(await w.result(waiting));
			assert.ok(delays.length > 1 && delays.indexOf(DONE) === delays.length - 1, String(delays));
		});

		it("outlasts a refusal of each of its calls", async () => {
			for (const reason of [NO_LEADER, SESSION_LIMIT])
				for (const number of [1, 2, 3]) {
					const w = new RecipeWorld(1);
					assert.ok(await w.result(wait(refusing(w.programs[0], number, reason), {})), `${reason} for call ${number}`);
				}
		});

		it("gives up when its time is over, and no sooner, if the cluster stays off", async () => {
			const w = new RecipeWorld(1);
			for (const node of w.world.nodes) w.world.crash(node);
			const startMs = w.world.nowMs;
			assert.ok(!(await w.result(wait(w.programs[0], { waitMs: 25_000 }), 26_000)));
			assert.ok(w.world.nowMs >= startMs + 25_000);
		});
	});

describe("a lock whose cluster has no free lease", () => {
	it("waits for one, and writes few entries meanwhile", async () => {
		const w = new RecipeWorld(2);
		const [other, program] = w.programs;
		const grantOne = () => w.result(other.call(undefined, (client, call) => grant(client, call, 60)));
		while ((await grantOne()).reason !== LEASE_LIMIT);
		const lastIndex = () => w.world.leader()?.replica?.member?.raft.log.lastIndex ?? Number.NaN;
		const before = lastIndex();
		const waiting = later(new Lock(program, "printer").acquire());
		await w.run(55_000);
		assert.equal(waiting.length, 0);
		assert.ok(lastIndex() - before < 25, `${lastIndex() - before} entries`);
		await w.run(12_000);
		assert.ok(waiting[0]?.isHeld());
	});
});

describe("a long wait", () => {
	// A board ran out of memory after some minutes in a line.
	it("for a lock adds only one handler to the promise `stop`", async () => {
		const w = new RecipeWorld(2);
		const [holder, waiter] = w.programs.map((program) => new Lock(program, "printer"));
		await w.result(holder.acquire());
		let end = () => {};
		const stop = new Promise<void>((resolve) => (end = resolve));
		const then = mock.method(stop, "then");
		const waiting = waiter.acquire({ seconds: 3, stop });
		await w.run(30_000);
		assert.equal(then.mock.callCount(), 1);
		end();
		assert.equal(await w.result(waiting, 500), undefined);
	});
});
