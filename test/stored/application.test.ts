/** Today's boards go on from what the program of make.ts has stored with a release. */
import assert from "node:assert/strict";
import { type Kit, PIN, PROGRAM, Site } from "../release/site.ts";
import { Golden } from "./golden.ts";
import { loadBoards } from "./program.ts";

/** Boots all boards from the golden files. Board 1, which held the job, a share and an item, is cut off. */
async function boot(golden: Golden): Promise<Site> {
	const site = await Site.start({ boards: { clients: { program: PROGRAM } } });
	site.boards.split(site.board(1));
	loadBoards(golden, "application", site);
	for (const id of [1, 2, 3, 101]) site.board(id).powerOn();
	await site.boards.advance(10_000);
	return site;
}

async function finishOne({ cluster, Queue }: Kit): Promise<Buffer> {
	const item = await new Queue(cluster, "jobs").take({ bytes: true });
	assert.ok(await item.finish({ add: { done: 1 } }));
	return Buffer.from(item.value);
}

for (const golden of Golden.having("application-settings.json"))
	describe(`what a program stored with ${golden.name}`, () => {
		it("gives each item once and in order, and the claimed one when its board has revoked the noted lease", async () => {
			const site = await boot(golden);
			await site.run(3, ({ cluster, Queue }) => new Queue(cluster, "jobs").push("new"));
			for (const value of ["grün", Uint8Array.of(0, 255), "new"])
				assert.deepEqual(await site.run(2, finishOne), Buffer.from(value));
			site.boards.heal();
			assert.equal(`${await site.run(2, finishOne)}`, "held");
			assert.deepEqual(await site.run(3, ({ cluster }) => [cluster.get("done"), ...cluster.list("jobs/")]), ["5"]);
		});

		it("keeps the job and a share of 20 for their holder, until it has revoked the noted lease", async () => {
			const site = await boot(golden);
			const ask = (id: number, amount: number) =>
				site.run(id, (kit) => kit.share(kit.cluster, "fuse", { ...site.job(kit), total: 32, amount }));
			await ask(2, 12);
			await ask(3, 1);
			await site.run(2, ({ cluster }) => cluster.lead("pump", { onStart() {}, onStop() {} }));
			await site.boards.advance(10_000);
			assert.deepEqual([[...site.board(2).jobs.keys()], site.board(3).pin(PIN)], [["fuse"], 0]);
			site.boards.heal();
			await site.boards.until(() => site.board(2).jobs.has("pump") && site.board(3).pin(PIN));
		});

		it("has the last known values without a network", async () => {
			const site = await boot(golden);
			const settings = await site.run(1, ({ cluster, lastKnown }) => lastKnown(cluster, "settings/"));
			assert.equal(await site.run(1, () => settings.get("settings/heat")), "on");
		});

		it("counts on over the old receipts, also on a client board with its key and its prefix", async () => {
			const site = await boot(golden);
			const receipt = () => site.board(2).cluster.get("balsa/receipt/1");
			const before = receipt() ?? assert.fail("the receipt is missing");
			assert.equal(await site.run(2, ({ add, cluster }) => add(cluster, "stock")), -2);
			assert.equal(await site.run(101, ({ add, cluster }) => add(cluster, "sensors/pulses")), 6);
			await assert.rejects(
				site.run(101, ({ cluster }) => cluster.read("stock")),
				{ code: "FORBIDDEN" },
			);
			assert.equal(receipt(), before, "the board that is cut off may still need its receipt");
		});
	});
