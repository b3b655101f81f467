/** Random requests of etcd's API. They have few keys, so that they meet often, and many numbers at the edges. */
import { Random } from "../../../../sim/random.ts";
import { bytesOf } from "../etcd-pairs.ts";
import type { Call, Message } from "./server.ts";

/** etcd keeps the order of equal pairs only if it sorts at most twelve. */
export const KEYS = ["\x01", "a", "a\0", "a/1", "a/2", "ab", "b", "b/1", "c", "\xff"].map(bytesOf);
const ENDS = [...KEYS, ...["\0", "\0", "a0", "b0", "d", "\xff\xff"].map(bytesOf)];
const VALUES = ["", "0", "1", "1", "10", "\0\xff", "x".repeat(70)].map(bytesOf);
const NOTHING = bytesOf("");
const EDGES = [-(2n ** 63n), -(2n ** 53n) - 1n, -2n, -1n, 0n, 2n ** 63n - 1n]
	.concat([48n, 53n].flatMap((bits) => [-1n, 0n, 1n].map((step) => 2n ** bits + step)))
	.map(String);
/** No lease ends by itself during a run. */
export const LONG_SECONDS = 86_400;
const LEASES_MAX = 4;
const FIELDS = { VERSION: "version", CREATE: "create_revision", MOD: "mod_revision", VALUE: "value", LEASE: "lease" };

/** What the answers so far have told. */
export interface Known {
	revision: number;
	compacted: number;
	/** The leases that live, and the last one that has ended. */
	leases: string[];
	ended: string;
}

export class RandomRequests {
	readonly random: Random;
	readonly #known: Known;

	constructor(seed: number, known: Known) {
		this.random = new Random(seed);
		this.#known = known;
	}

	pick<Item>(items: readonly Item[]): Item {
		return items[this.random.below(items.length)];
	}

