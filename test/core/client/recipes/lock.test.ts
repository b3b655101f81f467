/** Locks and elections at whole replicas. */
import assert from "node:assert/strict";
import type { Driver } from "../../../../core/client/recipes/driver.ts";
import { Election } from "../../../../core/client/recipes/election.ts";
import { LEAVE_MS, Line, type Ownership } from "../../../../core/client/recipes/line.ts";
import { Lock } from "../../../../core/client/recipes/lock.ts";
import { transact } from "../../../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../../../core/client/transaction-builder.ts";
import { EQUAL, TARGET_CREATE_REVISION } from "../../../../core/program.ts";
import { DONE, KEY_TOO_LARGE } from "../../../../core/reasons.ts";
import { bytesOf } from "../../store/machine.ts";
import { expireSession, later, RecipeWorld } from "./recipe-world.ts";

const SECONDS = 5;
const OPTIONS = { seconds: SECONDS };
/** A lease ends a little later than its time, and then its successor has to hear of it. */
const TAKEN_OVER_MS = SECONDS * 1000 + 1000;

function held(owned: Ownership | undefined): Ownership {
	assert.ok(owned, "nobody owns it");
	return owned;
}

/** Puts a key only if the owner still has its ownership. @returns true if the put was applied */
async function guardedPut(driver: Driver, owner: Ownership, key: string, value: string): Promise<boolean> {
	const builder = new TransactionBuilder(300);
	const [k, v] = [bytesOf(key), bytesOf(value)];
	builder.compare(TARGET_CREATE_REVISION, EQUAL, owner.token, owner.key, 0, owner.key.length);
	builder.put(0, k, 0, k.length, v, 0, v.length);
	const { reason, version } = await driver.call(undefined, (client, call) => transact(client, call, builder));
	assert.equal(reason, DONE);
	return version === 1;
}

