/** Mistakes with transactions, ranges and revisions: what etcd's users rely on, and what optimistic transactions need. */
import type { Mutant } from "../mutant.ts";

export const TRANSACTION_MUTANTS: readonly Mutant[] = [
	{
		id: "140",
		name: "a comparison over a range holds if it holds for the first key",
		oracle: "S4",
		why: "it must hold for every key, or a changed key goes unnoticed",
		edits: [
			{
				in: "LongCommand.compare",
				find: "transaction.holdsFor(view.found, keys.bytes)",
				replace: "this.tally > 0 || transaction.holdsFor(view.found, keys.bytes)",
			},
		],
	},
	{
		id: "140b",
		name: "a comparison of a missing key always holds",
		oracle: "S4",
		why: "`version = 1` must fail for a key that does not exist",
		edits: [
			{
				in: "Transaction.holdsForCount",
				find: "count > 0 && fields[TARGET] !== TARGET_COUNT",
				replace: "fields[TARGET] !== TARGET_COUNT",
			},
		],
	},
	{
		id: "140c",
		name: "the number of keys includes deleted ones",
		oracle: "S4",
		why: "a replica that has forgotten them counts others, and takes the other branch",
		edits: [
			{
				in: "LongCommand.compare",
				find: "transaction.holdsForCount(this.tally)",
				replace:
					"transaction.holdsForCount(transaction.fields[0] === TARGET_COUNT ? this.store.range.end(this.store.keys, this.store.range.start(this.store.keys)) - this.store.range.start(this.store.keys) : this.tally)",
			},
		],
	},
	{
		id: "140d",
		name: "a transaction is applied although not all of it has room",
		oracle: "S4",
		why: "a transaction is applied as a whole or not at all",
		edits: [
			{
				in: "LongCommand.admitPuts",
				find: "this.used > capacity || this.tally > countMax",
				replace: "this.item === this.transaction.comparisons && (this.used > capacity || this.tally > countMax)",
			},
		],
	},
	{
		id: "140e",
		name: "a transaction puts a key without the lease that it names, if that has ended",
		oracle: "S4",
		why: "the key would outlive its holder",
		edits: [
			{
				in: "LongCommand.admitsLease",
				find: "if (reason !== DONE) this.refuse(reason);",
				replace: "if (reason === LEASE_NOT_FOUND) return true; if (reason !== DONE) this.refuse(reason);",
			},
		],
	},
	{
		id: "140f",
		name: "a deletion that finds no key takes a revision",
		oracle: "S4",
		why: "watches and reads would wait for a revision in which nothing happened",
		edits: [{ in: "LongCommand.apply", find: "this.tally > 0", replace: "true" }],
	},
	{
		id: "140g",
		name: "a compaction may name an earlier revision than the last one",
		oracle: "S4",
		why: "the client is told that the earlier revision can be read",
		edits: [{ in: "Store.compact", find: "if (revision <= this.history.compacted) return COMPACTED;", replace: "" }],
	},
	{
		id: "141",
		name: "a serializable transaction does not notice that a key of its range was deleted",
		oracle: "S5",
		why: "no comparison over the keys that are there shows that one is missing",
		edits: [
			{
				in: "Optimistic.readRange",
				find: "const reason = builder.compare(TARGET_COUNT, EQUAL, count, first, firstOffset, firstLength, end, endOffset, endLength);",
				replace: "const reason = DONE;",
			},
		],
	},
	{
		id: "141b",
		name: "a serializable transaction does not notice that a key of its range was exchanged for another",
		oracle: "S5",
		why: "their number is the same",
		edits: [
			{
				in: "Optimistic.readRange",
				find: "if (reason !== DONE || count === 0) return reason;",
				replace: "return reason;",
			},
		],
	},
	{
		id: "141c",
		name: "a transaction under snapshot isolation overwrites a deletion",
		oracle: "S5",
		why: "a missing key has revision 0, which is earlier than that of any read",
		edits: [
			{
				in: "Optimistic.expect",
				find: "this.builder.compare(TARGET_MOD_REVISION, EQUAL, modRevision, key, keyOffset, keyLength)",
				replace: "this.builder.compare(TARGET_MOD_REVISION, LESS, this.revision + 1, key, keyOffset, keyLength)",
			},
		],
	},
	{
		id: "141d",
		name: "the end of a prefix is one byte higher, although that byte is 255",
		oracle: "S5",
		why: "the byte becomes 0, and the range is empty",
		edits: [{ in: "prefixEnd", find: "while (end > 0 && prefix[offset + end - 1] === 255) end--;", replace: "" }],
	},
];
