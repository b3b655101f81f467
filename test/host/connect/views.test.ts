/** What `connect()` reads of a store that is busy, or that has a long queue. */
import assert from "node:assert/strict";
import { Socket } from "node:dgram";
import { setTimeout as sleep } from "node:timers/promises";
import { Queue } from "../../../application/recipes/all.ts";
import { sortable } from "../../../core/client/recipes/names.ts";
import { type Limits, PROFILE_A, PROFILE_F, PROFILE_L } from "../../../core/limits.ts";
import { connect, type RemoteCluster } from "../../../host/exports/client.ts";
import type { RemoteHost } from "../../../platform/node/client/remote-host.ts";
import { PROFILES } from "../../../platform/node/member/profile.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster.ts";

let members: HostCluster;
let own: RemoteCluster;
let other: RemoteCluster;

async function start(limits: Limits): Promise<void> {
	const profiles = PROFILES.filter((profile) => profile.limits === limits);
	members = await HostCluster.start(1, 0, profiles);
	const open = () => connect({ members: members.address(1), clusterId: CLUSTER_ID });
	[own, other] = [await open(), await open()];
}

function stop(): Promise<unknown> {
	return Promise.all([own.close(), other.close()]).finally(() => members.stop());
}

async function until(holds: () => unknown): Promise<void> {
	for (let rounds = 0; !holds(); await sleep(20)) assert.ok(rounds++ < 1500, `never ${holds}`);
}

/** Puts the keys from number `from` up to `to` exclusive, eight in each transaction. */
async function fill(from: number, to: number, nameOf: (at: number) => string, value: string): Promise<void> {
	for (let at = from; at < to; at += 8) {
		const names = Array.from({ length: Math.min(8, to - at) }, (_, offset) => nameOf(at + offset));
		await other.transaction({ put: Object.fromEntries(names.map((name) => [name, value])) });
	}
}

describe("a view of several pages in a store whose history lasts for no two of them", () => {
	useQuickTime();
	let pages: number;
	let between: () => Promise<unknown>;

	beforeEach(async () => {
		await start(PROFILE_A);
		[pages, between] = [0, async () => {}];
		const { connection } = (own.constructor as typeof RemoteCluster).runtimeOf(own, "the test").host as RemoteHost;
		const call = connection.call.bind(connection) as (...given: unknown[]) => Promise<object>;
		const busily = async (...given: unknown[]) => {
			const answer: { more?: boolean; pairs?: unknown[] } = await call(...given);
			if (!answer.more || !answer.pairs?.[1]) return answer;
			pages++;
			// The history of profile A holds 32 changes.
			await between()
				.then(() => fill(0, 40, (at) => `noise/${at % 8}`, ""))
				.catch(() => {});
			return answer;
		};
		Object.assign(connection, { call: busily });
	});
	afterEach(stop);

	it("gives a watch each key, and then each change once and in order", async () => {
		const padded = (count: number) => String(count).padStart(200, "0");
		for (let at = 10; at < 40; at++) await other.put(`k/${at}`, padded(0));
		between = async () => {
			await other.put("k/10", padded(pages));
			await other.put("k/39", padded(pages));
			if (pages <= 4) await other.delete(`k/${10 + pages}`);
		};
		const [seen, stale] = [new Map<string, string>(), [] as string[]];
		own.watch("k/", (key, value) => {
			if (value !== undefined && value <= (seen.get(key) ?? "")) stale.push(key);
			if (value === undefined) seen.delete(key);
			else seen.set(key, value);
		});
		await until(() => seen.size > 0);
		await other.put("k/end", "1");
		await until(() => seen.has("k/end"));
		assert.ok(pages >= 4);
		assert.deepEqual([[...seen].sort(), stale], [await other.list("k/"), []]);
	});

	it("gives `list` the keys of one moment", async () => {
		for (let at = 10; at < 40; at++) await other.put(`k/${at}`, "0".repeat(200));
		between = () => other.transaction({ put: { "k/10": `${pages}`, "k/39": `${pages}` } });
		const listed = new Map(await own.list("k/"));
		assert.ok(pages >= 4);
		assert.deepEqual([listed.size, listed.get("k/10")], [30, listed.get("k/39")]);
	});

	it("lets a job start after its holder", async () => {
		const rivals = [..."abcdefg"].map((letter) => other.lead("job", { label: letter.repeat(250) }));
		await until(() => rivals.some(({ token }) => token));
		await other.read("job");
		const job = own.lead("job");
		await until(() => pages > 0);
		// With these waiters behind it, the view still has several pages when the earlier ones have left.
		const later = [..."hijklmn"].map((letter) => other.lead("job", { label: letter.repeat(250) }));
		await other.read("job");
		assert.equal(job.token, 0);
		for (const rival of rivals) rival.close();
		await until(() => job.token);
		assert.ok(later.every(({ token }) => token === 0));
	});

	it("lets `take` find the oldest item", async () => {
		for (const letter of "abcdefghij") await new Queue(other, "q").push(letter.repeat(250));
		assert.equal((await new Queue(own, "q").take({ timeoutMs: 30_000 })).value[0], "a");
		assert.ok(pages > 0);
	});
});

