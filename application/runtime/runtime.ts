/** Runs a program's watches, jobs and calls. Its callbacks run only here, between two turns of the Raft node. */

import type { Network } from "../../core/ports.ts";
import type { Finding } from "../../core/wire/problems.ts";
import { Calls } from "../access/call-queue.ts";
import type { Host } from "../access/host.ts";
import type { Side } from "../access/side.ts";
import type { View } from "../access/view.ts";
import { absentJobs, jobReport, workReport } from "../member/job-report.ts";
import type { Link } from "../member/link.ts";
import type { MachineCopy } from "../member/machine-copy.ts";
import { MemberSide } from "../member/side.ts";
import { RemoteSide } from "../remote/side.ts";

const IDLE_MS_MAX = 60_000;
/** The longest time for which a board's restart or a process's exit waits for the promise of an `onStop`. */
const STOP_MS_MAX = 10_000;
/** A member checks for problems to report once per this interval, as soon as its clock passes a multiple of it. */
export const LOOK_MS = 1000;

/** Ongoing work that the runtime polls until it ends, such as a watch or the competition for a job. */
export interface Activity {
	/** True once this activity, such as a watch or a job, has ended, so that the runtime stops polling it. */
	readonly isOver: boolean;
	/** True while a planned restart should wait for the activity, for example for the promise of an `onStop`. */
	readonly isStopping?: boolean;
	/**
	 * True if the activity reports problems to people, as alerts do, and so keeps running after the program has failed.
	 */
	readonly outlivesProgram?: boolean;
	/**
	 * True if this activity is the lease of a running job, and this board should therefore hand the Raft leadership to a
	 * board without jobs (core/replica/placement).
	 */
	readonly holdsJob?: boolean;
	/**
	 * Says what blocks the activity's work, for the cluster's list of problems. A member calls this method about once a
	 * second, between two turns of the node. The method must allocate nothing while it returns undefined.
	 */
	problem?(): Finding | undefined;
	/** Takes the place of `problem` in an activity that can have several at once. @returns `found` with them (findings.ts) */
	addProblems?(found: readonly Finding[]): readonly Finding[];
	/** @returns true if the activity drives this pin, so that nothing else may open the pin */
	usesPin?(pin: number): boolean;
	/** @returns this board's active problems, encoded for the network. Only problems/reporter.ts implements it */
	problemReport?(): Uint8Array;
	/**
	 * Does the work that is due. The runtime calls it in each turn.
	 * @returns the time by which it must be called again, or Infinity if it has no deadline
	 */
	turn(nowMs: number): number;
	close(): void;
}

/** What restarts the program when it cannot go on (firmware/application/supervisor.ts). */
export interface Supervision {
	/** True while the member runs, and the program has not made its `Cluster`. */
	readonly isAhead?: boolean;
	/** The program has got an answer about the store that its board's copy may contradict. */
	onEarlyRead(): void;
	/** The promise that the program has got for a call is about to reject. */
	onFailedCall(call: Promise<unknown>, startMs: number, thrown: unknown): void;
}

function ignore(): void {}

export class Runtime {
	readonly host: Host;
	readonly calls: Calls;
	readonly side: Side;
	/** How many callbacks of the program have thrown. */
	exceptions = 0;
	/**
	 * When an exception of the program was last written to the node's event log. It serves to rate-limit such entries.
	 */
	exceptionEventMs = 0;
	/**
	 * Counts the calls of `closeAll`. An operation with several steps (`Wait`) notes the count at its start, and treats a
	 * change as its cancellation.
	 */
	closings = 0;
	/**
	 * The queue that runs this board's exactly-once writes (recipes/receipts.ts). Its `key` identifies the last write, so
	 * that a retry is not applied twice. To save RAM, the field is created on first use.
	 */
	declare receipts?: { readonly key: Uint8Array };
	/** Alarms and other sources of problems (problem-sources.ts). To save RAM, the field is created on first use. */
	declare problemSources?: object[];
	/**
	 * True once a planned restart has closed all watches, jobs and other activities. The program is not told of that, and
	 * may go on making calls.
	 */
	declare isWindingDown?: boolean;
	/** True once the program has asked for a job with `allowManyHoldersAfterMs`. */
	declare hasLoneJob?: true;
	/** A bit for each pin, modulo 32, that an output has opened in this boot. */
	openedPins = 0;
	/** Missing in a program for Node.js, which nothing restarts. */
	supervisor: Supervision | undefined = undefined;
	/** Why the board will restart: for a read without a copy of the store, or for a crash that waits. */
	restartsFor: "read" | "error" | undefined = undefined;
	/** The follower whose function is running (job/follower.ts). */
	declare follower?: { get(key: string, cluster: never): string | undefined } | undefined;
	/** Only on a member with a state machine of its own. */
	declare machineCopy?: MachineCopy;
	readonly activities: Activity[] = [];

	constructor(host: Host) {
		this.host = host;
		this.side = host.remote ? new RemoteSide(host.remote) : new MemberSide(host);
		this.calls = new Calls(this.side);
	}

	/** The time of the host's clock, in whole milliseconds. */
	get nowMs(): number {
		return Math.floor(this.host.clock.milliseconds());
	}

	/** True if all watches, jobs and other activities have ended. */
	get isIdle(): boolean {
		return this.activities.length === 0;
	}

	/** True once a member has its copy of the store, or once a client has its id and a network connection. */
	get isReady(): boolean {
		return this.side.isReady;
	}

