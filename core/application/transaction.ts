/** Turns the object that an application gives to `Cluster.transaction` into the program of core/program.ts. */
import { COMMAND_OVERHEAD_BYTES } from "../client/limits";
import { TransactionBuilder } from "../client/transaction-builder";
import type { Limits } from "../limits";
import { EQUAL, TARGET_CREATE_REVISION, TARGET_VALUE, TARGET_VERSION } from "../program";
import { DONE } from "../reasons";
import { Campaign, type Leadership } from "./campaign";
import { checkOptions, type Data, keyFrom, valueFrom } from "./data";
import { ClusterError } from "./errors";

export interface Transaction {
	/** By key: the value that it must have; undefined if it must not exist. */
	readonly when?: Readonly<Record<string, Data | undefined>>;
	/** What `lead` has returned. The board must still be the leader when the cluster applies the transaction. */
	readonly leading?: Leadership;
	readonly put?: Readonly<Record<string, Data>>;
	readonly delete?: readonly Data[];
}

/** No key has this create revision. */
const NO_REVISION = 0xffffffffffff;

function check(reason: number): void {
	if (reason !== DONE) throw new ClusterError(reason, "the transaction");
}

/** @returns the program, and the keys that it changes */
export function programOf(transaction: Transaction, limits: Limits): { program: Uint8Array; changed: Uint8Array[] } {
	checkOptions(transaction, { when: "object", leading: "object", put: "object", delete: "object" });
	const { leading, put = {}, when = {} } = transaction;
	const builder = new TransactionBuilder(limits.commandBytes - COMMAND_OVERHEAD_BYTES);
	if (leading !== undefined) {
		if (!(leading instanceof Campaign)) throw new TypeError("the option leading must be what lead has returned");
		const { key, token } = leading;
		check(builder.compare(TARGET_CREATE_REVISION, EQUAL, token || NO_REVISION, key, 0, key.length));
	}
	for (const [name, data] of Object.entries(when)) {
		const key = keyFrom(name, limits);
		const value = valueFrom(data === undefined ? "" : data, limits);
		const target = data === undefined ? TARGET_VERSION : TARGET_VALUE;
		check(builder.compare(target, EQUAL, 0, key, 0, key.length, key, 0, 0, value, 0, value.length));
	}
	if (!Array.isArray(transaction.delete ?? [])) throw new TypeError("the option delete must be an array of keys");
	const changed = (transaction.delete ?? []).map((name) => keyFrom(name, limits));
	for (const key of changed) check(builder.delete(key, 0, key.length));
	for (const [name, data] of Object.entries(put)) {
		const [key, value] = [keyFrom(name, limits), valueFrom(data, limits)];
		check(builder.put(0, key, 0, key.length, value, 0, value.length));
		changed.push(key);
	}
	builder.finish();
	return { program: builder.bytes.slice(builder.offset, builder.offset + builder.length), changed };
}
