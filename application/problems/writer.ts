/** Writes or deletes one key at a time by compare-and-swap, so it never overwrites another board's change. */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { TRANSACTION } from "../../core/command.ts";
import { TARGET_MOD_REVISION } from "../../core/program.ts";
import { CONFLICT, DONE } from "../../core/reasons.ts";
import { Draft } from "../calls/transaction.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";

/**
 * The extra pause before a refused write is retried, because even a refused write is a log entry that wears the flash.
 */
const REFUSED_MS = 10_000;

/** A value that has replaced the one of the revision `replaced`. */
interface Written {
	readonly replaced: number;
	readonly modRevision: number;
	readonly value: Uint8Array;
}

export class Writer extends BackgroundRequest {
	private key!: Uint8Array;
	private revision = 0;
	private value: Uint8Array | null = null;
	declare private written?: Written;

	protected get subject(): string {
		return "the record of the alerts";
	}

	/**
	 * Starts a write, unless another is under way or the writer is backing off. So repeat the call until the store has
	 * the value.
	 * @param revision the modification revision of the key; 0 if it is missing
	 * @param value null deletes the key, and undefined leaves it unchanged
	 */
	offer(key: Uint8Array, revision: number, value: Uint8Array | null | undefined): void {
		if (this.isUnderWay || value === undefined) return;
		this.key = key;
		this.revision = revision;
		this.value = value;
		if (value === null) this.refusal = DONE;
		this.attempt(this.runtime.nowMs);
	}

	/** @returns what the last successful write has put in place of the value of this modification revision, if anything */
	successorOf(revision: number): Written | undefined {
		return this.written?.replaced === revision ? this.written : undefined;
	}

	begin(client: Client, call: number): number {
		const { key, revision, value } = this;
		if (value) return client.compareAndPut(call, revision, key, 0, key.length, value, 0, value.length);
		const draft = new Draft(this.runtime.host.limits).expect(key, TARGET_MOD_REVISION, revision).remove(key);
		const program = new Uint8Array(draft.program);
		return client.write(call, TRANSACTION, 0, program, 0, program.length, program, 0, 0);
	}

	override end(reason: number, call: Call | null): void {
		const { revision, value } = this;
		if (reason === DONE && call && value && revision > 0)
			this.written = { replaced: revision, modRevision: call.revision, value };
		super.end(reason === CONFLICT ? DONE : reason, null);
	}

	protected ended(): void {
		if (this.refusal !== DONE) this.dueMs += REFUSED_MS;
	}
}
