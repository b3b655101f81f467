/**
 * Writes that happen exactly once, however long an outage lasts. A write whose answer is lost may have been applied.
 * Reading the value does not settle that, because another board may have changed it since. So each write also puts a
 * random stamp into the board's receipt, a key that only this board writes:
 *
 *   read the receipt ──▶ it has this write's stamp ──▶ done
 *          ▲        └──▶ read the values, and send: if neither they nor the receipt have changed, put both
 *          └──────────── a condition did not hold
 *
 * The condition on the receipt lets at most one attempt succeed. A board has only one receipt, so its writes run one
 * after the other.
 */
import { bytesOf } from "../../client/recipes/names";
import { TARGET_MOD_REVISION } from "../../program";
import { BUSY, DONE, OUTCOME_UNKNOWN } from "../../reasons";
import { Cluster } from "../cluster";
import { textFrom } from "../data";
import { CLOSED, ClusterError } from "../errors";
import { Lease } from "../lease";
import { CALLS_MAX, promise } from "../promised";
import type { Activity, Runtime } from "../runtime";
import { Draft } from "../transaction";
import { until } from "../waiting";

/** The pause before a failed call is repeated. It is also the upper bound of the random backoff after a conflict. */
const PAUSE_MS = 250;

/** A key as the leader has it. */
export interface Reading {
	/** undefined if the key is missing. */
	readonly value: Uint8Array | undefined;
	/** The revision of the key's last change; 0 if the key is missing. */
	readonly modRevision: number;
	/** The revision of the store. */
	readonly revision: number;
}

/**
 * Reads what a write depends on, and adds conditions and changes to the draft.
 * @returns undefined to abandon the write
 */
type Plan<Result> = (draft: Draft) => Promise<Result | undefined>;

export class Receipts implements Activity {
	isOver = false;
	readonly runtime: Runtime;
	private readonly cluster: Cluster;
	private readonly leases: Lease[] = [];
	/** The number of writes that have not ended. */
	private count = 0;
	/** The promise of the last of those writes. */
	private last: Promise<unknown> | null = null;
	/** True while an attempt of the present write may have been applied. */
	private isInDoubt = false;

	private constructor(cluster: Cluster, runtime: Runtime) {
		this.cluster = cluster;
		this.runtime = runtime;
	}

	/** @returns the board's only `Receipts`, which the first call makes */
	static of(cluster: Cluster, verb: string, needsCopy: boolean): Receipts {
		const runtime = Cluster.runtimeOf(cluster, verb, needsCopy);
		const found = runtime.activities.find((one) => one instanceof Receipts) as Receipts | undefined;
		return found ?? runtime.begin(new Receipts(cluster, runtime));
	}

	turn(): number {
		return Infinity;
	}

	close(): void {
		if (!this.isOver) for (const lease of this.leases) lease.holders--;
		this.isOver = true;
	}

	/**
	 * Returns the board's lease of this length. It is kept until `close`, because a new lease for each use would cost two
	 * more writes.
	 */
	lease(seconds: number): Lease {
		const { leases, runtime } = this;
		return leases.find((lease) => lease.seconds === seconds) ?? leases[leases.push(Lease.hold(runtime, seconds)) - 1];
	}

	/** Reads a key linearizably, and outlasts outages. */
	read(key: Uint8Array): Promise<Reading> {
		return this.insist(() =>
			promise(this.runtime, {
				subject: `the read of ${textFrom(key, 0, key.length)}`,
				verb: (client, call) => client.get(call, key, 0, key.length),
				result: ({ answer, answerLength, answerOffset, modRevision, reason, revision }) =>
					reason === DONE
						? { value: answer.slice(answerOffset, answerOffset + answerLength), modRevision, revision }
						: { value: undefined, modRevision: 0, revision },
			}),
		);
	}

	/**
	 * Limits the number of waiting writes. Call it before each write that a program could start any number of times.
	 * @throws ClusterError BUSY if too many writes wait
	 */
	checkRoom(subject: string): void {
		if (this.count >= CALLS_MAX) throw new ClusterError(BUSY, subject);
	}

	/**
	 * Applies a transaction exactly once, after the board's earlier ones.
	 * @returns what `plan` has returned for the attempt that was applied; undefined if it has given up
	 * @throws ClusterError for a refusal, and OUTCOME_UNKNOWN only if the `Cluster` is closed meanwhile
	 */
	async write<Result>(subject: string, plan: Plan<Result>): Promise<Result | undefined> {
		const begin = () => this.attempts(subject, plan);
		const own = this.last === null ? begin() : this.last.then(begin, begin);
		this.last = own;
		this.count++;
		try {
			return await own;
		} finally {
			if (--this.count === 0) this.last = null;
		}
	}

	private async attempts<Result>(subject: string, plan: Plan<Result>): Promise<Result | undefined> {
		const { entropy, limits, remote } = this.runtime.host;
		const id = await this.cluster.ready();
		const key = bytesOf(remote ? `${remote.prefix}receipt/c${id}` : `balsa/receipt/${id}`);
		const stamp = entropy.random32().toString(36) + entropy.random32().toString(36);
		let result: Result | undefined;
		try {
			for (;;) {
				const { modRevision, value } = await this.read(key);
				if (value !== undefined && textFrom(value, 0, value.length) === stamp) return result;
				// After `close`, a later write may have replaced the receipt, so a missing stamp proves nothing.
				if (this.isOver) throw new ClusterError(CLOSED, subject);
				this.isInDoubt = false;
				const draft = new Draft(limits).expect(key, TARGET_MOD_REVISION, modRevision).set(key, bytesOf(stamp));
				result = await plan(draft);
				if (result === undefined || (await this.insist(() => this.send(draft)))) return result;
				// A random backoff, so that two boards that have collided do not collide again.
				await this.pause(entropy.random32() % PAUSE_MS);
			}
		} catch (error) {
			throw this.isInDoubt ? new ClusterError(OUTCOME_UNKNOWN, subject) : error;
		} finally {
			this.isInDoubt = false;
		}
	}

	private async send(draft: Draft): Promise<boolean> {
		try {
			return await this.cluster.transaction(draft);
		} catch (error) {
			if (error instanceof ClusterError && error.mayHaveHappened) this.isInDoubt = true;
			// A refusal does not show whether an earlier attempt was applied. The next read of the receipt will.
			else if (this.isInDoubt && !isOutage(error)) return false;
			throw error;
		}
	}

	/** Repeats a call until the cluster has answered it. */
	private async insist<Result>(call: () => Promise<Result>): Promise<Result> {
		for (;;) {
			try {
				return await call();
			} catch (error) {
				if (!isOutage(error) || this.isOver) throw error;
			}
			await this.pause(PAUSE_MS);
		}
	}

	pause(milliseconds: number): Promise<void> {
		return until(this.runtime, "the write", () => this.isOver, milliseconds);
	}
}

/** @returns true for the error of an outage */
function isOutage(error: unknown): boolean {
	return error instanceof ClusterError && error.isPassing;
}
