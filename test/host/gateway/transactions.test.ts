/** What the oracle cannot see: the log, the limits of profile M, and a write of others at the worst moment. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { Duplex } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { Metadata } from "@grpc/grpc-js";
import { Backend } from "../../../host/gateway/backend.ts";
import { describedIn } from "../../../host/gateway/interface.ts";
import { Transactions } from "../../../host/gateway/kv/transaction.ts";
import { leaseService } from "../../../host/gateway/leases.ts";
import type { TransactionRequest } from "../../../host/gateway/messages.ts";
import { type BalsaClient, withPrefix } from "../../../platform/node/client/client.ts";
import type { Message } from "../../../scripts/verify/oracle/gateway/server.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "../cli/host-cluster.ts";

const { Txn } = describedIn("etcd.proto")("etcdserverpb.KV");
const PATIENT_MS = 60_000;

const bytes = (text: string) => Buffer.from(text);
const prefix = (text: string) => ({ key: bytes(text), range_end: withPrefix(text)[1] });
const put = (key: string, value: string, more = {}) => ({
	request_put: { key: bytes(key), value: bytes(value), ...more },
});
const get = (key: string, more = {}) => ({ request_range: { key: bytes(key), ...more } });
const version = (key: string, result: string, version: number | string) => ({ key: bytes(key), result, version });
const times = <Item>(length: number, item: (at: number) => Item) => Array.from({ length }, (_, at) => item(at));

let cluster: HostCluster;
let backend: Backend;
let other: BalsaClient;

async function start(): Promise<void> {
	cluster = await HostCluster.start(1);
	backend = await Backend.open(cluster.target);
	other = await cluster.client();
	await other.put("first", "", PATIENT_MS);
}

/** Runs a request as it comes from the wire. */
function run(request: object, transactions = new Transactions(backend)): Promise<Message> {
	return transactions.run(Txn.requestDeserialize(Txn.requestSerialize(request)) as TransactionRequest, PATIENT_MS);
}

/** @returns the number of entries that an action adds to the log */
async function entriesOf(action: () => Promise<unknown>): Promise<number> {
	const last = () => cluster.members.get(1)?.running.raft.log.lastIndex ?? Number.NaN;
	const before = last();
	await action();
	return last() - before;
}

/** Lets another client write between the reads of the next transaction and its command. */
function interfere(write: () => Promise<unknown>): void {
	backend.write = async (command) => {
		Reflect.deleteProperty(backend, "write");
		await write();
		return backend.write(command);
	};
}

async function textOf(key: string): Promise<string> {
	return Buffer.from((await other.get(key, PATIENT_MS)).value).toString();
}

