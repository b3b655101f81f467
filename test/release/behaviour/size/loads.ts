/** A load is a program that uses one call again and again. Several boards or scripts run it at once, and so compete. */
import type { Leadership, LeadOptions } from "../../../../host/exports/application";
import type * as Client from "../../../../host/exports/client";
import type { Kit } from "../site";

export const HOSTS = ["members", "scripts", "client boards"] as const;
export type Host = (typeof HOSTS)[number];

/** What a load gets on each board, or in each script. */
export interface Actor extends Omit<Kit, "output"> {
	/** The name for the load's job. Its keys and queues begin with it. */
	readonly name: string;
	/** A key of this actor alone. */
	readonly own: string;
	readonly isFirst: boolean;
	/** The pause between two calls, and the time for which the program uses a job or an item. */
	readonly stepMs: number;
	readonly capacity: number;
	/** Makes a call at each step, and notes how it ends. Each call that resolves is a unit of work. */
	repeat(call: () => unknown): Promise<void>;
	/** The same for a call that only provides the work. */
	feed(call: () => unknown): Promise<void>;
	/** Counts a unit of work. */
	count(): void;
	/** Only scripts have these. */
	readonly client: typeof Client;
	readonly driver: Client.RemoteCluster["driver"];
	connect(): Promise<Client.RemoteCluster>;
}

interface Load {
	/** For each host that has the calls: the first version that has them there. */
	readonly since: Readonly<Partial<Record<Host, string>>>;
	/** True if the load would disturb others, because it fills the store or ends its program. */
	readonly runsAlone?: boolean;
	readonly needsMachine?: boolean;
	run(actor: Actor): unknown;
}

const everywhere = (version: string) => ({ members: version, scripts: version, "client boards": version });
const awake = (members: string, scripts = members) => ({ members, scripts });
const VALUE = "v".repeat(100);

const load = (since: Load["since"], run: Load["run"], more: Partial<Load> = {}): Load => ({ since, run, ...more });
const repeated = (since: Load["since"], call: (actor: Actor) => unknown, more?: Partial<Load>) =>
	load(since, (actor) => actor.repeat(() => call(actor)), more);
const ALONE = { runsAlone: true };

/** The large stores have a backlog in the queue with the default suffix. */
function queueOf({ capacity, cluster, name, Queue }: Actor, suffix = "queue") {
	return new Queue(cluster, `${name}-${suffix}`, { capacity });
}

/** Waits for a job, uses it for a step, and gives it up. */
async function takeTurn<Job extends Leadership>(
	{ delay, stepMs }: Actor,
	ask: (options: LeadOptions) => Job,
	use: (job: Job) => unknown = () => {},
): Promise<void> {
	let job!: Job;
	await new Promise((onStart) => (job = ask({ onStart, onStop() {} })));
	use(job);
	await delay(stepMs).finally(() => job.close());
}

/** Changes the actor's key at each step, and waits until `follow` has seen that. */
async function echo(actor: Actor, follow: (see: (value: unknown) => void) => unknown): Promise<void> {
	let [count, onSeen] = [0, () => {}];
	await follow((value) => `${value}` === `${count}` && onSeen());
	await actor.repeat(async () => {
		const seen = new Promise<void>((resolve) => (onSeen = resolve));
		await actor.cluster.put(actor.own, `${++count}`);
		await seen;
	});
}

