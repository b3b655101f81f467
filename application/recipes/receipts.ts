/**
 * Writes that happen exactly once, however long an outage lasts. A write whose answer is lost may have been applied.
 * Reading the value does not settle that, because another board may have changed it since. So each write also puts a
 * random stamp into the board's receipt (its idempotency record), a key that only this board writes:
 *
 *   read the receipt ──▶ it has this write's stamp ──▶ done
 *          ▲        └──▶ read the values, and send: if neither they nor the receipt have changed, put both
 *          └──────────── a condition did not hold
 *
 * The condition on the receipt lets at most one attempt succeed. A board has only one receipt, so its writes run one
 * after the other.
 *
 * A process may end without deleting its receipt, so each new writer deletes the oldest receipts. That is safe
 * because the receipt is created before the first attempt: no attempt can succeed once the receipt is gone, and a write
 * whose answer was lost then ends as OUTCOME_UNKNOWN.
 */
import { isBookkeeping, RECEIPTS, spellingOf } from "../../core/client/keys.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { TARGET_MOD_REVISION } from "../../core/program.ts";
import { BUSY, DONE, NO_SPACE, OUTCOME_UNKNOWN } from "../../core/reasons.ts";
import type { Entry } from "../access/view.ts";
import { CALLS_MAX } from "../calls/promised.ts";
import { Draft } from "../calls/transaction.ts";
import { type Step, Wait } from "../calls/waiting.ts";
import { Cluster } from "../cluster.ts";
import { ClusterError } from "../runtime/errors.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { Clocks } from "./clocks.ts";
import { TICKET, Tickets, ticketFor } from "./tickets.ts";

/**
 * The first character of a receipt (idempotency record) that other writers may delete, because its owner detects the
 * deletion. An old store may hold receipts without this character, which other writers leave alone.
 */
const SWEEPABLE = "~";
/** The upper bound of the random backoff after a transaction has repeatedly conflicted with another writer's. */
const BACKOFF_MS = 250;
/**
 * The kinds of writers: members, client boards, and processes on computers. Each writer keeps a receipt (idempotency
 * record) in the store, and `pattern` matches the writer's id at the end of that key. `part` is the fraction of the
 * store's keys that one kind's receipts may take under one prefix. It is generous, because deleting the receipt of a
 * live writer can leave the outcome of its write unknown.
 */
const KINDS = Object.freeze([
	Object.freeze({ pattern: "/\\d+$", part: 0 }),
	Object.freeze({ pattern: "/c\\d{1,5}$", part: 1 / 2 }),
	Object.freeze({ pattern: "/c\\d{6,}$", part: 1 / 4 }),
]);
/**
 * Old receipts (idempotency records) are evicted only once one kind of writer, such as client boards, has this many. A
 * nearly full store, with at most this many free keys, evicts them down to this number.
 */
const RECEIPTS_MIN = 8;
/** The most receipts (idempotency records) that client boards, or processes on computers, keep in any store. */
const RECEIPTS_MAX = 256;

export interface Write<Result> {
	/** The keys that other boards may write at the same time. After a conflict, this board asks for priority on them. */
	readonly contested: readonly Uint8Array[];
	/**
	 * True if the conditions that `plan` adds can hold only once. The write then needs no extra condition against being
	 * applied twice, which saves one of the transaction's few operations.
	 */
	readonly holdsOnce?: boolean;
	/**
	 * Builds one attempt at the write: reads the keys that it depends on, and adds conditions and changes to the
	 * transaction `draft`.
	 * @returns undefined to abandon the write
	 */
	plan(draft: Draft, hasReceipt: boolean): Promise<Result | undefined>;
}

function halfStamp(random: number): string {
	return (random >>> 1).toString(36).padStart(6, "0");
}

function hasStamp(receipt: Entry | undefined, stamp: string): boolean {
	return receipt !== undefined && spellingOf(receipt.value).endsWith(stamp);
}

/**
 * Decides whether to retry a transaction after `error`, and records in `wait` whether it may have been applied. Await
 * the result outside the `catch`, as for `Wait.recover`.
 * @returns the pause before the next attempt; undefined if no attempt follows, and only a read can show whether the
 * transaction was applied
 */
