import assert from "node:assert/strict";
import { once } from "node:events";
import { Duplex } from "node:stream";
import { mock } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Metadata, status } from "@grpc/grpc-js";
import { Backend } from "../../../host/gateway/backend.ts";
import type { Gateway } from "../../../host/gateway/gateway.ts";
import { watchService } from "../../../host/gateway/watch/watches.ts";
import { type BalsaClient, withPrefix } from "../../../platform/node/client/client.ts";
import { EtcdClient } from "../../../scripts/harness/etcd-client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { followThroughFailures, placesAt } from "./many-watches.ts";
import { ServedCluster } from "./served-cluster.ts";
import { keysNamed, type Response, WatchClient } from "./watch-client.ts";

const LARGE = Buffer.alloc(512, 1);

/** A stream without a network, whose client reads only when the test says so. */
class StalledCall extends Duplex {
	readonly metadata = new Metadata();
	readonly responses: Response[] = [];
	#next: (() => void) | undefined;
	#isReading = false;

	constructor(backend: Backend) {
		super({ objectMode: true, highWaterMark: 1 });
		(watchService(backend)["Watch"] as unknown as (call: Duplex) => void)(this);
	}

	getPeer(): string {
		return "stalled";
	}

	override _read(): void {}

	override _write(response: Response, _encoding: string, next: () => void): void {
		this.responses.push(response);
		this.emit("response");
		if (this.#isReading) next();
		else this.#next = next;
	}

	create(name: string, more: object = {}): void {
		this.push({
			create_request: {
				range_end: Buffer.alloc(0),
				...keysNamed(name),
				filters: [],
				watch_id: 0,
				start_revision: 0,
				...more,
			},
		});
	}

	async readUntil(holds: (last: Response) => boolean): Promise<void> {
		this.#isReading = true;
		this.#next?.();
		this.#next = undefined;
		while (!holds(this.responses[this.responses.length - 1])) await once(this, "response");
	}
}

describe("a stream of watches at the gateway", () => {
	useQuickTime();
	let served: ServedCluster;
	let native: BalsaClient;
	let gateway: Gateway;
	let client: WatchClient;

	before(async () => {
		served = await ServedCluster.start();
		native = await served.cluster.client();
	});
	beforeEach(async () => {
		gateway = await served.open();
		client = new WatchClient(gateway.port);
	});
	afterEach(async () => {
		client.close();
		await gateway.close();
	});
	after(() => served.stop());

	const put = async (key: string, value: string | Buffer = "x") => (await native.put(key, value)).revision;
	const withBackend = async (task: (backend: Backend) => Promise<void>) => {
		const backend = await Backend.open(served.cluster.target);
		await task(backend).finally(() => backend.close());
	};
	/** Takes the first feeds, which are narrow. So later watches share a wider one. */
	const crowd = async (feeds: number) => {
		for (let at = 0; at < feeds; at++) await client.watch(`${at}/`);
	};
	const fill = async (folder: string) => {
		for (let at = 0; at < 17; at++) await put(`${folder}${at}`, LARGE);
	};

	it("begins above revision 0 in a store that was never written, and tells no event of that", async () => {
		const { header, watch_id } = await client.ask({
			create_request: { key: Buffer.of(0), range_end: Buffer.of(0), start_revision: 1 },
		});
		assert.equal(header.revision, 2);
		assert.equal(await put("first"), 3);
		assert.deepEqual(await client.allTold(watch_id), [["first@3"]]);
	});

	it("numbers watches, refuses wrong ones in etcd's words, and ends one", async () => {
		assert.deepEqual([await client.watch("lamp"), await client.watch("lamp", { watch_id: 7 })], [0, 7]);
		const key = Buffer.from("lamp");
		const twice = await client.ask({ create_request: { key, watch_id: 7 } });
		assert.deepEqual([twice.watch_id, twice.created, twice.canceled], [-1, true, true]);
		assert.match(twice.cancel_reason, /duplicate watch ID/);
		const empty = await client.ask({ create_request: { key, range_end: Buffer.from("a") } });
		assert.equal(empty.cancel_reason, "mvcc: watcher range is empty");
		assert.match((await client.ask({ create_request: { key: LARGE } })).cancel_reason, /^KEY_TOO_LARGE/);
		assert.equal(await client.watch("lamp"), 1);
		const ended = await client.ask({ cancel_request: { watch_id: 0 } });
		assert.deepEqual([ended.watch_id, ended.canceled], [0, true]);
		const revision = await put("lamp");
		assert.deepEqual((await client.allTold(1, 7)).flat(), [`lamp@${revision}`, `lamp@${revision}`]);
	});

	it("takes any number for a watch, and lets a watch wait for any revision", async () => {
		const edges = [-7, 2 ** 48, 2 ** 53, 2 ** 63];
		for (const watch_id of edges) assert.equal(await client.watch("edge", { watch_id }), watch_id);
		const now = await put("other");
		const later = await client.watch("edge", { start_revision: now + 2 });
		const never = [];
		for (const start_revision of edges.slice(1)) never.push(await client.watch("edge", { start_revision }));
		const told = [`edge@${await put("edge")}`, `edge@${await put("edge")}`];
		await client.until(() => edges.every((id) => client.told(id).length === 2) && client.told(later).length > 0);
		assert.deepEqual(client.told(later), [told[1]]);
		for (const watch_id of never) assert.equal((await client.ask({ cancel_request: { watch_id } })).watch_id, watch_id);
		assert.deepEqual(await client.allTold(...edges), [told, told, told, told]);
		for (const id of never) assert.equal(client.told(id).length, 1);
	});

	it("tells a progress that is the present, not below an event, and not before one", async () => {
		const ids = [await client.watch("busy"), await client.watch("quiet")];
		const writing = (async () => {
			for (let count = 0; count < 30; count++) await put("busy");
		})();
		for (let count = 0; count < 10; count++) await client.allTold();
		await writing;
		const last = await put("other");
		assert.deepEqual(
			(await client.allTold(...ids)).map(({ length }) => length),
			[30, 0],
		);
		assert.equal(client.responses.at(-1)?.header.revision, last);
		let told = 0;
		for (const { events, header } of client.responses) {
			assert.ok(header.revision >= told + events.length, `revision ${header.revision} follows ${told}`);
			told = header.revision;
		}
	});

	it("goes on when the client has closed its half", async () => {
		client.stream.end({ create_request: keysNamed("half") });
		await client.until(() => client.responses.length > 0);
		const revision = await put("half");
		await client.until(() => client.told(0).length > 0);
		assert.deepEqual(client.told(0), [`half@${revision}`]);
	});

	it("sends what a key was, also if that does not fit a datagram with its event", async () => {
		await client.watch("long", { prev_kv: true, filters: ["NODELETE"] });
		for (const fill of [1, 2]) await put("long", Buffer.alloc(500, fill));
		await native.delete("long");
		await put("long", "end");
		await client.allTold();
		const events = client.responses.flatMap((response) => response.events);
		assert.deepEqual(
			events.map(({ prev_kv, type }) => `${type} ${prev_kv?.value[0]}`),
			["PUT undefined", "PUT 1", "PUT undefined"],
		);
	});

	it("lets watches of the past join a shared feed, and refuses those of a compacted revision", async () => {
		const first = await put("past/a");
		await put("past/b");
		await crowd(3);
		const ids = [await client.watch("past/a")];
		await put("past/a");
		ids.push(await client.watch("past/b", { start_revision: first + 1 }));
		ids.push(await client.watch("past/", { start_revision: first }));
		await put("past/b");
		const [a, b, again, last] = ["a", "b", "a", "b"].map((name, at) => `past/${name}@${first + at}`);
		assert.deepEqual(await client.allTold(...ids), [[again], [b, last], [a, b, again, last]]);
		await native.compact(first + 2);
		for (const start_revision of [first + 1, -1]) {
			const id = await client.watch("past/a", { start_revision });
			await client.until(() => client.told(id).length > 0);
			assert.deepEqual([client.told(id), client.responses.at(-1)?.compact_revision], [["compacted"], first + 3]);
		}
	});

	for (const [feed, crowded] of Object.entries({ "their top folder": 5, "all keys": 7 }))
		it(`ends only the watches that a large deletion concerns, in the feed of ${feed}`, async () => {
			await put("house/lamp");
			await fill("house/large/");
			await crowd(crowded);
			const ids = [];
			for (const name of ["lamp", "missing", "rooms/", "large/", "large/3"])
				ids.push(await client.watch(`house/${name}`));
			await native.deleteRange(...withPrefix("house/large/"));
			const told = [];
			for (const key of ["house/lamp", "house/missing", "house/rooms/1"]) told.push([`${key}@${await put(key)}`]);
			assert.deepEqual(await client.allTold(...ids), [...told, ["compacted"], ["compacted"]]);
			await native.deleteRange(...withPrefix("house/"));
		});

	it("keeps revisions for a slow client that the members have forgotten, and sends it nothing meanwhile", () =>
		withBackend(async (backend) => {
			const [call, fast] = [new StalledCall(backend), new StalledCall(backend)];
			for (const each of [call, fast]) each.create("slow");
			await Promise.all([once(call, "response"), once(fast, "response")]);
			const revisions: number[] = [];
			for (let count = 0; count < 40; count++) {
				revisions.push(await put("slow", LARGE));
				await fast.readUntil(({ header }) => header.revision === revisions.at(-1));
			}
			fast.emit("cancelled");
			assert.equal(call.writableLength, 1);
			await call.readUntil(({ header }) => header.revision === revisions.at(-1));
			assert.deepEqual(
				call.responses.slice(1).map(({ events }) => events[0].kv.mod_revision),
				revisions,
			);
			call.emit("cancelled");
		}));

	it("tells the progress of the watches that want it and were quiet for ten minutes", () =>
		withBackend(async (backend) => {
			mock.timers.enable({ apis: ["setInterval"] });
			try {
				const call = new StalledCall(backend);
				for (const name of ["quiet", "busy"]) call.create(name, { progress_notify: true });
				call.create("quiet");
				await call.readUntil(() => call.responses.length === 3);
				const revision = await put("busy");
				await call.readUntil(() => call.responses.length === 4);
				for (let round = 0; round < 2; round++) {
					mock.timers.tick(600_000);
					call.push({ progress_request: {} });
					await call.readUntil(() => call.responses.filter(({ watch_id }) => watch_id === -1).length > round);
				}
				const told = call.responses.slice(4).map(({ header, watch_id }) => [watch_id, header.revision]);
				assert.deepEqual(
					told,
					[0, -1, 0, 1, -1].map((id) => [id, revision]),
				);
				call.emit("cancelled");
			} finally {
				mock.timers.reset();
			}
		}));

	it("ends the stream of a client that asks and asks, and reads no answers", () =>
		withBackend(async (backend) => {
			const call = new StalledCall(backend);
			for (let count = 0; count <= 10_000; count++) call.push({ progress_request: {} });
			const [{ code, details }] = await once(call, "error");
			assert.deepEqual([code, details.split(":")[0]], [status.RESOURCE_EXHAUSTED, "GATEWAY_LIMIT"]);
		}));

	it("reads once for all requests that have come, and refuses the watches beyond a client's share", () =>
		withBackend(async (backend) => {
			let reads = 0;
			const now = backend.now.bind(backend);
			backend.now = () => now().finally(() => reads++);
			const call = new StalledCall(backend);
			for (let count = 0; count < 10_000; count++) call.create(`many/${count}`);
			await call.readUntil(() => call.responses.length === 10_000);
			assert.ok(reads <= 3, `${reads} reads`);
			call.create("one more");
			await once(call, "response");
			assert.match(call.responses[10_000].cancel_reason, /^GATEWAY_LIMIT: too many watches/);
			call.emit("cancelled");
		}));

	it("gives up its places with its last watch, so that the cluster can rest", async () => {
		await client.ask({ cancel_request: { watch_id: await client.watch("lamp") } });
		while ((await placesAt(native, [1, 2, 3])) > 0) await sleep(100);
	});

	it("refuses a transaction with more reads than etcd takes", async () => {
		const keys = new EtcdClient(`127.0.0.1:${gateway.port}`);
		const reads = (length: number) => ({
			success: Array.from({ length }, () => ({ request_range: keysNamed("lamp") })),
		});
		await assert.rejects(keys.call("KV.Txn", reads(129)), /etcdserver: too many operations in txn request/);
		await keys.call("KV.Txn", reads(128));
		keys.close();
	});

	it("gives 2,000 watches each event once, while the leader and the gateway die", async () => {
		await followThroughFailures({
			client: native,
			open: () => served.open(),
			killLeader: async () => served.cluster.crash(await served.leader()),
			ids: [1, 2, 3],
		});
	});

	it("ends a stream that demands a leader when there is none, and lets the others go on later", async () => {
		const demanding = new WatchClient(gateway.port, { hasleader: "true" });
		await Promise.all([demanding.watch("lamp"), client.watch("lamp")]);
		const members = [...served.cluster.members.keys()];
		for (const id of members) served.cluster.crash(id);
		const { code, details } = await demanding.failed;
		demanding.close();
		assert.deepEqual([code, details], [status.UNAVAILABLE, "etcdserver: no leader"]);
		for (const id of members) await served.cluster.boot(id);
		const { revision } = await native.put("lamp", "on", 120_000);
		await client.until(() => client.told(0).length > 0);
		assert.deepEqual(client.told(0), [`lamp@${revision}`]);
	});
});
