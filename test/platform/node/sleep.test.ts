/** A client on a host that sleeps: its timers and `performance.now()` stand still, and the other clocks go on. */
import assert from "node:assert/strict";
import { Lock } from "../../../core/client/recipes/lock.ts";
import { Connection } from "../../../platform/node/client/connection.ts";
import { keepLeaseAlive } from "../../../platform/node/client/leases.ts";
import { RecipeDriver } from "../../../platform/node/client/recipe-driver.ts";
import { NodeClock } from "../../../platform/node/drivers/clock.ts";
import { HostCluster } from "../../host/cli/host-cluster.ts";

/** Far longer than the test may take, so no timer of the lease ends by itself. */
const SECONDS = 100_000;

describe("a client whose host sleeps", () => {
	const cluster = HostCluster.ofSuite(1);
	let connection: Connection;
	let driver: RecipeDriver;
	const ahead = { wall: 0, uptime: 0 };
	const sleep = (ms: number) => Object.assign(ahead, { wall: ahead.wall + ms, uptime: ahead.uptime + ms });

	before(async () => {
		const clock = new NodeClock({
			monotonic: () => performance.now(),
			wall: () => performance.now() + ahead.wall,
			uptime: () => performance.now() + ahead.uptime,
		});
		connection = await Connection.open(cluster.target, clock);
		driver = new RecipeDriver(connection);
	});
	after(() => connection.destroy());

	async function acquire(name: string) {
		const held = await new Lock(driver, name).acquire({ seconds: SECONDS });
		assert.ok(held);
		return { held, lease: Number.parseInt(Buffer.from(held.key).toString().slice(-12), 16) };
	}

	it("knows at waking that its lock is lost, and keeps it after a shorter sleep", async () => {
		const { held } = await acquire("a");
		sleep(SECONDS * 100);
		assert.equal(held.isHeld(), true);
		sleep(SECONDS * 1000);
		assert.equal(held.isHeld(), false);
		await held.ended;
	});

	it("keeps its lock when only the wall clock jumps, and asks at once whether it still has it", async () => {
		const { held, lease } = await acquire("b");
		assert.equal((await cluster.balsa("lease", "revoke", String(lease))).code, 0);
		ahead.wall += SECONDS * 2000;
		assert.equal(held.isHeld(), true);
		await held.ended;
	});

	it("tells the end of a lease by both clocks", async () => {
		const { lease } = await acquire("c");
		sleep(SECONDS * 100);
		const before = [performance.now() - 2, driver.nowMs()];
		const { aliveUntilMs, untilMs } = await keepLeaseAlive(connection, lease, 60_000);
		const after = [performance.now(), driver.nowMs()];
		for (const [clock, endMs] of [aliveUntilMs, untilMs].entries())
			assert.ok(endMs - SECONDS * 1000 >= before[clock] && endMs - SECONDS * 1000 <= after[clock]);
	});
});
