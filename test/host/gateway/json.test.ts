import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { ROUTES } from "../../../host/gateway/json/routes.ts";
import { ROOT } from "../../../host/paths.ts";
import { EtcdClient } from "../../../scripts/harness/etcd-client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { ask, base64, begin, curl, linesOf } from "./http.ts";
import { ServedCluster } from "./served-cluster.ts";

const MODULES = join(ROOT, "build/etcd3gw/usr/lib/python3/dist-packages");
const [A, B, C] = ["a", "b", "c"].map(base64);

describe("the gateway's JSON API", () => {
	useQuickTime();
	let served: ServedCluster;
	let address: string;
	before(async () => {
		served = await ServedCluster.start();
		address = `127.0.0.1:${(await served.open()).port}`;
	});
	after(() => served.stop());

	const post = async (path: string, body: object) => JSON.parse((await ask(address, `/v3/${path}`, body)).text);

	it("lets curl put, get, watch and lock, by HTTP/1.1 and HTTP/2", async () => {
		for (const version of ["--http1.1", "--http2-prior-knowledge"]) {
			const words = (path: string, body: object) => [version, `${address}/v3/${path}`, "-d", JSON.stringify(body)];
			const call = async (path: string, body: object) => JSON.parse(await curl(...words(path, body)));
			const key = base64(version);
			const watch = spawn("curl", ["-q", "-sN", "--noproxy", "*", ...words("watch", { create_request: { key } })]);
			try {
				const lines = createInterface(watch.stdout)[Symbol.asyncIterator]();
				const next = async () => JSON.parse((await lines.next()).value!).result;
				assert.equal((await next()).created, true);
				await call("kv/put", { key, value: A });
				assert.equal((await call("kv/range", { key })).kvs[0].value, A);
				assert.equal((await next()).events[0].kv.value, A);
			} finally {
				watch.kill();
			}
			const [one, other] = [await call("lease/grant", { TTL: 600 }), await call("lease/grant", { TTL: 600 })];
			const held = await call("lock/lock", { name: key, lease: one.ID });
			const waiting = call("lock/lock", { name: key, lease: other.ID });
			const line = { key: base64(`${version}/`), range_end: base64(`${version}0`) };
			while ((await post("kv/range", line)).count !== "2");
			const { header } = await call("lock/unlock", { key: held.key });
			assert.ok(Number((await waiting).header.revision) >= Number(header.revision));
		}
	});

	it("grants a lease to a lock or a candidate without one, and an unlock frees that lease", async () => {
		const leases = async () => (await post("lease/leases", {})).leases?.length ?? 0;
		const before = await leases();
		const { key } = await post("lock/lock", { name: base64("unleased") });
		const [{ lease }] = (await post("kv/range", { key })).kvs;
		assert.equal((await post("lease/timetolive", { ID: lease })).grantedTTL, "60");
		await post("lock/unlock", { key });
		assert.equal((await post("lock/lock", { name: base64("n".repeat(200)) })).code, 3);
		assert.equal(await leases(), before);
		const { leader } = await post("election/campaign", { name: base64("unleased"), value: A });
		assert.equal((await post("kv/range", { key: leader.key })).kvs[0].lease, leader.lease);
		await post("lease/revoke", { ID: leader.lease });
	});

	it("refuses an unknown successor of the leader with etcd's code and words", async () => {
		for (const targetID of [77, 257, "18446744073709551615"]) {
			const { code, message } = await post("maintenance/transfer-leadership", { targetID });
			assert.deepEqual([code, message], [9, "etcdserver: bad leader transferee"]);
		}
	});

	it("refuses a transaction before it is applied, if its answer would be nested too deep", async () => {
		const key = base64("deep");
		const nested = (depth: number, value: string): object => ({
			success:
				depth > 0
					? [{ request_txn: nested(depth - 1, value) }]
					: [{ request_put: { key, value } }, { request_range: { key } }],
		});
		assert.equal((await post("kv/txn", nested(48, A))).succeeded, true);
		for (const depth of [49, 50, 60]) assert.equal((await post("kv/txn", nested(depth, B))).code, 3, `${depth}`);
		assert.equal((await post("kv/range", { key })).kvs[0].value, A);
	});

	it("refuses an unknown number of an enum and a raised alarm, and the manual lists both", async () => {
		assert.equal((await post("kv/range", { key: A, sort_order: 9 })).code, 3);
		assert.equal((await post("maintenance/alarm", { action: "ACTIVATE", alarm: "NOSPACE" })).code, 12);
		const manual = readFileSync(join(ROOT, "docs/internals/gateway-limits.md"), "utf8");
		for (const row of [/^\|.*unknown number of an enum.*refused/m, /^\|.*raising an alarm.*refused/m])
			assert.ok(row.test(manual), `docs/internals/gateway-limits.md has no row ${row}`);
	});

	it("keeps pages and strange host names away from the port for monitoring too", async () => {
		const at = `127.0.0.1:${(await served.open({ listenMetrics: "127.0.0.1:0" })).metricsPort}`;
		const headers = [{ origin: "http://page.invalid" }, { host: "page.invalid" }, { host: "localhost:2381" }];
		const answers = await Promise.all(headers.map((each) => ask(at, "GET /metrics", "", each)));
		assert.deepEqual(
			answers.map(({ code }) => code),
			[403, 421, 200],
		);
	});

	(existsSync(MODULES) ? it : it.skip)("lets python3-etcd3gw put, get, watch and lock", async () => {
		const words = ["-B", join(import.meta.dirname, "with-etcd3gw.py"), address.split(":")[1]];
		const { stdout } = await promisify(execFile)("/usr/bin/python3", words, { env: { PYTHONPATH: MODULES } });
		assert.deepEqual(stdout.split("\n"), [
			"get [b'blue']",
			"watch PUT b'red'",
			"watch DELETE None",
			"lock True False 600",
			"unlock True True",
			"members 3",
			"",
		]);
	});

	it("takes the requests of a stream as they come, in pieces", async () => {
		const asked = begin(address, "/v3/watch");
		for (const piece of [`{"create_request":{"key":"${C}"`, ',"x":"\\', '"}"}}\n{"cancel']) asked.write(piece);
		const { lines } = await linesOf(asked);
		assert.match((await lines.next()).value, /"created":true/);
		asked.write('_request":{}}');
		assert.match((await lines.next()).value, /"canceled":true/);
		asked.write("{oops}");
		assert.match((await lines.next()).value, /^\{"error":\{"grpc_code":2,"http_code":500,"message":/);
		assert.equal((await lines.next()).done, true);
		asked.destroy();
	});

	it("lets a candidate campaign, proclaim and resign while another client observes", async () => {
		const name = base64("chair");
		const { ID } = await post("lease/grant", { TTL: 600 });
		const { leader } = await post("election/campaign", { name, lease: ID, value: A });
		const asked = begin(address, "/v3/election/observe").end(JSON.stringify({ name }));
		const { lines } = await linesOf(asked);
		await post("election/proclaim", { leader, value: B });
		for (const value of [A, B]) assert.equal(JSON.parse((await lines.next()).value!).result.kv.value, value);
		asked.destroy();
		await post("election/resign", { leader });
		assert.equal((await post("election/leader", { name })).error, "election: no leader");
	});

	it("tells its version and status, and has a method for each path but three", async () => {
		assert.equal((await ask(address, "GET /version")).text, '{"etcdserver":"3.4.0","etcdcluster":"3.4.0"}');
		const { header, leader } = await post("maintenance/status", {});
		assert.deepEqual([header.cluster_id, leader], [`${0x0ba15a0011223344n}`, `${await served.leader()}`]);
		assert.ok((await post("maintenance/snapshot", {})).result.blob.length > 0);
		const missing = [];
		for (const path of [...ROUTES.keys(), "auth/enable"])
			if ((await ask(address, `/v3/${path}`, "{")).code === 501) missing.push(path);
		assert.deepEqual(missing, [
			"cluster/member/update",
			"maintenance/defragment",
			"maintenance/downgrade",
			"auth/enable",
		]);
	});

	it("does nothing that a page in a browser asks, and knows its own names on loopback", async () => {
		const put = { key: base64("page") };
		for (const origin of ["http://page.example", "null", `http://${address}`])
			assert.equal((await ask(address, "/v3/kv/put", put, { origin, "content-type": "text/plain" })).code, 403);
		assert.equal((await ask(address, "GET /health", "", { "sec-fetch-site": "cross-site" })).code, 403);
		for (const host of ["page.example:2379", "localhost.page.example"])
			assert.equal((await ask(address, "/v3/kv/put", put, { host })).code, 421);
		assert.equal((await post("kv/range", put)).count, undefined);
		const named = `127.0.0.1:${(await served.open({ clientUrl: "http://Barn.example:2379" })).port}`;
		for (const host of ["barn.example", "localhost:2379", "LOCALHOST.", "[::1]:2379"])
			assert.equal((await ask(named, "GET /version", "", { host })).code, 200, host);
		assert.equal((await fetch(`http://${address}/version`)).status, 200);
	});

	it("answers gRPC's health check on the same port", async () => {
		const client = new EtcdClient(address, "health.proto", "grpc.health.v1");
		try {
			assert.deepEqual(await client.call("Health.Check", {}), { status: "SERVING" });
			await assert.rejects(client.call("Health.Check", { service: "other" }), /NOT_FOUND/);
			const [first] = await once(
				client
					.stream("Health.Watch")
					.on("error", () => {})
					.end({}),
				"data",
			);
			assert.deepEqual(first, { status: "SERVING" });
		} finally {
			client.close();
		}
	});

	it("finds the next leader also if each call has a deadline of 100 ms", async () => {
		await post("kv/put", { key: A });
		served.cluster.crash(await served.leader());
		await served.leader();
		const put = () => ask(address, "/v3/kv/put", { key: A }, { "grpc-timeout": "100m" });
		for (let tries = 0; (await put()).code !== 200; tries++) assert.ok(tries < 600, "it asks only the dead one");
	});

	// It ends the cluster.
	it("takes a deadline of a year, and says at once that there is no leader if the client asks for that", async () => {
		const needsLeader = { "grpc-metadata-hasleader": "true", "grpc-timeout": "8760H" };
		assert.equal((await ask(address, "/v3/kv/put", { key: A }, needsLeader)).code, 200);
		for (const id of [1, 2, 3]) served.cluster.crash(id);
		const other = `127.0.0.1:${(await served.open()).port}`;
		const [put, health] = await Promise.all([
			ask(other, "/v3/kv/put", { key: A }, needsLeader),
			ask(other, "GET /health"),
		]);
		assert.deepEqual([put.code, JSON.parse(put.text).error, health.code], [503, "etcdserver: no leader", 503]);
	});
});
