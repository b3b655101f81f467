/** Jobs, shared budgets and queues, over time. */
import type { Leadership, LeadOptions } from "../../../../host/exports/application";
import { type Act, type Kit, outcomeOf, PIN, type Stories } from "../site";

/** A lease of this length outlasts an election, so the callbacks do not depend on which board is the Raft leader. */
const SECONDS = 20;
const EXPIRY_MS = 2000 * SECONDS;

function jobStories(name: string, since: string, ask: (kit: Kit, options: LeadOptions) => Leadership): Stories {
	return {
		[`${name} through faults`]: {
			since,
			async tell(site) {
				const jobs: Leadership[] = [];
				for (const id of [1, 2, 3])
					jobs[id] = await site.run(id, (kit) => ask(kit, { ...site.job(kit), seconds: SECONDS }));
				const write: Act = ({ cluster }) =>
					cluster.transaction({ leading: jobs[cluster.id], put: { by: `${cluster.id}` } });
				const token = await site.run(1, () => jobs[1].token);
				await site.call(1, { "the holder writes": write });
				await site.call(3, { "a waiter writes": write, "a waiter's token": () => jobs[3].token });
				await site.settle("at first");
				await site.cutOff(1);
				await site.settle("the holder is cut off", EXPIRY_MS);
				await site.call(2, { "the token has grown": () => jobs[2].token > token });
				site.boards.heal();
				await site.settle("it is back");
				site.board(2).cutPower();
				await site.settle("the holder has lost power", EXPIRY_MS);
				await site.run(3, () => jobs[3].close());
				await site.settle("the holder has closed", 1000);
				await site.cutOff(1);
				await site.settle("without a majority");
				site.boards.heal();
				await site.settle("with a majority again", EXPIRY_MS);
			},
		},
		[`${name} with a full store`]: {
			since,
			async tell(site) {
				await site.fill();
				await site.run(1, (kit) => ask(kit, site.job(kit)));
				await site.settle("full");
				await site.makeRoom();
				await site.settle("with room");
			},
		},
	};
}

const queueOf = ({ cluster, Queue }: Kit, capacity = 3) => new Queue(cluster, "jobs", { capacity, seconds: SECONDS });
const push =
	(value: string): Act =>
	(kit) =>
		queueOf(kit).push(value);
const take = (kit: Kit) => queueOf(kit).take();

