/** 2,000 watches through one gateway, with native watches beside them, while the leader and the gateway die. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { DONE } from "../../../core/reasons.ts";
import { METRIC_WATCHES } from "../../../core/wire/records.ts";
import type { Gateway } from "../../../host/gateway/gateway.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { keysNamed, WatchClient } from "./watch-client.ts";

const WATCHES = 2000;
const STREAMS = 4;
const NATIVE_WATCHES = 12;
/** Folders with two keys each. A watch has one of the keys, or the folder. */
const FOLDERS = 8;
const NAMES = Array.from({ length: FOLDERS }, (_, at) => [`f${at}/a`, `f${at}/b`, `f${at}/`]).flat();

export interface Stage {
	readonly client: BalsaClient;
	open(): Promise<Gateway>;
	killLeader(): Promise<void>;
	/** Of the members. */
	readonly ids: readonly number[];
}

/** @returns how many watches wait at the members */
export async function placesAt(client: BalsaClient, ids: readonly number[]): Promise<number> {
	const samples = (await Promise.all(ids.map((id) => client.metrics(id)))).flatMap((found) => found?.samples ?? []);
	return samples.reduce((sum, [metric, , value]) => sum + (metric === METRIC_WATCHES ? value : 0), 0);
}

/** Watches that go on at another gateway from the revisions that they have seen, as those of etcd's clients do. */
class Watchers {
	readonly seen = Array.from({ length: WATCHES }, (): number[] => []);
	readonly #next = Array.from({ length: WATCHES }, () => 0);
	#clients: WatchClient[] = [];

	async connect({ port }: Gateway): Promise<void> {
		this.#clients = Array.from({ length: STREAMS }, () => new WatchClient(port));
		for (const client of this.#clients) client.stream.on("data", () => this.#take(client));
		for (const [at, start_revision] of this.#next.entries()) {
			const create_request = { ...keysNamed(NAMES[at % NAMES.length]), watch_id: at + 1, start_revision };
			this.#clients[at % STREAMS].stream.write({ create_request });
		}
		await this.catchUp();
	}

	#take({ responses }: WatchClient): void {
		const { canceled, created, events, header, watch_id } = responses[responses.length - 1];
		assert.ok(!canceled, `watch ${watch_id} has ended`);
		if (created) this.#next[watch_id - 1] ||= header.revision + 1;
		for (const { kv } of events) {
			this.seen[watch_id - 1].push(kv.mod_revision);
			this.#next[watch_id - 1] = kv.mod_revision + 1;
		}
	}

	async catchUp(): Promise<void> {
		await Promise.all(this.#clients.map((client) => client.allTold()));
	}

	close(): void {
		for (const client of this.#clients) client.close();
	}
}

export async function followThroughFailures({ client, ids, killLeader, open }: Stage): Promise<void> {
	const written: { readonly key: string; readonly revision: number }[] = [];
	const write = async (last: string) => {
		for (const key of NAMES.filter((name) => name.endsWith(last))) {
			const { reason, revision } = await client.put(key, "x", 120_000);
			assert.equal(reason, DONE);
			written.push({ key, revision });
		}
	};
	const revisionsOf = (name: string) =>
		written.filter(({ key }) => key.startsWith(name)).map(({ revision }) => revision);
	while ((await placesAt(client, ids)) > 0) await sleep(100);
	const watchers = new Watchers();
	let gateway = await open();
	try {
		await watchers.connect(gateway);
		assert.ok((await placesAt(client, ids)) <= 8, "the gateway takes more than eight places");
		const { revision } = await client.get("any");
		const natives = Array.from({ length: NATIVE_WATCHES }, async () => {
			const seen: number[] = [];
			for await (const found of client.watch("f0/a", undefined, { revision: revision + 1 }))
				if (seen.push(found.revision) === 3) break;
			return seen;
		});
		await write("a");
		await killLeader();
		await write("b");
		await gateway.close();
		watchers.close();
		await write("a");
		gateway = await open();
		await Promise.all([watchers.connect(gateway), write("b")]);
		await write("a");
		await watchers.catchUp();
		for (const [at, seen] of watchers.seen.entries()) assert.deepEqual(seen, revisionsOf(NAMES[at % NAMES.length]));
		for (const seen of await Promise.all(natives)) assert.deepEqual(seen, revisionsOf("f0/a"));
	} finally {
		watchers.close();
		await gateway.close();
	}
}
