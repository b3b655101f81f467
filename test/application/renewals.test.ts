/** A renewal uses the time until its deadline, and costs nothing more while all is well or no leader answers. */
import assert from "node:assert/strict";
import { Lease } from "../../application/job/lease.ts";
import type { Runtime } from "../../application/runtime/runtime.ts";
import { OPERATION_GET, OPERATION_KEEP_ALIVE } from "../../core/wire/client-messages.ts";
import { CLIENT_ID, SENDER_AT } from "../../core/wire/frame.ts";
import { ClientStation, type Datagram, elected, Plant } from "./plant.ts";

const isRequest = ({ bytes }: Datagram) => bytes[SENDER_AT] === CLIENT_ID;
const leaseOf = ({ activities }: Runtime) => activities.find((one) => one instanceof Lease) as Lease;
const callsOf = ({ calls }: Runtime, wanted: number) =>
	(calls.link.client?.attempts.calls ?? []).filter((call) => call.isUnderWay() && call.operation === wanted);

/** A follower holds a job, which the leader has just renewed. */
async function holding() {
	const { leader, plant, second: holder } = await elected();
	const counts = { stops: 0 };
	const job = holder.cluster.lead("pump", { onStart() {}, onStop: () => counts.stops++ });
	await plant.until(() => job.token > 0);
	const lease = leaseOf(holder.runtime);
	const { untilMs } = lease;
	await plant.until(() => lease.untilMs > untilMs);
	return { counts, holder, leader, lease, plant };
}

/** Loses the requests of a board while its call of that operation has had fewer tries. */
function loseTries(plant: Plant, { id, runtime }: { id: number; runtime: Runtime }, operation: number, tries: number) {
	const isEarly = () => callsOf(runtime, operation).some(({ attempts }) => attempts <= tries);
	plant.passes = (datagram) => !(datagram.from === id && isRequest(datagram) && isEarly());
}

describe("a renewal", () => {
	it("is sent once if it is answered within the usual time", async () => {
		const { holder, plant } = await holding();
		let requests = 0;
		plant.passes = (datagram) => {
			if (datagram.from === holder.id && isRequest(datagram)) requests++;
			return Boolean((datagram.dueMs = plant.nowMs + 30));
		};
		await plant.advance(20_500);
		assert.equal(requests, 20);
	});

	it("keeps the job although its first five tries are always lost", async () => {
		const { counts, holder, plant } = await holding();
		loseTries(plant, holder, OPERATION_KEEP_ALIVE, 5);
		await plant.advance(30_000);
		assert.equal(counts.stops, 0);
	});

	it("gets thirty tries, and its answer counts from the first", async () => {
		const { counts, holder, lease, plant } = await holding();
		const { untilMs } = lease;
		loseTries(plant, holder, OPERATION_KEEP_ALIVE, 29);
		await plant.until(() => lease.untilMs !== untilMs);
		assert.deepEqual([counts.stops, Math.round((lease.untilMs - untilMs) / 100)], [0, 10]);
	});

	it("does not wait for the backoff of the program's reads, which have all records of the client", async () => {
		const { counts, holder, plant } = await holding();
		loseTries(plant, holder, OPERATION_GET, 20);
		await plant.wait(Promise.all([holder.cluster.read("a"), holder.cluster.read("b")]));
		assert.equal(counts.stops, 0);
	});

	it("of a client board keeps the lease although 30 % of all datagrams are lost", async () => {
		const plant = new Plant(3, { hasKey: true });
		await plant.elect();
		const sensor = new ClientStation(plant, 9);
		const lease = Lease.hold(sensor.runtime, 5);
		await plant.until(() => lease.isAlive);
		plant.passes = () => !plant.random.chance(300);
		plant.onStep = () => assert.ok(lease.isAlive);
		await plant.advance(300_000);
	});

	it("of a client board finds the next leader, and keeps the lease", async () => {
		const plant = new Plant(3, { hasKey: true });
		const [leader] = await plant.elect();
		const lease = Lease.hold(new ClientStation(plant, 9).runtime, 5);
		await plant.until(() => lease.isAlive);
		await plant.advance(900);
		leader.isRunning = false;
		plant.onStep = () => assert.ok(lease.isAlive);
		await plant.advance(10_000);
	});

	it("backs off while the leader is silent, so sixteen leases do not delay the election", async () => {
		const { leader, plant, stations } = await elected(5);
		for (const { cluster, id } of stations.slice(1))
			for (let at = 0; at < 4; at++) cluster.lead(`job${id}`, { seconds: 3 });
		await plant.until(() => leader.member.store.leases.count === 16);
		await plant.advance(3000);
		leader.isRunning = false;
		await plant.advance(600);
		let requests = 0;
		plant.passes = (datagram) => {
			if (isRequest(datagram)) requests++;
			// A quick election would leave no time to count.
			return isRequest(datagram);
		};
		await plant.advance(900);
		// Each board has two calls under way, and each backs off to four tries a second, with a request for the status.
		assert.ok(requests <= 4 * 2 * 4 * 2, `${requests} requests`);
	});
});
