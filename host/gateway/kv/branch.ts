/** Which operations of a transaction run. As in etcd, nested comparisons too see the state before the transaction. */
import { U48_MAX } from "../../../core/command.ts";
import type { Comparison, Pair } from "../../../platform/node/client/client.ts";
import { boundsOf, keysOf } from "../keys.ts";
import type { CompareRequest, OperationRequest, TransactionRequest } from "../messages.ts";
import type { State } from "./state.ts";

export interface Branch {
	readonly succeeded: boolean;
	/** A nested transaction stands here as the branch that it takes. */
	readonly steps: readonly (OperationRequest | Branch)[];
	/** While all of these hold, the transaction takes the same branches. */
	readonly guards: readonly Comparison[];
}

const RELATIONS = Object.freeze({ EQUAL: "=", NOT_EQUAL: "!=", LESS: "<", GREATER: ">" } as const);
/** By etcd's target: Balsa's, and the field of the request that has the number. */
const NUMBERS = Object.freeze({
	VERSION: ["version", "version"],
	CREATE: ["createRevision", "create_revision"],
	MOD: ["modRevision", "mod_revision"],
	LEASE: ["lease", "lease"],
} as const);

/** @returns a comparison with the same outcome whose number the cluster takes. No number of a key reaches U48_MAX */
export function comparisonOf(request: CompareRequest) {
	const common = { ...boundsOf(keysOf(request)), relation: RELATIONS[request.result] };
	if (request.target === "VALUE")
		return { ...common, target: "value", than: request.value ?? Buffer.alloc(0) } as const;
	const [target, field] = NUMBERS[request.target];
	const number = request[field] ?? 0;
	if (number >= 0) return { ...common, target, than: Math.min(number, U48_MAX) };
	const isAlways = common.relation === "!=" || common.relation === ">";
	return { ...common, target, relation: "<", than: isAlways ? U48_MAX : 0 } as const;
}

type Compared = ReturnType<typeof comparisonOf>;

/** @param pair undefined for a missing key, which has only zeros and no value */
function holds({ relation, target, than }: Compared, pair: Pair | undefined): boolean {
	const order = target === "value" ? pair && Buffer.compare(pair.value, than) : (pair?.[target] ?? 0) - than;
	return order !== undefined && { "=": order === 0, "!=": order !== 0, "<": order < 0, ">": order > 0 }[relation];
}

/** @param pair the one for which the comparison fails @returns a comparison that holds only while it fails */
function negationOf(comparison: Compared, pair: Pair | undefined): Comparison {
	if (comparison.target === "value" || comparison.to !== undefined) {
		if (pair === undefined) return { ...comparison, target: "count", relation: "=", than: 0 };
		return { key: pair.key, target: "modRevision", relation: "=", than: pair.modRevision };
	}
	const { relation, than } = comparison;
	if (relation === "=" || relation === "!=") return { ...comparison, relation: relation === "=" ? "!=" : "=" };
	if (relation === "<" && than > 0) return { ...comparison, relation: ">", than: than - 1 };
	return { ...comparison, relation: "<", than: relation === "<" ? U48_MAX : Math.min(than + 1, U48_MAX) };
}

/** @returns nothing if the comparison holds, else its negation */
async function objectionTo(request: CompareRequest, state: State): Promise<Comparison | undefined> {
	const comparison = comparisonOf(request);
	const parts = request.target === "VALUE" ? "pairs" : "keys";
	const { pairs } = await state.read({ keys: keysOf(request), parts, limit: 0 });
	for (const pair of pairs.length > 0 ? pairs : [undefined])
		if (!holds(comparison, pair)) return negationOf(comparison, pair);
	return undefined;
}

export async function branchOf({ compare, failure, success }: TransactionRequest, state: State): Promise<Branch> {
	const objections = await Promise.all(compare.map((request) => objectionTo(request, state)));
	const objection = objections.find((one) => one !== undefined);
	const succeeded = objection === undefined;
	const operations = succeeded ? success : failure;
	const steps = await Promise.all(operations.map((one) => (one.request_txn ? branchOf(one.request_txn, state) : one)));
	const own = succeeded ? compare.map(comparisonOf) : [objection];
	return { succeeded, steps, guards: [...own, ...steps.flatMap((step) => ("steps" in step ? step.guards : []))] };
}

/** @returns the reads, puts and deletions of a branch in their order */
export function operationsOf({ steps }: Branch): OperationRequest[] {
	return steps.flatMap((step) => ("steps" in step ? operationsOf(step) : [step]));
}
