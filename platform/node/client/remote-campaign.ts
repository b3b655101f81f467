/** `Cluster.lead` without a copy of the store: the recipe `Election` in a loop, with the callbacks and margins of a board. */
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Leadership, LeadOptions } from "../../../core/application/campaign";
import { textFrom } from "../../../core/application/data";
import { guarded } from "../../../core/application/errors";
import type { Activity } from "../../../core/application/runtime";
import type { CallAnswer, Verb } from "../../../core/client/recipes/driver";
import { Election } from "../../../core/client/recipes/election";
import type { Ownership } from "../../../core/client/recipes/line";
import { CALLBACK_START, CALLBACK_STOP } from "../../../core/text/thrown";
import { RecipeDriver } from "./recipe-driver";
import type { RemoteHost } from "./remote-host";

/** The holder gives up this long before the cluster can end its lease, so that `onStop` has time to run. */
const MARGIN_MS = 1000;
/** The backoff after a failed `onStart` or a refusal. Each further failure doubles it. */
const BACKOFF_MS_MIN = 1000;
const BACKOFF_MS_MAX = 60_000;

/** A recipe counts a lease from the time at which it sent the request. This driver moves that time back by the margin. */
class CautiousDriver extends RecipeDriver {
	override async call(timeoutMs: number | undefined, verb: Verb): Promise<CallAnswer> {
		const answer = await super.call(timeoutMs, verb);
		return { ...answer, sentMs: answer.sentMs - MARGIN_MS };
	}
}

/** The socket keeps the process alive, so a pause need not. */
function pause(milliseconds: number): Promise<void> {
	return sleep(milliseconds, undefined, { ref: false });
}

export class RemoteCampaign implements Activity, Leadership {
	token = 0;
	/** The key whose create revision is the token. Until this process has led, it is the name of the job. */
	key: Uint8Array;
	isOver = false;
	readonly #host: RemoteHost;
	readonly #name: Uint8Array;
	readonly #seconds: number;
	readonly #options: Partial<LeadOptions>;
	#isClosed = false;
	/** Ends the present wait, whether for the job, for the end of the job, or for the end of the backoff. */
	#interrupt: () => void = () => {};
	/** Resolves when `onStop` has ended or has used up its time. It is undefined while no `onStop` runs. */
	#stopping: Promise<void> | undefined;

	constructor(host: RemoteHost, name: Uint8Array, seconds: number, options: Partial<LeadOptions>) {
		this.#host = host;
		this.#name = name;
		this.key = name;
		this.#seconds = seconds;
		this.#options = options;
		void this.#run();
	}

	get isStopping(): boolean {
		return this.#stopping !== undefined;
	}

	turn(): number {
		return Infinity;
	}

	output(): never {
		throw new TypeError("output needs the pins of a board; in a process, use onStart and onStop");
	}

	close(): void {
		this.#isClosed = true;
		this.#stop();
		this.#interrupt();
	}

	async #run(): Promise<void> {
		for (let backoffMs = 0; !this.#isClosed; ) {
			const hasSucceeded = await this.#campaign().catch((error: Error) => this.#refused(error));
			backoffMs = hasSucceeded ? 0 : Math.min(Math.max(2 * backoffMs, BACKOFF_MS_MIN), BACKOFF_MS_MAX);
			if (!this.#isClosed) await Promise.race([pause(backoffMs), this.#interruption()]);
		}
		this.isOver = true;
		this.#host.wake();
	}

	#interruption(): Promise<void> {
		return new Promise((resolve) => {
			this.#interrupt = resolve;
		});
	}

	#refused({ message }: Error): false {
		const name = textFrom(this.#name, 0, this.#name.length);
		if (!this.#isClosed) this.#host.print(`${message}: the cluster refuses lead("${name}"), which keeps trying`);
		return false;
	}

	/**
	 * Waits for the job, holds it, and releases it.
	 * @returns false if `onStart` has failed
	 */
	async #campaign(): Promise<boolean> {
		const election = new Election(new CautiousDriver(this.#host.connection), this.#name);
		const label = this.#options.label ?? `${hostname()} ${process.pid}`;
		const won = await election.campaign(label, { seconds: this.#seconds, stop: this.#interruption() });
		const hasSucceeded = won?.isHeld() && !this.#isClosed ? await this.#hold(won) : true;
		await won?.release();
		return hasSucceeded;
	}

	/**
	 * Runs `onStart`, and `onStop` when the job ends.
	 * @returns false if `onStart` has failed
	 */
	async #hold({ ended, key, token }: Ownership): Promise<boolean> {
		const interrupted = this.#interruption();
		let hasSucceeded = true;
		const onEnd = (isGood: boolean) => {
			if (isGood || this.token !== token) return;
			hasSucceeded = false;
			this.#interrupt();
		};
		this.key = key;
		this.token = token;
		guarded(this.#host.runtime, CALLBACK_START, "onStart", () => this.#options.onStart?.(token), onEnd);
		await Promise.race([ended, interrupted]);
		this.#stop();
		await this.#stopping;
		this.#stopping = undefined;
		this.#host.wake();
		return hasSucceeded;
	}

	#stop(): void {
		if (this.token === 0) return;
		this.token = 0;
		const stopped = new Promise<void>((resolve) => {
			const onEnd = () => resolve();
			guarded(this.#host.runtime, CALLBACK_STOP, "onStop", () => this.#options.onStop?.(), onEnd);
		});
		this.#stopping = Promise.race([stopped, pause(1000 * this.#seconds)]);
	}
}
