/** A real etcd that takes the oracle's commands. */
import type {
	Answer,
	Command,
	Comparison,
	Operation,
	Range,
	RangeAnswer,
	Subject,
	Transaction,
} from "../../../sim/store/commands.ts";
import { type EtcdClient, EtcdRefusal } from "../../harness/etcd-client.ts";
import { bytesOf, fromBounds, type KeyValue, toPair } from "./etcd-pairs.ts";
import { EtcdWatches } from "./etcd-watches.ts";

interface Response {
	readonly header: { readonly revision: number };
}

interface RangeResponse extends Response {
	readonly kvs: readonly KeyValue[];
	readonly more: boolean;
	readonly count: number;
}

interface DeleteResponse extends Response {
	readonly deleted: number;
	readonly prev_kvs: readonly KeyValue[];
}

interface TransactionResponse extends Response {
	readonly succeeded: boolean;
	readonly responses: readonly { readonly response_range?: RangeResponse }[];
}

/** Balsa's names for etcd's errors. */
const REASONS: { readonly [words: string]: string } = Object.freeze({
	"etcdserver: duplicate key given in txn request": "BAD_REQUEST",
	"etcdserver: requested lease not found": "LEASE_NOT_FOUND",
	"etcdserver: mvcc: required revision has been compacted": "COMPACTED",
	"etcdserver: mvcc: required revision is a future revision": "FUTURE_REVISION",
});
const TARGETS = Object.freeze({ version: "VERSION", create: "CREATE", mod: "MOD", value: "VALUE", lease: "LEASE" });
const FIELDS = Object.freeze({ ...TARGETS, create: "create_revision", mod: "mod_revision" });
const RELATIONS = Object.freeze({ "=": "EQUAL", "!=": "NOT_EQUAL", "<": "LESS", ">": "GREATER" });

export class EtcdSubject implements Subject {
	private readonly client: EtcdClient;
	private readonly watches: EtcdWatches;

	constructor(client: EtcdClient) {
		this.client = client;
		this.watches = new EtcdWatches(client);
	}

	async answer(command: Command): Promise<Answer> {
		try {
			return await this.ask(command);
		} catch (error) {
			const reason = error instanceof EtcdRefusal ? REASONS[error.message] : undefined;
			if (reason === undefined) throw error;
			return { reason };
		}
	}

	private async ask(command: Command): Promise<Answer> {
		const { client } = this;
		switch (command.kind) {
			case "put":
				return this.put([], command);
			case "compareAndPut": {
				const { key, expected } = command;
				const isSame: Comparison = { key, end: "", target: "mod", relation: "=", number: expected, value: "" };
				return this.put([isSame], { ...command, lease: 0 });
			}
			case "delete": {
				const request = { key: bytesOf(command.key), prev_kv: true };
				const response = await client.call<DeleteResponse>("KV.DeleteRange", request);
				if (response.deleted === 0) return { reason: "KEY_NOT_FOUND" };
				return done(response, { pair: toPair(response.prev_kvs[0]) });
			}
			case "deleteRange": {
				const response = await client.call<DeleteResponse>("KV.DeleteRange", fromBounds(command));
				return done(response, { count: response.deleted });
			}
			case "transaction": {
				const response = await this.transact(command);
				return done(response, { succeeded: response.succeeded });
			}
			case "compact":
				// A physical compaction is complete when etcd answers. A later watch reads from the disk what is left there.
				return done(await client.call("KV.Compact", { revision: command.revision, physical: true }));
			case "range": {
				const response = await client.call<RangeResponse>("KV.Range", rangeRequest(command));
				return done(response, { range: toRange(response) });
			}
			case "watch":
				await this.watches.open(command);
				return done(await client.call<Response>("KV.Range", { key: bytesOf(command.key), count_only: true }));
			case "events": {
				const seen = await this.watches.end(command.puts, command.deletions);
				return { reason: "DONE", revision: command.deletions, seen };
			}
			default:
				return this.lease(command);
		}
	}

	private async lease(
		command: Extract<Command, { kind: "grant" | "revoke" | "leaseKeys" | "leases" }>,
	): Promise<Answer> {
		const { client } = this;
		switch (command.kind) {
			case "grant":
				return done(await client.call("Lease.LeaseGrant", { ID: command.lease, TTL: command.seconds }));
			case "revoke": {
				const { keys } = await this.keysOf(command.lease);
				return done(await client.call("Lease.LeaseRevoke", { ID: command.lease }), { count: keys.length });
			}
			case "leaseKeys": {
				const response = await this.keysOf(command.lease);
				if (response.TTL < 0) return { reason: "LEASE_NOT_FOUND" };
				return done(response, { keys: response.keys.map((key) => key.toString("latin1")).sort() });
			}
			case "leases": {
				const response = await client.call<Response & { leases: { ID: number }[] }>("Lease.LeaseLeases", {});
				return done(response, { leases: response.leases.map(({ ID }) => ID).sort((x, y) => x - y) });
			}
		}
	}

	private keysOf(lease: number): Promise<Response & { TTL: number; keys: Buffer[] }> {
		return this.client.call("Lease.LeaseTimeToLive", { ID: lease, keys: true });
	}

	/** Puts in a transaction that also reads, because etcd's own PUT does not return the new numbers of the key. */
	private async put(
		comparisons: readonly Comparison[],
		{ key, value, lease }: { key: string; value: string; lease: number },
	): Promise<Answer> {
		const read = { request_range: { key: bytesOf(key) } };
		const put = operationRequest({ kind: "put", key, value, lease });
		const compare = comparisons.map(compareRequest);
		const response = await this.client.call<TransactionResponse>("KV.Txn", {
			compare,
			success: [put, read],
			failure: [read],
		});
		const found = response.responses.at(-1)?.response_range?.kvs[0];
		const pair = found === undefined ? null : toPair(found);
		return response.succeeded ? done(response, { pair }) : { reason: "CONFLICT", pair };
	}

	private transact({ comparisons, thens, elses }: Transaction): Promise<TransactionResponse> {
		return this.client.call("KV.Txn", {
			compare: comparisons.map(compareRequest),
			success: thens.map(operationRequest),
			failure: elses.map(operationRequest),
		});
	}

	close(): void {
		this.watches.close();
	}
}

function done({ header }: Response, answer: Omit<Answer, "reason" | "revision"> = {}): Answer {
	return { reason: "DONE", revision: header.revision, ...answer };
}

function toRange({ kvs, more, count }: RangeResponse): RangeAnswer {
	return { pairs: kvs.map(toPair), more, count };
}

function compareRequest(comparison: Comparison): object {
	const { target, relation, value, number } = comparison;
	if (target === "count") throw new Error("etcd compares no number of keys");
	return {
		...fromBounds(comparison),
		target: TARGETS[target],
		result: RELATIONS[relation],
		[FIELDS[target].toLowerCase()]: target === "value" ? bytesOf(value) : number,
	};
}

function operationRequest(operation: Operation): object {
	const { kind, key } = operation;
	if (kind === "delete") return { request_delete_range: fromBounds(operation) };
	return { request_put: { key: bytesOf(key), value: bytesOf(operation.value), lease: operation.lease } };
}

function rangeRequest(range: Range): object {
	return {
		...fromBounds(range),
		limit: range.limit,
		revision: range.revision,
		keys_only: range.keysOnly,
		count_only: range.countOnly,
		min_mod_revision: range.minMod,
		max_mod_revision: range.maxMod,
		min_create_revision: range.minCreate,
		max_create_revision: range.maxCreate,
	};
}
