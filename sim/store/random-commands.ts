/** Random commands for the oracle. They use few keys and short ranges, so they often meet. The seed decides them all. */
import { Random } from "../random.ts";
import type { Bounds, Command, Comparison, Operation, Range } from "./commands.ts";
import type { StoreModel } from "./model.ts";

/** Some are prefixes of others, and two have the lowest and the highest byte. */
const KEYS: readonly string[] = Object.freeze(["\0", "a", "a\0", "ab", "b", "ba", "c", "\xff"]);
/** The last has a longer CBOR header. */
const VALUES: readonly string[] = Object.freeze(["", "\0", "x", "y", "xy", "long ".repeat(6)]);
const EVERY_KEY = Object.freeze({ key: "\0", end: "\0" });
/** So long that etcd ends no lease by itself. */
const LEASE_SECONDS = 1_000_000;
const LEASES_MAX = 12;
/** Commands between two endings of all watches. */
const ROUND = { least: 50, most: 400 };

type Make = () => Command;

export class RandomCommands {
	private readonly random: Random;
	/** The store after the commands so far, because new commands name its revisions and leases. */
	private readonly model: StoreModel;
	/** Commands that must come next, in this order. */
	private readonly planned: Make[] = [];
	private left = ROUND.least;
	private leases = 0;
	private readonly targets: readonly Comparison["target"][];
	/** By weight. */
	private readonly makers: readonly Make[];

	/** @param hasCounts the store can compare the number of keys, which etcd cannot */
	constructor(seed: number, model: StoreModel, hasCounts = false) {
		const targets = ["version", "create", "mod", "value", "lease"] as const;
		this.targets = hasCounts ? [...targets, "count"] : targets;
		this.random = new Random(seed);
		this.model = model;
		const weights: readonly (readonly [number, Make])[] = [
			[20, () => ({ kind: "put", key: this.key(), value: this.value(), lease: this.leaseOrNone() })],
			[6, () => ({ kind: "compareAndPut", value: this.value(), ...this.expected() })],
			[6, () => ({ kind: "delete", key: this.key() })],
			[4, () => ({ kind: "deleteRange", ...this.bounds() })],
			[22, () => this.transaction()],
			[26, () => ({ kind: "range", ...this.range() })],
			[2, () => this.grant()],
			[2, () => ({ kind: "revoke", lease: this.lease() })],
			[3, () => ({ kind: "leaseKeys", lease: this.lease() })],
			[1, () => ({ kind: "leases" })],
			[1, () => this.refusedCompaction()],
			[4, () => this.watch()],
		];
		this.makers = weights.flatMap(([weight, make]) => new Array<Make>(weight).fill(make));
	}

	next(): Command {
		if (this.planned.length === 0 && --this.left <= 0) this.endRound();
		const make = this.planned.shift() ?? this.pick(this.makers);
		return make();
	}

	/** Ends the watches and then compacts. When etcd compacts, it may cancel a watch that is behind. */
	private endRound(): void {
		this.left = this.random.between(ROUND.least, ROUND.most);
		const puts = KEYS.map((key): Operation => ({ kind: "put", key, value: "last", lease: 0 }));
		const putAll = (): Command => ({ kind: "transaction", comparisons: [], thens: puts, elses: [] });
		this.planned.push(
			// Twice, because a watch may begin one revision after the next one.
			putAll,
			putAll,
			() => ({ kind: "deleteRange", ...EVERY_KEY }),
			() => ({ kind: "events", puts: this.model.revision - 1, deletions: this.model.revision }),
		);
		if (this.random.chance(700)) this.planned.push(() => this.compaction());
	}

	private pick<Item>(items: readonly Item[]): Item {
		return items[this.random.below(items.length)];
	}

	private key(): string {
		return this.pick(KEYS);
	}

	/** @returns a key, and a revision that it has in most cases */
	private expected(): { key: string; expected: number } {
		const key = this.key();
		return { key, expected: this.random.chance(600) ? (this.model.at(key)?.mod ?? 0) : this.revision() };
	}

	private value(): string {
		return this.pick(VALUES);
	}

	/** @returns a lease that exists in most cases */
	private lease(): number {
		const { leases } = this.model;
		return leases.size === 0 || this.random.chance(100) ? this.leases + 1 : this.pick([...leases]);
	}

	private grant(): Command {
		if (this.model.leases.size >= LEASES_MAX) return { kind: "revoke", lease: this.lease() };
		return { kind: "grant", lease: ++this.leases, seconds: LEASE_SECONDS };
	}

	private leaseOrNone(): number {
		return this.random.chance(600) ? 0 : this.lease();
	}

	private bounds(): Bounds {
		const key = this.key();
		const chance = this.random.below(10);
		if (chance < 4) return { key, end: "" };
		if (chance < 5) return { key, end: "\0" };
		const other = this.key();
		// A tenth of the ranges has its end before its beginning.
		return chance < 9 && other < key ? { key: other, end: key } : { key, end: other };
	}

	/** @returns 0, or a revision near the current or the compacted one; sometimes a future one */
	private revision(): number {
		const { revision, compacted } = this.model;
		const chance = this.random.below(10);
		if (chance < 2) return 0;
		if (chance < 4) return Math.max(0, compacted + this.random.between(-1, 2));
		if (chance < 5) return revision + this.random.between(0, 2);
		return Math.max(0, revision - this.random.below(chance < 8 ? 12 : 200));
	}

	private range(): Range {
		const isBounded = this.random.chance(250);
		const bound = () => (isBounded && this.random.chance(400) ? this.revision() : 0);
		return {
			...this.bounds(),
			revision: this.random.chance(500) ? this.revision() : 0,
			limit: this.random.chance(300) ? this.random.between(1, 4) : 0,
			keysOnly: this.random.chance(100),
			countOnly: this.random.chance(100),
			minMod: bound(),
			maxMod: bound(),
			minCreate: bound(),
			maxCreate: bound(),
		};
	}

	private transaction(): Command {
		const list = <Item>(most: number, make: () => Item) =>
			Array.from({ length: this.random.between(0, most) }, () => make());
		return {
			kind: "transaction",
			comparisons: list(2, () => this.comparison()),
			thens: list(4, () => this.operation()),
			elses: list(3, () => this.operation()),
		};
	}

	private comparison(): Comparison {
		const target = this.pick(this.targets);
		const few = () => this.random.below(4);
		const number = { version: few, count: few, lease: () => this.leaseOrNone(), value: () => 0 };
		return {
			...this.bounds(),
			target,
			relation: this.pick(["=", "!=", "<", ">"]),
			value: target === "value" ? this.value() : "",
			number: target === "create" || target === "mod" ? this.revision() : number[target](),
		};
	}

	private operation(): Operation {
		if (this.random.chance(700))
			return { kind: "put", key: this.key(), value: this.value(), lease: this.leaseOrNone() };
		return { kind: "delete", ...this.bounds() };
	}

	private watch(): Command {
		const filter = this.random.below(6);
		return { kind: "watch", ...this.bounds(), from: this.revision(), puts: filter !== 0, deletions: filter !== 1 };
	}

	private compaction(): Command {
		const { revision, compacted } = this.model;
		const depth = this.random.below(this.random.chance(500) ? 4 : 300);
		return { kind: "compact", revision: Math.max(compacted + 1, revision - depth) };
	}

	private refusedCompaction(): Command {
		const { revision, compacted } = this.model;
		const isEarly = compacted > 0 && this.random.chance(500);
		return {
			kind: "compact",
			revision: isEarly ? compacted - this.random.below(2) : revision + this.random.between(1, 3),
		};
	}
}
