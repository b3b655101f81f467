import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { Health } from "../../../host/entities/health.ts";
import { BalsaClient } from "../../../platform/node/client/client.ts";
import { parseClusterId } from "../../../platform/node/drivers/cluster-id.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster.ts";
import { report } from "./failed-program.ts";

/** Longer than mocha waits, so a question with the client's own time limit fails the test. */
const HOUR_MS = 3_600_000;

describe("the health of the boards", () => {
	useQuickTime();
	let cluster: HostCluster;
	let client: BalsaClient;

	beforeEach(async () => {
		cluster = await HostCluster.start(3);
		await cluster.settle();
	});
	afterEach(() => {
		client.destroy();
		cluster.stop();
	});

	for (const question of ["peers", "metrics"] as const)
		it(`does not wait for a leader that dies before it is asked for its ${question}`, async () => {
			const members = [1, 2, 3].map((id) => ({ id, address: "127.0.0.1", port: cluster.port(id) }));
			const target = { ...(parseClusterId(CLUSTER_ID) ?? assert.fail()), members };
			client = await BalsaClient.open({ ...target, timeoutMs: HOUR_MS });
			const ask = client[question].bind(client);
			let dead = 0;
			Object.assign(client, {
				[question](id: number, timeoutMs?: number) {
					dead ||= id;
					cluster.crash(dead);
					return ask(id, timeoutMs);
				},
			});
			const health = new Health(client, target);
			await health.ask();
			assert.equal((await health.ask()).boards.find(({ id }) => id === dead)?.role, "silent");
		});

	it("hears a board and its alarm although the first five attempts of each question are lost", async () => {
		const relay = createSocket("udp4").bind(0, "127.0.0.1");
		await once(relay, "listening");
		const attempts = new Map<string, number>();
		let askerPort = 0;
		relay.on("message", (datagram, { port }) => {
			if (port === cluster.port(3)) return relay.send(datagram, askerPort, "127.0.0.1");
			const question = datagram.toString("hex");
			attempts.set(question, (attempts.get(question) ?? 0) + 1);
			if (Number(attempts.get(question)) <= 5) return;
			askerPort = port;
			relay.send(datagram, cluster.port(3), "127.0.0.1");
		});
		const ports = [cluster.port(1), cluster.port(2), relay.address().port];
		const members = ports.map((port, at) => ({ id: at + 1, address: "127.0.0.1", port }));
		const target = { ...(parseClusterId(CLUSTER_ID) ?? assert.fail()), members };
		// With `locate`, the client does not look for a better way to the board.
		client = await BalsaClient.open({ ...target, locate: () => undefined });
		report(cluster, 3, { code: "ALARM", name: "tank", text: "too warm" });
		const { diagnoses } = await new Health(client, target).ask().finally(() => relay.close());
		assert.deepEqual(
			diagnoses.map(({ code }) => code),
			["ALARM"],
		);
	});
});