function pauseAfter(wait: Wait, error: unknown): Promise<void> | undefined {
	if (!(error instanceof ClusterError)) throw error;
	wait.isInDoubt ||= error.mayHaveHappened;
	// A permanent error on a retry does not prove that the transaction failed, because an earlier, unanswered attempt may
	// have been applied. So return undefined instead of throwing, and let the caller find out with a read.
	return wait.isInDoubt && !error.isPassing && error.code !== "CLOSED" ? undefined : wait.recover(error);
}

export class Receipts {
	readonly runtime: Runtime;
	readonly clocks = new Clocks();
	readonly tickets = new Tickets();
	/** This board's writes in order: the first may run, and the others wait for their turn. */
	readonly line: Wait[] = [];
	private readonly cluster: Cluster;
	/** The number of the program's writes that are queued or running. `admit` limits it. */
	private count = 0;

	private constructor(cluster: Cluster, runtime: Runtime) {
		this.cluster = cluster;
		this.runtime = runtime;
	}

	/** @returns the singleton that runs this board's exactly-once writes. It is created on first use */
	static of(cluster: Cluster, verb: string): Receipts {
		const runtime = Cluster.runtimeOf(cluster, verb, false);
		runtime.receipts ??= new Receipts(cluster, runtime);
		return runtime.receipts as Receipts;
	}

	/** The key of this board's receipt (its idempotency record). */
	get key(): Uint8Array {
		const { host, prefix, side } = this.runtime;
		return bytesOf(`${prefix}${RECEIPTS}${side.isMember ? "" : "c"}${host.id}`);
	}

	/**
	 * Limits the number of waiting writes. Use it for each write that a program could start any number of times.
	 * @returns the call's rejected promise if too many writes wait
	 */
	admit(wait: Wait, most = CALLS_MAX): Promise<never> | undefined {
		if (this.count >= most) return this.runtime.refused(new ClusterError(BUSY, wait.subject));
		this.count++;
		return undefined;
	}

	/** Subtracts `count` ended calls from the number of waiting writes, which `admit` limits. */
	dismiss(count: number): void {
		this.count -= count;
	}

	/**
	 * Acquires the lock that makes this board's writes run one at a time, in order. `leave` releases it. Call `leave`
	 * even if this promise rejects.
	 */
	enter(wait: Wait): Promise<void> {
		this.line.push(wait);
		return wait.until(() => this.hasTurn(wait));
	}

	hasTurn(wait: Wait): boolean {
		return this.line[0] === wait && this.runtime.isReady;
	}

	leave(wait: Wait): void {
		this.line.splice(this.line.indexOf(wait), 1);
		this.runtime.host.wake();
	}

	/** Runs `act` once this board's earlier writes have ended. */
	async inTurn<Result>(wait: Wait, act: () => Promise<Result>): Promise<Result> {
		try {
			await this.enter(wait);
			return await act();
		} finally {
			this.leave(wait);
		}
	}

