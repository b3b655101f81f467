/** Changes of a value that depend on that value: `update`, and `add` for counters. */
import { TARGET_MOD_REVISION } from "../../program";
import type { AsBytes, Cluster } from "../cluster";
import { checkOptions, type Data, keyFrom, textFrom, valueFrom } from "../data";
import type { Draft } from "../transaction";
import { Receipts } from "./receipts";

/**
 * Reads a key, and adds its new value to the draft, on the condition that the key has not changed in between.
 * @returns what `change` has returned
 */
export async function planUpdate<Next extends Data | undefined>(
	receipts: Receipts,
	draft: Draft,
	key: Uint8Array,
	change: (value: Uint8Array | undefined) => Next,
): Promise<{ readonly next: Next }> {
	const { modRevision, value } = await receipts.read(key);
	const next = change(value);
	draft.expect(key, TARGET_MOD_REVISION, modRevision);
	if (next === undefined) draft.remove(key);
	else draft.set(key, valueFrom(next, receipts.runtime.host.limits));
	return { next };
}

/**
 * Computes a key's new value from its current value, and writes it exactly once. During an outage it waits.
 * @param change gets the current value, or `undefined` for a missing key. It returns the new value, or `undefined` to
 * delete the key. It is called again if another board has changed the key in between, so it must have no side effects.
 * If it throws, nothing changes
 * @returns the new value
 * @example
 * import { update } from "balsa/recipes";
 *
 * const mode = await update(cluster, "mode", (old) => (old === "on" ? "off" : "on"));
 * trace(mode, "\n"); // on
 */
export function update<Next extends Data | undefined>(
	cluster: Cluster,
	key: Data,
	change: (value: string | undefined) => Next,
): Promise<Next>;
export function update<Next extends Data | undefined>(
	cluster: Cluster,
	key: Data,
	change: (value: Uint8Array | undefined) => Next,
	options: AsBytes,
): Promise<Next>;
export async function update(
	cluster: Cluster,
	key: Data,
	change: (value: never) => Data | undefined,
	options: { readonly bytes?: boolean } = {},
): Promise<Data | undefined> {
	const receipts = Receipts.of(cluster, "update", false);
	const name = keyFrom(key, receipts.runtime.host.limits);
	if (typeof change !== "function") throw new TypeError("update needs a function as its third argument");
	checkOptions(options, { bytes: "boolean" });
	const changeBytes = (value: Uint8Array | undefined) =>
		change((options.bytes || value === undefined ? value : textFrom(value, 0, value.length)) as never);
	const subject = `the update of ${textFrom(name, 0, name.length)}`;
	receipts.checkRoom(subject);
	return (await receipts.write(subject, (draft) => planUpdate(receipts, draft, name, changeBytes)))?.next;
}

/** @returns the change that adds to a counter, whose value is decimal digits as for the recipe `Counter` */
export function adding(amount: number): (value: Uint8Array | undefined) => string {
	if (!Number.isSafeInteger(amount)) throw new RangeError("the amount for a counter must be a whole number");
	return (value) => {
		const text = value === undefined ? "0" : textFrom(value, 0, value.length);
		const sum = Number(text) + amount;
		if (/^-?\d+$/.test(text) && Number.isSafeInteger(Number(text)) && Number.isSafeInteger(sum)) return String(sum);
		throw new RangeError(`${amount} cannot be added to the counter's value "${text}"; put a whole number there`);
	};
}

/**
 * Adds a whole number to a counter, exactly once. The counter is a key whose value is a decimal number, and a missing
 * key counts as 0. During an outage the call waits.
 * @returns the new value of the counter
 * @throws `RangeError` if the key's value is not a whole number
 * @example
 * import { add } from "balsa/recipes";
 *
 * await add(cluster, "stock", 10);
 * trace(await add(cluster, "stock", -3), "\n"); // 7
 */
export async function add(cluster: Cluster, key: Data, amount = 1): Promise<number> {
	return Number(await update(cluster, key, adding(amount), { bytes: true }));
}