const OF_CLUSTER: Readonly<Record<string, Load>> = {
	"ready, get and declareUnhealthy": repeated({ members: "0.3.0" }, async ({ cluster, own }) => {
		await cluster.ready();
		return [cluster.isReady, cluster.get(own), cluster.declareUnhealthy("on purpose")];
	}),
	list: repeated(awake("0.3.0"), async ({ cluster, name }) => [...(await cluster.list(`${name}/log/`))].length),
	read: repeated(everywhere("0.3.0"), ({ cluster, own }) => cluster.read(own)),
	"put and delete": repeated(everywhere("0.3.0"), ({ cluster, own }) =>
		cluster.put(own, VALUE).then(() => cluster.delete(own)),
	),
	"put of new keys": load(
		everywhere("0.3.0"),
		({ cluster, own, repeat }, count = 0) => repeat(() => cluster.put(`${own}/${count++}`, VALUE)),
		ALONE,
	),
	"ephemeral put": repeated(awake("0.3.0", "0.4.0"), ({ cluster, own }) => cluster.put(own, "on", { ephemeral: true })),
	"put with ttlSeconds and timeoutMs": repeated(everywhere("0.4.0"), ({ cluster, own }) =>
		cluster.put(own, "on", { ttlSeconds: 100, timeoutMs: 5000 }),
	),
	transaction: repeated(everywhere("0.3.0"), ({ cluster, own }) =>
		cluster.transaction({ when: { missing: undefined }, put: { [own]: "1" }, delete: [`${own}/old`] }),
	),
	watch: load(awake("0.3.0"), (actor) =>
		echo(actor, (see) => actor.cluster.watch(`${actor.name}/`, (key, value) => key === actor.own && see(value))),
	),
	"lead in turns": repeated(awake("0.3.0"), (actor) =>
		takeTurn(actor, (options) => actor.cluster.lead(actor.name, options)),
	),
	"lead in turns, with exact": repeated(awake("0.4.0"), (actor) =>
		takeTurn(actor, (options) => actor.cluster.lead(actor.name, { ...options, seconds: 3, exact: true })),
	),
	"lead in turns, with an output": repeated({ members: "0.4.0" }, (actor) =>
		takeTurn(
			actor,
			(options) => actor.cluster.lead(actor.name, options),
			(job) => job.output(5).write(1),
		),
	),
	"lead, and write as the holder": load(awake("0.3.0"), async ({ cluster, name, own, repeat }) => {
		let leading!: Leadership;
		await new Promise((onStart) => (leading = cluster.lead(name, { onStart, onStop() {} })));
		await repeat(() => cluster.transaction({ leading, put: { [own]: "on" } }));
	}),
	"propose and query": repeated(
		awake("0.3.0"),
		({ cluster }) => cluster.propose(Uint8Array.of(2, 1, 0)).then(async () => void (await cluster.query("\x02"))),
		{ needsMachine: true },
	),
	"put and sleep": load(
		{ "client boards": "0.3.0" },
		({ cluster, count, own, stepMs }) =>
			cluster
				.put(own, "12.5")
				.then(count)
				.finally(() => cluster.sleep(stepMs)),
		ALONE,
	),
	"connect, put and close": repeated({ scripts: "0.3.0" }, async ({ connect, own }) => {
		const cluster = await connect();
		await cluster.put(own, "on").finally(() => cluster.close());
	}),
};

const OF_QUEUES: Readonly<Record<string, Load>> = {
	push: repeated(awake("0.3.0", "0.4.0"), (actor) => queueOf(actor).push(VALUE), ALONE),
	// A client board refuses a capacity that is large enough for the backlog.
	"push to a new queue": repeated(
		{ "client boards": "0.4.0" },
		({ cluster, name, Queue }) => new Queue(cluster, `${name}-new`).push(VALUE),
		ALONE,
	),
	"push, take and finish": load(awake("0.3.0", "0.4.0"), (actor, queue = queueOf(actor)) =>
		actor.repeat(async () => {
			await queue.push("bed");
			return (await queue.take()).finish({ add: { [`${actor.name}/done`]: 1 } });
		}),
	),
	"take and release": load(awake("0.3.0", "0.4.0"), async (actor, queue = queueOf(actor, "one")) => {
		if (actor.isFirst) await queue.push("dock");
		await actor.repeat(async () => {
			const item = await queue.take();
			await actor.delay(actor.stepMs);
			await item.release();
		});
	}),
	"work, and push with ttlSeconds": load(awake("0.4.0"), (actor, queue = queueOf(actor)) => {
		queue.work(() => actor.delay(actor.stepMs / 2).then(actor.count));
		return actor.feed(() => queue.push("bed", { ttlSeconds: 600 }));
	}),
	"work that fails once, and retry": load(awake("0.4.0"), async (actor, queue = queueOf(actor, "faulty")) => {
		let tries = 0;
		queue.work(() => (tries++ % 2 === 0 ? Promise.reject(new Error("on purpose")) : actor.count()), { tries: 1 });
		if (actor.isFirst) await actor.feed(() => queue.retry().then(() => queue.push("bed")));
	}),
};

