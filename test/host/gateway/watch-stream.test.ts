import assert from "node:assert/strict";
import { Duplex } from "node:stream";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { watchService } from "../../../host/gateway/watches";
import { EtcdClient } from "../../../scripts/harness/etcd-client";
import { ServedCluster } from "./served-cluster";

interface Response {
	readonly header: { readonly revision: number };
	readonly watch_id: number;
	readonly created: boolean;
	readonly canceled: boolean;
	readonly cancel_reason: string;
	readonly events: readonly { readonly type: string; readonly prev_kv: { readonly value: Buffer } | null }[];
}

describe("a stream of watches at the gateway", () => {
	let served: ServedCluster;
	let client: EtcdClient;
	let stream: ReturnType<EtcdClient["stream"]>;
	let responses: Response[];

	beforeEach(async () => {
		served = await ServedCluster.start();
		client = new EtcdClient(`127.0.0.1:${(await served.open()).port}`);
		responses = [];
		stream = client.stream("Watch.Watch");
		stream.on("data", (response: Response) => responses.push(response));
		stream.on("error", () => undefined);
	});
	afterEach(async () => {
		stream.cancel();
		client.close();
		await served.stop();
	});

	const key = Buffer.from("lamp");
	const put = async (name: Buffer, value: string | Buffer) => {
		const { header } = await client.call<Response>("KV.Put", { key: name, value: Buffer.from(value) });
		return header.revision;
	};
	/** Sends a request. @returns the next response */
	const ask = async (request: object) => {
		const { length } = responses;
		stream.write(request);
		while (responses.length === length) await sleep(10);
		return responses[length];
	};

	it("numbers watches, refuses wrong ones in etcd's words, and ends one", async () => {
		assert.deepEqual((await ask({ create_request: { key } })).watch_id, 0);
		assert.deepEqual((await ask({ create_request: { key, watch_id: 7 } })).watch_id, 7);
		const twice = await ask({ create_request: { key, watch_id: 7 } });
		assert.deepEqual([twice.watch_id, twice.created, twice.canceled], [-1, true, true]);
		assert.match(twice.cancel_reason, /duplicate watch ID/);
		const empty = await ask({ create_request: { key, range_end: Buffer.from("a") } });
		assert.equal(empty.cancel_reason, "mvcc: watcher range is empty");
		assert.deepEqual((await ask({ create_request: { key } })).watch_id, 1);
		const ended = await ask({ cancel_request: { watch_id: 0 } });
		assert.deepEqual([ended.watch_id, ended.canceled], [0, true]);
		// A revision that no store can have ends that one watch or read.
		const revision = 2 ** 53;
		await ask({ create_request: { key, watch_id: 9, start_revision: revision } });
		await assert.rejects(client.call("KV.Range", { key, revision }), /BAD_REQUEST/);
		await put(key, "on");
		const ofWatch = (id: number) => responses.filter(({ watch_id }) => watch_id === id);
		while (ofWatch(7).length < 2 || ofWatch(9).length < 2) await sleep(10);
		assert.deepEqual([ofWatch(7)[1].events.length, ofWatch(9)[1].cancel_reason], [1, "BAD_REQUEST"]);
	});

	it("leaves its requests at the client while that reads no answers", async () => {
		const call = new Duplex({ objectMode: true, highWaterMark: 1, read() {}, write() {} });
		const backend = { now: async () => ({ revision: 1 }), header: () => ({}) };
		(watchService(backend as never)["Watch"] as unknown as (call: Duplex) => void)(call);
		for (let count = 0; count < 100; count++) call.push({ progress_request: {} });
		await setImmediate();
		assert.equal(call.readableLength, 98);
	});

	it("refuses a transaction with more reads than etcd takes", async () => {
		const reads = (length: number) => ({ success: Array.from({ length }, () => ({ request_range: { key } })) });
		await assert.rejects(client.call("KV.Txn", reads(129)), /etcdserver: too many operations in txn request/);
		await client.call("KV.Txn", reads(128));
	});

	it("tells a progress that never passes an event", async () => {
		await ask({ create_request: { key } });
		await put(key, "on");
		const last = await put(Buffer.from("other"), "x");
		let told = 0;
		while (told < last) {
			const response = await ask({ progress_request: {} });
			if (response.watch_id !== -1) continue;
			told = response.header.revision;
			const isSeen = responses.some(({ events }) => events.length > 0);
			assert.ok(isSeen || told === 0, `revision ${told} was told before its event`);
			await sleep(50);
		}
		assert.equal(told, last);
	});

	it("sends what a key was, also if that does not fit a datagram with its event", async () => {
		await ask({ create_request: { key, prev_kv: true, filters: ["NODELETE"] } });
		for (const fill of [1, 2]) await put(key, Buffer.alloc(500, fill));
		await client.call("KV.DeleteRange", { key });
		await put(key, "end");
		while (responses.flatMap(({ events }) => events).length < 3) await sleep(10);
		const events = responses.flatMap((response) => response.events);
		assert.deepEqual(
			events.map(({ prev_kv, type }) => [type, prev_kv?.value[0]]),
			[
				["PUT", undefined],
				["PUT", 1],
				["PUT", undefined],
			],
		);
	});
});
