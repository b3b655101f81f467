/** A limit holds without an option: the total of a fair share, and the tries of a worker. */
import assert from "node:assert/strict";
import { RECOVERY_STEP } from "../../../core/replica/recover.ts";
import { type Kit, Site } from "../../release/site.ts";
import { restore } from "./restore.ts";

const MINUTE_MS = 60_000;

/** Three boards, of which the first has a load with a safe amount of 6. */
async function charger(options: object = {}) {
	const site = await Site.start({});
	const car = { amount: 0, most: 0, codes: [] as string[], leave() {} };
	const plug = ({ cluster, fairShare }: Kit) => {
		const onAmount = (amount: number) => {
			car.amount = amount;
			car.most = Math.max(car.most, amount);
			void Promise.resolve().then(() => mine.confirm(amount));
		};
		const mine = fairShare(cluster, "fuse", { total: 32, safe: { 1: 6 }, onAmount, ...options });
		car.leave = () => mine.close();
	};
	const listen = ({ cluster, problems }: Kit) =>
		problems(cluster, (list) => (car.codes = list.map(({ code }) => code)));
	site.mains.set(1, plug).set(2, listen);
	await site.run(2, listen);
	await site.run(1, plug);
	await site.boards.advance(10_000);
	const write = (key: string, ttl = {}) => site.run(3, ({ cluster }) => cluster.put(key, "20", ttl));
	return { boards: site.boards, car, plug, site, write };
}

describe("the total of a fair share without maxAgeMs", () => {
	for (const [key, options] of [
		["fuse/total", {}],
		["fuse/total", { limits: { L1: {} } }],
		["fuse/total/L1", { limits: { L1: {} } }],
	] as const)
		it(`is the option until ${key} is written, and stale after two minutes: ${JSON.stringify(options)}`, async () => {
			const { boards, car, write } = await charger(options);
			await boards.advance(3 * MINUTE_MS);
			assert.deepEqual([car.amount, car.codes], [32, []]);
			await write(key);
			for (let second = 0; second < 110; second += 5, await boards.advance(5000)) assert.equal(car.amount, 20);
			await boards.advance(10_000);
			assert.equal(car.amount, 6);
			await boards.until(() => car.codes.join() === "STALE_TOTAL");
			await write(key);
			await boards.until(() => car.amount === 20 && car.codes.length === 0);
		});

	it("does not rise when its key expires without a car, nor after a power cut, until its mark is deleted", async () => {
		const { boards, car, plug, site, write } = await charger();
		await site.run(1, () => car.leave());
		await write("fuse/total", { ttlSeconds: 10 });
		await boards.advance(MINUTE_MS);
		car.most = 0;
		await site.run(1, plug);
		await boards.advance(20_000);
		for (const board of boards.all) board.powerOn();
		await boards.advance(3 * MINUTE_MS);
		assert.deepEqual([car.most, car.codes], [6, ["STALE_TOTAL"]]);
		await site.run(3, ({ cluster }) => cluster.delete("fuse/.seen"));
		await boards.until(() => car.amount === 32 && car.codes.length === 0);
	});

	it("does not rise when its key is deleted, although the store has no room for the mark", async () => {
		const { boards, car, site } = await charger();
		await site.run(3, async ({ cluster }) => {
			for (let at = 0; at < 136; at++) await cluster.put(`filler${at}`, "").catch(() => {});
			await cluster.transaction({ delete: ["filler0"], put: { "fuse/total": "20" } });
		});
		assert.equal(car.amount, 20);
		await site.run(3, ({ cluster }) => cluster.transaction({ delete: ["fuse/total"], put: { filler0: "" } }));
		await boards.advance(20_000);
		assert.equal(car.amount, 6);
	});

	it("stays with maxAgeMs: Infinity", async () => {
		const { boards, car, write } = await charger({ maxAgeMs: Infinity });
		await write("fuse/total");
		await boards.advance(5 * MINUTE_MS);
		assert.deepEqual([car.amount, car.codes], [20, []]);
	});
});

describe("a worker with one try", () => {
	const asideOf = (site: Site) => [...site.board(3).cluster.list("doses/aside/")].map(([, value]) => value).join();

	for (const step of [RECOVERY_STEP, 100_000])
		it(`sets aside the items from before a restore that adds ${step} revisions, until they are retried`, async () => {
			const site = await Site.start({});
			await site.run(1, ({ cluster, Queue }) => new Queue(cluster, "doses").push("old"));
			const doses: string[] = [];
			site.mains.set(2, ({ cluster, Queue }) =>
				new Queue(cluster, "doses").work(({ value }) => doses.push(value), { tries: 1 }),
			);
			restore(site.boards.all, site.board(1).chip.flash.bytes.slice(), step);
			await site.boards.advance(15_000);
			await site.run(1, ({ cluster, Queue }) => new Queue(cluster, "doses").push("new"));
			assert.deepEqual([doses, asideOf(site)], [["new"], "old"]);
			await site.run(1, ({ cluster, Queue }) => new Queue(cluster, "doses").retry());
			assert.deepEqual(doses, ["new", "old"]);
		});
});
