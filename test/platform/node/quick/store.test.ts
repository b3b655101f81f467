import { strict as assert } from "node:assert";
import * as fc from "fast-check";
import { SERIALIZABLE, SNAPSHOT_ISOLATION } from "../../../../core/client/optimistic.ts";
import { PUT } from "../../../../core/command.ts";
import {
	BAD_REQUEST,
	COMPACTED,
	CONFLICT,
	DONE,
	FUTURE_REVISION,
	KEY_NOT_FOUND,
	LEASE_NOT_FOUND,
	REQUEST_TOO_LARGE,
} from "../../../../core/reasons.ts";
import { OPERATION_RANGE } from "../../../../core/wire/client-messages.ts";
import type { RangeAnswer } from "../../../../platform/node/client/answers.ts";
import { BalsaClient } from "../../../../platform/node/client/client.ts";
import { withPrefix } from "../../../../platform/node/client/data.ts";
import { CLUSTER_HIGH, CLUSTER_LOW } from "../../../core/client/fake-cluster.ts";
import { useQuickTime } from "../../../quick-time.ts";
import { UdpCluster } from "../udp-cluster.ts";

const text = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString();
const keysOf = ({ pairs }: RangeAnswer): string[] => pairs.map(({ key }) => text(key));

describe("host client: the store", () => {
	useQuickTime();
	let udp: UdpCluster;
	let client: BalsaClient;

	const options = () => {
		const members = udp.ports.map((port, i) => ({ id: i + 1, address: "127.0.0.1", port }));
		return { clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW, members };
	};

	beforeEach(async () => {
		udp = await UdpCluster.start(1);
		client = await BalsaClient.open(options());
	});

	afterEach(() => {
		client.destroy();
		udp.stop();
	});

	it("reads, counts and deletes the keys with a prefix", async () => {
		for (const key of ["a", "a/1", "a/2", "a0", "b"]) await client.put(key, key);
		assert.deepEqual(keysOf(await client.range(...withPrefix("a/"))), ["a/1", "a/2"]);
		assert.equal((await client.count(...withPrefix("a"))).count, 4);
		const { pairs } = await client.range("", "", { keysOnly: true });
		assert.deepEqual(
			pairs.map(({ value }) => value.length),
			[0, 0, 0, 0, 0],
		);
		const { count, reason, revision } = await client.deleteRange(...withPrefix("a/"));
		assert.deepEqual({ count, reason, revision }, { count: 2, reason: DONE, revision: 6 });
		assert.deepEqual(keysOf(await client.range("", "")), ["a", "a0", "b"]);
		assert.equal((await client.deleteRange("", "")).count, 3);
		assert.equal((await client.count("", "", 5)).count, 5);
	});

	it("takes a number in the place of a range's options as its limit", async () => {
		for (const key of ["a", "b", "c"]) await client.put(key, key);
		assert.deepEqual(keysOf(await client.range("", "", 1)), ["a"]);
		assert.deepEqual(keysOf(await client.rangePage("", "", 2)), ["a", "b"]);
		assert.deepEqual(keysOf(await client.range("", "", 0)), ["a", "b", "c"]);
	});

	it("reads a key at a revision, until that is compacted", async () => {
		for (const value of ["one", "two", "three"]) await client.put("key", value);
		assert.equal(text((await client.getAt("key", 1)).value), "one");
		assert.equal((await client.getAt("key", 4)).reason, FUTURE_REVISION);
		assert.equal((await client.compact(2)).reason, DONE);
		const { reason, revision } = await client.getAt("key", 1);
		assert.deepEqual({ reason, revision }, { reason: COMPACTED, revision: 2 });
		assert.equal((await client.range("", "", { revision: 1 })).reason, COMPACTED);
	});

	describe("a range of several pages", () => {
		/** Runs before each page but the first. */
		let between: () => void;

		beforeEach(() => {
			for (let i = 10; i < 30; i++) udp.cluster.put(`key${i}`, Buffer.alloc(300, i));
			let pages = 0;
			udp.cluster.override = (_, request) => {
				if (request.operation === OPERATION_RANGE && pages++ > 0) between();
				return undefined;
			};
		});

		it("is of one revision, whatever others write meanwhile", async () => {
			between = () => udp.cluster.put("key29", Buffer.from("later"));
			const answer = await client.range("", "");
			assert.deepEqual([answer.pairs.length, answer.revision, answer.isOneState], [20, 20, true]);
			assert.ok(udp.cluster.store.revision > 22);
			assert.equal(answer.pairs[19].value.length, 300);
		});

		it("begins again when its revision was compacted", async () => {
			let writes = 3;
			between = () => {
				if (writes-- > 0) for (let i = 0; i < 200; i++) udp.cluster.put("key29", Buffer.from("later"));
			};
			const answer = await client.range("", "");
			assert.deepEqual([answer.reason, answer.pairs.length, answer.isOneState], [DONE, 20, true]);
			assert.equal(text(answer.pairs[19].value), "later");
		});

		it("says that it is not of one revision when others never stop", async () => {
			between = () => {
				for (let i = 0; i < 200; i++) udp.cluster.put("key29", Buffer.from("later"));
			};
			const answer = await client.range("", "");
			assert.deepEqual([answer.reason, answer.pairs.length, answer.isOneState], [DONE, 20, false]);
		});

		it("ends at its limit", async () => {
			between = () => {};
			const answer = await client.range("", "", { limit: 7 });
			assert.deepEqual([answer.pairs.length, answer.more], [7, true]);
		});
	});

	it("applies a transaction, and reads in order", async () => {
		await client.put("a", "1");
		const answer = await client.transact(
			[
				{ key: "a", target: "value", relation: "=", than: "1" },
				{ key: "", to: "", target: "count", relation: "=", than: 1 },
			],
			[
				{ kind: "get", key: "a", to: "" },
				{ kind: "put", key: "b", value: "2" },
				{ kind: "delete", key: "a" },
				{ kind: "get", key: "a" },
			],
		);
		assert.deepEqual([answer.reason, answer.holds, answer.revision], [DONE, true, 2]);
		assert.deepEqual(answer.reads.map(keysOf), [["a"], []]);
		const other = await client.transact(
			[{ key: "b", target: "version", relation: ">", than: 1 }],
			[],
			[{ kind: "get", key: "b" }],
		);
		assert.deepEqual([other.holds, keysOf(other.reads[0])], [false, ["b"]]);
	});

	it("answers the gets of any transaction as a map does that applies it step by step", async () => {
		const key = fc.constantFrom(..."abcdef");
		const keys = fc.record({ key, to: fc.constantFrom("", ..."cdefg") }, { requiredKeys: ["key"] });
		const ofGet = fc.record({ limit: fc.nat(2), keysOnly: fc.boolean() });
		const operation = fc.oneof(
			fc.record({ kind: fc.constant("put" as const), key, value: fc.stringMatching(/^\d{3}$/) }),
			keys.map((each) => ({ kind: "delete" as const, ...each })),
			fc.tuple(keys, ofGet).map(([each, more]) => ({ kind: "get" as const, ...each, ...more })),
		);
		const model = new Map<string, string>();
		const within = ({ key, to = `${key}\0` }: { key: string; to?: string }) =>
			[...model.keys()].filter((each) => each >= key && (to === "" || each < to)).sort();
		const transactions = await fc.sample(fc.array(operation, { minLength: 2, maxLength: 6 }), {
			seed: 1,
			numRuns: 300,
		});
		for (const [at, operations] of transactions.entries()) {
			const holds = at % 3 > 0;
			const comparison = { key: "z", target: "version", relation: holds ? "=" : ">", than: 0 } as const;
			const answer = await client.transact([comparison], holds ? operations : [], holds ? [] : operations);
			// A key is changed twice.
			if (answer.reason === BAD_REQUEST) continue;
			const expected = operations.flatMap((step) => {
				if (step.kind === "put") model.set(step.key, step.value);
				if (step.kind === "delete") for (const each of within(step)) model.delete(each);
				if (step.kind !== "get") return [];
				const found = within(step).slice(0, step.limit || undefined);
				const pairs = found.map((each) => `${each}=${step.keysOnly ? "" : model.get(each)}`);
				return { pairs, more: found.length < within(step).length };
			});
			const reads = answer.reads.map(({ more, pairs }) => ({
				pairs: pairs.map((pair) => `${text(pair.key)}=${text(pair.value)}`),
				more,
			}));
			assert.deepEqual([answer.reason, answer.holds, reads], [DONE, holds, expected], JSON.stringify(operations));
		}
	});

	it("hands over each key that it deletes, although the history forgets them and another client adds more", async () => {
		const other = await BalsaClient.open(options());
		const put = (at: number) => other.put(`order/${1000 + at}`, "x".repeat(100));
		const [key, to] = withPrefix("order/");
		const drain = [
			{ kind: "get", key, to },
			{ kind: "delete", key, to },
		] as const;
		const taken: string[] = [];
		const take = async () => {
			const { reads, reason } = await client.transact([], drain);
			if (reason !== CONFLICT) assert.deepEqual([reason, reads[0].reason], [DONE, DONE]);
			taken.push(...reads.flatMap(keysOf));
		};
		try {
			for (let at = 0; at < 150; at++) await put(at);
			const adding = async () => {
				for (let at = 150; at < 155; at++) await put(at);
			};
			await Promise.all([take(), adding()]);
			await take();
			assert.equal((await client.range(key, to, { revision: 150 })).reason, COMPACTED);
			assert.deepEqual(
				taken,
				Array.from({ length: 155 }, (_, at) => `order/${1000 + at}`),
			);
		} finally {
			other.destroy();
		}
	});

	/** Lets every read fail while the store is at a revision, as if others had overrun the history. */
	function forgetAt(revision: number): void {
		udp.cluster.override = (_, { operation }) =>
			operation === OPERATION_RANGE && udp.cluster.store.revision === revision ? { reason: COMPACTED } : undefined;
	}

	const taking = (keys: { key: string; to?: string }) =>
		(["get", "delete"] as const).map((kind) => ({ kind, ...keys }));

	it("hands over a key that it deletes, although nothing can be read afterwards", async () => {
		await client.put("order", "pizza");
		forgetAt(2);
		const { reads, revision } = await client.transact([], taking({ key: "order" }));
		assert.deepEqual([revision, text(reads[0].pairs[0]?.value)], [2, "pizza"]);
	});

	it("takes a key that is never at rest, but deletes no such range unread", async () => {
		await client.put("order", "pizza");
		forgetAt(1);
		assert.equal((await client.transact([], taking({ key: "a", to: "z" }))).reason, CONFLICT);
		const { reads, revision } = await client.transact([], taking({ key: "order" }));
		assert.deepEqual([revision, text(reads[0].pairs[0]?.value)], [2, "pizza"]);
	});

	it("tells whether a transaction changed a key", async () => {
		await client.put("a", "1");
		const deletion = [{ kind: "delete", key: "a" }] as const;
		const changed = await client.transact([], deletion);
		assert.deepEqual([changed.revision, changed.modRevision], [2, 2]);
		const unchanged = await client.transact([], deletion);
		assert.deepEqual([unchanged.revision, unchanged.modRevision], [2, 0]);
	});

	it("reads nothing after a transaction in a store that was never written", async () => {
		const { reads, reason, revision } = await client.transact([], [{ kind: "get", key: "a" }]);
		assert.deepEqual([reason, revision, reads[0].reason, reads[0].pairs], [DONE, 0, DONE, []]);
	});

	it("refuses a transaction that is longer than a request", async () => {
		const value = Buffer.alloc(700);
		const operations = ["a", "b"].map((key) => ({ kind: "put", key, value }) as const);
		assert.equal((await client.transact([], operations)).reason, REQUEST_TOO_LARGE);
	});

	it("grants a lease and revokes it with its keys", async () => {
		const { createRevision, lease } = await client.grant(60);
		assert.ok(lease > 0 && createRevision === 0);
		await client.put("a", "1", undefined, lease);
		assert.equal((await client.get("a")).lease, lease);
		assert.equal((await client.range("a", "")).pairs[0].lease, lease);
		assert.equal((await client.revoke(lease)).count, 1);
		assert.equal((await client.get("a")).reason, KEY_NOT_FOUND);
		assert.equal((await client.revoke(lease)).reason, LEASE_NOT_FOUND);
	});

	describe("optimistic tasks", () => {
		const raise = async (isolation: number) =>
			client.optimistic(isolation, async (view) => {
				const next = Number(text(await view.get("count"))) + 1;
				view.put("count", String(next));
				return next;
			});

		for (const isolation of [SNAPSHOT_ISOLATION, SERIALIZABLE])
			it(`count without losing a number, at level ${isolation}`, async () => {
				const results = [];
				for (let round = 0; round < 5; round++)
					results.push(...(await Promise.all([raise(isolation), raise(isolation)])));
				assert.deepEqual(
					results.map(({ result }) => result).sort((x, y) => Number(x) - Number(y)),
					Array.from({ length: 10 }, (_, i) => i + 1),
				);
				assert.equal(text((await client.get("count")).value), "10");
			});

		// Two doctors are on call, and each may leave if the other one stays (write skew).
		for (const [isolation, left] of [
			[SNAPSHOT_ISOLATION, 0],
			[SERIALIZABLE, 1],
		])
			it(`leave ${left} on call when both go at once, at level ${isolation}`, async () => {
				for (const name of ["ann", "bob"]) await client.put(`on-call/${name}`, "");
				let waiting = 0;
				let release = () => {};
				const both = new Promise<void>((resolve) => (release = resolve));
				const leave = (name: string) =>
					client.optimistic(isolation, async (view) => {
						const others = await view.range(...withPrefix("on-call/"));
						if (++waiting === 2) release();
						await both;
						if (others.length > 1) view.delete(`on-call/${name}`);
					});
				for (const { reason } of await Promise.all([leave("ann"), leave("bob")])) assert.equal(reason, DONE);
				assert.equal((await client.count(...withPrefix("on-call/"))).count, left);
			});

		it("end as CONFLICT when others never stop, and pass on errors of the task", async () => {
			let runs = 0;
			const answer = await client.optimistic(SERIALIZABLE, async (view) => {
				await view.get("key");
				udp.cluster.put("key", Buffer.from(`${++runs}`));
				view.put("key", "mine");
			});
			assert.deepEqual([answer.reason, runs], [CONFLICT, 10]);
			const failure = client.optimistic(SERIALIZABLE, async () => {
				throw new Error("of the task");
			});
			await assert.rejects(failure, /of the task/);
			assert.ok(!udp.cluster.requests.some(({ request }) => request.command?.operation === PUT));
		});
	});
});
