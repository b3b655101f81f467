/** A job that has only outputs uses most of its lease's margin, and so needs a shorter lease. Nothing else does. */
import assert from "node:assert/strict";
import type { Job } from "../../../application/job/campaign.ts";
import type { Board, Boards } from "../../../host/exports/testing.ts";
import { type Kit, startBoards } from "./any-program.ts";

const PIN = 5;
const STOPPING = { onStart() {}, onStop() {} };

async function site(open: (kit: Kit) => Pick<Job, "output" | "token">) {
	const kits: Kit[] = [];
	const jobs: Pick<Job, "output" | "token">[] = [];
	const rule = (all: Boards) => all.high(PIN).length <= 1;
	const boards = await startBoards(
		(kit, { id }) => {
			kits[id] = kit;
			jobs[id] = open(kits[id]);
			jobs[id].output(PIN).follow(() => true);
		},
		{ rule },
	);
	await boards.until(() => boards.high(PIN).length === 1);
	await boards.advance(5000);
	const [holder] = boards.high(PIN);
	return { boards, holder, job: jobs[holder.id], kits };
}

function cutOff(board: Board): void {
	board.setLink({ isDeaf: true, isMute: true });
}

function leasesOf({ member }: Board): number[] {
	const { ids, seconds } = member?.store.leases ?? assert.fail();
	return [...seconds].filter((_, slot) => ids[slot] !== 0);
}

/** Cuts the holder off. @returns how long before the next board's start its token was 0, and its pin was off */
async function gaps({ boards, holder, job }: Awaited<ReturnType<typeof site>>) {
	const when = (holds: () => boolean) => boards.until(holds).then(() => boards.nowMs);
	cutOff(holder);
	const tokenMs = await when(() => job.token === 0);
	const pinMs = await when(() => holder.pin(PIN) === 0);
	const startMs = await when(() => boards.high(PIN).length === 1);
	return { tokenMs: startMs - tokenMs, pinMs: startMs - pinMs };
}

describe("a job with only outputs", () => {
	const pump = ({ cluster }: Kit) => cluster.lead("pump");

	it("has a lease of 4 s, and loses its token a second before the next board starts", async () => {
		const pumps = await site(pump);
		assert.deepEqual([leasesOf(pumps.holder), pumps.holder.jobs.get("pump")], [[4, 4, 4], 4000]);
		const { pinMs, tokenMs } = await gaps(pumps);
		assert.ok(tokenMs >= 1000 && pinMs >= 100 && pinMs < 1000, `${tokenMs}, ${pinMs}`);
	});

	it("runs through a silence of 2.6 s whenever that begins, and has its token again", async () => {
		const { boards, holder, job } = await site(pump);
		const { token } = job;
		for (let round = 0; round < 9; round++) {
			cutOff(holder);
			assert.equal(await boards.pass(() => holder.pin(PIN) === 0, 2600), false);
			boards.heal();
			assert.equal(await boards.pass(() => holder.pin(PIN) === 0, 2000 + 100 * round), false);
			assert.equal(job.token, token);
		}
	});

	it("is not among a board's jobs once the next board has started it, although the turn is late", async () => {
		const { boards, holder, job } = await site(pump);
		cutOff(holder);
		await boards.until(() => job.token === 0);
		await boards.advance(700);
		holder.pause(900);
		await boards.until(() => boards.all.some((board) => board !== holder && board.jobs.has("pump")));
		assert.equal(holder.jobs.size, 0);
	});

	it("gets the length that it asks for", async () => {
		const pumps = await site(({ cluster }) => cluster.lead("pump", { seconds: 5 }));
		assert.deepEqual(leasesOf(pumps.holder), [5, 5, 5]);
		assert.ok((await gaps(pumps)).pinMs < 1000);
	});

	for (const [user, begin] of Object.entries<(kit: Kit) => unknown>({
		"a job with onStop": ({ cluster }) => cluster.lead("log", STOPPING),
		"a job without outputs": ({ cluster }) => cluster.lead("log"),
		"a queue's worker": ({ Queue, cluster }) => new Queue(cluster, "doses").work(() => {}),
	}))
		it(`shares a lease of 5 s with ${user}`, async () => {
			const { holder } = await site((kit) => [pump(kit), begin(kit)][0] as Job);
			assert.deepEqual(leasesOf(holder), [5, 5, 5]);
		});

	it("shares its lease with a job that comes later, which has its whole margin and then a lease of 5 s", async () => {
		const { boards, holder, kits } = await site(pump);
		let stopMs = 0;
		const log = holder.inside(() =>
			kits[holder.id].cluster.lead("log", { onStart() {}, onStop: () => (stopMs = boards.nowMs) }),
		);
		await boards.until(() => log.token > 0);
		assert.deepEqual([leasesOf(holder), holder.pin(PIN)], [[4, 4, 4], 1]);
		cutOff(holder);
		await boards.until(() => boards.high(PIN).some((board) => board !== holder));
		assert.ok(stopMs > 0 && boards.nowMs - stopMs >= 1000);
		boards.heal();
		await boards.until(() => leasesOf(holder).sort().join() === "4,4,5");
	});
});

describe("the whole margin, with a lease of 5 s,", () => {
	for (const [kind, open] of Object.entries<Parameters<typeof site>[0]>({
		"a job with onStop": ({ cluster }) => cluster.lead("pump", STOPPING),
		"a job that may run without a majority": ({ cluster }) => cluster.lead("pump", { allowManyHoldersAfterMs: 60_000 }),
		"a share": ({ cluster, share }) => share(cluster, "fuse", { total: 1 }),
	}))
		it(`stays with the outputs of ${kind}`, async () => {
			const pumps = await site(open);
			assert.deepEqual(leasesOf(pumps.holder), [5, 5, 5]);
			assert.ok((await gaps(pumps)).pinMs >= 1000);
		});
});
