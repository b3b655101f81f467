import assert from "node:assert/strict";
import type { BoardsOptions } from "../../../host/exports/testing.ts";
import { type Kit, Site } from "../../release/site.ts";

type Cluster = Kit["cluster"];

const NO_SPACE = { code: "NO_SPACE", mayHaveHappened: false };

function start(boards: Partial<BoardsOptions> = {}): Promise<Site> {
	return Site.start({
		boards: { expectedErrors: /NO_SPACE|is full|waits for room|LEASE_LIMIT/, ...boards },
	});
}

/** @returns how many writes have succeeded before the store was full */
async function repeat(write: (at: number) => Promise<unknown>): Promise<number> {
	for (let at = 0; ; at++) {
		try {
			await write(at);
		} catch (error) {
			if ((error as { code?: string }).code !== "NO_SPACE") throw error;
			return at;
		}
	}
}

/** Lets all boards that have power write at once, until not even a short key fits. */
async function fill(site: Site, round: string, write = putting("")): Promise<void> {
	for (const [at, act] of [write, putting("")].entries()) {
		const orders = site.boards.all
			.filter(({ isOn }) => isOn)
			.map(({ id }) => site.order(id, ({ cluster }) => repeat((key) => act(cluster, `${round}${at}${id}/${key}`))));
		await site.boards.wait(Promise.all(orders));
	}
}

function putting(value: string): (cluster: Cluster, key: string) => Promise<unknown> {
	return (cluster, key) => cluster.put(key, value);
}

/** Lets each board ask for the jobs now and at each boot. @returns the jobs of each board */
async function lead(site: Site, names: string[]) {
	const jobs = new Map<number, ReturnType<Cluster["lead"]>[]>();
	for (const { id } of site.boards.all) {
		const main = ({ cluster }: Kit) =>
			jobs.set(
				id,
				names.map((name) => cluster.lead(name, { onStart() {}, onStop() {} })),
			);
		site.mains.set(id, main);
		await site.run(id, main);
	}
	return jobs;
}

function followerOf(site: Site): number {
	return site.boards.all.find(({ member }) => member?.raft.leader !== member?.raft.self)?.id ?? 0;
}

function running(site: Site): string[] {
	return site.boards.all.flatMap((board) => [...board.jobs.keys()]).sort();
}

/** Gives all jobs a fault, tries to take the room of their keys, and expects that each key returns. */
async function assertReturn(site: Site, jobs: Awaited<ReturnType<typeof lead>>, names: string[]): Promise<void> {
	const count = () => site.boards.all[0].member?.store.keys.count;
	const before = count();
	const setFaults = async (text: string | undefined) => {
		for (const [id, own] of jobs) await site.run(id, () => own.map((job) => job.setFault(text)));
	};
	await setFaults("dry");
	await site.boards.advance(5000);
	await fill(site, "z");
	const faultKeys = await site.run(1, ({ cluster }) => [...cluster.list("balsa/faults/")].length);
	assert.equal(count(), (before ?? 0) - jobs.size * names.length + faultKeys);
	await setFaults(undefined);
	await site.boards.until(() => count() === before && running(site).join() === names.join(), 60_000);
}