	/** @returns the field in so many of a thousand cases */
	#maybe(permille: number, name: string, value: () => unknown = () => true): Message {
		return this.random.chance(permille) ? { [name]: value() } : {};
	}

	#list(most: number, item: () => Message): Message[] {
		return Array.from({ length: this.random.chance(10) ? 3 * most : this.random.between(0, most) }, item);
	}

	#orEdge(number: number | string): string {
		return this.random.chance(150) ? this.pick(EDGES) : String(number);
	}

	#revision(): string {
		const { compacted, revision } = this.#known;
		const near = this.random.chance(150) ? compacted + 1 : revision + 1;
		return this.#orEdge(near - this.random.below(near === revision + 1 ? 12 : 3));
	}

	#lease(): string {
		const { ended, leases } = this.#known;
		return this.#orEdge(leases.length === 0 || this.random.chance(80) ? ended : this.pick(leases));
	}

	#key(): Buffer {
		return this.random.chance(4) ? NOTHING : this.pick(KEYS);
	}

	/** An empty end is left out. If it is sent, etcd takes it for no end. */
	#keys(ofRanges: number): Message {
		return { key: this.#key(), ...this.#maybe(ofRanges, "range_end", () => this.pick(ENDS)) };
	}

	#range(ofRevisions: number): Message {
		const bounds = ["min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision"];
		return Object.assign(
			this.#keys(700),
			this.#maybe(300, "limit", () => this.#orEdge(this.random.between(1, 4))),
			this.#maybe(ofRevisions, "revision", () => this.#revision()),
			this.#maybe(400, "sort_order", () => this.pick(["ASCEND", "DESCEND"])),
			this.#maybe(400, "sort_target", () => this.pick(["KEY", "VERSION", "CREATE", "MOD", "VALUE"])),
			...["serializable", "keys_only", "count_only"].map((name) => this.#maybe(150, name)),
			...bounds.map((name) => this.#maybe(80, name, () => this.#revision())),
		);
	}

	#put(mayKeep: boolean): Message {
		const [ignore_value, ignore_lease] = [0, 1].map(() => mayKeep && this.random.chance(120));
		return {
			key: this.#key(),
			ignore_value,
			ignore_lease,
			...this.#maybe(ignore_value ? 30 : 1000, "value", () => this.pick(VALUES)),
			...this.#maybe(ignore_lease ? 30 : 250, "lease", () => this.#lease()),
			...this.#maybe(400, "prev_kv"),
		};
	}

	#deletion(): Message {
		return { ...this.#keys(350), ...this.#maybe(500, "prev_kv") };
	}

	#comparison(): Message {
		const target = this.pick(Object.keys(FIELDS)) as keyof typeof FIELDS;
		// A client may also fill the field of another target.
		const field = this.random.chance(30) ? this.pick(Object.values(FIELDS)) : FIELDS[target];
		const operand = () => {
			if (field === "value") return this.pick(VALUES);
			if (this.random.chance(200)) return "0";
			if (field === "version") return this.#orEdge(this.random.below(4));
			return field === "lease" ? this.#lease() : this.#revision();
		};
		const result = this.pick(["EQUAL", "GREATER", "LESS", "NOT_EQUAL", "NOT_EQUAL"]);
		return { ...this.#keys(250), target, result, [field]: operand() };
	}

	#operation(depth: number, mayKeep: boolean): Message {
		const kind = this.random.below(1000);
		if (kind < 400) return { request_range: this.#range(120) };
		if (kind < 720) return { request_put: this.#put(mayKeep) };
		if (kind < 860 || depth === 0) return { request_delete_range: this.#deletion() };
		return kind < 997 ? { request_txn: this.#transaction(depth - 1, mayKeep) } : {};
	}

	#transaction(depth: number, mayKeep: boolean): Message {
		const [success, failure] = [4, 3].map((most) => this.#list(most, () => this.#operation(depth, mayKeep)));
		return { compare: this.#list(2, () => this.#comparison()), success, failure };
	}

	/** A transaction at a limit of the number of its operations: etcd's, or that of a command. */
	#longTransaction(): Message {
		const items = (lengths: number[], item: (at: number) => Message) =>
			Array.from({ length: this.pick(lengths) }, (_, at) => item(at));
		const compare = items([0, 1, 17, 128], (at) => ({ ...this.#keys(50), result: "LESS", version: 1000 + at }));
		const reads = items([0, 0, 0, 114, 127, 128], () => ({ request_range: { key: this.pick(KEYS) } }));
		const deletions = items([0, 13, 15, 16], (at) => ({ request_delete_range: { key: bytesOf(`z${at}`) } }));
		return { compare, success: [...deletions, { request_put: this.#put(true) }, ...reads] };
	}

	#leaseCall(): Call {
		const kind = this.random.below(10);
		if (kind < 3 && this.#known.leases.length < LEASES_MAX) {
			const TTL = this.#orEdge(this.pick([1, LONG_SECONDS, LONG_SECONDS, LONG_SECONDS, 9e9, 9e9 + 1]));
			return { name: "Lease.LeaseGrant", request: { TTL, ...this.#maybe(30, "ID", () => "7") } };
		}
		if (kind === 3) return { name: "Lease.LeaseLeases", request: {} };
		const request = { ID: this.#lease() };
		if (kind < 5) return { name: "Lease.LeaseRevoke", request };
		if (kind < 7) return { name: "Lease.LeaseKeepAlive", request };
		return { name: "Lease.LeaseTimeToLive", request: { ...request, ...this.#maybe(700, "keys") } };
	}

	/** @returns a call with one response */
	call(): Call {
		const kind = this.random.below(1000);
		if (kind < 200) return { name: "KV.Range", request: this.#range(350) };
		if (kind < 430) return { name: "KV.Put", request: this.#put(true) };
		if (kind < 480) return { name: "KV.DeleteRange", request: this.#deletion() };
		if (kind < 485) return { name: "KV.Txn", request: this.#longTransaction() };
		if (kind < 880) return { name: "KV.Txn", request: this.#transaction(2, this.random.chance(500)) };
		return kind < 895 ? this.compaction() : this.#leaseCall();
	}

	/** @returns a transaction that may get into the way of others */
	racer(): Call {
		const { compare, failure, success } = this.#transaction(1, true);
		const request = { compare, failure, success: [...success, { request_put: this.#put(true) }] };
		return { name: "KV.Txn", request };
	}

	/** A physical compaction is complete when etcd answers. */
	compaction(revision = this.#revision()): Call {
		return { name: "KV.Compact", request: { revision, physical: true } };
	}

	/** @param ids of the stream's watches @returns a request for a new one */
	watch(ids: readonly string[]): Message {
		const free = ["100", ...EDGES.filter((id) => id !== "-1")];
		return {
			...this.#keys(650),
			...this.#maybe(600, "start_revision", () => this.#revision()),
			...this.#maybe(250, "watch_id", () => this.pick([...ids, ...free])),
			...this.#maybe(500, "prev_kv"),
			...this.#maybe(200, "fragment"),
			filters: ["NOPUT", "NODELETE"].filter(() => this.random.chance(200)),
		};
	}
}