const OF_RECIPES: Readonly<Record<string, Load>> = {
	add: repeated(everywhere("0.3.0"), async ({ add, cluster, name }) => (await add(cluster, `${name}/sum`)) > 0),
	update: repeated(everywhere("0.3.0"), async ({ cluster, name, update }) => {
		await update(cluster, `${name}/mode`, (mode) => (mode === "on" ? "off" : "on"));
	}),
	pulseCounter: load(everywhere("0.4.0"), ({ cluster, name, pulseCounter, repeat }) => {
		const counter = pulseCounter(cluster, `${name}/sum`, { seconds: 5 });
		return repeat(() => {
			counter.add(7);
			return counter.flush();
		});
	}),
	"share in turns": repeated(awake("0.3.0", "0.4.0"), (actor) =>
		takeTurn(actor, (options) => actor.share(actor.cluster, actor.name, { ...options, total: 32, amount: 16 })),
	),
	"share in turns, and lower": repeated(awake("0.4.0"), (actor) =>
		takeTurn(
			actor,
			(options) => actor.share(actor.cluster, actor.name, { ...options, total: 32, amount: 20 }),
			(share) => share.lower(10),
		),
	),
	"fairShare in turns": repeated({ members: "0.5.0" }, async ({ cluster, delay, fairShare, name, stepMs }) => {
		let mine!: ReturnType<typeof fairShare>;
		await new Promise((onAmount) => (mine = fairShare(cluster, name, { total: 32, most: 10, onAmount })));
		await delay(stepMs).finally(() => mine.close());
	}),
	ageOf: repeated({ members: "0.5.0" }, ({ ageOf, cluster, own }) =>
		cluster.put(own, "1").then(() => void ageOf(cluster, own)),
	),
	lastKnown: load({ members: "0.3.0" }, (actor) =>
		echo(actor, (see) => {
			const known = actor.lastKnown(actor.cluster, `${actor.name}/`, { onChange: () => see(known.get(actor.own)) });
		}),
	),
	timeOfDay: load(everywhere("0.4.0"), ({ cluster, repeat, timeOfDay }, clock = timeOfDay(cluster)) =>
		repeat(async () => void (await clock.ready())),
	),
};

const SCRIPTS = { scripts: "0.3.0" };

async function hold({ delay, stepMs }: Actor, asked: Promise<Client.Ownership | undefined>): Promise<void> {
	const held = await asked;
	await delay(stepMs);
	await held?.release();
}

/** The recipes of `balsa/client`. */
const OF_DRIVERS: Readonly<Record<string, Load>> = {
	Lock: repeated(SCRIPTS, (actor) => hold(actor, new actor.client.Lock(actor.driver, actor.name).acquire())),
	Election: repeated(SCRIPTS, (actor) =>
		hold(actor, new actor.client.Election(actor.driver, actor.name).campaign(actor.own)),
	),
	Counter: repeated(SCRIPTS, async ({ client, driver, name }) => {
		await new client.Counter(driver, `${name}/sum`).add();
	}),
	CachedValue: load(SCRIPTS, (actor) =>
		echo(actor, (see) =>
			actor.client.CachedValue.open(actor.driver, actor.own, (value) => see(Buffer.from(value ?? []))),
		),
	),
	Barrier: repeated(SCRIPTS, async ({ client, driver, own }) => {
		const barrier = new client.Barrier(driver, own);
		await barrier.close();
		return Promise.all([barrier.pass(), barrier.open()]);
	}),
	"the client's Queue": repeated(SCRIPTS, async ({ client, driver, name }) => {
		const queue = new client.Queue(driver, `${name}-queue`);
		await queue.push("bed");
		await queue.take();
	}),
};

export const LOADS = { ...OF_CLUSTER, ...OF_QUEUES, ...OF_RECIPES, ...OF_DRIVERS };
