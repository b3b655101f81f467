/** Read-modify-write operations on one key: `update`, and `add` for counters. */
import { TARGET_MOD_REVISION } from "../../core/program.ts";
import { DONE } from "../../core/reasons.ts";
import { CALLS_MAX, rejecting } from "../calls/promised.ts";
import type { Draft } from "../calls/transaction.ts";
import type { Wait } from "../calls/waiting.ts";
import type { Cluster } from "../cluster.ts";
import {
	type AsBytes,
	bytesOfKept,
	type CallOptions,
	checkCall,
	type Data,
	type Kept,
	kept,
	keyFrom,
	type ReadOptions,
	textOf,
	valueAs,
	valueFrom,
} from "../runtime/data.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { Queued, Receipts } from "./receipts.ts";

/**
 * A batch of `add` waits for the turns of all boards that compete for its key, so more calls may join it. Each takes as much
 * memory as any waiting call, and a C3 has room for no more (docs/internals/design.md).
 */
const CONTESTED_CALLS_MAX = 12;

/**
 * Reads a key, and adds a write of its new value to the transaction `draft`, conditional on the key being unchanged.
 */
export async function planUpdate(
	wait: Wait,
	draft: Draft,
	key: Uint8Array,
	change: (value: Uint8Array | undefined) => Data | undefined,
): Promise<true> {
	draft.shrink();
	const old = await wait.read(key);
	const next = change(old?.value);
	draft.expect(key, TARGET_MOD_REVISION, old?.modRevision ?? 0);
	if (next === undefined) draft.remove(key);
	else draft.set(key, valueFrom(next, wait.runtime.host.limits));
	return true;
}

/** A write that computes the new value of one key from its old value. */
abstract class Change<Result> extends Queued<Result> {
	private readonly keptKey: Kept;

	constructor(runtime: Runtime, key: Kept, options: CallOptions) {
		super(runtime, "", options);
		this.keptKey = key;
	}

	override get subject(): string {
		return `the update of ${textOf(this.key)}`;
	}

	protected get key(): Uint8Array {
		return bytesOfKept(this.keptKey);
	}

	protected abstract change(value: Uint8Array | undefined): Data | undefined;

	get contested(): Uint8Array[] {
		return [this.key];
	}

	plan(draft: Draft): Promise<true> {
		return planUpdate(this, draft, this.key, (old) => this.change(old));
	}

	protected act(): Promise<unknown> {
		return this.receipts.write(this, this);
	}
}

type Compute = (value: never) => Data | undefined;

class Update extends Change<Data | undefined> {
	private readonly compute: Compute;
	private readonly options: ReadOptions;

	constructor(runtime: Runtime, key: Kept, compute: Compute, options: ReadOptions) {
		super(runtime, key, options);
		this.compute = compute;
		this.options = options;
	}

	protected change(value: Uint8Array | undefined): Data | undefined {
		const { compute, options } = this;
		this.result = compute((value && valueAs(value, options.bytes)) as never);
		return this.result;
	}
}

/**
 * Computes a key's new value from its current value, and writes it exactly once. During an outage it waits.
 *
 * The writes of one board's recipes run one after the other. Eight may be pending, and a ninth rejects with `BUSY`. A
 * call rejects with `OUTCOME_UNKNOWN` if an answer is still missing when its timeout expires, the `Cluster` is closed,
 * or the board's receipt (the key that identifies its last write) is deleted. On a member of memory profile A, a value
 * of 256 bytes always fits if its key has up to 55 bytes.
 *
 * Boards that compete for a key take turns, so a slow link shuts no board out. A client whose rights are limited to a
 * prefix takes turns only with the clients under that prefix, so do not let it write a shared key without a pause.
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
	options?: CallOptions & { readonly bytes?: false },
): Promise<Next>;
export function update<Next extends Data | undefined>(
	cluster: Cluster,
	key: Data,
	change: (value: Uint8Array | undefined) => Next,
	options: AsBytes & CallOptions,
): Promise<Next>;
export function update(
	cluster: Cluster,
	key: Data,
	change: Compute,
	options: ReadOptions = {},
): Promise<Data | undefined> {
	return rejecting(() => {
		const { runtime } = Receipts.of(cluster, "update");
		const name = kept(key, keyFrom(key, runtime.host.limits));
		if (typeof change !== "function") throw new TypeError("update needs a function as its third argument");
		checkCall(options, { bytes: "boolean" });
		return new Update(runtime, name, change, options).submit();
	});
}

function checkAmount(amount: number): void {
	if (!Number.isSafeInteger(amount)) throw new RangeError("the amount for a counter must be a whole number");
}

/** @returns a function that computes a counter's value plus `amount`. The value is decimal text */
export function adding(amount: number): (value: Uint8Array | undefined) => string {
	checkAmount(amount);
	return (value) => String(sumOf(value ? textOf(value) : "0", amount));
}

