/** Where Balsa differs from etcd by intention. The oracle allows these differences and no others. */
import type { Command, Operation } from "./commands.ts";
import { isWithin } from "./commands.ts";
import { isAmbiguous } from "./model.ts";

interface Difference {
	readonly about: string;
	readonly etcd: string;
	readonly balsa: string;
}

/**
 * The model gives both answers about the first (`Dialect`). The next two are refused by Balsa, and etcd is not asked
 * (`isForBalsaOnly`). The commands for etcd have none of the last two.
 */
export const DIFFERENCES: readonly Difference[] = Object.freeze([
	{
		about: "watch from the compacted revision on",
		etcd: "misses deletions of that revision, and the values before its puts",
		balsa: "is refused as COMPACTED",
	},
	{
		about: "two deletions with overlapping ranges in one list of a transaction's operations",
		etcd: "are carried out one after the other",
		balsa: "are refused as BAD_REQUEST",
	},
	{
		about:
			"a transaction whose list of operations both puts a key and deletes a range that has no end and includes this key",
		etcd: "is applied, although a bounded deletion of the same key is refused",
		balsa: "is refused as BAD_REQUEST",
	},
	{
		about: "RANGE in a transaction",
		etcd: "sees what the operations before it have changed",
		balsa: "does not exist; the client reads at the transaction's revision afterwards",
	},
	{
		about: "comparison of the number of keys in a range",
		etcd: "does not exist",
		balsa: "shows that a key of the range was deleted, with one comparison for any number of keys",
	},
]);

/** @returns true if etcd applies a transaction that Balsa refuses: afterwards the two would have different states */
export function isForBalsaOnly(command: Command): boolean {
	if (command.kind !== "transaction") return false;
	const branches = [command.thens, command.elses];
	return branches.some(isAmbiguous) && !branches.some(isRefusedByEtcd);
}

function isRefusedByEtcd(operations: readonly Operation[]): boolean {
	const puts = operations.filter(({ kind }) => kind === "put").map(({ key }) => key);
	if (new Set(puts).size < puts.length) return true;
	return operations.some((other) => {
		return other.kind === "delete" && other.end !== "\0" && puts.some((key) => isWithin(key, other));
	});
}
