/** Some random calls with watches beside them. At the end, the watches must have got the same events. */
import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { contains, keysOf } from "../../../../host/gateway/keys.ts";
import { COMPACTED_WATCH, EARLY_PROGRESS } from "./differences.ts";
import { type Pair, textOf } from "./pair.ts";
import { KEYS, type RandomRequests } from "./requests.ts";
import type { Call, Message, Server } from "./server.ts";
import { type Watch, Watches } from "./watches.ts";

const WATCHES_MAX = 8;
const RACERS = 6;
const EVERY_KEY = { key: Buffer.of(0), range_end: Buffer.of(0) };
const DEADLINES_MS = [1, 2, 5, 100, 300];

/** @returns the revision of a watch's last event, if `puts` has put all keys and the next one has deleted them; or 0 */
function lastOf({ request }: Watch, puts: number): number {
	const { filters, key, range_end = Buffer.alloc(0), start_revision = 0 } = request;
	if (!KEYS.some((one) => contains(keysOf({ key, range_end }), one)) || filters.length === 2) return 0;
	const last = filters.includes("NODELETE") ? puts : puts + 1;
	return start_revision > last ? 0 : last;
}

function isForOneKey({ key = Buffer.alloc(0), range_end = Buffer.alloc(0) }: Message): boolean {
	return range_end.length === 0 || range_end.equals(Buffer.concat([key, Buffer.of(0)]));
}

export class Round {
	readonly #pair: Pair;
	readonly #requests: RandomRequests;
	/** Those of the gateway, and those of etcd. */
	readonly #watches: readonly [Watches, Watches];

	constructor(pair: Pair, requests: RandomRequests) {
		this.#pair = pair;
		this.#requests = requests;
		this.#watches = [new Watches(pair.gateway, true), new Watches(pair.etcd, false)];
	}

