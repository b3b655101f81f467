import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:http2";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { type ServerDuplexStream, status } from "@grpc/grpc-js";
import { unary } from "../../../host/gateway/calls.ts";
import { describedIn } from "../../../host/gateway/interface.ts";
import { Listener } from "../../../host/gateway/port/listener.ts";
import { Router } from "../../../host/gateway/port/router.ts";
import { ROOT } from "../../../host/paths.ts";
import { call, frameOf, streamOf } from "./bare-calls.ts";
import { ask } from "./http.ts";

/** The handlers stand in for a cluster that answers only when the test wants it. */
describe("the gateway's client port", () => {
	let listener: Listener;
	let session: ReturnType<typeof connect>;
	let begun: string[];
	let release: () => void;
	let hasLeader: boolean;
	let keepAlives: number;
	const put = (key: string, value = Buffer.alloc(0)) => frameOf("KV.Put", { key: Buffer.from(key), value });

	beforeEach(async () => {
		[begun, hasLeader, keepAlives] = [[], true, 0];
		const released = new Promise<void>((resolve) => (release = resolve));
		const descriptions = [join(ROOT, "host/gateway/etcd.proto")];
		const router = new Router({ descriptions, pages: new Map(), hasLeader: async () => hasLeader });
		const service = describedIn("etcd.proto");
		router.addService(service("etcdserverpb.KV"), {
			Put: unary<{ key: Buffer }>(async ({ key }) => {
				begun.push(String(key));
				if (String(key) === "slow") await released;
				return {};
			}),
		});
		router.addService(service("etcdserverpb.Lease"), {
			LeaseKeepAlive: (stream: ServerDuplexStream<object, object>) =>
				stream.on("data", () => stream.write({ ID: ++keepAlives })).on("end", () => stream.end()),
		});
		listener = new Listener(router, undefined);
		await listener.listen("localhost:0");
		session = connect(`http://127.0.0.1:${listener.port}`).on("error", () => {});
	});
	afterEach(() => {
		release();
		session.destroy();
		listener.close();
	});

	const open = (headers: object) =>
		session.request({
			":method": "POST",
			":path": "/etcdserverpb.KV/Put",
			"content-type": "application/grpc",
			...headers,
		});
	async function endingOf(headers: object, frame: Buffer): Promise<string> {
		const [found] = await once(open(headers).end(frame).resume(), "response");
		return `${found["grpc-status"]} ${decodeURI(found["grpc-message"])}`;
	}

	it("begins no call that ran out of time or was cancelled while it waited, and serves others meanwhile", async () => {
		const slow = Array.from({ length: 32 }, () => call(session, "KV.Put", put("slow")));
		while (begun.length < 32) await setImmediate();
		const cancelled = streamOf(session, "KV.Put").end(put("cancelled"));
		assert.match(await endingOf({ "grpc-timeout": "20m" }, put("late")), /^4 /);
		cancelled.close(8);
		assert.match(await endingOf({ "grpc-timeout": "20m" }, put("late")), /^4 /);
		assert.equal((await ask(`127.0.0.1:${listener.port}`, "/v3/kv/put", { key: "b3RoZXI=" })).code, 200);
		release();
		assert.deepEqual(new Set(await Promise.all([...slow, call(session, "KV.Put", put("next"))])), new Set([status.OK]));
		assert.deepEqual(begun.slice(32), ["other", "next"]);
	});

	it("refuses a call that needs a leader while there is none, and one that is too large", async () => {
		hasLeader = false;
		assert.equal(await endingOf({ hasleader: "true" }, put("led")), "14 etcdserver: no leader");
		assert.equal(await endingOf({}, put("large", Buffer.alloc(200_000))), "3 etcdserver: request is too large");
		assert.equal(await call(session, "KV.Put", put("any")), status.OK);
		assert.deepEqual(begun, ["any"]);
	});

	it("takes a compressed request, unless it becomes too large", async () => {
		const packed = (frame: Buffer) => {
			const bytes = gzipSync(frame.subarray(5));
			return Buffer.concat([Buffer.of(1, 0, 0, bytes.length >> 8, bytes.length & 255), bytes]);
		};
		const gzip = { "grpc-encoding": "gzip" };
		assert.match(await endingOf(gzip, packed(put("large", Buffer.alloc(200_000)))), /^8 /);
		await once(
			open(gzip)
				.end(packed(put("small")))
				.resume(),
			"trailers",
		);
		assert.deepEqual(begun, ["small"]);
	});

	it("takes no more requests of a stream than its client reads answers, and loses none", async () => {
		const narrow = connect(`http://127.0.0.1:${listener.port}`, { settings: { initialWindowSize: 0 } });
		try {
			await once(narrow, "localSettings");
			const requests = Buffer.concat(Array(500).fill(frameOf("Lease.LeaseKeepAlive", { ID: 1 })));
			const stream = streamOf(narrow, "Lease.LeaseKeepAlive").end(requests);
			await once(stream, "response");
			for (let count = 0; count < 20; count++) await call(session, "KV.Put", put("any"));
			assert.ok(keepAlives <= 2, `${keepAlives}`);
			narrow.settings({ initialWindowSize: 65_535 });
			await once(stream.resume(), "trailers");
			assert.equal(keepAlives, 500);
		} finally {
			narrow.destroy();
		}
	});
});
