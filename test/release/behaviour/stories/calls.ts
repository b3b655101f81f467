/** Each call of `Cluster` and each recipe, in each situation that changes how a call ends. */
import { Counter } from "../../../../examples/counter";
import { isAtLeast } from "../../released";
import { type Act, outcomeOf, PROGRAM, type Site, type Stories } from "../site";

type Calls = Readonly<Record<string, Act>>;

const IDLE = { onStart() {}, onStop() {} };
const BYTES = { bytes: true } as const;
const wrong = (value: unknown) => value as never;
const twelve = (call: (at: number) => unknown) =>
	Promise.all(Array.from({ length: 12 }, (_, at) => outcomeOf(() => call(at))));

/** The store has these before the calls. */
export const PAIRS = { old: "grün", changed: "1", deleted: "1", count: "7", mode: "on" };

export const OF_CLUSTER: Calls = {
	isReady: ({ cluster }) => cluster.isReady,
	get: ({ cluster }) => [cluster.get("old"), cluster.get("missing"), cluster.get("old", BYTES)],
	read: ({ cluster }) => Promise.all([cluster.read("old"), cluster.read("missing"), cluster.read("old", BYTES)]),
	"put of a new key": ({ cluster }) => cluster.put("new", ""),
	"put of an old key": ({ cluster }) => cluster.put(Uint8Array.from(Buffer.from("changed")), Uint8Array.of(50).buffer),
	"ephemeral put": ({ cluster }) => cluster.put("alive", "yes", { ephemeral: true }),
	transaction: ({ cluster }) =>
		cluster.transaction({ when: { old: "grün", missing: undefined }, put: { a: "1", b: "2" } }),
	"transaction whose condition is false": ({ cluster }) => cluster.transaction({ when: { old: "" }, delete: ["old"] }),
	watch: ({ cluster }) => cluster.watch("", () => {}).close(),
	lead: ({ cluster }) => cluster.lead("job", IDLE).close(),
	declareUnhealthy: ({ cluster }) => cluster.declareUnhealthy("on purpose"),
	"twelve reads at once": ({ cluster }) => twelve(() => cluster.read("count")),
	delete: ({ cluster }) => Promise.all([cluster.delete("deleted"), cluster.delete("missing")]),
};

export const OF_RECIPES: Calls = {
	ready: async ({ cluster }) => (await cluster.ready()) === cluster.id,
	isPassing: ({ cluster }) => cluster.put("filler", "").catch((error) => error.isPassing),
	list: ({ cluster }) => [...cluster.list("c"), ...cluster.list("mode", BYTES)],
	lastKnown: ({ cluster, lastKnown }) => lastKnown(cluster, "old").close(),
	share: ({ cluster, share }) => share(cluster, "fuse", { total: 1, ...IDLE }).close(),
	add: ({ add, cluster }) => add(cluster, "count", -9),
	"add to a missing key": ({ add, cluster }) => add(cluster, "new"),
	update: ({ cluster, update }) => update(cluster, "mode", (mode) => `${mode}!`),
	push: ({ cluster, Queue }) => new Queue(cluster, "jobs").push("one"),
	take: async ({ cluster, Queue }) => (await new Queue(cluster, "jobs").take(BYTES)).value,
	"update that deletes": ({ cluster, update }) => update(cluster, "deleted", () => undefined),
};

const SOON = { timeoutMs: 5000 };

