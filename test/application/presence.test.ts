/** Ephemeral keys: the board puts one again whenever it is missing, until its own program sets or deletes it. */
import assert from "node:assert/strict";
import type { Cluster } from "../../application/cluster.ts";
import { TIMEOUT_MS } from "../../core/client/timing.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { CLIENT_ID, RECEIVER_AT } from "../../core/wire/frame.ts";
import { Plant } from "./plant.ts";

const EPHEMERAL = { ephemeral: true };

async function present() {
	const plant = new Plant(3);
	const [{ cluster: other, member }, station] = await plant.elect();
	await plant.wait(station.cluster.put("here", "1", EPHEMERAL));
	/** @returns the value a second after another board has deleted the key */
	const afterDeletion = async () => {
		await plant.wait(other.delete("here"));
		await plant.advance(1000);
		return other.get("here");
	};
	return { plant, other, member, station, afterDeletion };
}

describe("an ephemeral key", () => {
	const CALLS: [string, (cluster: Cluster) => Promise<unknown>, string | undefined][] = [
		["a put", (cluster) => cluster.put("here", "2"), undefined],
		["a deletion", (cluster) => cluster.delete("here"), undefined],
		["a transaction", (cluster) => cluster.transaction({ put: { here: "2" } }), undefined],
		["a transaction that does not hold", (cluster) => cluster.transaction({ when: { a: "" }, delete: ["here"] }), "1"],
		["an ephemeral put", (cluster) => cluster.put("here", "2", EPHEMERAL), "2"],
		["a put of another key", (cluster) => cluster.put("there", "2"), "1"],
	];
	for (const [name, call, expected] of CALLS)
		it(`${expected ? "returns" : "does not return"} after ${name} of its own board`, async () => {
			const { afterDeletion, plant, station } = await present();
			await plant.wait(call(station.cluster));
			assert.equal(await afterDeletion(), expected);
		});

	it("does not return after a deletion of its own board whose answer was lost", async () => {
		const { other, plant, station } = await present();
		plant.dropAnswers(station);
		await assert.rejects(plant.wait(station.cluster.delete("here")), { code: "OUTCOME_UNKNOWN" });
		plant.heal();
		await plant.advance(15_000);
		assert.equal(other.get("here"), undefined);
	});

	it("costs no entry while it exists, and one when it returns", async () => {
		const { afterDeletion, member, plant } = await present();
		const { lastIndex } = member.raft.log;
		await plant.advance(30_000);
		assert.equal(member.raft.log.lastIndex, lastIndex);
		await afterDeletion();
		const before = member.raft.log.lastIndex;
		assert.deepEqual([await afterDeletion(), member.raft.log.lastIndex - before], ["1", 2]);
	});

	it("does not replace a value that another board puts right after its deletion, also after an outage", async () => {
		const { other, plant, station } = await present();
		plant.slow(station, 200);
		await plant.wait(other.delete("here"));
		await plant.advance(380);
		await plant.wait(other.put("here", "mine"));
		await plant.advance(3000);
		assert.equal(other.get("here"), "mine");
		plant.isolate(station);
		await plant.wait(other.put("there", "1"));
		await plant.advance(20_000);
		plant.heal();
		await plant.advance(10_000);
		assert.equal(other.get("here"), "mine");
	});

	it("gets the value of a put that an outage has failed, over a value that the board knew", async () => {
		const { other, plant, station } = await present();
		await plant.wait(other.put("here", "mine"));
		await plant.until(() => station.cluster.get("here") === "mine");
		plant.isolate(station);
		await plant.advance(3000);
		const late = plant.wait(station.cluster.put("here", "2", EPHEMERAL));
		await assert.rejects(late, { mayHaveHappened: true, message: /is late; the board keeps trying/ });
		plant.heal();
		await plant.until(() => other.get("here") === "2", 4000);
	});

	for (const hasBooted of [false, true])
		it(`leaves a value that was put after its failed call${hasBooted ? ", which came right after a boot" : ""}`, async () => {
			const { afterDeletion, other, plant, station } = await present();
			plant.isolate(station);
			if (hasBooted) station.boot();
			await plant.advance(3000);
			await assert.rejects(plant.wait(station.cluster.put("here", "2", EPHEMERAL)), { code: "NO_LEADER" });
			await plant.wait(other.put("here", "mine"));
			plant.heal();
			await plant.advance(10_000);
			assert.deepEqual([other.get("here"), await afterDeletion()], ["mine", "2"]);
		});

	it("replaces a value from before its boot, although its call has failed without a copy", async () => {
		const { other, plant, station } = await present();
		await plant.wait(station.cluster.put("here", "offline"));
		plant.isolate(station);
		station.boot();
		await assert.rejects(plant.wait(station.cluster.put("here", "online", EPHEMERAL)), { code: "NO_LEADER" });
		await plant.wait(other.put("there", "1"));
		plant.heal();
		await plant.until(() => other.get("here") === "online");
	});

	it("returns with a backoff if it is deleted again and again, and at once after a quiet time", async () => {
		const { afterDeletion, other, plant } = await present();
		let rings = 0;
		const bell = other.watch("here", (key, value) => value && ++rings && other.delete(key));
		await plant.advance(60_000);
		assert.ok(rings >= 5 && rings <= 10, `${rings} rings`);
		bell.close();
		await plant.advance(130_000);
		assert.deepEqual([await afterDeletion(), await afterDeletion()], ["1", "1"]);
	});

	it("with `restore: false` returns after an outage, but not after a deletion", async () => {
		const { afterDeletion, other, plant, station } = await present();
		await plant.wait(station.cluster.put("here", "2", { ephemeral: true, restore: false }));
		plant.isolate(station);
		await plant.until(() => other.get("here") === undefined);
		plant.heal();
		await plant.until(() => other.get("here") === "2");
		assert.equal(await afterDeletion(), undefined);
	});

	it("gets the value of a put that has found no room for its session", async () => {
		const { other, plant, station } = await present();
		const admit = plant.refuseSessions();
		// A call ends with this refusal only if that arrives just before its deadline.
		const dueMs = plant.nowMs + TIMEOUT_MS - 20;
		plant.passes = (datagram) => {
			if (datagram.bytes[RECEIVER_AT] === CLIENT_ID) datagram.dueMs = dueMs;
			return true;
		};
		const late = plant.wait(station.cluster.put("here", "2", EPHEMERAL));
		await assert.rejects(late, { code: "SESSION_LIMIT", message: /is late; the board keeps trying/ });
		admit();
		plant.heal();
		await plant.until(() => other.get("here") === "2", 4000);
	});

	it("is not tried again if the store has refused it", async () => {
		const plant = new Plant(1, { limits: { ...PROFILE_A, keys: 1 } });
		const [{ cluster }] = await plant.elect();
		await plant.wait(cluster.put("a", ""));
		await assert.rejects(plant.wait(cluster.put("here", "", EPHEMERAL)), { code: "NO_SPACE", mayHaveHappened: false });
		await plant.wait(cluster.delete("a"));
		await plant.advance(2000);
		assert.equal(cluster.get("here"), undefined);
	});
});