describe("a lock", () => {
	it("passes from one program to the next in the order of their requests, with larger tokens", async () => {
		const w = new RecipeWorld(4);
		const order: number[] = [];
		const tokens: number[] = [];
		let holders = 0;
		const all = w.programs.map(async (program, number) => {
			await program.sleep(100 * number);
			const lock = held(await new Lock(program, "printer").acquire(OPTIONS));
			assert.equal(++holders, 1, "two programs hold the lock");
			order.push(number);
			tokens.push(lock.token);
			assert.ok(await guardedPut(program, lock, "job", `${number}`));
			await program.sleep(2 * SECONDS * 1000);
			assert.ok(lock.isHeld(), "a lease is not kept alive");
			holders--;
			await lock.release();
			assert.ok(!lock.isHeld());
		});
		await w.result(Promise.all(all), 60_000);
		assert.deepEqual(order, [0, 1, 2, 3]);
		assert.deepEqual(
			tokens,
			[...tokens].sort((a, b) => a - b),
		);
		assert.equal(new Set(tokens).size, 4);
	});

	it("is taken from a holder that is paused beyond its lease, whose guarded writes then fail", async () => {
		const w = new RecipeWorld(2);
		const [first, second] = w.programs;
		const old = held(await w.result(new Lock(first, "printer").acquire(OPTIONS)));
		const ended = later(old.ended);
		assert.ok(await w.result(guardedPut(first, old, "job", "first")));
		const waiting = later(new Lock(second, "printer").acquire(OPTIONS));
		await w.run(1000);
		first.isPaused = true;
		await w.run(SECONDS * 500);
		assert.equal(waiting.length, 0, "the lock is taken before the lease is over");
		await w.run(TAKEN_OVER_MS - SECONDS * 500);
		const next = held(waiting[0]);
		assert.ok(next.token > old.token);
		assert.ok(await w.result(guardedPut(second, next, "job", "second")));
		assert.equal(ended.length, 0, "a paused program cannot know that it has lost the lock");
		first.isPaused = false;
		assert.equal(await w.result(guardedPut(first, old, "job", "too late")), false);
		assert.deepEqual([ended.length, old.isHeld(), next.isHeld()], [1, false, true]);
	});

	for (const [which, answerMs, cutMs] of [
		["is cut off", 0, 1000],
		// The lease is kept alive once, after a third of its time.
		["gets its answers late", 3000, (SECONDS * 1000) / 3 + 3100],
	] as const)
		it(`is lost by a holder that ${which}, before the next one gets it`, async () => {
			const w = new RecipeWorld(2);
			const [first, second] = w.programs;
			let lateMs = 0;
			const slow: Driver = {
				nowMs: () => first.nowMs(),
				sleep: (ms) => first.sleep(ms),
				call: async (timeoutMs, verb) => {
					const answer = await first.call(timeoutMs, verb);
					await first.sleep(lateMs);
					return answer;
				},
			};
			const old = held(await w.result(new Lock(slow, "printer").acquire(OPTIONS)));
			const waiting = later(new Lock(second, "printer").acquire(OPTIONS));
			lateMs = answerMs;
			await w.run(cutMs);
			first.cutOff();
			while (old.isHeld()) {
				assert.equal(waiting.length, 0, "two programs rely on the lock");
				await w.run(5);
			}
			await w.run(1500);
			assert.ok(held(waiting[0]).token > old.token);
		});

	it("is not given to a program whose place in the line somebody has deleted", async () => {
		const w = new RecipeWorld(2);
		const [first, second] = w.programs;
		const lock = held(await w.result(new Lock(first, "printer").acquire(OPTIONS)));
		const waiting = later(new Lock(second, "printer").acquire(OPTIONS));
		await w.run(1000);
		const places = await w.result(new Line(first, "printer").waiters((verb) => first.call(undefined, verb)));
		assert.equal(places.length, 2);
		for (const { key } of places.reverse())
			await w.result(first.call(undefined, (client, call) => client.delete(call, key, 0, key.length)));
		await w.run(1000);
		const next = held(waiting[0]);
		assert.ok(next.token > lock.token + 1, "the program does not stand in the line again");
		assert.deepEqual(
			[await w.result(guardedPut(first, lock, "job", "")), await w.result(guardedPut(second, next, "job", ""))],
			[false, true],
		);
	});

	it("is no longer waited for soon after `stop`, also in an outage", async () => {
		const w = new RecipeWorld(2);
		const [first, second] = w.programs;
		await w.result(new Lock(first, "printer").acquire(OPTIONS));
		let end = () => {};
		const stop = new Promise<void>((resolve) => (end = resolve));
		const waiting = new Lock(second, "printer").acquire({ seconds: 60, stop });
		await w.run(500);
		for (const node of w.world.nodes) w.world.crash(node);
		end();
		assert.equal(await w.result(waiting, LEAVE_MS + 100), undefined);
	});

	for (const isPutAgain of [false, true])
		it(`is lost within one keep-alive when its key is deleted${isPutAgain ? " and put again" : ""}`, async () => {
			const w = new RecipeWorld(2);
			const [first, second] = w.programs;
			const { ended, key } = held(await w.result(new Lock(first, "printer").acquire(OPTIONS)));
			const lost = later(ended);
			await w.run(2 * SECONDS * 1000);
			assert.equal(lost.length, 0);
			await w.result(second.call(undefined, (client, call) => client.delete(call, key, 0, key.length)));
			if (isPutAgain)
				await w.result(second.call(undefined, (client, call) => client.put(call, key, 0, key.length, key, 0, 0)));
			await w.run((SECONDS * 1000) / 3 + 100);
			assert.equal(lost.length, 1);
		});

	it("is released at once, although the session has expired while it was held", async () => {
		const w = new RecipeWorld(3);
		const [first, second, other] = w.programs;
		const lock = held(await w.result(new Lock(first, "printer").acquire({ seconds: 60 })));
		const waiting = later(new Lock(second, "printer").acquire(OPTIONS));
		// Long enough for several watches without an event.
		await w.run(9000);
		await w.result(expireSession(first, other));
		await w.result(lock.release());
		await w.run(300);
		assert.equal(waiting.length, 1);
	});

	it("is shared by readers, and a writer waits for all of them and goes before later ones", async () => {
		const w = new RecipeWorld(4);
		const [reader, other, writer, late] = w.programs.map((program) => new Lock(program, "table"));
		const shared = [held(await w.result(reader.acquireShared(OPTIONS)))];
		shared.push(held(await w.result(other.acquireShared(OPTIONS))));
		const exclusive = later(writer.acquire(OPTIONS));
		await w.run(500);
		const next = later(late.acquireShared(OPTIONS));
		await w.run(1000);
		for (const reading of shared) {
			assert.deepEqual([exclusive.length, next.length], [0, 0]);
			await w.result(reading.release());
		}
		await w.run(500);
		assert.deepEqual([exclusive.length, next.length], [1, 0]);
		await w.result(held(exclusive[0]).release());
		await w.run(500);
		assert.ok(held(next[0]).token > held(exclusive[0]).token);
	});

	it("is not waited for longer than the caller wants, and leaves no key behind", async () => {
		const w = new RecipeWorld(2);
		const [first, second] = w.programs;
		const lock = held(await w.result(new Lock(first, "a").acquire(OPTIONS)));
		for (const waitMs of [0, 700]) {
			const startMs = w.world.nowMs;
			assert.equal(await w.result(new Lock(second, "a").acquire({ ...OPTIONS, waitMs })), undefined);
			const tookMs = w.world.nowMs - startMs;
			assert.ok(tookMs >= waitMs && tookMs < waitMs + 1000, `${tookMs} ms`);
		}
		// A lock below it is another one.
		held(await w.result(new Lock(second, "a/b").acquire({ ...OPTIONS, waitMs: 0 })));
		await w.result(lock.release());
		held(await w.result(new Lock(second, "a").acquire({ ...OPTIONS, waitMs: 0 })));
	});

	it("does not wait for a setting below its name that is as long as a place", async () => {
		const w = new RecipeWorld(1);
		const [program] = w.programs;
		for (const key of ["pump/water-level-1", "pump/x00000000002a"].map((text) => bytesOf(text)))
			await w.result(program.call(undefined, (client, call) => client.put(call, key, 0, key.length, key, 0, 0)));
		held(await w.result(new Lock(program, "pump").acquire({ ...OPTIONS, waitMs: 0 })));
	});

	it("goes on while the cluster changes its leader", async () => {
		const w = new RecipeWorld(2);
		const [first, second] = w.programs;
		const lock = held(await w.result(new Lock(first, "printer").acquire({ seconds: 10 })));
		const waiting = later(new Lock(second, "printer").acquire({ seconds: 10 }));
		await w.run(500);
		const leader = w.world.leader();
		assert.ok(leader);
		w.world.crash(leader);
		await w.run(20_000);
		assert.deepEqual([lock.isHeld(), waiting.length], [true, 0]);
		await w.result(lock.release());
		await w.run(3000);
		assert.ok(held(waiting[0]).token > lock.token);
	});

	it("with a name that is too long for a key fails with the reason, and ends its lease", async () => {
		const w = new RecipeWorld(1);
		const lock = new Lock(w.programs[0], "n".repeat(200));
		await assert.rejects(w.result(lock.acquire(OPTIONS)), { name: "RecipeFailure", reason: KEY_TOO_LARGE });
		assert.equal(w.world.leader()?.replica?.member?.store.leases.count, 0);
	});
});

describe("an election", () => {
	it("tells others who leads, and the next candidate leads when the leader has died", async () => {
		const w = new RecipeWorld(3);
		const elections = w.programs.map((program) => new Election(program, "led"));
		const leader = async () => {
			const place = await w.result(elections[2].leader());
			return place && [Buffer.from(place.value).toString(), place.token];
		};
		assert.equal(await leader(), undefined);
		const kitchen = held(await w.result(elections[0].campaign("kitchen", OPTIONS)));
		const waiting = later(elections[1].campaign("hall", OPTIONS));
		await w.run(1000);
		assert.deepEqual(await leader(), ["kitchen", kitchen.token]);
		w.programs[0].isPaused = true;
		await w.run(TAKEN_OVER_MS);
		const hall = held(waiting[0]);
		assert.ok(hall.token > kitchen.token);
		assert.deepEqual(await leader(), ["hall", hall.token]);
	});
});