	/** True while the board lacks a leader, or the copy of the store that it should have. */
	get isCutOff(): boolean {
		return !this.calls.link.hasLeader || !(this.side.isReady || this.host.node?.member?.machine.kind);
	}

	/** True while the board's own outputs and shares must stay off, because it knows that its program has to start again. */
	get isSuspended(): boolean {
		return this.restartsFor !== undefined && (this.restartsFor === "error" || this.side.isReady);
	}

	get holdsJob(): boolean {
		const { activities } = this;
		// Only leases have `holdsJob`, and they are usually last in the list. Search from the end, because the XS engine is
		// slow to look up a missing property.
		for (let at = activities.length - 1; at >= 0; at--) if (activities[at].holdsJob) return true;
		return false;
	}

	get absentJobs(): number {
		return absentJobs(this.activities);
	}

	/** @returns the state of this board's jobs, as the answer to the request RECORD_JOBS */
	jobReport(): number[] {
		return jobReport(this.activities, this.nowMs);
	}

	/** @returns the answer to the request RECORD_WORK */
	workReport(skip: number): number[] {
		return workReport(this.activities, this.nowMs, skip);
	}

	/** The prefix of the keys that Balsa stores for this board's own bookkeeping. */
	get prefix(): string {
		return this.side.prefix;
	}

	/** @returns the problems that the last check has found, as the answer to the request RECORD_PROBLEMS */
	problemReport(): Uint8Array | undefined {
		return this.activities.find((one) => one.problemReport)?.problemReport?.();
	}

	/**
	 * Gives read access to a local copy of the keys that begin with `from`, or of the range from `from` up to but
	 * excluding `to`. On a member this takes no memory, because a member has the whole store already.
	 */
	view(from: Uint8Array, to?: Uint8Array): View {
		return this.side.view(from, to);
	}

	/**
	 * A hook that returns the promise unchanged. A platform with memory to spare overrides it, to add the caller's stack
	 * trace to the error if the promise rejects.
	 */
	traced<Result>(call: Promise<Result>): Promise<Result> {
		return call;
	}

	/**
	 * Lets the Raft node and the program's own requests to the cluster share one network driver.
	 * @returns the wrapper to give to the node in place of `driver`
	 */
	share(driver: Network): Network {
		const link = this.calls.link as Link;
		link.network = driver;
		return link;
	}

	/** Call it for each read of the program from this board's copy, after `Side.local`. */
	noteRead(): void {
		if (!this.side.isReady) this.supervisor?.onEarlyRead();
	}

	/** @returns the promise of a call that fails at once */
	refused(error: Error): Promise<never> {
		const call = Promise.reject(error);
		this.supervisor?.onFailedCall(call, this.nowMs, error);
		return call;
	}

	/** Tells the supervisor if an async function of the API fails. The frequent calls do that themselves, which takes less RAM. */
	watched<Result>(call: Promise<Result>): Promise<Result> {
		if (!this.supervisor) return this.traced(call);
		const { nowMs } = this;
		const result = call.catch((error) => {
			this.supervisor?.onFailedCall(result, nowMs, error);
			throw error;
		});
		return result;
	}

	/** Calls `then` in the first turn in which the condition holds, or at `endMs`. Closing the `Cluster` does not cancel it. */
	when(holds: () => boolean, then: () => void, endMs = Infinity): void {
		const waiter = {
			isOver: false,
			close: ignore,
			turn(nowMs: number) {
				waiter.isOver = nowMs >= endMs || holds();
				if (waiter.isOver) then();
				return waiter.isOver ? Infinity : endMs;
			},
		};
		this.begin(waiter);
	}

	begin<Begun extends Activity>(activity: Begun): Begun {
		this.activities.push(activity);
		this.host.wake();
		return activity;
	}

	/**
	 * Closes all activities. `onStop` is called for each job that this board runs.
	 * @param hasFailed true if the program has failed. Activities with `outlivesProgram` then keep running
	 */
	closeAll(hasFailed = false): void {
		this.closings++;
		for (const activity of this.activities.slice()) if (!(hasFailed && activity.outlivesProgram)) activity.close();
		this.host.wake();
	}

	/** Closes all watches, jobs and other activities. Calls `then` once each `onStop` has ended, or after STOP_MS_MAX. */
	windDown(then: () => void): void {
		const hasStopped = () => !this.activities.some(({ isStopping }) => isStopping);
		const endMs = this.nowMs + STOP_MS_MAX;
		this.isWindingDown = true;
		this.closeAll();
		if (hasStopped()) then();
		else this.when(hasStopped, then, endMs);
	}

	/**
	 * Runs the due work of each activity, such as a watch or a job. It allocates nothing while nothing changes.
	 * @returns the longest delay until the next call, in milliseconds
	 */
	turn(): number {
		const { activities, calls, side } = this;
		const lookMs = calls.nowMs - (calls.nowMs % LOOK_MS) + LOOK_MS;
		calls.tick(this.nowMs);
		side.beginTurn(calls, calls.nowMs);
		if (calls.nowMs >= lookMs) this.host.lookForProblems?.();
		let dueMs = Infinity;
		for (let at = 0; at < activities.length; at++) {
			const activity = activities[at];
			// Read the clock again for each activity, because an earlier callback may have taken long.
			dueMs = Math.min(dueMs, activity.turn(this.nowMs));
			if (activity.isOver) activities.splice(at--, 1);
		}
		calls.turn(side);
		return Math.max(0, Math.min(Math.min(dueMs, calls.dueMs) - this.nowMs, IDLE_MS_MAX));
	}
}
