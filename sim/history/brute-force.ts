/**
 * The definition of linearizability, tried out: is there an order of the operations that respects real time and
 * in which a sequential store gives exactly these answers? Every order is tried, with every choice of the unknown
 * operations that happened. This works for histories of about ten operations; a test compares the verdicts with
 * those of `linearizability.ts`.
 */
import { reasonName } from "../../core/reasons.ts";
import type { Answer, Operation, Pair } from "./history.ts";
import { ModelStore, type Told } from "./model-store.ts";

/**
 * @param initialRevision revision of the empty store at the beginning
 * @returns true if the history is linearizable
 */
export function isLinearizable(operations: readonly Operation[], initialRevision = 0): boolean {
	// A refused operation did not happen.
	return canBeOrdered(
		operations.filter((operation) => operation.outcome !== "refused"),
		new ModelStore(initialRevision),
	);
}

/** @returns true if the remaining operations can happen from here on */
function canBeOrdered(left: readonly Operation[], store: ModelStore): boolean {
	// An unknown operation need not have happened.
	if (left.every((operation) => operation.outcome === "unknown")) return true;
	return left.some((next) => {
		if (left.some((other) => isBefore(other, next))) return false;
		const after = store.copy();
		const told = after.apply(next);
		if (next.outcome === "done" && !isWhatWasTold(next, told)) return false;
		return canBeOrdered(
			left.filter((operation) => operation !== next),
			after,
		);
	});
}

/** True if the operation was answered before the other was called. An unknown outcome may come at any later time. */
function isBefore(operation: Operation, other: Operation): boolean {
	return operation.outcome === "done" && operation.returned !== null && operation.returned < other.called;
}

function isWhatWasTold(operation: Operation, told: Told): boolean {
	const { answer } = operation;
	const model = told.answer;
	if (answer === null || operation.reason !== reasonName(told.reason)) return false;
	if (answer.revision !== model.revision) return false;
	if (operation.operation === "range") {
		// A page may be cut anywhere, because a datagram is full.
		const isPrefix = answer.pairs.every((pair, i) => pair.key === model.pairs[i]?.key && isAlike(pair, model.pairs[i]));
		const isWhole = answer.pairs.length === model.pairs.length && !model.more;
		return isPrefix && answer.more === !isWhole;
	}
	return answer.found === model.found && isAlike(answer, model);
}

function isAlike(pair: Pair | Answer, other: Pair | Answer): boolean {
	return (
		pair.value === other.value &&
		pair.createRevision === other.createRevision &&
		pair.modRevision === other.modRevision &&
		pair.version === other.version
	);
}
