/** Watches of the client for Node.js, at members in this process. */
import assert from "node:assert/strict";
import { COMPACTED, DONE } from "../../../core/reasons.ts";
import { BalsaClient, type Revision, WatchFailure } from "../../../platform/node/client/client.ts";
import { withPrefix } from "../../../platform/node/client/data.ts";
import { HostCluster } from "../../host/cli/host-cluster.ts";
import { useQuickTime } from "../../quick-time.ts";

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

function textOf({ events, revision }: Revision): string {
	const of = ({ before, isDeletion, key, value }: (typeof events)[number]) =>
		`${text(key)}=${isDeletion ? "deleted" : text(value)}${before === undefined ? "" : `(${text(before.value)})`}`;
	return `${revision} ${events.map(of).join(" ")}`;
}

describe("a watch of the host client", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3);
	let client: BalsaClient;

	before(async () => {
		client = await cluster.client();
	});

	async function take(changes: AsyncGenerator<Revision>, count: number): Promise<string[]> {
		const found: string[] = [];
		for (let i = 0; i < count; i++) {
			const { done, value } = await changes.next();
			assert.ok(!done);
			found.push(textOf(value as Revision));
		}
		return found;
	}

	it("yields past and future revisions, also after a member has died", async () => {
		const { revision } = await client.put("lamp/1", "on");
		await client.put("other", "x");
		const changes = client.watch(...withPrefix("lamp/"), { revision, withBefore: true });
		assert.deepEqual(await take(changes, 1), [`${revision} lamp/1=on`]);
		for (const id of [1, 2]) {
			cluster.crash(id);
			const next = take(changes, 2);
			assert.equal((await client.put("lamp/1", `off ${id}`, 20_000)).reason, DONE);
			assert.equal((await client.delete("lamp/1", 20_000)).reason, DONE);
			assert.match((await next).join(), new RegExp(`lamp/1=off ${id}.*,.*lamp/1=deleted\\(off ${id}\\)`));
			await cluster.boot(id);
		}
		await changes.return();
	});

	it("ends at once when it is told to, and when its client is closed", async () => {
		const controller = new AbortController();
		const stopped = client.watch("nothing", undefined, { signal: controller.signal }).next();
		const other = await BalsaClient.open({
			clusterHigh: 1,
			clusterLow: 2,
			members: [{ id: 1, address: "127.0.0.1", port: 9 }],
		});
		const closed = other.watch("nothing").next();
		setTimeout(() => {
			controller.abort();
			other.destroy();
		}, 50);
		assert.deepEqual(await stopped, { done: true, value: undefined });
		assert.deepEqual(await closed, { done: true, value: undefined });
	});

	it("fails with the oldest revision when the history is shorter", async () => {
		for (let i = 0; i < 140; i++) await client.put("many", String(i));
		await assert.rejects(client.watch("many", undefined, { revision: 1 }).next(), (error: WatchFailure) => {
			assert.ok(error instanceof WatchFailure && error.reason === COMPACTED && error.oldest > 1);
			return /^COMPACTED: the history begins at revision \d+/.test(error.message);
		});
	});
});
