/** `balsa log`: what it says about a real cluster, and about each change of a status. */

import assert from "node:assert/strict";
import { EVENT_QUIET } from "../../../core/events.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { ClusterLog } from "../../../host/admin/events.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "./host-cluster.ts";

describe("balsa log", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3);
	before(() => cluster.settle());

	it("says what happened before it began, in words and as JSON", async () => {
		const { out } = await cluster.balsa("log");
		assert.match(out, /^\S+ member 1 starts \(boot 1\)$/m);
		assert.match(out, /^\S+ member \d leads term \d+ /m);
		const [, leader, term] = [...out.matchAll(/member (\d) leads term (\d+)/g)].at(-1) ?? [];
		assert.equal(out.split(` follows node ${leader} in term ${term}`).length - 1, 2, out);
		const lines = (await cluster.balsa("log", "--json")).out.trim().split("\n");
		assert.ok(lines.map((line) => JSON.parse(line)).some(({ event, node }) => event === "leader" && node > 0));
	});

	it("tells each change once, and the name of a problem when it begins and ends", async () => {
		const client = await cluster.client();
		const log = new ClusterLog(client, [1, 2, 3]);
		const next = async () => (await log.next(1500)).map(({ event, node }) => `${node === 0 ? "all" : "one"} ${event}`);
		const until = async (event: string) => {
			const seen: string[] = [];
			while (!seen.includes(event)) seen.push(...(await next()));
			return seen;
		};
		assert.ok((await next()).includes("one leader"));
		assert.deepEqual(await next(), []);
		const leader = (await client.statuses()).find(({ status }) => status?.["role"] === LEADER)?.member ?? 0;
		cluster.crash(leader);
		const elected = await until("one leader");
		assert.ok(elected.includes("one silent"), elected.join());
		await cluster.boot(leader);
		const back = await until("one boots");
		assert.ok(back.includes("one answers"), back.join());
		for (const id of [1, 2]) cluster.crash(id);
		await until("all NO_LEADER");
		for (const id of [1, 2]) await cluster.boot(id);
		await until("all NO_LEADER-ended");
	});

	it("reads all 64 events of a ring in their order, and says how many are forgotten", async () => {
		const client = await cluster.client();
		const log = new ClusterLog(client, [1]);
		await cluster.settle();
		await log.next();
		for (let term = 1; term <= 70; term++) cluster.members.get(1)?.running.recorder?.event(EVENT_QUIET, term, 0, -1);
		const texts = (await log.next()).map(({ text }) => text);
		assert.deepEqual(texts, [
			"has forgotten 6 events",
			...Array.from({ length: 64 }, (_, at) => `wakes in term ${at + 7}`),
		]);
	});
});