function sumOf(text: string, amount: number): number {
	const sum = Number(text) + amount;
	if (/^-?\d+$/.test(text) && Number.isSafeInteger(Number(text)) && Number.isSafeInteger(sum)) return sum;
	throw new RangeError(`${amount} cannot be added to the counter's value "${text}"; put a whole number there`);
}

/**
 * A batch of consecutive calls of `add` for one key. While other boards compete for the key, this board gets a turn
 * only now and then, so it writes all waiting calls at once. Each call still gets its own sum.
 */
class Additions extends Change<number> {
	readonly amount: number;
	/**
	 * The pending `add` calls of this batch. The field is set when a second call joins, or when the batch starts to run.
	 */
	declare private calls: Pick<Additions, "amount" | "promise" | "resolve">[];
	/** The results for the `add` calls that are being written together: the counter's value after each of them. */
	declare private sums: number[];
	/** The counter value that this batch last wrote. Reading a different value reveals a competing writer. */
	declare private written?: string;

	constructor(runtime: Runtime, key: Kept, amount: number, options: CallOptions) {
		super(runtime, key, options);
		this.amount = amount;
	}

	/**
	 * Whether another `add` may join this batch. Calls with a timeout are never batched, because one call of a batch
	 * cannot time out alone.
	 */
	mayJoin({ endMs, key }: Additions): boolean {
		return this.reason === DONE && this.endMs === Infinity && endMs === Infinity && key.join() === this.key.join();
	}

	join(amount: number): Promise<number> {
		const { receipts, runtime } = this;
		const refusal = receipts.admit(this, receipts.tickets.isContested(runtime.nowMs) ? CONTESTED_CALLS_MAX : CALLS_MAX);
		if (refusal) return refusal;
		const call = { amount } as Additions["calls"][number];
		call.promise = new Promise((resolve) => (call.resolve = resolve));
		this.calls ??= [this];
		this.calls.push(call);
		return runtime.traced(call.promise);
	}

	protected override async run(reason: number): Promise<void> {
		this.calls ??= [this];
		if (reason !== DONE) this.fail(this.calls.length, this.error(reason));
		while (this.calls.length > 0) {
			this.sums = [];
			try {
				await this.act();
				const { sums } = this;
				this.written = String(sums[sums.length - 1]);
				for (const [at, { resolve }] of this.remove(sums.length).entries()) resolve(sums[at]);
			} catch (error) {
				this.fail(this.isInDoubt ? this.sums.length : 1, error);
				this.isInDoubt = false;
			}
		}
		this.receipts.leave(this);
	}

	protected change(value: Uint8Array | undefined): string {
		const { calls, receipts, written } = this;
		const text = value ? textOf(value) : "0";
		// Another board has written the counter since this batch did, so extend the period in which this board expects
		// write conflicts and combines its waiting `add` calls into one write.
		if (written && text !== written) receipts.tickets.prolong(this.runtime.nowMs);
		const most = receipts.tickets.isContested(this.runtime.nowMs) ? calls.length : 1;
		const sums = [sumOf(text, calls[0].amount)];
		for (let at = 1; at < most && Number.isSafeInteger(sums[at - 1] + calls[at].amount); at++)
			sums.push(sums[at - 1] + calls[at].amount);
		this.sums = sums;
		return String(sums[sums.length - 1]);
	}

	private fail(count: number, error: unknown): void {
		for (const call of this.remove(count)) this.reject(call, error);
	}

	private remove(count: number): Additions["calls"] {
		// Lower the count of pending writes only in a later microtask, so that it stays up if the callers call `add` again.
		// After a recent write conflict, a board with several writes pending asks at once that the other boards let it
		// write next (tickets.ts).
		void Promise.resolve().then(() => this.receipts.dismiss(count));
		return this.calls.splice(0, count);
	}
}

/**
 * Adds a whole number to a counter, exactly once. The counter is a key whose value is a decimal number, and a missing
 * key counts as 0. During an outage the call waits. Eight calls may be pending, or twelve while other boards compete for
 * their key. A further one rejects with `BUSY`.
 * @returns the new value of the counter
 * @throws `RangeError` if the key's value is not a whole number
 * @example
 * import { add } from "balsa/recipes";
 *
 * await add(cluster, "stock", 10);
 * trace(await add(cluster, "stock", -3), "\n"); // 7
 */
export function add(cluster: Cluster, key: Data, amount = 1, options: CallOptions = {}): Promise<number> {
	return rejecting(() => {
		checkAmount(amount);
		const receipts = Receipts.of(cluster, "add");
		checkCall(options);
		const { runtime } = receipts;
		const own = new Additions(runtime, kept(key, keyFrom(key, runtime.host.limits)), amount, options);
		const last = receipts.line[receipts.line.length - 1];
		return last instanceof Additions && last.mayJoin(own) ? last.join(amount) : own.submit();
	});
}
