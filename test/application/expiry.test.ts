/** The leases that puts with a time to live leave behind when they fail. */
import assert from "node:assert/strict";
import { promise } from "../../application/calls/promised.ts";
import { revoke } from "../../core/client/store-calls.ts";
import { ClientStation, keysOf, Plant, type Station } from "./plant.ts";

const TTL = { ttlSeconds: 3600 };

async function withSlowWriter(isMember: boolean) {
	const plant = new Plant(3, { hasKey: true });
	const [leader, follower] = await plant.elect();
	const writer = isMember ? follower : new ClientStation(plant, 101);
	await plant.wait(writer.cluster.put("first", ""));
	plant.slow(writer, 130);
	return { plant, leader, writer };
}

/** Checks that the only lease, if there is one, is recorded. Then ends it, so that the next put needs another. */
async function endRecordedLease(plant: Plant, leader: Station, label: string): Promise<number> {
	const { leases } = leader.member.store;
	const { count } = leases;
	const [key] = keysOf(leader, "").filter((name) => name.includes("receipt/t"));
	assert.ok(count === 0 || (count === 1 && leader.cluster.get(key) === "~"), `${label}: ${count} leases`);
	const id = Math.max(...leases.ids);
	if (id > 0) await plant.wait(revoked(leader, id));
	else if (key) await plant.wait(leader.cluster.delete(key));
	return count;
}

function revoked({ runtime }: Station, id: number): Promise<void> {
	return promise(runtime, { subject: "", verb: (client, call) => revoke(client, call, id), result() {} });
}

describe("a put with ttlSeconds over a slow link", () => {
	for (const isMember of [true, false])
		it(`records its lease wherever its deadline falls, on a ${isMember ? "member" : "client"}`, async () => {
			const { leader, plant, writer } = await withSlowWriter(isMember);
			let recordedLate = 0;
			for (let timeoutMs = 300; timeoutMs < 2600; timeoutMs += 100) {
				const endMs = plant.nowMs + timeoutMs;
				const failure = await plant.wait(writer.cluster.put("k", "1", { ...TTL, timeoutMs }).catch(({ code }) => code));
				assert.ok(plant.nowMs <= endMs + 30);
				await plant.advance(2000);
				if (failure === "TIMEOUT") assert.equal(leader.cluster.get("k"), undefined);
				const leases = await endRecordedLease(plant, leader, `${timeoutMs} ms`);
				if (failure === "TIMEOUT") recordedLate += leases;
			}
			assert.ok(recordedLate > 0);
		});

	it("needs one lease although a program repeats it at once", async () => {
		const { leader, plant, writer } = await withSlowWriter(true);
		// That is enough for a put with a known lease, but the first put ends while the lease is being granted.
		const put = () => plant.wait(writer.cluster.put("k", "1", { ...TTL, timeoutMs: 1150 }));
		await assert.rejects(put(), { code: "TIMEOUT" });
		for (let again = 1; again < 30; again++) await put().catch(() => {});
		assert.deepEqual([leader.member.store.leases.count, leader.cluster.get("k")], [1, "1"]);
	});

	it("records its lease before a planned restart", async () => {
		const { leader, plant, writer } = await withSlowWriter(true);
		const put = assert.rejects(writer.cluster.put("k", "1", TTL), { code: "CLOSED" });
		await plant.until(() => leader.member.store.leases.count === 1);
		await plant.wait(new Promise<void>((resolve) => writer.runtime.windDown(resolve)));
		assert.equal(leader.cluster.get("balsa/receipt/t11"), "~");
		await put;
	});

	it("asks for no lease that it could not record in time, in a process that ends with the error", async () => {
		const { leader, plant, writer } = await withSlowWriter(false);
		// `connect()` differs from a client board by its views.
		Object.assign((writer as ClientStation).remote, { view: assert.fail });
		let recorded = 0;
		for (let timeoutMs = 300; timeoutMs < 2600; timeoutMs += 100) {
			await plant.wait(writer.cluster.put("k", "1", { ...TTL, timeoutMs }).catch(() => {}));
			plant.isolate(writer);
			await plant.advance(500);
			recorded += await endRecordedLease(plant, leader, `${timeoutMs} ms`);
			plant.slow(writer, 130);
			await plant.until(() => writer.runtime.isIdle);
		}
		assert.ok(recorded > 0);
	});
});