	/**
	 * Applies a transaction exactly once. Call it only while `wait` is first among this board's waiting writes.
	 * @returns what the plan has returned for the attempt that was applied; undefined if the plan has given up
	 */
	async write<Result>(wait: Wait, write: Write<Result>): Promise<Result | undefined> {
		const { holdsOnce } = write;
		const isContested = write.contested.length > 0;
		const { key, runtime, tickets } = this;
		const { entropy, limits } = runtime.host;
		const stamp = halfStamp(entropy.random32()) + halfStamp(entropy.random32());
		let receipt = runtime.side.local()?.get(key) ?? (await wait.read(key));
		let result: Result | undefined;
		for (let losses = 0; !hasStamp(receipt, stamp);) {
			const needsTicket = losses > 0 || (this.count > 1 && tickets.hasLost(runtime.nowMs));
			if (receipt && needsTicket && isContested)
				receipt = (await this.mark(wait, receipt, ticketFor(write.contested))) ?? (await wait.read(key));
			if (hasStamp(receipt, stamp)) break;
			await tickets.giveWay(wait, write.contested, receipt);
			const draft = new Draft(limits);
			result = await write.plan(draft, receipt !== undefined);
			if (result === undefined) break;
			if (!receipt) {
				draft.shrink();
				await this.sweep(wait);
				receipt = (await this.mark(wait, receipt, SWEEPABLE)) ?? (await wait.read(key));
			}
			// Let other writers evict this board's receipt (idempotency record) only if that cannot apply the write twice. If
			// a full store had no room to create the receipt beforehand, the write's only guard may be "the receipt does not
			// exist", which an eviction would make true again.
			const text = receipt || holdsOnce ? SWEEPABLE + stamp : stamp;
			if (!holdsOnce) draft.expect(key, TARGET_MOD_REVISION, receipt?.modRevision ?? 0);
			draft.set(key, bytesOf(text));
			// `send` is inlined, because an ESP32-C3 has no RAM for another async call while an outage makes calls pile up.
			for (let pause: Promise<void> | undefined; ; await pause) {
				wait.check();
				try {
					if (!(await this.cluster.transaction(draft, { timeoutMs: wait.timeoutMs }))) break;
					wait.isInDoubt = false;
					return result;
				} catch (error) {
					pause = pauseAfter(wait, error);
				}
				if (!pause) break;
			}
			if (wait.isInDoubt || !receipt || !isContested) receipt = await this.reread(wait, receipt, stamp);
			tickets.lostMs = runtime.nowMs;
			// After one write conflict, this board asks other writers to let it go first. A second conflict shows that one of
			// them ignores that, so back off for a random time.
			if (++losses > 1) await wait.pause(entropy.random32() % BACKOFF_MS).catch(() => {});
		}
		return result;
	}

	/**
	 * Sends a transaction until the cluster has answered.
	 * @returns false if a condition did not hold. If `wait.isInDoubt` is then set, the reason may be that an earlier
	 * attempt was applied
	 */
	async send(wait: Wait, draft: Draft): Promise<boolean> {
		for (let pause: Promise<void> | undefined; ; await pause) {
			wait.check();
			try {
				const holds = await this.cluster.transaction(draft, { timeoutMs: wait.timeoutMs });
				if (holds) wait.isInDoubt = false;
				return holds;
			} catch (error) {
				pause = pauseAfter(wait, error);
			}
			if (!pause) return false;
		}
	}

	/**
	 * Reads this board's receipt (idempotency record) to learn whether a write that got no answer was applied.
	 * @throws ClusterError OUTCOME_UNKNOWN if the receipt was deleted or overwritten, so that it no longer shows the
	 * outcome
	 */
	private async reread(wait: Wait, before: Entry | undefined, stamp: string): Promise<Entry | undefined> {
		if (!wait.isInDoubt) return wait.read(this.key);
		const after = await wait.read(this.key).catch(() => undefined);
		const isWhole = before && after?.createRevision === before.createRevision && after.version <= before.version + 1;
		if (!isWhole && !hasStamp(after, stamp)) throw wait.error(OUTCOME_UNKNOWN);
		wait.isInDoubt = false;
		return after;
	}

	/**
	 * Creates this board's receipt (its idempotency record) or sets its value.
	 * @returns undefined if the receipt has changed meanwhile, or the store is full
	 */
	private mark(wait: Wait, receipt: Entry | undefined, text: string): Promise<Entry | undefined> {
		return wait.replace(this.key, receipt, bytesOf(text), NO_SPACE);
	}

	/**
	 * Deletes the least recently used receipts (idempotency records) of writers like this one (members, client boards or
	 * processes), until a new receipt fits their quota.
	 */
	private async sweep(wait: Wait): Promise<void> {
		const kindOf = (key: Uint8Array) => KINDS.find(({ pattern }) => spellingOf(key).match(pattern));
		const kind = kindOf(this.key);
		for (;;) {
			const { count, oldest } = await this.survey(wait, (key) => kindOf(key) === kind);
			if (!kind || !oldest || count < RECEIPTS_MIN) return;
			const { freeKeys, keys } = (await this.clocks.ask(wait, this.key)).report;
			if (freeKeys > RECEIPTS_MIN && count < Math.min(kind.part * keys, RECEIPTS_MAX)) return;
			const draft = new Draft(this.runtime.host.limits).expect(oldest.key, TARGET_MOD_REVISION, oldest.modRevision);
			await this.tidy(wait, draft.remove(oldest.key));
		}
	}