function describeTransactions(): void {
	it("compare with the numbers that Go's STM sends, and with negative ones", async () => {
		const isOlder = { key: bytes("stm"), target: "MOD", result: "LESS", mod_revision: "9223372036854775807" };
		const compare = [isOlder, version("missing", "GREATER", -1), version("missing", "NOT_EQUAL", -1)];
		assert.equal((await run({ compare, success: [put("stm", "1")] }))["succeeded"], true);
		const isNegative = [version("missing", "EQUAL", -1)];
		assert.equal((await run({ compare: isNegative, success: [put("stm", "2")] }))["succeeded"], false);
		assert.equal(await textOf("stm"), "1");
	});

	it("apply nothing when they are refused", async () => {
		const refused: [object, RegExp][] = [
			[get(""), /key is not provided/],
			[get("k".repeat(200)), /KEY_TOO_LARGE/],
			[get("k".repeat(100_000)), /request is too large/],
			[get("k", { revision: 2 ** 53 }), /future revision/],
			[get("k", { sort_target: 9 }), /has no sort_target 9/],
			[put("missing", "", { ignore_value: true }), /key not found/],
			[put("k", "", { lease: -1 }), /lease not found/],
			[{ request_txn: { success: times(16, (at) => put(`k${at}`, "")) } }, /too many operations/],
			[
				{ request_txn: { success: times(9, () => ({ request_txn: { success: times(99, () => get("k")) } })) } },
				/too many/,
			],
		];
		for (const [operation, error] of refused)
			await assert.rejects(run({ success: [put("no", "1"), operation] }), error);
		assert.equal(await textOf("no"), "");
	});

	it("are not refused for the branch that they do not take", async () => {
		await other.compact((await other.put("old", "1")).revision);
		const wrong = [
			get("old", { revision: 1 }),
			put("k", "", { lease: -1 }),
			put("k", "v".repeat(600)),
			get("k".repeat(200)),
		];
		for (const [at, operation] of wrong.entries()) {
			await run({ success: [put("taken", `${at}`)], failure: [operation] });
			assert.equal(await textOf("taken"), `${at}`);
		}
	});

	it("tell the previous values of a deletion that is larger than the history, whatever others write", async () => {
		const value = "v".repeat(450);
		const others = [async () => {}, () => other.put("elsewhere", ""), () => other.put("large/20", value)];
		for (const [round, write] of others.entries()) {
			await Promise.all(times(20, (at) => other.put(`large/${at}`, value)));
			interfere(write);
			const { responses } = await run({ success: [{ request_delete_range: { ...prefix("large/"), prev_kv: true } }] });
			const values = responses[0].response_delete_range.prev_kvs.map(
				(pair: Message) => `${Buffer.from(pair["value"])}`,
			);
			assert.deepEqual(
				values,
				times(round === 2 ? 21 : 20, () => value),
			);
		}
	});

	it("keep the value that a key has when they are applied", async () => {
		const { lease } = await other.grant(600);
		await other.put("kept", "old");
		interfere(() => other.put("kept", "new"));
		await run({ success: [put("kept", "", { ignore_value: true, lease })] });
		assert.deepEqual([await textOf("kept"), (await other.get("kept")).lease], ["new", lease]);
		await other.revoke(lease);
	});

	it("take the nested branch that is right when they are applied", async () => {
		const inner = {
			compare: [version("flag", "GREATER", 0)],
			success: [put("way", "then")],
			failure: [put("way", "else")],
		};
		for (const [write, way] of [
			[() => other.put("flag", ""), "then"],
			[() => other.delete("flag"), "else"],
		] as const) {
			interfere(write);
			await run({ success: [{ request_txn: inner }] });
			assert.equal(await textOf("way"), way);
		}
	});

	it("may have more comparisons than a command holds, and longer ones", async () => {
		const value = "v".repeat(512);
		await other.put("long", value);
		const isLong = { key: bytes("long"), target: "VALUE", value: bytes(value) };
		const areMissing = times(40, (at) => version(`many/${at}`, "EQUAL", 0));
		const cases: [object[], () => Promise<unknown>][] = [
			[areMissing, () => other.put("many/7", "")],
			[[isLong], () => other.put("long", "")],
		];
		for (const [compare, write] of cases) {
			const request = { compare, success: [put("long", value)], failure: [{ request_txn: {} }] };
			assert.equal((await run(request))["succeeded"], true);
			interfere(write);
			assert.equal((await run(request))["succeeded"], false);
		}
	});

	it("add nothing to the log if they only read, or take a branch that only reads", async () => {
		const exists = [version("first", "GREATER", 0)];
		const requests = [
			{},
			{ compare: exists, success: times(128, (at) => get(`k${at}`)) },
			{ compare: exists, success: [get("first")], failure: [put("first", "")] },
			{ success: [{ request_txn: { compare: exists, success: [get("first")], failure: [put("first", "")] } }] },
			{ success: [{ request_delete_range: prefix("nothing/") }] },
		];
		for (const request of requests) assert.equal(await entriesOf(() => run(request)), 0);
	});

	it("add one entry for a client that polls for a key that is taken", async () => {
		const transactions = new Transactions(backend);
		const take = { compare: [version("lock", "EQUAL", 0)], success: [put("lock", "mine")], failure: [get("lock")] };
		await run({ success: [put("lock", "theirs")] });
		const poll = async () => {
			for (let at = 0; at < 5; at++) assert.equal((await run(take, transactions))["succeeded"], false);
		};
		assert.equal(await entriesOf(poll), 1);
		await other.delete("lock");
		assert.equal((await run(take, transactions))["succeeded"], true);
	});

	it("make a compare-and-swap with one entry and no read", async () => {
		await run({ success: [put("swap", "0")] });
		const swap = { compare: [version("swap", "EQUAL", 1)], success: [put("swap", "1")], failure: [get("swap")] };
		backend.client.getAt = () => assert.fail("it reads");
		try {
			assert.equal(await entriesOf(() => run(swap)), 1);
		} finally {
			Reflect.deleteProperty(backend.client, "getAt");
		}
		assert.equal(await textOf("swap"), "1");
	});
}

function describeKeepAlives(): void {
	const REQUESTS = 100;

	it("wait for a client that does not read, and all get their answers in order after it has closed its half", async () => {
		const { lease } = await other.grant(600);
		const ids = times(REQUESTS, (at) => [lease, 0, -1, "9223372036854775807"][at % 4]);
		const answers: Message[] = [];
		let read: (() => void) | undefined;
		const call = new Duplex({
			objectMode: true,
			read() {},
			write(answer, _, written) {
				if (answers.push(answer) > 1) return written();
				read = written;
				this.emit("stuck");
			},
		});
		(leaseService(backend)["LeaseKeepAlive"] as (...call: unknown[]) => void)(
			Object.assign(call, { metadata: new Metadata() }),
		);
		for (const ID of ids) call.push({ ID });
		call.push(null);
		await once(call, "stuck");
		await backend.now(PATIENT_MS);
		await turn();
		assert.equal(REQUESTS - call.readableLength, 8);
		read?.();
		await once(call, "finish");
		assert.deepEqual(
			answers.map(({ ID, TTL }) => [ID, TTL > 0]),
			ids.map((ID) => [ID, ID === lease]),
		);
	});
}

describe("at the gateway,", () => {
	useQuickTime();
	before(start);
	after(async () => {
		await backend.close();
		cluster.stop();
	});
	describe("transactions", describeTransactions);
	describe("keep-alives", describeKeepAlives);
});