	/** @param calls the number of all calls at which it ends */
	async run(calls: number): Promise<void> {
		const { random } = this.#requests;
		try {
			// The store never has to forget a revision by itself.
			await this.#pair.ask(this.#requests.compaction(`${this.#pair.known.revision - random.below(30)}`));
			while (this.#pair.calls < calls) await this.#step(random.below(1000));
			await this.#finish();
		} finally {
			for (const watches of this.#watches) watches.close();
		}
	}

	async #step(kind: number): Promise<unknown> {
		const { open } = this.#watches[0];
		if (kind < 60 && open.length < WATCHES_MAX) return this.#create();
		if (kind < 75 && open.length > 0) return this.#cancel(this.#requests.random.below(open.length));
		if (kind >= 75 && kind < 90 && open.length > 0) return this.#progress();
		if (kind >= 90 && kind < 94) return this.#reconnect();
		if (kind >= 94 && kind < 106) return this.#abandon();
		if (kind >= 106 && kind < 136) return this.#pair.race(Array.from({ length: RACERS }, () => this.#requests.racer()));
		const call = this.#requests.call();
		const { compacted, revision } = this.#pair.known;
		const compacts = call.name === "KV.Compact" && call.request["revision"] > compacted;
		// Whether a compaction ends a watch depends on how far each server has got with it.
		return compacts && call.request["revision"] <= revision && open.length > 0 ? undefined : this.#pair.ask(call);
	}

	#both<Result>(act: (watches: Watches, side: number) => Promise<Result>): Promise<Result[]> {
		return Promise.all(this.#watches.map(act));
	}

	async #create(): Promise<void> {
		const pair = this.#pair;
		const wanted = this.#requests.watch(this.#watches[0].open.map(({ id }) => id));
		const start = Number(wanted["start_revision"] ?? 0);
		const isCompacted = start !== 0 && start <= pair.known.compacted;
		// etcd keeps the id of such a watch in use. The gateway may serve it if it is for one key, so it gets a range.
		const request = isCompacted ? { ...wanted, watch_id: "0", ...(isForOneKey(wanted) && EVERY_KEY) } : wanted;
		const requests = [request, pair.begin({ name: "Watch.Watch", request }).request];
		const [found, expected] = await this.#both((watches, side) => watches.create(requests[side]));
		pair.compare(`Watch.create ${found["cancel_reason"] || "done"}`, found, expected);
		if (!isCompacted || found["canceled"]) return;
		const [ended, named] = await this.#both(async (watches) => {
			await watches.until(() => watches.all.at(-1)?.end !== undefined, "the end of a compacted watch");
			// etcd's header has no revision here.
			return { ...watches.all.at(-1)?.end, header: null } as Message;
		});
		if (start !== pair.known.compacted) pair.meet(COMPACTED_WATCH);
		pair.compare("Watch.compacted", ended, { ...named, compact_revision: `${Number(named["compact_revision"]) + 1}` });
	}

	async #cancel(at: number): Promise<void> {
		this.#pair.begin({ name: "Watch.cancel", request: { watch_id: this.#watches[0].open[at].id } });
		const [found, expected] = await this.#both((watches) => watches.cancel(watches.open[at]));
		this.#pair.compare("Watch.cancel", found, expected);
	}

	async #progress(): Promise<void> {
		this.#pair.begin({ name: "Watch.progress", request: {} });
		if (this.#watches[0].open.some(({ next }) => next > this.#pair.known.revision + 1)) {
			if (!(await this.#watches[0].ignoresProgress())) throw new Error("the gateway tells progress too early");
			return this.#pair.meet(EARLY_PROGRESS);
		}
		const [found, expected] = await this.#both((watches) => watches.progress());
		this.#pair.compare("Watch.progress", found, expected);
	}

	async #reconnect(): Promise<void> {
		this.#pair.begin({ name: "lost connection", request: {} });
		const [found, expected] = await this.#both(async (watches) => {
			await watches.reconnect();
			return { ids: watches.open.map(({ id }) => id) };
		});
		this.#pair.compare("Watch.resumed", found, expected);
	}

	/** Gives up a compare-and-swap, and repeats it. Whether the first one arrives early, late or never, one is applied. */
	async #abandon(): Promise<void> {
		const [pair, requests] = [this.#pair, this.#requests];
		const key = requests.pick(KEYS);
		const { header } = await pair.ask({ name: "KV.Put", request: { key } });
		const compare = [{ key, target: "MOD", result: "EQUAL", mod_revision: header.revision }];
		const put = { key, ignore_lease: requests.random.chance(500) };
		const swap = pair.begin({ name: "KV.Txn", request: { compare, success: [{ request_put: put }] } });
		const [way, ms] = [requests.pick(["deadline", "cancellation", "lost connection"]), requests.random.below(3)];
		const servers = [pair.gateway, pair.etcd];
		if (way === "deadline") {
			const deadlineMs = requests.pick(DEADLINES_MS);
			await Promise.all(servers.map((server) => withDeadline(server, swap, deadlineMs)));
		} else if (way === "cancellation")
			await Promise.all(servers.map(({ steady }) => steady.call(swap, undefined, (cancel) => setTimeout(cancel, ms))));
		else
			await Promise.all([...servers.map(({ fragile }) => fragile.call(swap)), sleep(ms).then(() => this.#reconnect())]);
		await pair.tell(swap);
		pair.compare(`KV.Txn repeated after a ${way}`, ...(await this.#read(key)));
	}

	async #read(key: Buffer): Promise<[Message, Message]> {
		const [found, expected] = await this.#pair.tell({ name: "KV.Range", request: { key } });
		this.#pair.known.revision = Number(found["header"]?.revision);
		return [found, expected];
	}

	/** Gives each watch a last event that is known, waits for it, and compares all events. */
	async #finish(): Promise<void> {
		const pair = this.#pair;
		if (this.#requests.random.chance(300)) for (const watches of this.#watches) watches.closeHalf();
		await pair.ask({ name: "KV.Txn", request: { success: KEYS.map((key) => ({ request_put: { key } })) } });
		const puts = pair.known.revision;
		await pair.ask({ name: "KV.DeleteRange", request: EVERY_KEY });
		await this.#both(async (watches) => {
			for (const watch of watches.open) {
				const last = lastOf(watch, puts);
				await watches.until(() => last === 0 || watch.next > last, `revision ${last} of ${textOf(watch.request)}`);
			}
		});
		for (const [at, found] of this.#watches[0].all.entries()) {
			const expected = this.#watches[1].all[at];
			// A cancellation overtakes events that are not sent yet.
			const length = found.end ? Math.min(found.events.length, expected.events.length) : undefined;
			const [one, other] = [found, expected].map(({ events }) => ({
				of: found.request,
				events: events.slice(0, length),
			}));
			pair.compare("Watch.events", one, other);
		}
	}
}

/** @throws Error if the server gives up long before the deadline */
async function withDeadline({ steady }: Server, call: Call, deadlineMs: number): Promise<void> {
	const beganMs = performance.now();
	const { error } = await steady.call(call, deadlineMs);
	if (error === undefined || error.code === status.DEADLINE_EXCEEDED) return;
	const tookMs = performance.now() - beganMs;
	if (tookMs < deadlineMs / 2 - 2)
		throw new Error(`a call with a deadline of ${deadlineMs} ms failed after ${tookMs} ms: ${error.details}`);
}