/** The calls and options that came with 0.4.0. */
export const WITH_DEADLINES: Calls = {
	ready: async ({ cluster }) => (await cluster.ready(SOON)) === cluster.id,
	read: ({ cluster }) => cluster.read("old", SOON),
	"put that expires": ({ cluster }) => cluster.put("reading", "21", { ttlSeconds: 3600, ...SOON }),
	"ephemeral put without restore": ({ cluster }) =>
		cluster.put("alive", "yes", { ephemeral: true, restore: false, ...SOON }),
	add: ({ add, cluster }) => add(cluster, "count", 1, SOON),
	"push that expires": ({ cluster, Queue }) => new Queue(cluster, "jobs").push("one", { ttlSeconds: 3600, ...SOON }),
	take: async ({ cluster, Queue }) => {
		const item = await new Queue(cluster, "jobs").take(SOON);
		return [item.value, item.deliveries, await item.finish()];
	},
	"take that is cancelled": ({ cluster, Queue }) => new Queue(cluster, "jobs").take({ signal: { aborted: true } }),
	work: ({ cluster, Queue }) => new Queue(cluster, "jobs").work(() => {}, { tries: 1, ...SOON }).close(),
	retry: ({ cluster, Queue }) => new Queue(cluster, "jobs").retry(SOON),
	"exact lead": ({ cluster }) => cluster.lead("job", { seconds: 3, exact: true, keepOnError: true }).close(),
	"lower a share": ({ cluster, share }) => {
		const own = share(cluster, "fuse", { total: 2, amount: 2 });
		own.lower(1);
		own.close();
	},
	pulseCounter: ({ cluster, pulseCounter }) => {
		const counter = pulseCounter(cluster, "pulses");
		counter.add(3);
		return counter.flush(SOON);
	},
	timeOfDay: ({ cluster, timeOfDay }) => timeOfDay(cluster, { server: "" }).set(Date.UTC(2026, 0, 1), SOON),
};

export const AT_THE_LIMITS: Calls = {
	"the longest pair": ({ cluster }) => cluster.put("filler".padEnd(64), "v".repeat(256)),
	"a long key": ({ cluster }) => cluster.put("k".repeat(200), ""),
	"a long value": ({ cluster }) => cluster.put("k", "v".repeat(600)),
	"an empty key": ({ cluster }) => cluster.read(""),
	"a number as a value": ({ cluster }) => cluster.put("k", wrong(21)),
	"an unknown option": ({ cluster }) => cluster.put("k", "", wrong({ colour: 1 })),
	"an empty transaction": ({ cluster }) => cluster.transaction({}),
	"eight operations": ({ cluster }) => cluster.transaction({ delete: [..."12345678"] }),
	"nine operations": ({ cluster }) => cluster.transaction({ delete: [..."123456789"] }),
	"a watch without a callback": ({ cluster }) => cluster.watch("", wrong(undefined)),
	"a short lease": ({ cluster }) => cluster.lead("job", { ...IDLE, seconds: 2 }),
	"the longest name of a job": ({ cluster }) => cluster.lead("j".repeat(50), IDLE).close(),
	"a share above the total": ({ cluster, share }) => share(cluster, "fuse", { total: 1, amount: 2, ...IDLE }),
	"propose without a machine": ({ cluster }) => cluster.propose("x"),
	"sleep for no time": ({ cluster }) => cluster.sleep(0),
	"add to a text": ({ add, cluster }) => add(cluster, "old"),
	"add a fraction": ({ add, cluster }) => add(cluster, "count", 0.5),
	"add beyond the safe integers": ({ add, cluster }) => add(cluster, "count", Number.MAX_SAFE_INTEGER),
	"add to the longest key": ({ add, cluster }) => add(cluster, "filler".padEnd(64, "a")),
	"twelve adds at once": ({ add, cluster }) => twelve((at) => add(cluster, "count", at)),
	"an update in bytes": ({ cluster, update }) => update(cluster, "mode", (bytes) => bytes?.slice(1), BYTES),
	"an update of the longest pair": async ({ cluster, update }) =>
		void (await update(cluster, "filler".padEnd(64), () => "w".repeat(256))),
	"an update that throws": ({ cluster, update }) => update(cluster, "mode", () => JSON.parse("{")),
	"an async update": ({ cluster, update }) =>
		update(
			cluster,
			"mode",
			wrong(async () => ""),
		),
};

