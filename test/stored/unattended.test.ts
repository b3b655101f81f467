/** Today's boards go on from what make.ts has stored with a release, and understand its spare path. */
import assert from "node:assert/strict";
import { RESET_DEEP_SLEEP } from "../../core/text/resets.ts";
import { PROGRAM_CRASHED } from "../../core/wire/records.ts";
import { type Kit, Site } from "../release/site.ts";
import { Golden } from "./golden.ts";
import { AWAKE_MS, EXACT, FAILING, loadBoards, UNATTENDED } from "./program.ts";
import { answerTo, overhear, type SpareFrames, spareFrames, startSpare } from "./spare-frames.ts";

/** Unless it is exact, a lease lasts at least two election timeouts. */
const FLOOR_MS = 4800;

/** Boots members 2 and 3. Member 1, which held the job, stays off. */
async function boot(golden: Golden): Promise<Site> {
	const site = await Site.start(UNATTENDED);
	loadBoards(golden, "unattended", site);
	site.board(2).powerOn();
	site.board(3).chip.crash();
	await site.boards.until(() => site.board(2).cluster.isReady);
	return site;
}

function takeFrom(name: string) {
	return async ({ cluster, Queue }: Kit) => {
		const item = await new Queue(cluster, name).take();
		return [item.value, item.deliveries, await item.finish()];
	};
}

for (const golden of Golden.having("unattended-settings.json"))
	describe(`what unattended boards stored with ${golden.name}`, () => {
		it("keeps an exact lease for its three seconds, and no longer", async () => {
			const site = await boot(golden);
			const { nowMs } = site.boards;
			await site.run(2, (kit) => kit.cluster.lead("pump", { ...site.job(kit), ...EXACT }));
			await site.boards.until(() => site.board(2).jobs.has("pump"));
			const tookMs = site.boards.nowMs - nowMs;
			assert.ok(tookMs > 2500 && tookMs < FLOOR_MS - 1000, `${tookMs} ms`);
		});

		it("counts the deliveries on, retries an item that was set aside, and never gives one of unknown age", async () => {
			const site = await boot(golden);
			assert.deepEqual(await site.run(2, takeFrom("jobs")), ["taken twice", 3, true]);
			assert.equal(await site.run(2, ({ cluster, Queue }) => new Queue(cluster, "failing").retry()), 1);
			assert.deepEqual(await site.run(3, takeFrom("failing")), ["set aside", 1, true]);
			await site.run(2, ({ cluster, Queue }) => new Queue(cluster, "door").push("shut"));
			assert.deepEqual(await site.run(3, takeFrom("door")), ["shut", 1, true]);
			const keys = await site.run(2, ({ cluster }) => Array.from(cluster.list(""), ([key]) => key));
			assert.deepEqual(keys, ["sensors/cellar", "sensors/pulses", "settings/heat"]);
		});

		it("counts on over a stamp and a ticket", async () => {
			const site = await boot(golden);
			const get = (key: string) => site.board(2).cluster.get(key) ?? "";
			assert.deepEqual([get("balsa/receipt/2")[0], get("sensors/receipt/c102")[0]], ["~", "?"]);
			let sum = Number(get("sensors/pulses"));
			for (const id of [2, 2, 102]) {
				if (id === 102) site.board(id).powerOn();
				assert.equal(await site.run(id, ({ add, cluster }) => add(cluster, "sensors/pulses")), ++sum);
			}
		});

		it("ends a value after its time, with the key that names its lease", async () => {
			const site = await boot(golden);
			const count = () => ["cellar", "receipt/t6"].filter((key) => site.board(2).cluster.get(`sensors/${key}`)).length;
			await site.boards.advance(70_000);
			assert.equal(count(), 2);
			await site.boards.until(() => count() === 0, 150_000);
		});

		it("has the spare path, the name server, and the error of the last crash", async () => {
			const site = await boot(golden);
			site.board(2).type("show");
			await site.boards.advance(100);
			assert.match(site.board(2).lines.join("\n"), /reaches 3, but not 1; meeting channel 6/);
			assert.equal(site.board(2).chip.radio.nameServer, "192.168.1.53");
			const failure = site.board(3).inside(({ host }) => host.node?.status.ports.program?.failure);
			assert.equal(failure?.kind, PROGRAM_CRASHED);
			assert.match(failure.error, /^Error: on purpose/);
		});

		it("sleeps twice as long after the second waking that fails", async () => {
			const site = await boot(golden);
			const board = site.board(FAILING);
			board.chip.boot(RESET_DEEP_SLEEP);
			await site.boards.until(() => board.isAsleep, 2 * AWAKE_MS);
			assert.equal(Math.round((board.chip.wakeMs - site.boards.nowMs) / 60_000), 2);
		});

		it("answers a probe of the spare path with the same bytes, and writes the same hints", async () => {
			const { answer, hint, probe } = golden.json<SpareFrames>("spare-frames.json");
			const boards = await startSpare();
			const [first, second] = boards.all;
			first.chip.hearFrame(second.chip.mac, Buffer.from(probe, "hex"));
			assert.equal(await overhear(boards, answerTo(probe)), answer);
			assert.equal((await spareFrames(boards)).hint, hint);
		});
	});