describe("the room for jobs in a full store", () => {
	const writes = {
		"short puts": putting(""),
		"long puts": putting("x".repeat(250)),
		transactions: (cluster: Cluster, key: string) =>
			cluster.transaction({ put: Object.fromEntries([..."abcdefg"].map((end) => [key + end, ""])) }),
	};
	for (const [name, write] of Object.entries(writes))
		it(`is there for a job that begins after five boards have filled the store with ${name}`, async () => {
			const site = await start({ boards: 5 });
			await fill(site, "a", write);
			await assertReturn(site, await lead(site, ["pump"]), ["pump"]);
		});

	for (const profile of ["A", "M", "F"] as const)
		it(`outlasts a fault of ten jobs on all boards, in profile ${profile}`, async () => {
			const names = [..."0123456789"].map((digit) => `valve${digit}`);
			const site = await start({ profile });
			const jobs = await lead(site, names);
			await fill(site, "a", putting("x".repeat(250)));
			await assertReturn(site, jobs, names);
		}).timeout(60_000);

	it("outlasts the power cut of each board, and costs the program less than a tenth", async () => {
		const site = await start();
		await lead(site, ["pump"]);
		assert.equal(await site.run(1, ({ cluster }) => repeat((at) => cluster.put(`key${at}`, ""))), 122);
		for (const board of site.boards.all) {
			board.cutPower();
			await site.boards.advance(15_000);
			await fill(site, `cut${board.id}`);
			board.powerOn();
			await site.boards.advance(15_000);
			assert.deepEqual([running(site), board.member?.store.keys.count], [["pump"], 125]);
		}
	});

	for (const value of ["", "x".repeat(70)])
		it(`is freed for values of ${value.length} bytes once the jobs are closed`, async () => {
			const site = await start();
			const putAll = () => site.run(1, ({ cluster }) => repeat((at) => cluster.put(`key${at}`, value)));
			const before = await putAll();
			await site.run(1, async ({ cluster }) => {
				for (let at = before - 80; at < before; at++) await cluster.delete(`key${at}`);
			});
			const jobs = await lead(
				site,
				Array.from({ length: 24 }, (_, at) => `job${at}`),
			);
			await site.boards.until(() => running(site).length === 24);
			for (const [id, own] of jobs) await site.run(id, () => own.map((job) => job.close()));
			await site.boards.advance(15_000);
			assert.equal(await putAll(), before);
		});

	it("outlasts the power cut of a board whose jobs the leader does not have", async () => {
		const site = await start();
		const names = Array.from({ length: 20 }, (_, at) => `valve${at}`);
		const followers = site.boards.all.filter(({ member }) => member?.raft.leader !== member?.raft.self);
		const main = ({ cluster }: Kit) => names.map((name) => cluster.lead(name, { onStart() {}, onStop() {} }));
		for (const { id } of followers) {
			site.mains.set(id, main);
			await site.run(id, main);
		}
		await fill(site, "a");
		followers[0].cutPower();
		await site.boards.advance(20_000);
		await fill(site, "b");
		assert.equal(followers[1].member?.store.keys.count, 125 - names.length);
		followers[0].powerOn();
		await site.boards.until(() => followers[1].member?.store.keys.count === 125, 60_000);
	});

	it("leaves the writes alone that need no more room", async () => {
		const site = await start();
		await fill(site, "a");
		await lead(site, ["pump"]);
		await site.run(1, async ({ cluster }) => {
			await assert.rejects(cluster.put("new", ""), NO_SPACE);
			await assert.rejects(cluster.transaction({ put: { new: "" }, delete: ["missing"] }), NO_SPACE);
			await cluster.put("a01/0", "a longer value, for which there are bytes");
			assert.equal(await cluster.transaction({ when: { "a01/0": "other" }, put: { new: "" } }), false);
			assert.equal(await cluster.transaction({ put: { new: "" }, delete: ["a01/0"] }), true);
		});
	});

	it("answers the repetition of a write with its success, although its room is taken by now", async () => {
		const site = await start();
		await fill(site, "a");
		const deaf = site.board(followerOf(site));
		const other = site.board((deaf.id % 3) + 1);
		const put = site.order(deaf.id, async ({ cluster }) => {
			await cluster.delete("a01/0");
			deaf.setLink({ isDeaf: true });
			await cluster.put("last", "");
		});
		await site.boards.until(() => other.cluster.get("last") === "");
		await site.boards.wait(other.cluster.transaction({ delete: ["last"], put: { other: "" } }));
		deaf.setLink();
		await site.boards.wait(put);
		assert.equal(other.cluster.get("last"), undefined);
	});

	it("lets a worker empty its queue", async () => {
		const site = await start();
		await site.run(1, async ({ cluster, Queue }) => {
			for (const item of ["bad", "good"]) await new Queue(cluster, "jobs").push(item);
		});
		await fill(site, "a");
		const done: string[] = [];
		await site.run(2, ({ cluster, Queue }) =>
			new Queue(cluster, "jobs").work((item) => (item.value === "bad" ? item.release() : done.push(item.value)), {
				tries: 1,
			}),
		);
		await site.boards.until(
			() => done.join() === "good" && [...site.board(1).cluster.list("jobs/aside/")].length === 1,
		);
	});

	it("goes to the job first, once there is any in a store that is full to its last key", async () => {
		const site = await start();
		// Members without a program keep no spare room, as those of release 0.8.0.
		for (const { member } of site.boards.all) delete member?.store.keys.hasSpare;
		await fill(site, "a");
		const slow = followerOf(site);
		await site.run(slow, ({ cluster }) => cluster.lead("pump", { onStart() {}, onStop() {} }));
		site.board(slow).setLink({ delayMs: 200 });
		assert.deepEqual(running(site), []);
		await site.run((slow % 3) + 1, async ({ cluster }) => {
			await cluster.delete("a01/0");
			await assert.rejects(cluster.put("new", ""), NO_SPACE);
		});
		await site.boards.until(() => running(site).join() === "pump");
	});
});

describe("more leases than the cluster has", () => {
	it("are a problem that says what to change", async () => {
		const site = await start({ boards: 6 });
		let texts: string[] = [];
		await site.run(1, ({ cluster, problems }) => problems(cluster, (list) => (texts = list.map(({ text }) => text))));
		for (const { id } of site.boards.all)
			await site.run(id, ({ cluster }) =>
				[5, 6, 7].map((seconds) => cluster.lead(`job${seconds}`, { seconds, onStart() {}, onStop() {} })),
			);
		await site.boards.until(() => texts.some((text) => /LEASE_LIMIT.*same seconds/.test(text)), 60_000);
	});

	it("are not blamed on a program with one job", async () => {
		const site = await start();
		let texts: string[] = [];
		for (const { id } of site.boards.all.slice(1))
			await site.run(id, ({ cluster }) => {
				for (let seconds = 5; seconds < 15; seconds++)
					cluster.lead(`job${seconds}`, { seconds, onStart() {}, onStop() {} });
			});
		await site.boards.advance(10_000);
		await site.run(1, ({ cluster, problems }) => {
			problems(cluster, (list) => (texts = list.filter(({ board }) => board === 1).map(({ text }) => text)));
			cluster.lead("pump", { onStart() {}, onStop() {} });
		});
		await site.boards.until(() => texts.length > 0);
		assert.deepEqual(texts, ["LEASE_LIMIT: none is free"]);
	});
});