function situations(name: string, since: string, calls: Calls): Stories {
	const story = (begin: (site: Site) => unknown, end: (site: Site) => unknown = () => {}, id = 1) => ({
		since,
		async tell(site: Site) {
			await site.run(2, ({ cluster }) => cluster.transaction({ put: PAIRS }));
			await begin(site);
			await site.call(id, calls);
			await end(site);
			await site.settle("afterwards");
		},
	});
	const heal = (site: Site) => site.boards.heal();
	const bootAlone = async (site: Site) => {
		site.board(1).powerOn();
		await site.cutOff(1);
	};
	const client = { since: isAtLeast(since, "0.3.0") ? since : "0.3.0", boards: { clients: { program: PROGRAM } } };
	const good = {
		[`${name} on a member`]: story(() => {}),
		[`${name} on a client board`]: { ...story(() => {}, heal, 101), ...client },
	};
	if (calls === AT_THE_LIMITS) return good;
	return {
		...good,
		[`${name} in an outage`]: story((site) => site.cutOff(1), heal),
		[`${name} after a boot without a network`]: story(bootAlone, heal),
		[`${name} with a full store`]: story(
			(site) => site.fill(),
			(site) => site.makeRoom(),
		),
		[`${name} after close`]: story((site) => site.run(1, ({ cluster }) => cluster.close())),
		[`${name} on a client board in an outage`]: { ...story((site) => site.cutOff(101), heal, 101), ...client },
	};
}

export const CALLS: Stories = {
	...situations("calls", "0.2.0", OF_CLUSTER),
	...situations("recipes", "0.3.0", OF_RECIPES),
	...situations("deadlines", "0.4.0", WITH_DEADLINES),
	...situations("limits", "0.3.0", AT_THE_LIMITS),

	"a state machine": {
		since: "0.2.0",
		options: () => ({ machine: new Counter() }),
		async tell(site) {
			const propose: Act = ({ cluster }) => cluster.propose(Uint8Array.of(2, 5, 0));
			const query: Act = ({ cluster }) => cluster.query(Uint8Array.of(2));
			await site.call(1, { propose, refused: ({ cluster }) => cluster.propose("x") });
			await site.call(2, { query, id: ({ cluster }) => cluster.id, get: ({ cluster }) => cluster.get("a") });
			await site.cutOff(1);
			await site.call(1, { "propose in an outage": propose, "query in an outage": query });
		},
	},

	"methods as callbacks of map, which also passes an index": {
		since: "0.3.0",
		async tell(site) {
			const each = (self: object, name: string, first: unknown) =>
				Promise.all([first].map(Reflect.get(self, name), self));
			await site.call(1, {
				delete: ({ cluster }) => each(cluster, "delete", "a"),
				transaction: ({ cluster }) => each(cluster, "transaction", { put: { a: "1" } }),
				push: ({ cluster, Queue }) => each(new Queue(cluster, "jobs"), "push", "a"),
			});
		},
	},

	"close during calls": {
		since: "0.3.0",
		async tell(site) {
			await site.call(1, { take: OF_RECIPES["take"] });
			await site.cutOff(1);
			await site.call(1, { add: OF_RECIPES["add"], push: OF_RECIPES["push"], close: ({ cluster }) => cluster.close() });
			await site.call(2, { put: ({ cluster }) => Promise.all([cluster.put("last", "word"), cluster.close()]) });
			await site.boards.advance(15_000);
			site.boards.heal();
			await site.settle("afterwards");
		},
	},

	"a sensor that sleeps": {
		since: "0.3.0",
		boards: { clients: { program: PROGRAM, prefix: "sensors/" } },
		async tell(site) {
			await site.call(101, { "outside its prefix": ({ cluster }) => cluster.put("mode", "off") });
			site.mains.set(101, async ({ add, cluster }) => {
				if ((await add(cluster, `sensors/${await cluster.ready()}`)) < 3) cluster.sleep(5000);
			});
			await site.run(101, ({ cluster }) => cluster.sleep(5000));
			await site.settle("three wakings", 40_000);
			await site.call(1, { list: ({ cluster }) => Array.from(cluster.list("sensors/"), ([key]) => key) });
			site.mains.set(101, ({ cluster }) => cluster.put("mode", "off"));
			site.board(101).powerOn();
			await site.boards.advance(40_000);
			site.note("stays on after main has failed, while a timer runs", site.board(101).isOn);
		},
	},
};
