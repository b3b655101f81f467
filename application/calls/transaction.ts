/** Encodes the object that an application gives to `Cluster.transaction` in the store's format (core/program.ts). */
import { COMMAND_OVERHEAD_BYTES } from "../../core/client/limits.ts";
import { TransactionBuilder } from "../../core/client/transaction-builder.ts";
import type { Limits } from "../../core/limits.ts";
import {
	EQUAL,
	HEADER_INTEGERS,
	LESS,
	TARGET_CREATE_REVISION,
	TARGET_VALUE,
	TARGET_VERSION,
} from "../../core/program.ts";
import { DONE } from "../../core/reasons.ts";
import { Campaign, type Leadership } from "../job/campaign.ts";
import { checkOptions, type Data, keyFrom, valueFrom } from "../runtime/data.ts";
import { ClusterError } from "../runtime/errors.ts";

/** The conditions and changes of `Cluster.transaction`. Each field is optional. */
export interface Transaction {
	/** Conditions: the value that each key must have, or `undefined` if the key must not exist. */
	readonly when?: Readonly<Record<string, Data | undefined>>;
	/**
	 * A condition: this board must still hold the job when the cluster applies the transaction. Give the object that
	 * `lead` or `share` has returned.
	 */
	readonly leading?: Leadership;
	/** The keys to set, with their values. */
	readonly put?: Readonly<Record<string, Data>>;
	/** The keys to delete. */
	readonly delete?: readonly Data[];
}

/** A create revision that no key has, so that a condition on it always fails. */
const NO_REVISION = 0xffffffffffff;

function check(reason: number): void {
	if (reason !== DONE) throw new ClusterError(reason, "the transaction");
}

/** A transaction builder that can save its contents in a small array, so its buffer can be freed while a call waits. */
class Builder extends TransactionBuilder {
	save(): Uint16Array {
		const used = this.bytes.subarray(0, this.ends[HEADER_INTEGERS - 1]);
		const saved = new Uint16Array(2 * HEADER_INTEGERS + used.length);
		saved.set(this.counts);
		saved.set(this.ends, HEADER_INTEGERS);
		saved.set(used, 2 * HEADER_INTEGERS);
		return saved;
	}

	restore(saved: Uint16Array): void {
		this.counts.set(saved.subarray(0, HEADER_INTEGERS));
		this.ends.set(saved.subarray(HEADER_INTEGERS, 2 * HEADER_INTEGERS));
		this.bytes.set(saved.subarray(2 * HEADER_INTEGERS));
	}
}

/**
 * A transaction under construction. The recipes pass a `Draft` to `Cluster.transaction`, because they need revisions
 * and leases, which a plain `Transaction` cannot express.
 */
export class Draft implements Transaction {
	declare readonly leading?: never;
	/** The keys that the transaction puts or deletes. */
	readonly changed: Uint8Array[] = [];
	private readonly limits: Limits;
	private state: Builder | Uint16Array | undefined;
	/** Caches the encoded transaction until the draft is changed again. */
	declare private finished?: ArrayBufferLike | undefined;

	constructor(limits: Limits) {
		this.limits = limits;
	}

	get builder(): TransactionBuilder {
		if (this.finished) this.finished = undefined;
		if (this.state instanceof Builder) return this.state;
		const builder = new Builder(this.limits.commandBytes - COMMAND_OVERHEAD_BYTES);
		if (this.state) builder.restore(this.state);
		this.state = builder;
		return builder;
	}

	/**
	 * Frees the transaction's encoding buffer until the transaction is changed again. Call this method before waiting,
	 * because the buffer takes about 2 KB on a board.
	 */
	shrink(): void {
		if (this.state instanceof Builder) this.state = this.state.save();
	}

	/**
	 * The encoded transaction. It is cached for retries, because the calls that pile up while the cluster is unreachable
	 * may leave no RAM to encode it again.
	 */
	get program(): ArrayBufferLike {
		if (this.finished) return this.finished;
		const { builder } = this;
		this.shrink();
		builder.finish();
		this.finished = builder.bytes.slice(builder.offset, builder.offset + builder.length).buffer;
		return this.finished;
	}

	/**
	 * Adds a condition.
	 * @param target a TARGET constant of core/program.ts
	 * @param expected a value for TARGET_VALUE, otherwise a number
	 */
	expect(key: Uint8Array, target: number, expected: number | Uint8Array): this {
		const { builder } = this;
		if (typeof expected === "number") check(builder.compare(target, EQUAL, expected, key, 0, key.length));
		else check(builder.compare(target, EQUAL, 0, key, 0, key.length, key, 0, 0, expected, 0, expected.length));
		return this;
	}

	/** Adds the condition that no key of a range was created after a revision. */
	expectNoNewKey(from: Uint8Array, to: Uint8Array, revision: number): this {
		check(this.builder.compare(TARGET_CREATE_REVISION, LESS, revision + 1, from, 0, from.length, to, 0, to.length));
		return this;
	}

	set(key: Uint8Array, value: Uint8Array, lease = 0): this {
		check(this.builder.put(lease, key, 0, key.length, value, 0, value.length));
		this.changed.push(key);
		return this;
	}

	/** @param end if given, all keys from `key` up to but excluding `end` are deleted */
	remove(key: Uint8Array, end?: Uint8Array): this {
		check(this.builder.delete(key, 0, key.length, end, 0, end?.length));
		this.changed.push(key);
		return this;
	}
}

export function draftOf(transaction: Transaction, limits: Limits): Draft {
	checkOptions(transaction, { when: "object", leading: "object", put: "object", delete: "object" });
	const { leading, put = {}, when = {} } = transaction;
	const draft = new Draft(limits);
	if (leading !== undefined) {
		if (!(leading instanceof Campaign)) throw new TypeError("the option leading must be what lead has returned");
		draft.expect(leading.key, TARGET_CREATE_REVISION, leading.heldToken || NO_REVISION);
	}
	for (const [name, data] of Object.entries(when)) {
		if (data === undefined) draft.expect(keyFrom(name, limits), TARGET_VERSION, 0);
		else draft.expect(keyFrom(name, limits), TARGET_VALUE, valueFrom(data, limits));
	}
	if (!Array.isArray(transaction.delete ?? [])) throw new TypeError("the option delete must be an array of keys");
	for (const name of transaction.delete ?? []) draft.remove(keyFrom(name, limits));
	for (const [name, data] of Object.entries(put)) draft.set(keyFrom(name, limits), valueFrom(data, limits));
	return draft;
}
