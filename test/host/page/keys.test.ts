/** What the page's server reads and writes in a real store. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { recordText } from "../../../application/record/value.ts";
import { DONE } from "../../../core/reasons.ts";
import { entityOf } from "../../../host/entities/entities.ts";
import { Overview } from "../../../host/page/server/overview.ts";
import { type Range, scan } from "../../../host/page/server/scan.ts";
import type { BalsaClient, Pair } from "../../../platform/node/client/client.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster, ID } from "../cli/host-cluster.ts";
import { putWaiter } from "../entities/waiter.ts";

const WAIT_MS = 60_000;

describe("the keys of the overview", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(1, 0, [profileNamed("L")]);
	let client: BalsaClient;
	const put = async (key: string, value: string) => assert.equal((await client.put(key, value, WAIT_MS)).reason, DONE);

	function overviewOf(keys: readonly string[], declared: object): Overview {
		const entities = keys.map((key) => entityOf(key, declared, ""));
		return new Overview(client, { ...ID, members: [] }, "", WAIT_MS, entities);
	}

	before(async () => {
		client = await cluster.client();
	});

	it("are not changed if they are Balsa's own, by a control or by the editor", async () => {
		const own = {
			"balsa/receipt/3": "~0a1b2c3d4e",
			"balsa/receipt/4": "0a1b2c3d4e",
			"a/receipt/c7": "?0a1b",
			"receipt/t6": "~",
			"jobs/000000000001/taken": "board 1",
			"jobs/000000000001/takes": "1 takes,0:",
		};
		for (const [key, value] of Object.entries(own)) await put(key, value);
		const keys = [...Object.keys(own), "balsa/receipt/5", "jobs/000000000002/taken", "\0user"];
		const overview = overviewOf(keys, { type: "switch" });
		const { revision } = await client.get("a");
		for (const key of keys) {
			await assert.rejects(overview.set(key, "off", 0), /KEY_OF_BALSA/, key);
			await assert.rejects(
				overview.put(Buffer.from(key), "off", (await client.get(key)).modRevision, 0),
				/KEY_OF_BALSA/,
				key,
			);
		}
		assert.equal((await client.get("a")).revision, revision);
		assert.deepEqual(
			(await overview.keys()).keys.map(({ fixed }) => fixed),
			["belongs to a queue"],
		);
	});

	it("are not changed or made if they belong to the boards' page or alerts", async () => {
		const keys = [
			"balsa/page",
			...["posted", "trial", "url/alive", "url/problems"].map((end) => `balsa/alerts/${end}`),
		];
		const overview = overviewOf(keys, { type: "switch" });
		for (const key of keys) {
			await assert.rejects(overview.put(Buffer.from(key), "off", 0, 0), /KEY_OF_BALSA/, key);
			await put(key, "on");
			await assert.rejects(overview.set(key, "off", 0), /KEY_OF_BALSA/, key);
		}
		const rows = (await overview.keys()).keys.filter(({ key }) => keys.includes(key));
		assert.deepEqual(
			rows.map(({ fixed, value }) => [fixed, value]),
			keys.map(() => ["belongs to Balsa", "on"]),
		);
	});

	it("are not changed while they hold the record of an output", async () => {
		const key = "cooling/hours";
		const record = recordText({ state: "on", starts: 12, seconds: 3600, holder: 2 ** 47, enrolled: 2 ** 47 });
		await put(key, record);
		const overview = overviewOf([key], { type: "switch" });
		const { modRevision } = await client.get(key);
		await assert.rejects(overview.put(Buffer.from(key), "0", modRevision, 0), /KEY_OF_BALSA.*record/);
		await assert.rejects(overview.set(key, "off", 0), /KEY_OF_BALSA.*record/);
		const row = (await overview.keys()).keys.find((one) => one.key === key);
		assert.deepEqual([row?.fixed, row?.revision], ["belongs to Balsa", modRevision]);
		await client.delete(key);
		await overview.put(Buffer.from(key), "0", 0, 0);
	});

	it("are changed if they only look like Balsa's own", async () => {
		await put("shop/receipt/c7", "on");
		const keys = [
			"shop/receipt/c7",
			"shop/receipt/c8",
			"shop/receipt/7",
			"log/000000000001",
			"meter/202612291200/takes",
			"balsa/mode",
			"balsa/pages",
			"balsa/page/title",
			"balsa/alerts",
			"shop/balsa/page",
		];
		const overview = overviewOf(keys, { type: "switch" });
		for (const key of keys) await overview.set(key, "off", 0);
		assert.deepEqual(new Set((await overview.keys()).entities.map(({ value }) => value)), new Set(["off"]));
	});

	it("include the events, also behind the first 200 keys", async () => {
		for (let at = 0; at < 205; at++) await put(`aisle/${at}`, "");
		const line = "1\t0\t1.0\t2.0\tpit\tfull\n";
		await put("balsa/alerts/events/0", line);
		assert.equal((await overviewOf([], {}).keys()).events, line);
		for (let at = 0; at < 205; at++) await client.delete(`aisle/${at}`);
	});

	it("take a few requests with 200 entities, most of them behind the first 200 keys", async () => {
		const keys = Array.from({ length: 200 }, (_, at) => `site/${100 + at}`);
		for (const key of [...keys, ...keys.map((key) => `b${key}`).slice(0, 150), ...keys.map((key) => `${key}x`)])
			await put(key, key);
		await putWaiter(client, "site/pump", "board 2");
		await putWaiter(client, "site/pump", "board 1");
		const reversed = [...keys].reverse();
		const overview = overviewOf(reversed, { type: "sensor", job: "site/pump" });
		const call = client.connection.call.bind(client.connection);
		let requests = 0;
		client.connection.call = ((...given: Parameters<typeof call>) => {
			requests++;
			return call(...given);
		}) as typeof call;
		async function refresh(requestsMax: number) {
			requests = 0;
			const reply = await overview.keys();
			assert.ok(requests <= requestsMax, `${requests} requests`);
			return reply;
		}
		const { entities, jobs } = await refresh(20);
		assert.deepEqual(
			entities.map(({ value }) => value),
			reversed,
		);
		assert.deepEqual(jobs, [{ name: "site/pump", holder: "board 2", waiting: 1 }]);
		assert.deepEqual((await refresh(8)).entities, entities);
		await client.delete("site/299");
		assert.equal((await refresh(20)).entities[0].value, undefined);
		const { lease } = await client.grant(600);
		await client.put(`site/fan/${lease}`, "", undefined, lease);
		await putWaiter(client, "site/fan", "board 2");
		const behind = (await overviewOf(["site/100"], { type: "sensor", job: "site/fan" }).keys()).jobs;
		assert.deepEqual(behind[0], { name: "site/fan", holder: "an etcd client", waiting: 1 });
	});

	it("are all found, however their ranges and the pages lie", async () => {
		const bytes = fc.integer({ min: 0, max: 250 });
		const ranges = fc.array(fc.tuple(bytes, fc.integer({ min: 1, max: 5 })), { size: "large" });
		const property = fc.property(
			fc.uniqueArray(bytes, { size: "large" }),
			ranges,
			bytes,
			async (stored, spans, start) => {
				const all = stored.sort((a, b) => a - b).map((byte) => ({ key: Buffer.of(byte) }) as unknown as Pair);
				const within = ([from, to]: Range) =>
					all.filter(({ key }) => Buffer.compare(key, from) >= 0 && Buffer.compare(key, to) < 0);
				const wanted = spans.map(([from, length]): Range => [Buffer.of(from), Buffer.of(from + length)]);
				const found = await scan(wanted, Buffer.of(start), async (...range) => ({
					pairs: within(range).slice(0, 3),
					more: within(range).length > 3,
				}));
				for (const pair of wanted.flatMap(within)) assert.equal(found.includes(pair), pair.key[0] >= start);
			},
		);
		return await fc.assert(property, { numRuns: 30 });
	});
});
