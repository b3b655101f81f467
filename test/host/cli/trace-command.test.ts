/** `balsa trace`, and the same from the gateway by OpenTelemetry. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { WRITE_ROWS } from "../../../core/wire/records.ts";
import type { WriteTrace } from "../../../host/admin/traces.ts";
import { waitFor } from "../../../host/emulator/expect.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { ServedCluster } from "../gateway/served-cluster.ts";

interface ExportedSpan {
	name: string;
	spanId: string;
	parentSpanId?: string;
	attributes: { value: { stringValue?: string } }[];
}

describe("balsa trace", () => {
	useQuickTime();
	let served: ServedCluster;
	let client: BalsaClient;
	before(async () => {
		served = await ServedCluster.start();
		client = await served.cluster.client();
	});
	after(() => served.stop());

	it("finds a write among others, by its key and by the id that its client knows", async () => {
		const [, { member, requestId, revision }] = await Promise.all(["a", "b", "c"].map((key) => client.put(key, "1")));
		await served.cluster.settle();
		const write: WriteTrace = JSON.parse((await served.cluster.balsa("trace", "b", "--json")).out);
		assert.deepEqual([write.id, write.node, write.revision], [requestId, member, revision]);
		assert.deepEqual(
			write.copies.map(({ node }) => node),
			[1, 2, 3],
		);
		const own = write.copies[member - 1];
		assert.ok(write.beginMs <= own.beginMs && own.beginMs < own.endMs && own.endMs < write.endMs);
		const { out } = await served.cluster.balsa("trace", "--id", `${requestId}`);
		assert.match(
			out,
			new RegExp(`^request ${requestId}: .*revision ${revision}, .*\\n +0.0 ms  member ${member} leads`),
		);
		assert.equal(out.match(/has it on flash/g)?.length, 3);
	});

	it("lists the latest writes, and says so if one is forgotten", async () => {
		await client.put("old", "1");
		for (let i = 0; i < WRITE_ROWS; i++) await client.put("new", "1");
		assert.equal((await served.cluster.balsa("trace")).out.match(/^request /gm)?.length, WRITE_ROWS);
		assert.match((await served.cluster.balsa("trace", "old")).error, /NOT_RECORDED/);
	});

	it("has its spans exported by the gateway, each once", async () => {
		const spans: ExportedSpan[] = [];
		const collector = createServer(async (request, response) => {
			const body = (await json(request)) as { resourceSpans: { scopeSpans: { spans: ExportedSpan[] }[] }[] };
			if (request.url === "/v1/traces") spans.push(...body.resourceSpans[0].scopeSpans[0].spans);
			response.end("{}");
		});
		await once(collector.listen(0, "127.0.0.1").unref(), "listening");
		const spansOf = (id: number) =>
			spans.filter(({ attributes }) => attributes.some(({ value }) => value.stringValue === `${id}`));
		const exported = (id: number) => waitFor("spans", 20_000, () => spansOf(id).length > 0, Boolean);
		const { requestId } = await client.put("first", "1");
		await served.cluster.settle();
		const gateway = await served.open({
			otlpEndpoint: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
		});
		await exported(requestId);
		await exported((await client.put("second", "1")).requestId);
		await gateway.close();
		collector.close();
		const found = spansOf(requestId);
		assert.deepEqual(
			found.map(({ name }) => name),
			["append", "append", "append", "write"],
		);
		assert.equal(found[0].parentSpanId, found[3].spanId);
	});
});
