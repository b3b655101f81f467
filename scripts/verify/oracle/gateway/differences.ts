/** Where the gateway differs from etcd by intention. The oracle allows these differences and no others. */
import { U32_MAX } from "../../../../core/command.ts";
import { PROFILE_L } from "../../../../core/limits.ts";
import type { Known } from "./requests.ts";
import type { Call, Message } from "./server.ts";

interface Difference {
	readonly about: string;
	readonly etcd: string;
	readonly gateway: string;
}

/** The gateway may refuse such a call with this text. Then etcd does not get it, so that both keep the same keys. */
interface Refusal extends Difference {
	readonly text: RegExp;
	readonly concerns: (call: Call) => boolean;
}

/** The gateway must answer such a part of a request as etcd answers another. */
interface Reading extends Difference {
	/** @param name of the method, or of the field that holds the part @returns the fields that etcd gets instead */
	readonly instead: (name: string, part: Message, known: Known) => Message | false;
}

/** @returns the operations of a list, with those of both branches of its nested transactions */
function within(operations: readonly Message[] = []): Message[] {
	return operations.flatMap((one) => [
		one,
		...within(one["request_txn"]?.success),
		...within(one["request_txn"]?.failure),
	]);
}

/** @returns the most puts and deletions that a branch of the transaction has */
function changesOf({ failure = [], success = [] }: Message): number {
	const ofOperation = ({ request_range, request_txn }: Message) =>
		request_txn ? changesOf(request_txn) : Number(request_range === undefined);
	const ofList = (list: Message[]) => list.reduce((sum, operation) => sum + ofOperation(operation), 0);
	return Math.max(ofList(success), ofList(failure));
}

/** @returns true if a list puts a key that it also deletes in one of the ways that etcd's check overlooks */
function isOverlooked(operations: readonly Message[] = []): boolean {
	const all = within(operations);
	return all.some((operation) => {
		const { key, range_end } = operation["request_delete_range"] ?? {};
		const isOpen = range_end?.equals(Buffer.of(0));
		if (!key || (!isOpen && operations.includes(operation))) return false;
		const has = (put: Buffer) =>
			range_end ? put.compare(key) >= 0 && (isOpen || put.compare(range_end) < 0) : put.equals(key);
		return all.some(({ request_put }) => request_put && has(request_put.key));
	});
}

export const REFUSALS: readonly Refusal[] = Object.freeze([
	{
		about: "more than 14 puts and deletions in the branch that is taken",
		etcd: "takes 128",
		gateway: "takes 16, or fewer with comparisons, and else refuses: too many operations",
		text: /^etcdserver: too many operations/,
		concerns: ({ name, request }) => name === "KV.Txn" && changesOf(request) > PROFILE_L.operations - 2,
	},
	{
		about: "a put of a key that the same branch deletes, without an end or in a nested transaction",
		etcd: "may overlook it, and changes the key twice in one revision",
		gateway: "refuses: duplicate key",
		text: /^etcdserver: duplicate key/,
		concerns: ({ request }) => isOverlooked(request["success"]) || isOverlooked(request["failure"]),
	},
	{
		about: "a lease with an id of the client's choice",
		etcd: "grants it",
		gateway: "refuses: UNIMPLEMENTED",
		text: /^NOT_IN_BALSA: a lease/,
		concerns: ({ name, request }) => name === "Lease.LeaseGrant" && "ID" in request,
	},
]);

export const COMPACTED_WATCH: Reading = {
	about: "a watch from the compacted revision or before",
	etcd: "serves the compacted revision without its deletions, and names it as `compact_revision`",
	gateway: "serves and names the revision after it",
	instead: (name, { start_revision }, { compacted }) =>
		name === "Watch.Watch" && Number(start_revision) === compacted && { start_revision: String(compacted - 1) },
};

const READINGS: readonly Reading[] = Object.freeze([
	{
		about: "a time to live from 136 to 285 years",
		etcd: "grants it",
		gateway: "grants 136 years",
		instead: (name, { TTL }) => name === "Lease.LeaseGrant" && TTL > U32_MAX && TTL <= 9e9 && { TTL: U32_MAX },
	},
	{
		about: "a range with a limit, sorted by another field than the key, without an order",
		etcd: "sorts only the first keys",
		gateway: "sorts all keys",
		instead: (_, { limit, sort_order, sort_target = "KEY" }) =>
			limit > 0 && !sort_order && sort_target !== "KEY" && { sort_order: "ASCEND" },
	},
	{
		about: "a read at revision -1 in a transaction",
		etcd: "refuses it once the store was compacted",
		gateway: "reads the latest revision",
		instead: (name, { revision }) => name === "request_range" && revision === "-1" && { revision: "0" },
	},
	COMPACTED_WATCH,
]);

export const EARLY_PROGRESS: Difference = {
	about: "a request for progress while a watch of the stream waits for a later revision",
	etcd: "3.4 answers, 3.5 does not",
	gateway: "does not answer",
};

export const DIFFERENCES: readonly Difference[] = Object.freeze([...REFUSALS, ...READINGS, EARLY_PROGRESS]);

/** @param met hears of each difference that applies @returns the request as etcd must get it for the same answer */
export function forEtcd({ name, request }: Call, known: Known, met: (difference: Difference) => void): Message {
	const inner = (field: string, value: unknown): unknown => {
		if (Array.isArray(value)) return value.map((item) => inner(field, item));
		if (typeof value !== "object" || Buffer.isBuffer(value)) return value;
		return forEtcd({ name: field, request: value as Message }, known, met);
	};
	const copy = Object.fromEntries(Object.entries(request).map(([field, value]) => [field, inner(field, value)]));
	for (const reading of READINGS) {
		const fields = reading.instead(name, request, known);
		if (fields) met(reading);
		Object.assign(copy, fields);
	}
	return copy;
}