export const JOBS: Stories = {
	...jobStories("a job", "0.2.0", ({ cluster }, options) => cluster.lead("pump", options)),
	...jobStories("a job that may have many holders", "0.5.0", ({ cluster }, options) =>
		cluster.lead("pump", { ...options, allowManyHoldersAfterMs: 30_000 }),
	),
	...jobStories("a budget", "0.3.0", ({ cluster, share }, options) =>
		share(cluster, "fuse", { ...options, total: 32, amount: 16 }),
	),

	"an onStart that awaits a put, with a full store": {
		since: "0.2.0",
		async tell(site) {
			const first = await site.run(2, (kit) => kit.cluster.lead("pump", site.job(kit)));
			await site.run(1, ({ cluster, output }) => {
				const onStart = async () => {
					output.write(1);
					await cluster.transaction({ put: { started: "yes", by: "1" } });
				};
				cluster.lead("pump", { onStart, onStop: () => output.write(0) });
			});
			await site.fill();
			await site.run(2, () => first.close());
			let secondsOn = 0;
			for (let second = 0; second < 30; second++, await site.boards.advance(1000)) secondsOn += site.board(1).pin(PIN);
			site.note("the pump runs most of the time", secondsOn > 15);
		},
	},

	"a planned handover": {
		since: "0.2.0",
		async tell(site) {
			const tell = site.callback("both");
			site.board(1).powerOn({ isOnTrial: true });
			await site.boards.advance(5000);
			for (const id of [1, 2, 3])
				await site.run(id, ({ cluster, delay }) => {
					const onStop = () => delay(2000).then(() => tell(id, "has stopped"));
					cluster.lead("pump", { seconds: SECONDS, onStart: (token) => tell(id, typeof token), onStop });
				});
			await site.call(1, { declareUnhealthy: ({ cluster }) => cluster.declareUnhealthy("on purpose") });
			await site.settle("unhealthy");
			await site.run(2, ({ cluster }) => cluster.close());
			await site.settle("closed");
		},
	},

	"a small share behind a large one": {
		since: "0.3.0",
		async tell(site) {
			const ask = (id: number, amount: number) =>
				site.run(id, (kit) => kit.share(kit.cluster, "fuse", { ...site.job(kit), total: 32, amount }));
			const [first] = [await ask(1, 16), await ask(2, 20), await ask(3, 6)];
			await site.settle("at first");
			await site.run(1, () => first.close());
			await site.settle("afterwards");
		},
	},

	"a queue through faults": {
		since: "0.3.0",
		async tell(site) {
			await site.call(3, { a: push("a"), b: push("b"), c: push("c"), "beyond the capacity": push("d") });
			const [lost, released] = [await site.run(1, take), await site.run(2, take)];
			await site.call(2, {
				taken: () => [released.value, released.isHeld],
				release: () => released.release(),
				"finish after release": async () => [released.isHeld, await released.finish()],
			});
			await site.settle("one is held");
			await site.cutOff(1);
			await site.settle("its board is cut off", EXPIRY_MS);
			await site.call(1, {
				"isHeld in an outage": () => lost.isHeld,
				"late finish": () => lost.finish({ add: { done: 1 } }),
			});
			const again = await site.run(2, take);
			await site.run(3, ({ cluster }) => cluster.put("text", "0.0"));
			await site.call(2, {
				"finish with a bad counter": () => again.finish({ add: { text: 1 } }),
				"still held": () => [again.value, again.isHeld],
				finish: () => again.finish({ add: { done: 1 }, put: { last: again.value } }),
				"finish twice": () => again.finish({ add: { done: 1 } }),
			});
			site.boards.heal();
			await site.settle("after the outage");
			await site.run(1, take);
			site.board(1).cutPower();
			await site.settle("after a power cut", EXPIRY_MS);
			const deleted = await site.run(2, take);
			await site.run(3, ({ cluster }) =>
				cluster.transaction({ delete: Array.from(cluster.list("jobs/"), ([key]) => key) }),
			);
			await site.call(2, { "finish after another writer has emptied the queue": () => deleted.finish() });
			await site.settle("at the end", 0);
		},
	},

	"an item through an outage of all boards": {
		since: "0.3.0",
		async tell(site) {
			await site.run(3, push("a"));
			const item = await site.run(1, take);
			site.boards.setWifi(false);
			await site.boards.advance(EXPIRY_MS);
			site.boards.setWifi(true);
			await site.settle("afterwards", 60_000);
			await site.call(1, { finish: async () => [item.isHeld, await item.finish()] });
		},
	},

	"a queue with a full store": {
		since: "0.3.0",
		async tell(site) {
			for (const value of "abc") await site.run(1, push(value));
			const [finished, released] = [await site.run(1, take), await site.run(1, take)];
			await site.fill();
			await site.call(1, { release: () => released.release() });
			await site.fill();
			await site.call(1, { finish: () => finished.finish({ add: { done: 1 } }) });
			await site.fill();
			await site.call(1, { push: push("d"), take: async (kit) => (await take(kit)).value });
			await site.makeRoom();
			await site.settle("with room");
		},
	},

	"a queue with room for one item and its claim": {
		since: "0.3.0",
		async tell(site) {
			const work: Act = async (kit) => (await take(kit)).finish();
			await site.run(1, push("a"));
			await site.run(2, work);
			await site.fill();
			await site.makeRoom(2);
			await site.call(1, { push: push("b") });
			await site.call(2, { work });
		},
	},

	"a queue at its limits": {
		since: "0.3.0",
		async tell(site) {
			const pass =
				(name: string, value: string, changes = {}): Act =>
				async ({ cluster, Queue }) => {
					const queue = new Queue(cluster, name);
					await queue.push(value);
					const item = await queue.take();
					return [item.value === value, await item.finish(changes)];
				};
			await site.call(1, {
				"the longest name and value": pass("q".repeat(45), "v".repeat(256)),
				"three puts": pass("puts", "", { put: { a: "1", b: "2", c: "3" } }),
				"two counters": pass("sums", "", { add: { beds: 1, litres: 20 } }),
			});
			const outcomes = new Set<string>();
			await site.run(1, async (kit) => {
				for (let at = 0; at < 100; at++) outcomes.add(await outcomeOf(() => queueOf(kit, 100).push(`${at}`)));
			});
			site.note("a hundred pushes", outcomes);
			const values: string[] = [];
			for (let round = 0; round < 8; round++) {
				const item = await site.run(2, take);
				values.push(item.value);
				await site.run<unknown>(2, () => (round < 5 ? item.release() : item.finish()));
			}
			site.note("the order after five releases", values);
		},
	},
};
