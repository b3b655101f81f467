/** The common cases of all kinds of `Cluster` with `connect()`, and what concerns only a process. */
import assert from "node:assert/strict";
import { mock } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { add, Queue, share, timeOfDay } from "../../../application/recipes/all.ts";
import { Scout } from "../../../core/client/scout.ts";
import { connect, Lock, type RemoteCluster } from "../../../host/exports/client.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import { runEverywhere } from "../../application/everywhere.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster.ts";

describe("the Cluster of connect()", () => {
	useQuickTime();
	let members: HostCluster;
	let own: RemoteCluster;
	let other: RemoteCluster;
	let lines: string[];
	const open = () => connect({ members: members.address(1), clusterId: CLUSTER_ID, warn: (line) => lines.push(line) });

	beforeEach(async () => {
		members = await HostCluster.start(1, 0, [profileNamed("A")]);
		lines = [];
		[own, other] = [await open(), await open()];
	});
	afterEach(() =>
		Promise.all([own.close(), other.close()])
			.finally(() => members.stop())
			.finally(() => mock.reset()),
	);

	function inOutage(act: () => Promise<void>): Promise<void> {
		members.crash(1);
		return act().finally(() => members.boot(1));
	}

	runEverywhere((test) => test({ own, other, lines, sleep, inOutage }), {
		"has the last known value": "it has no snapshot on its disk",
	});

	it("goes on with the items and the count that `Queue` and `Counter` of balsa/client stored in 0.8.0", async () => {
		const stored = { "q/00000000002a": "a", "q/00000000002f": "b", count: "-41" };
		for (const [key, value] of Object.entries(stored)) await other.put(key, value);
		for (const value of "ab") {
			const item = await new Queue(own, "q").take();
			assert.equal(item.value, value);
			await item.finish();
		}
		assert.equal((await members.balsa("range", "--prefix", "q/")).out, "");
		assert.equal(await add(own, "count"), -40);
	});

	it("gets the time of day that another process has set", async () => {
		await timeOfDay(other).set(Date.UTC(2040, 0, 1, 0, 30));
		const clock = timeOfDay(own, { zone: "AEST-10AEDT,M10.1.0,M4.1.0/3" });
		const { hour, year } = await clock.ready();
		assert.deepEqual([year, hour], [2040, 11]);
		await assert.rejects(clock.set(1_800_000_000), /milliseconds since 1970/);
		assert.throws(() => timeOfDay(own, { server: "time.test:123" }), /without a port/);
		await own.close();
		await assert.rejects(clock.ready(), { code: "CLOSED" });
	});

	it("goes by the computer's clock while the cluster knows no time, and does not pass it on", async () => {
		for (const cluster of [own, other]) {
			const [beforeMs, clock] = [Date.now(), timeOfDay(cluster)];
			const { utcMs } = await clock.ready();
			assert.ok(utcMs >= beforeMs && utcMs <= Date.now() && clock.ageMs === Infinity);
		}
	});

	it("reads only the waiters of a job and of a share, whatever else is stored under their name", async () => {
		const putAll = (count: number) =>
			Promise.all(Array.from({ length: count }, (_, at) => other.put(`pump/${"rstvw"[at % 5]}ample/${at}`, "1")));
		await putAll(100);
		const answers = mock.method(Scout.prototype, "receive");
		const starts: string[] = [];
		const as = (name: string) => ({ onStart: () => starts.push(name), onStop() {} });
		const job = own.lead("pump", as("job"));
		while (starts.length < 1) await putAll(20);
		share(own, "pump", { total: 2, ...as("share") });
		await putAll(100);
		assert.deepEqual(starts, ["job"]);
		job.close();
		while (starts.length < 2) await putAll(20);
		const longest = Math.max(...answers.mock.calls.map((call) => call.arguments[1]));
		assert.ok(longest > 0 && longest < 200, `an answer had ${longest} bytes`);
	});

	it("gets a lock beside a key that only looks like a waiter", async () => {
		await own.put("meter/w000000099999", "17");
		const held = await new Lock(own.driver, "meter").acquire({ waitMs: 0 });
		await (held ?? assert.fail()).release();
	});

	it("has nothing to wait for when it closes after `add`", async () => {
		const runtime = (own.constructor as typeof RemoteCluster).runtimeOf(own, "the test", false);
		await add(own, "n");
		await sleep(20);
		const closed = own.close();
		await sleep(20);
		assert.ok(runtime.isIdle);
		await closed;
	});

	it("has the caller's line in the stack of an error", async () => {
		const long = "x".repeat(300);
		const calls = [
			own.put("a", long),
			add(own, long),
			new Queue(own, "q").push(long),
			new Queue(own, "q").take({ timeoutMs: 1 }),
		];
		await Promise.all(
			calls.map((call) => assert.rejects(call, { stack: /^ClusterError: .*everywhere\.test\.ts:\d+/s })),
		);
	});
});
