import assert from "node:assert/strict";
import type { OutgoingHttpHeaders } from "node:http";
import { EtcdClient } from "../../../scripts/harness/etcd-client.ts";
import { EtcdProgram } from "../../../scripts/harness/etcd-program.ts";
import { useQuickTime } from "../../quick-time.ts";
import { describeEtcdctl, ETCD } from "./etcdctl.ts";
import { ask, base64 } from "./http.ts";
import { ServedCluster } from "./served-cluster.ts";

const [A, B, C] = ["a", "b", "c"].map(base64);
/** What each cluster has of its own. */
const OWN = /"(cluster_id|member_id|raft_term)":"\d+",?/g;

describeEtcdctl("the gateway's JSON API beside etcd's", () => {
	useQuickTime();
	let etcd: EtcdProgram;
	let served: ServedCluster;
	let address: string;
	/** The lease of each server. */
	const leases = new Map<string, string>();
	before(async () => {
		etcd = await EtcdProgram.start(ETCD as string);
		served = await ServedCluster.start();
		address = `127.0.0.1:${(await served.open()).port}`;
		const client = new EtcdClient(etcd.address);
		await client.ready().finally(() => client.close());
		// A new cluster has revision 2 when the gateway first answers.
		await ask(etcd.address, "/v3/kv/put", { key: base64("0") });
		for (const at of [etcd.address, address])
			leases.set(at, JSON.parse((await ask(at, "/v3/lease/grant", { TTL: 600 })).text).ID);
	});
	after(() => Promise.all([etcd.end(), served.stop()]));

	/** LEASE in the body stands for the server's lease. @returns the answers of the gateway and of etcd */
	function both(route: string, body: object | string, headers: OutgoingHttpHeaders = {}, linesMax = Infinity) {
		const text = typeof body === "string" ? body : JSON.stringify(body);
		const askOne = async (at: string) => {
			const lease = leases.get(at) as string;
			const answer = await ask(at, route, text.replaceAll("LEASE", lease), headers, linesMax);
			const plain = answer.text.replace(OWN, "").replace(RegExp(`"(ID|lease)":"${lease}"`, "g"), '"$1":"LEASE"');
			return { code: answer.code, text: plain };
		};
		return Promise.all([address, etcd.address].map(askOne));
	}

	async function same(...words: Parameters<typeof both>): Promise<void> {
		const [ours, theirs] = await both(...words);
		assert.deepEqual(ours, theirs, `${words[0]} ${JSON.stringify(words[1]).slice(0, 200)}`);
	}

	it("gives the same bytes for keys and transactions, however the request is written", async () => {
		await same("/v3/kv/put", { key: A, value: "+/8=" }, { "content-type": "application/x-www-form-urlencoded" });
		await same("/v3beta/kv/put", { key: A, value: "YWJj\nZA==\n", prevKv: true }, { "content-type": "text/plain" });
		await same("/v3/kv/put", `{"key":"${B}","lease":LEASE,"value":null,"retry":{"a":["}\\""]}} and more`);
		const all = { key: A, range_end: "AA==", min_mod_revision: 3 };
		const ranges = [{ limit: 1 }, { limit: "1" }, { revision: 3 }, { revision: 99 }, { Key: B }];
		const forms = [{ sort_order: "DESCEND" }, { sortOrder: 2 }, { keysOnly: true }, { key: "" }];
		for (const more of [...ranges, ...forms]) await same("/v3/kv/range?a=1", { key: A, rangeEnd: C, ...more });
		await same("/v3/kv/range", { ...all, range_end: C, count_only: true });
		await same("/v3/kv/range", `{"key":"${A}","limit":9223372036854775807}`);
		for (const body of ["", " \n", "null", "{}"]) await same("/v3/kv/range", body);
		const success = [{ requestPut: { key: C, value: A } }, { request_range: { key: C } }];
		const failure = [{ request_delete_range: { key: C, prev_kv: true } }];
		for (const target of ["CREATE", 1])
			await same("/v3/kv/txn", { compare: [{ key: C, target, create_revision: 0 }], success, failure });
		await same("/v3/kv/deleterange", { key: A, prev_kv: true });
		await same("/v3/kv/compaction", { revision: 99 });
	});

	it("refuses the same requests with the same codes", async () => {
		const keys = ["YQ", "-_8=", "a", "Y Q==", "foo", "!!!!", 5].map((key) => JSON.stringify({ key }));
		const fields = ['"limit":"x"', '"limit":1.5', '"limit":""', '"limit":9223372036854775808', '"keys_only":"true"'];
		const enums = ['"sort_order":"ascend"', '"sort_order":"2"'];
		const bodies = [...keys, ...[...fields, ...enums].map((field) => `{"key":"${A}",${field}}`)];
		const cases = [...bodies, "{", '{"key":"', "[]", "}", "key=a"].map((body) => ["/v3/kv/range", body]);
		cases.push(["/v3/kv/txn", `{"compare":[{"key":"${A}","result":"greater"}]}`], ["/v3/watch", "x"]);
		for (const [path, body] of cases) {
			const [ours, theirs] = (await both(path, body)).map(({ code, text }) => {
				const { error, message, ...rest } = JSON.parse(text);
				return [code, rest, error === message];
			});
			assert.deepEqual(ours, theirs, body);
		}
		await same("/v3/kv/put", { key: A, value: "A".repeat(2_400_000) });
		await same("/v3/kv/range", { key: A }, { "grpc-timeout": "1n" });
		await same("/v3/kv/range", { key: A }, { "grpc-timeout": "soon" });
		await same("/v3/cluster/member/remove", { ID: 77 });
		await same("/v3/maintenance/transfer-leadership", { targetID: 77 });
		for (const route of ["GET /v3/kv/put", "/v3/nothing", "/v3/kv/put/", "/version", "GET /health"])
			await same(route, "");
	});

	it("gives the same bytes for leases, under each path", async () => {
		await same("/v3/lease/keepalive", '{"ID":LEASE} {"ID":"LEASE"}\n');
		await same("/v3/lease/keepalive", { ID: 77 });
		await same("/v3/lease/keepalive", "");
		for (const path of ["/v3/lease", "/v3/kv/lease"]) {
			await same(`${path}/leases`, "");
			await same(`${path}/timetolive`, { ID: 77 });
			await same(`${path}/revoke`, { ID: 77 });
		}
		await same("/v3/lease/revoke", { ID: "LEASE" });
	});

	it("gives the same lines for a watch, after the request has ended", async () => {
		const create_request = { key: B, start_revision: 3, filters: ["NOPUT"], prev_kv: true };
		await same("/v3/watch", { create_request }, {}, 2);
		await same("/v3/election/leader", { name: A });
	});
});