describe("a queue through connect()", () => {
	useQuickTime();
	const item = (at: number) => `q/${sortable(at)}`;
	afterEach(stop);

	/** @returns the bytes of all datagrams of this process, which also runs the only member */
	async function bytesOf(act: () => Promise<unknown>): Promise<number> {
		const { send } = Socket.prototype;
		let bytes = 0;
		Socket.prototype.send = function (this: Socket, ...given: unknown[]) {
			bytes += typeof given[2] === "number" ? given[2] : (given[0] as Uint8Array).length;
			Reflect.apply(send, this, given);
		};
		await act().finally(() => (Socket.prototype.send = send));
		return bytes;
	}

	for (const [name, limits] of Object.entries({ L: PROFILE_L, F: PROFILE_F }))
		it(`needs as few bytes with 500 items as with 20, in profile ${name}`, async () => {
			await start(limits);
			// In a store with fewer keys than the capacity, a push would not count the items.
			await fill(0, 600, (at) => `other/${at}`, "");
			const [queue, value] = [new Queue(own, "q", { capacity: 510, seconds: 300 }), "x".repeat(100)];
			const measure = async () => ({
				push: await bytesOf(() => queue.push(value)),
				take: await bytesOf(async () => (await queue.take()).finish()),
			});
			await fill(0, 20, item, value);
			await measure();
			const few = await measure();
			await fill(1000, 1478, item, value);
			const many = await measure();
			assert.ok(many.push < 1.5 * few.push && many.take < 1.5 * few.take, JSON.stringify({ few, many }));
		});

	it("passes any number of held items, and counts them once towards the capacity", async () => {
		await start(PROFILE_A);
		await fill(1000, 1080, item, "x");
		const queue = new Queue(own, "q", { capacity: 81 });
		for (let count = 0; count < 12; count++) assert.equal((await queue.take()).deliveries, 1);
		await queue.push("last");
		await assert.rejects(queue.push("more"), { code: "NO_SPACE" });
	});

	it("does not download the items that are set aside, or other keys under its name", async () => {
		await start(PROFILE_F);
		await fill(0, 300, (at) => `q/aside/${sortable(at)}`, "x".repeat(100));
		await fill(0, 300, (at) => `q/done/${at}`, "x".repeat(100));
		await other.put("q/ffffffffffff", "last");
		const bytes = await bytesOf(async () => assert.equal((await new Queue(own, "q").take()).value, "last"));
		assert.ok(bytes < 8000, `${bytes} bytes`);
	});

	it("lets a job find an etcd client without a download of the other keys under its name", async () => {
		await start(PROFILE_F);
		await fill(0, 300, (at) => `job/1st/${at}`, "x".repeat(100));
		await fill(0, 300, (at) => `job/data/${at}`, "x".repeat(100));
		const client = await members.client();
		const { lease } = await client.grant(600);
		await client.put(`job/${lease}`, "", undefined, lease);
		const bytes = await bytesOf(async () => {
			const job = own.lead("job", { seconds: 300 });
			await until(() => Reflect.get(job, "place").lookedAt > 0);
			assert.equal(job.token, 0);
			await client.revoke(lease).finally(() => client.destroy());
			await until(() => job.token);
		});
		assert.ok(bytes < 12_000, `${bytes} bytes`);
	});
});
