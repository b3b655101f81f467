/** etcd's transactions: which way each one takes to the cluster (attempts.ts), and how often it tries. */
import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { serialize } from "node:v8";
import { status } from "@grpc/grpc-js";
import type { Backend } from "../backend.ts";
import { Failure } from "../failure.ts";
import type { TransactionRequest } from "../messages.ts";
import { Attempts, mayWriteFirst, type TransactionResponse, writes } from "./attempts.ts";
import { HistoryTooShort } from "./reads.ts";
import { validateTransaction } from "./validation.ts";

/** After so many conflicts, a large change no longer waits for a moment at which its ranges are at rest. */
const GUARDED_ATTEMPTS = 8;
/** The longest pause between two attempts. Writers of one key take turns only if their pauses differ. */
const PAUSE_MS_MAX = 200;
const FAILED_MAX = 1024;

/** @returns nothing for a read that may succeed at a later revision */
function unlessOutrun(error: unknown): undefined {
	if (!(error instanceof HistoryTooShort)) throw error;
}

function nameOf({ compare }: TransactionRequest): string {
	return createHash("sha256").update(serialize(compare)).digest("base64");
}

async function readFirst(attempts: Attempts): Promise<TransactionResponse> {
	for (let conflicts = 0; ; conflicts++) {
		const beganMs = performance.now();
		const response = await attempts.readFirst(conflicts < GUARDED_ATTEMPTS).catch(unlessOutrun);
		if (response !== undefined) return response;
		const tookMs = performance.now() - beganMs;
		const pauseMs = Math.random() * Math.min(tookMs * 2 ** conflicts, PAUSE_MS_MAX);
		if (attempts.leftMs() <= pauseMs + tookMs + 1) break;
		await sleep(pauseMs);
	}
	const text = "CONFLICT: others kept changing what the transaction reads, and nothing was applied; try again";
	throw new Failure(status.UNAVAILABLE, text, "CONFLICT");
}

export class Transactions {
	readonly #backend: Backend;
	/**
	 * Comparisons that have failed lately, the oldest first. They will probably fail again, because a client polls for a
	 * lock that is taken. Then a read is enough, and the boards write nothing.
	 */
	readonly #failed = new Set<string>();

	constructor(backend: Backend) {
		this.#backend = backend;
	}

	/** Answers a Txn request. */
	async run(request: TransactionRequest, timeoutMs: number): Promise<TransactionResponse> {
		validateTransaction(request);
		const attempts = new Attempts(this.#backend, request, timeoutMs);
		if (!writes(request.success) || !mayWriteFirst(request)) return readFirst(attempts);
		const name = writes(request.failure) ? undefined : nameOf(request);
		const hasFailed = name !== undefined && this.#failed.has(name);
		const written = hasFailed ? undefined : await attempts.writeFirst().catch(unlessOutrun);
		const response = written ?? (await readFirst(attempts));
		if (name !== undefined) this.#note(name, response.succeeded);
		return response;
	}

	#note(name: string, succeeded: boolean): void {
		this.#failed.delete(name);
		if (!succeeded) this.#failed.add(name);
		const [oldest] = this.#failed;
		if (this.#failed.size > FAILED_MAX) this.#failed.delete(oldest);
	}
}
