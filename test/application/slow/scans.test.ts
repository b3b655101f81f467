/** What `list`, queues and `lastKnown` read of the flash, and that their shortcuts miss no key. */
import assert from "node:assert/strict";
import { lastKnown, Queue } from "../../../application/recipes/all.ts";
import { isHidden, mayBeHidden } from "../../../core/client/keys.ts";
import { PROFILE_A, PROFILE_F } from "../../../core/limits.ts";
import { LoneMember, measureScans } from "../../../scripts/measure/scans.ts";
import { Random } from "../../../sim/random.ts";

describe("scans of a member's copy", () => {
	it("read little flash with a queue of 9,000 items, and after their deletion", async () => {
		const bytes = await measureScans();
		const told = JSON.stringify(bytes);
		assert.ok(bytes.list_per_key <= 200 && bytes.push_per_key <= 200, told);
		assert.equal(bytes.last_known_per_unrelated_put, 0);
		assert.ok(bytes.empty_queue_first_look > 128 * 1024, `no deleted keys were left to pass: ${told}`);
		assert.ok(bytes.empty_queue_worst_turn <= 16 * 1024 && bytes.empty_queue_second_look <= 4096, told);
	});

	for (const [place, limits, names] of [
		["on flash", PROFILE_F, 150],
		["in RAM", PROFILE_A, 25],
	] as const)
		it(`list the next key ${place} as it is now, whatever the loop reads and writes`, async () => {
			const [member, random, model] = [new LoneMember(limits), new Random(1), new Map<string, string>()];
			const { cluster } = member;
			const anyKey = () => `k/${random.below(names)}${["", "\0", "\0\0", "é", "-".repeat(59)][random.below(5)]}`;
			const change = async (key: string) => {
				const value = `${random.next()}${["", " °C"][random.below(2)]}`;
				if (random.below(3) > 0) model.set(key, value);
				else model.delete(key);
				await member.run<unknown>(() => (model.has(key) ? cluster.put(key, value) : cluster.delete(key)));
			};
			for (let count = 0; count < 600; count++) await change(anyKey());
			for (let round = 0; round < 4; round++) {
				let last = "";
				const expected = () => [...model.keys()].filter((key) => key > last).sort()[0];
				for (const [key, value] of cluster.list("k/")) {
					assert.deepEqual([key, value], [expected(), model.get(key)]);
					last = key;
					const other = [key, `${key}\0`.slice(0, 64), expected() ?? key, anyKey()][random.below(4)];
					const action = random.below(6);
					if (action < 2) await change(other);
					else if (action === 2) assert.equal(cluster.get(other), model.get(other));
					else if (action === 3) Array.from(cluster.list(other));
				}
				assert.equal(expected(), undefined);
			}
		});

	it("pass the deleted items of two queues in slices, and miss no item that comes meanwhile", async () => {
		const member = new LoneMember();
		const { cluster } = member;
		// A store without keys searches nothing.
		await member.run(() => cluster.put("mode", "auto"));
		for (const name of "ab") await member.forItems(name, 1500, (key) => cluster.put(key, "old"));
		for (const name of "ab") await member.forItems(name, 1500, (key) => cluster.delete(key));
		const [a, b] = ["a", "b"].map((name) => new Queue(cluster, name, { capacity: 1 }));
		const push = await member.run(() => b.push("last"));
		assert.ok(push.turnBytes < push.bytes / 4, JSON.stringify(push));
		const takes = Promise.all([a.take(), b.take()]);
		for (let turn = 0; (await member.run(() => {})).bytes === 0; turn++) assert.ok(turn < 1000);
		await member.run(() => cluster.put("a/000000000000", "first"));
		const { result } = await member.run(() => takes);
		assert.deepEqual([result[0].value, result[1].value], ["first", "last"]);
		await assert.rejects(
			member.run(() => b.push("more")),
			{ code: "NO_SPACE" },
		);
		a.work(() => {});
		await member.run(() => cluster.put("mode", "off"));
		for (let turn = 0; turn < 100; turn++) await member.run(() => {});
		assert.equal((await member.run(() => cluster.put("mode", "auto"))).bytes, 0);
	});

	it("tell lastKnown of a change that the history has already forgotten", async () => {
		const member = new LoneMember();
		const { cluster, runtime } = member;
		let changes = 0;
		lastKnown(cluster, "s/", { seconds: 300, onChange: () => changes++ });
		await member.run(() => cluster.put("s/a", "old"));
		const [before, resting] = [changes, runtime.activities.splice(0)];
		await member.run(() => cluster.put("s/a", "new"));
		await member.forItems("other", 300, (key) => cluster.put(key, ""));
		runtime.activities.push(...resting);
		await member.run(() => {});
		assert.equal(changes, before + 1);
	});

	it("let a watch remember each key of its first report", async () => {
		const member = new LoneMember(PROFILE_A);
		const { cluster } = member;
		const known = new Set<string>();
		await member.forItems("k", 100, (key) => cluster.put(key, "old"));
		cluster.watch("k", (key, value) => (value ? known.add(key) : known.delete(key)));
		await member.run(() => cluster.put("k", "new"));
		assert.equal(known.size, 101);
		for (const key of [...known]) await member.run(() => cluster.delete(key));
		assert.equal(known.size, 0);
	});

	it("examine each key that is hidden", () => {
		const parts = ["", "\0", "x", "/", "balsa/", "receipt/", "c7", "t6", "3", "/00000000002f", "/takes"];
		parts.push("/w00000000002a", "/r00ffffffffff", "/wa00000000000");
		const keys = parts.flatMap((one) => parts.flatMap((two) => parts.map((three) => one + two + three)));
		const hides = (key: string, value: string) =>
			isHidden({ key: Buffer.from(key), value: Buffer.from(value), lease: 0 }, { hasLease: () => true });
		const hidden = keys.filter((key) => hides(key, "~1") || hides(key, "2 takes"));
		assert.ok(hidden.length > 500);
		for (const key of hidden) assert.ok(mayBeHidden(Buffer.from(`..${key}..`), 2, key.length, 0xa00000000000), key);
	});
});
