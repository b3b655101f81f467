/** What `balsa status`, the health of the MQTT bridge and the gateway's monitoring say of witnesses and new nodes. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { Health } from "../../../host/entities/health.ts";
import { Gateway } from "../../../host/gateway/gateway.ts";
import { BalsaClient, type ClientOptions } from "../../../platform/node/client/client.ts";
import { parseClusterId } from "../../../platform/node/drivers/cluster-id.ts";
import { readClientFile } from "../../../platform/node/files/secret-file.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster, SECRET } from "../cli/host-cluster.ts";
import { until } from "../emulator/wait.ts";

describe("the monitoring of", () => {
	useQuickTime();
	let cluster: HostCluster;
	let client: BalsaClient;
	let gateway: Gateway;
	let health: Health;

	async function monitor(key?: ClientOptions["key"]): Promise<void> {
		const members = [1, 2].map((id) => ({ id, address: "127.0.0.1", port: cluster.port(id) }));
		const target = { ...(parseClusterId(CLUSTER_ID) ?? assert.fail()), members, ...(key && { key }) };
		gateway = await Gateway.open({ cluster: target, listen: "127.0.0.1:0", listenMetrics: "127.0.0.1:0" });
		client = await BalsaClient.open(target);
		health = new Health(client, target);
	}

	afterEach(async () => {
		client.destroy();
		await gateway.close();
		cluster.stop();
	});

	const page = (path: string) => fetch(`http://127.0.0.1:${gateway.metricsPort}${path}`);

	/** @returns what each of the three says of member 3 */
	async function third(...more: string[]) {
		const [status, { diagnoses }, metrics] = await Promise.all([
			cluster.balsa("status", "--json", ...more),
			health.ask(),
			page("/metrics").then((response) => response.text()),
		]);
		const number = (name: string) => Number(RegExp(`^balsa_${name}{node="3"} (\\d)`, "m").exec(metrics)?.[1]);
		return {
			problems: [
				JSON.parse(status.out).find(({ id }: { id: number }) => id === 3).problems,
				diagnoses.filter(({ members }) => members.includes(3)).map(({ code }) => code),
				metrics.match(/(?<=^balsa_problem{node="3",problem=")\w+/gm) ?? [],
			],
			numbers: { up: number("up"), ready: number("ready"), learner: number("is_learner") },
		};
	}

	const thrice = (...names: string[]) => [names, names, names];

	it("a witness tells its life from its death, with a client key", async () => {
		cluster = await HostCluster.start(2, 1, undefined, [SECRET]);
		await cluster.settle(SECRET);
		const [clusterKey, clientKey] = [cluster.keyFile, join(cluster.folder, "client.key")];
		const administer = (...words: string[]) => cluster.done(...words, "--secret-file", clusterKey);
		await cluster.join(3, 1, "--witness", "--secret-file", clusterKey);
		await administer("member", "add", "3", "--address", cluster.address(3));
		await administer("user", "add", "monitor", clientKey, "--rights", "read");
		await monitor(readClientFile(clientKey));
		const [alive, text, ready] = await Promise.all([
			third("--secret-file", clientKey),
			cluster.balsa("status", "--secret-file", clientKey),
			page("/ready/3"),
		]);
		assert.deepEqual(alive, { problems: thrice(), numbers: { up: 1, ready: 1, learner: 0 } });
		assert.match(text.out, /^3 +witness +\d+ +- +- +[12]( +-){5}$/m);
		assert.equal(ready.status, 200);
		cluster.crash(3);
		await until("the witness's silence", async () => (await page("/health/3")).status === 503);
		const dead = await third("--secret-file", clientKey);
		assert.deepEqual(dead, { problems: thrice("NO_ANSWER"), numbers: { up: 0, ready: 0, learner: 0 } });
	});

	it("a learner says that it has no vote", async () => {
		cluster = await HostCluster.start(2, 1);
		await cluster.join(3, 1);
		assert.equal((await cluster.balsa("member", "add", "3", "--learner", "--address", cluster.address(3))).code, 0);
		await monitor();
		await until("the learner's first entries", async () => (await page("/ready/3")).ok);
		assert.deepEqual(await third(), { problems: thrice(), numbers: { up: 1, ready: 1, learner: 1 } });
	});

	it("a blank node names a problem until it has replaced the member, also without a leader", async () => {
		cluster = await HostCluster.start(3);
		cluster.crash(3);
		await cluster.join(3, 2);
		await monitor();
		await client.put("leader", "is elected");
		assert.deepEqual(await third(), { problems: thrice("NOT_A_MEMBER"), numbers: { up: 1, ready: 0, learner: 0 } });
		cluster.crash(1);
		await until("the loss of the leader", async () => (await client.status(2)).status?.["leader"] === 0);
		assert.match((await cluster.balsa("status")).out, /^NOT_A_MEMBER: the new node 3\.2 .* When the cluster has a/m);
		await cluster.boot(1);
		assert.equal((await cluster.balsa("member", "replace", "3", "3", "--address", cluster.address(3))).code, 0);
		assert.deepEqual((await third()).problems, thrice());
	});
});
