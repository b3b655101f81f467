/** The loop of `Queue.work`. Only `close` ends it: every error is reported, and the item goes back to the queue. */
import { CALLBACK_WORK } from "../../core/text/thrown.ts";
import { OUTLASTING, Wait } from "../calls/waiting.ts";
import { guarded, report } from "../runtime/errors.ts";
import type { Activity } from "../runtime/runtime.ts";
import type { Terms } from "./claim.ts";
import type { AnyClaim, Taker } from "./taker.ts";

/** The pause after the cluster has refused a worker's request for an item, for example for lack of rights. */
const REFUSED_PAUSE_MS = 60_000;

export class Worker implements Activity {
	isOver = false;
	/** True after `close`. The worker passes itself as the abort `signal` of its wait for an item, which this cancels. */
	aborted = false;
	private hasItem = false;
	private readonly taker: Taker;
	private readonly terms: Terms;
	private readonly handle: (item: never) => unknown;
	private readonly timeoutMs: number;

	/**
	 * @param terms the options for taking items. The caller must have called `terms.lease.hold()`. The worker calls
	 * `release()` when it ends
	 */
	constructor(taker: Taker, terms: Terms, handle: (item: never) => unknown, timeoutMs: number) {
		this.taker = taker;
		this.terms = terms;
		this.handle = handle;
		this.timeoutMs = timeoutMs;
		void this.run();
	}

	get isStopping(): boolean {
		return this.aborted && this.hasItem;
	}

	turn(): number {
		return Infinity;
	}

	close(): void {
		this.aborted = true;
		this.taker.receipts.runtime.host.wake();
	}

	private async run(): Promise<void> {
		const { runtime } = this.taker.receipts;
		const wait = new Wait(runtime, `the worker of ${this.taker.name}`, { signal: this });
		while (!this.aborted) {
			try {
				await this.work(await this.taker.take(wait, this.terms), wait.subject);
			} catch (error) {
				if (this.aborted) break;
				report(runtime, CALLBACK_WORK, wait.subject, error);
				this.taker.noteRefusal(String(error), REFUSED_PAUSE_MS);
				await wait.pause(REFUSED_PAUSE_MS).catch(() => {});
			}
		}
		this.terms.lease.release();
		this.isOver = true;
	}

	private async work(claim: AnyClaim, subject: string): Promise<void> {
		const { runtime } = this.taker.receipts;
		if (this.aborted) return claim.withdraw();
		let hasSucceeded = undefined as boolean | undefined;
		const onEnd = (isGood: boolean) => {
			hasSucceeded = isGood;
			runtime.host.wake();
		};
		this.hasItem = true;
		try {
			guarded(runtime, CALLBACK_WORK, subject, () => this.handle(claim as never), onEnd);
			await new Wait(runtime, subject, {}, OUTLASTING).until(() => hasSucceeded !== undefined, this.timeoutMs);
			if (hasSucceeded === undefined) throw new Error(`the work on an item has not ended within ${this.timeoutMs} ms`);
			if (!claim.isOver) await (hasSucceeded ? claim.finish() : claim.release());
		} catch (error) {
			report(runtime, CALLBACK_WORK, subject, error);
			claim.abandon();
		}
		this.hasItem = false;
	}
}
