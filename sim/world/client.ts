/**
 * A client in the simulated world: the production client, which gets random tasks. Its requests and answers go into the
 * history. Local reads promise less, so they go to a checker of their own.
 */

import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { getFrom, LINEARIZABLE, LOCAL, rangeFrom } from "../../core/client/node-calls.ts";
import { deleteRange, transact } from "../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../core/client/transaction-builder.ts";
import { WINDOW } from "../../core/command.ts";
import { EQUAL, TARGET_MOD_REVISION } from "../../core/program.ts";
import { DONE } from "../../core/reasons.ts";
import type { History, Question } from "../history/history.ts";
import { bytesOf, ClientEnd } from "./client-end.ts";
import type { World } from "./world.ts";

export { clientAddress } from "./client-end.ts";

const EMPTY = new Uint8Array(0);
/** The lowest key, and the end of a range without one. */
const ZERO = "00";
/** A transaction has its value three times. */
const PROGRAM_BYTES = 512;
/** Local reads have numbers from here on, so that they are never mistaken for operations of the history. */
const LOCAL_CALLS = 0x100000000;

/** A read at one particular node, whether it leads or not. */
export interface NodeQuestion {
	readonly operation: "get" | "range";
	readonly key: string;
	readonly to?: string;
	readonly limit?: number;
	/** Id of the node. */
	readonly node: number;
	/** Reads what the node has applied, instead of a linearizable state. */
	readonly isLocal: boolean;
	/** The node must have reached this revision; 0 for any. */
	readonly notBefore: number;
}

/** A completed local read. */
export interface LocalAnswer {
	readonly question: NodeQuestion;
	/** Milliseconds of the run. */
	readonly askedMs: number;
	readonly call: Call;
}

export class SimulatedClient {
	/** The client's number in the history. Each restart gives it another one. */
	name: number;
	/** Called for each call of the history that ends. */
	onAnswer: ((operation: number, call: Call) => void) | null = null;
	/** Called for each local read that ends. */
	onLocalAnswer: ((answer: LocalAnswer) => void) | null = null;
	private readonly world: World;
	private readonly history: History;
	private readonly end: ClientEnd;
	private readonly local = new Map<number, { readonly question: NodeQuestion; readonly askedMs: number }>();
	/** The last writes that were done. */
	private done: { readonly call: number; readonly revision: number }[] = [];
	private localCalls = LOCAL_CALLS;

	/** @param number its slot in the network, from 0 @param window writes that it sends at once */
	constructor(world: World, history: History, number: number, window = 1) {
		this.world = world;
		this.history = history;
		this.name = number;
		this.end = new ClientEnd(world, number, (call) => this.answered(call), { window });
	}

	/** The client restarts and forgets everything: its open calls never get an answer. */
	restart(name: number): void {
		this.name = name;
		this.local.clear();
		this.end.restart();
	}

	loseAnswers(durationMs: number): void {
		this.end.loseAnswers(durationMs);
	}

	/** True when no call is open. */
	get isIdle(): boolean {
		return this.end.underWay === 0;
	}

	get underWay(): number {
		return this.end.underWay;
	}

	/** @param timeoutMs time from a call to its answer, for later calls */
	set timeoutMs(timeoutMs: number) {
		this.end.client.timeoutMs = timeoutMs;
	}

	/** Asks a question. @returns the operation of the history, or -1 when the client has no room for another call */
	ask(question: Question): number {
		const operation = this.history.operations.length;
		const begun = () => void this.history.begin(this.name, question, this.world.nowMs);
		return this.end.begin(operation, (client) => verb(client, operation, question), begun) ? operation : -1;
	}

	/**
	 * Reads at one node.
	 * @param isBegun called with the history's operation before the answer can arrive; not for a local read
	 */
	askNode(question: NodeQuestion, isBegun: (operation: number) => void): void {
		const call = question.isLocal ? this.localCalls++ : this.history.operations.length;
		this.end.begin(
			call,
			(client) => nodeVerb(client, call, question),
			() => {
				if (question.isLocal) this.local.set(call, { question, askedMs: this.world.nowMs });
				else isBegun(this.history.begin(this.name, question, this.world.nowMs));
			},
		);
	}

	/** The writes of a window are concurrent in the history, but they promise more: the order of their verbs. */
	private checkOrder({ call, revision }: Call): void {
		const other = this.done.find((write) => (write.call - call) * (write.revision - revision) < 0);
		if (other !== undefined) throw new Error(`session order: the writes ${other.call} and ${call} changed places`);
		this.done = [...this.done.slice(-WINDOW), { call, revision }];
	}

	private answered(call: Call): void {
		const local = this.local.get(call.call);
		if (local !== undefined) {
			this.local.delete(call.call);
			this.onLocalAnswer?.({ ...local, call });
			return;
		}
		if (call.command !== 0 && call.reason === DONE) this.checkOrder(call);
		this.history.answered(call.call, call, this.world.nowMs);
		this.onAnswer?.(call.call, call);
	}
}

function verb(client: Client, operation: number, question: Question): number {
	const key = bytesOf(question.key);
	const value = question.value === undefined ? EMPTY : bytesOf(question.value);
	switch (question.operation) {
		case "put":
			return client.put(operation, key, 0, key.length, value, 0, value.length);
		case "delete":
			return client.delete(operation, key, 0, key.length);
		case "compareAndPut":
			return client.compareAndPut(operation, question.expected ?? 0, key, 0, key.length, value, 0, value.length);
		case "get":
			return client.get(operation, key, 0, key.length, question.expected);
		case "range": {
			const to = bytesOf(question.to ?? "");
			return client.range(operation, question.limit ?? 0, key, 0, key.length, to, 0, to.length, question.expected);
		}
		case "deleteRange": {
			const [from, to] = [bytesOf(question.key || ZERO), bytesOf(question.to || ZERO)];
			return deleteRange(client, operation, from, 0, from.length, to, 0, to.length);
		}
		case "transaction":
			return transact(client, operation, programOf(question));
	}
}

/**
 * The program of a transaction of the history: if the key is at the expected revision, it is put together with the second
 * key, else only the second one.
 */
export function programOf({ expected = 0, key, to = "", value = "" }: Question): TransactionBuilder {
	const [first, second, content] = [bytesOf(key), bytesOf(to), bytesOf(value)];
	const builder = new TransactionBuilder(PROGRAM_BYTES);
	builder.compare(TARGET_MOD_REVISION, EQUAL, expected, first, 0, first.length);
	builder.put(0, first, 0, first.length, content, 0, content.length);
	builder.put(0, second, 0, second.length, content, 0, content.length);
	builder.otherwise();
	const reason = builder.put(0, second, 0, second.length, content, 0, content.length);
	if (reason !== DONE) throw new Error("a transaction of the workload does not fit");
	return builder;
}

function nodeVerb(client: Client, call: number, question: NodeQuestion): number {
	const { isLocal, node, notBefore, operation } = question;
	const how = isLocal ? LOCAL : LINEARIZABLE;
	const key = bytesOf(question.key);
	if (operation === "get") return getFrom(client, call, node, how, notBefore, key, 0, key.length);
	const to = bytesOf(question.to ?? "");
	const limit = question.limit ?? 0;
	return rangeFrom(client, call, node, how, notBefore, limit, key, 0, key.length, to, 0, to.length);
}
