import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Configuration } from "../../../core/configuration.ts";
import { useQuickTime } from "../../quick-time.ts";
import { ServedCluster } from "./served-cluster.ts";

const ELECTION_MS_MAX = new Configuration(1).electionMsMax;
/** The page's own time. */
const ANSWER_MS = 1500;

describe("the gateway's pages for monitoring", () => {
	useQuickTime();
	let served: ServedCluster;
	let port: number;
	beforeEach(async () => {
		served = await ServedCluster.start();
		port = (await served.open({ listenMetrics: "127.0.0.1:0" })).metricsPort;
		while ((await page("/ready")).code !== 200) await sleep(50);
	});
	afterEach(() => served.stop());

	async function page(path: string): Promise<{ readonly code: number; readonly text: string }> {
		const response = await fetch(`http://127.0.0.1:${port}${path}`);
		return { code: response.status, text: await response.text() };
	}

	it("have the numbers of each member and of the gateway", async () => {
		const leader = await served.leader();
		const { text } = await page("/metrics");
		for (const node of [1, 2, 3]) {
			assert.match(text, new RegExp(`^balsa_up\\{node="${node}"\\} 1$`, "m"));
			assert.match(text, new RegExp(`^balsa_is_leader\\{node="${node}"\\} ${node === leader ? 1 : 0}$`, "m"));
		}
		assert.match(text, /^# TYPE balsa_entries_applied_total counter$/m);
		assert.match(text, /^balsa_peer_lag_entries\{peer="\d"\} 0$/m);
		assert.match(text, /^balsa_gateway_process_resident_memory_bytes \d+$/m);
		served.cluster.crash((leader % 3) + 1);
		assert.match((await page("/metrics")).text, new RegExp(`^balsa_up\\{node="${(leader % 3) + 1}"\\} 0$`, "m"));
	});

	it("say within an election timeout that a node has lost its quorum, and when it is ready again", async () => {
		const node = await served.leader();
		const others = [1, 2, 3].filter((id) => id !== node);
		assert.deepEqual(await page(`/ready/${node}`), { code: 200, text: '{"health":"true"}\n' });
		assert.equal((await page("/ready/9")).code, 503);
		for (const id of others) served.cluster.crash(id);
		await sleep(ELECTION_MS_MAX);
		const lost = await page(`/ready/${node}`);
		assert.deepEqual(lost, { code: 503, text: '{"health":"false","reason":"NO_LEADER"}\n' });
		assert.equal((await page(`/health/${node}`)).code, 200);
		assert.equal((await page(`/health/${others[0]}`)).code, 503);
		assert.equal((await page("/health")).code, 503);
		for (const id of others) await served.cluster.boot(id);
		const endMs = performance.now() + 4 * ELECTION_MS_MAX + ANSWER_MS;
		while ((await page(`/ready/${node}`)).code !== 200) assert.ok(performance.now() < endMs, "not ready again");
		assert.equal((await page("/ready")).code, 200);
	});
});
