/** What a client board does on a chip and on an emulated board: its turn, and the end of its waking. */

import type { Host, Remote } from "../../../application/access/host.ts";
import { isGranting } from "../../../application/calls/expiry.ts";
import { Farewell } from "../../../application/calls/farewell.ts";
import { RemoteLink } from "../../../application/remote/link.ts";
import { Runtime } from "../../../application/runtime/runtime.ts";
import { PROFILE_A } from "../../../core/limits.ts";
import type { Clock, Entropy } from "../../../core/ports.ts";
import type { Enrolment } from "./enrolment.ts";
import type { ClientSupervisor } from "./supervisor.ts";

export abstract class ClientHost implements Host, Remote {
	readonly node = null;
	readonly limits = PROFILE_A;
	readonly link = new RemoteLink();
	readonly runtime = new Runtime(this);
	abstract readonly clock: Clock;
	abstract readonly entropy: Entropy;
	protected abstract readonly supervisor: ClientSupervisor;
	/** null until the board is adopted and its link is open. */
	protected enrolment: Enrolment | null = null;
	/** How long the program wants to sleep; 0 for not yet. */
	private sleepMs = 0;
	private readonly farewell = new Farewell();

	get remote(): Remote {
		return this;
	}

	get id(): number {
		return this.enrolment?.key.user ?? 0;
	}

	get prefix(): string {
		return this.enrolment?.prefix ?? "";
	}

	abstract print(line: string): void;
	abstract wake(): void;
	protected beforeSleep?(): void;

	onUncaught(thrown: unknown): boolean {
		return this.supervisor.onUncaught(thrown);
	}

	sleep(milliseconds: number): void {
		this.sleepMs = milliseconds;
		this.farewell.begin(this.runtime, this.link);
	}

	/**
	 * Takes the answers, runs the program's calls, and sends their requests.
	 * @returns milliseconds until the next turn at the latest
	 */
	protected exchange(): number {
		const { link, runtime } = this;
		runtime.calls.tick(runtime.nowMs);
		link.receive(runtime.calls);
		const idleMs = runtime.turn();
		link.send();
		return Math.min(idleMs, Math.max(0, link.dueMs - runtime.nowMs));
	}

	protected sleepIfDue(): void {
		const { sleepMs, supervisor } = this;
		const { nowMs } = this.runtime;
		const hasFailed = supervisor.hasFailed(nowMs);
		const isDone = nowMs >= this.farewell.endMs && !this.link.isProving;
		if (!hasFailed && !(sleepMs > 0 && isDone)) return;
		if (isGranting(this.runtime)) return;
		this.beforeSleep?.();
		if (sleepMs > 0) supervisor.sleep(sleepMs);
		else supervisor.startAgain();
	}
}