	/**
	 * @returns a receipt (idempotency record) that may be deleted to make room, preferably this board's own. Call it only
	 * while `wait` is first among this board's waiting writes
	 */
	async spare(wait: Wait): Promise<Entry | undefined> {
		return (await wait.read(this.key)) ?? (await this.survey(wait, () => true)).oldest;
	}

	/**
	 * Counts the receipts (idempotency records) under this board's key prefix that any writer may delete, and finds the
	 * least recently used one.
	 */
	private async survey(wait: Wait, fits: (key: Uint8Array) => boolean) {
		const found = { count: 0, oldest: undefined as Entry | undefined };
		await wait.list(bytesOf(this.runtime.prefix + RECEIPTS), (entry) => {
			const isSweepable = isBookkeeping(entry) && [SWEEPABLE, TICKET].includes(spellingOf(entry.value)[0]);
			if (!isSweepable || entry.lease !== 0 || !fits(entry.key)) return;
			found.count++;
			if (!found.oldest || entry.modRevision < found.oldest.modRevision) found.oldest = entry;
		});
		return found;
	}

	/**
	 * Sends an idempotent housekeeping transaction, such as deleting a stale key, with retries. The user's program does
	 * not depend on its outcome.
	 */
	tidy(wait: Wait, draft: Draft): Promise<boolean> {
		return wait.insist(() => this.cluster.transaction(draft, { timeoutMs: wait.timeoutMs }));
	}
}

/**
 * A call by the user's program that writes, such as `add` or `push`, queued behind the board's earlier writes. Such
 * calls pile up in an outage, so a waiting call is only this object and its promise, without a closure or an async
 * function. promised.ts lists the ways in which it saves slots of the JavaScript heap.
 */
export abstract class Queued<Result> extends Wait implements Activity {
	/** True once the call has stopped waiting for this board's earlier writes. */
	declare isOver: boolean;
	resolve!: (outcome: Result | Promise<Result>) => void;
	/** What `submit` has returned, and when. */
	promise!: Promise<Result>;
	declare private startMs: number;
	declare protected result: Result;

	protected get receipts(): Receipts {
		return this.runtime.receipts as Receipts;
	}

	/**
	 * Sends a request that retries itself. This override saves RAM: it avoids the async function `Wait.insist`, which a
	 * board with many queued writes cannot afford.
	 */
	protected override request<Answer>(make: () => Step<Answer>): Promise<Answer> {
		return make().insist();
	}

	/** Does the call's reads and writes once the board's earlier writes have ended, and sets `result`. */
	protected abstract act(): Promise<unknown>;

	/** Queues this write behind the board's earlier writes. It fails with BUSY if too many wait. */
	submit(): Promise<Result> {
		const { receipts, runtime } = this;
		const refusal = receipts.admit(this);
		if (refusal) return refusal;
		receipts.line.push(runtime.begin(this));
		this.promise = new Promise((resolve) => (this.resolve = resolve));
		this.startMs = runtime.nowMs;
		return runtime.traced(this.promise);
	}

	/** @param call this one, or one that has joined it */
	protected reject({ promise, resolve }: Pick<Queued<Result>, "promise" | "resolve">, error: unknown): void {
		this.runtime.supervisor?.onFailedCall(promise, this.startMs, error);
		resolve(Promise.reject(error));
	}

	close(): void {
		if (this.reason !== DONE) this.turn();
	}

	turn(): number {
		if (this.isOver) return Infinity;
		const { reason } = this;
		if (reason === DONE && !this.receipts.hasTurn(this)) return this.endMs;
		this.isOver = true;
		// Run the write in a microtask, so that the queue of writes does not change during this turn of the runtime.
		void Promise.resolve().then(() => void this.run(reason));
		return Infinity;
	}

	/**
	 * Performs this queued write, settles its promise, and lets the board's next write start.
	 * @param reason DONE if the earlier writes have ended; otherwise an error code, with which this write fails unsent
	 */
	protected async run(reason: number): Promise<void> {
		try {
			if (reason !== DONE) throw this.error(reason);
			await this.act();
			this.resolve(this.result);
		} catch (error) {
			this.reject(this, error);
		}
		this.receipts.leave(this);
		this.receipts.dismiss(1);
	}
}
