/**
 * The two ways of a transaction to the cluster. A command of the cluster compares, puts and deletes, and reads nothing.
 *
 *   write first   The command has both branches. Then the gateway reads what the command found, from the history.
 *   read first    The gateway reads one revision, and finds the branch and its errors there. If the branch changes keys,
 *                 a command has these changes, and guards: comparisons that hold only if the branch is still right.
 *
 * An attempt that returns nothing has changed nothing.
 */
import { status } from "@grpc/grpc-js";
import { KEY_TOO_LARGE, REQUEST_TOO_LARGE, TOO_MANY_OPERATIONS, VALUE_TOO_LARGE } from "../../../core/reasons.ts";
import type { Comparison, Operation, TransactionAnswer } from "../../../platform/node/client/client.ts";
import type { Backend } from "../backend.ts";
import { check, Failure } from "../failure.ts";
import { contains, keysOf } from "../keys.ts";
import type { OperationRequest, TransactionRequest } from "../messages.ts";
import { admit, requireLease } from "./admission.ts";
import { type Branch, branchOf, comparisonOf, operationsOf } from "./branch.ts";
import { changedBy, changesOf, guardsOf, type Kept, keeps } from "./changes.ts";
import { condensed } from "./guards.ts";
import { needOf, outcomeOf } from "./responses.ts";
import { State } from "./state.ts";

/** The history of each profile holds what so many keys were before. A larger revision may be forgotten at once. */
const FEW_KEYS = 4;
const TOO_LARGE = [KEY_TOO_LARGE, REQUEST_TOO_LARGE, TOO_MANY_OPERATIONS, VALUE_TOO_LARGE];

export interface TransactionResponse {
	readonly header: object;
	readonly succeeded: boolean;
	readonly responses: readonly object[];
}

export function writes(operations: readonly OperationRequest[]): boolean {
	return operations.some((operation) => changedBy(operation) !== undefined);
}

/** @returns true if a command can hold both branches, and no read can be refused after a change */
export function mayWriteFirst({ compare, failure, success }: TransactionRequest): boolean {
	const isPlain = ({ request_put, request_range, request_txn }: OperationRequest) =>
		!request_txn && !(request_put && keeps(request_put)) && !request_range?.revision;
	const isSafe = (operations: readonly OperationRequest[]) => {
		const needs = operations.flatMap((operation) => needOf(operation) ?? []);
		if (needs.length === 0 || !writes(operations)) return true;
		// With the command, the cluster has checked the length of these keys, and the right to them.
		const named = [...compare.map(keysOf), ...operations.flatMap((operation) => changedBy(operation) ?? [])];
		const isNamed = (key: Uint8Array) => named.some((keys) => keys.isOne && contains(keys, key));
		return operations.length <= FEW_KEYS && needs.every(({ keys }) => keys.isOne && isNamed(keys.from));
	};
	return [success, failure].every((operations) => operations.every(isPlain) && isSafe(operations));
}

export class Attempts {
	readonly #backend: Backend;
	readonly #request: TransactionRequest;
	readonly #endMs: number;

	constructor(backend: Backend, request: TransactionRequest, timeoutMs: number) {
		this.#backend = backend;
		this.#request = request;
		this.#endMs = performance.now() + timeoutMs;
	}

	/** @returns how long the caller still waits, at least 1 */
	readonly leftMs = (): number => Math.max(1, Math.ceil(this.#endMs - performance.now()));

	/** @returns nothing if the command is too large. The branch that is taken may still fit by itself */
	async writeFirst(): Promise<TransactionResponse | undefined> {
		const { compare, failure, success } = this.#request;
		const answer = await this.#send(compare.map(comparisonOf), changesOf(success), changesOf(failure));
		if (TOO_LARGE.includes(answer.reason)) return undefined;
		const branch = { succeeded: check(answer).holds, steps: answer.holds ? success : failure, guards: [] };
		return this.#respond(answer, branch, new Map(), new State(this.#backend, this.leftMs, foundBy(answer)));
	}

	/**
	 * @param guardsReads true if a large change must also leave what it has read unchanged, where the command has room
	 * @returns nothing if others have written between the reads and the command
	 */
	async readFirst(guardsReads: boolean): Promise<TransactionResponse | undefined> {
		const state = new State(this.#backend, this.leftMs);
		const branch = await branchOf(this.#request, state);
		const operations = operationsOf(branch);
		const kept = await admit(operations, state, (id) => requireLease(this.#backend.client, id, this.leftMs()));
		const { changes, guards: ofReads, responses } = await outcomeOf(branch, kept, state);
		const origin = await state.origin();
		if (changes === 0) return { header: this.#backend.header(origin), succeeded: branch.succeeded, responses };

		const send = (more: readonly Comparison[]) =>
			this.#sendGuarded([...branch.guards, ...guardsOf(kept), ...more], changesOf(operations, kept), state);
		const guarded = guardsReads && changes > FEW_KEYS && ofReads.length > 0 ? await send(ofReads) : undefined;
		const answer = guarded === undefined || TOO_LARGE.includes(guarded.reason) ? await send([]) : guarded;
		if (!check(answer).holds) return undefined;
		const isUnchanged = answer === guarded || foundBy(answer).revision === origin.revision;
		return this.#respond(answer, branch, kept, state.later(foundBy(answer), isUnchanged));
	}

	async #sendGuarded(guards: Comparison[], changes: Operation[], state: State): Promise<TransactionAnswer> {
		const answer = await this.#send(guards, changes);
		if (guards.length === 0 || !TOO_LARGE.includes(answer.reason)) return answer;
		return this.#send(await condensed(guards, state), changes);
	}

	async #send(comparisons: Comparison[], thens: Operation[], elses: Operation[] = []): Promise<TransactionAnswer> {
		await this.#backend.leaveFirstRevision(this.leftMs());
		return this.#backend.write((client) => client.transact(comparisons, thens, elses, this.leftMs()));
	}

	/** @param state the one that the command has found */
	async #respond(answer: TransactionAnswer, branch: Branch, kept: Kept, state: State): Promise<TransactionResponse> {
		const { responses } = await outcomeOf(branch, kept, state).catch((error) => {
			if (answer.modRevision === 0) throw error;
			const text = `READ_LOST: the write is done, but what it was to read at revision ${answer.revision - 1} was not read; read it again, and do not repeat the write`;
			throw new Failure(status.UNKNOWN, text);
		});
		return { header: this.#backend.header(answer), succeeded: branch.succeeded, responses };
	}
}

/** @returns the answer to a command with the revision that the command has found */
function foundBy(answer: TransactionAnswer): TransactionAnswer {
	return answer.modRevision > 0 ? { ...answer, revision: answer.revision - 1 } : answer;
}
