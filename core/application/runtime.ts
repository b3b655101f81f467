/** Runs everything that a program has started. The program's callbacks run only here, between two turns of the node. */

import type { Network } from "../ports";
import type { Finding } from "../wire/problems";
import { Calls } from "./calls";
import type { Host } from "./host";
import { jobReport } from "./member/job-report";
import type { Link } from "./member/link";
import { MemberSide } from "./member/side";
import { RemoteSide } from "./remote/side";
import type { Side } from "./side";
import type { View } from "./view";

const IDLE_MS_MAX = 60_000;
/** The longest time for which the end of a board or a process waits for the promise of an `onStop`. */
const STOP_MS_MAX = 10_000;
/** A member looks for problems in its first turn after each multiple of this time. */
export const LOOK_MS = 1000;

/** Anything that gets a turn until it ends, such as a watch or the competition for a job. */
export interface Activity {
	/** True once it needs no more turns. */
	readonly isOver: boolean;
	/** True while a planned restart should wait for it, as for the promise of an `onStop`. */
	readonly isStopping?: boolean;
	/** True if it never calls the program, so that it cannot keep a failed program going. */
	readonly isPassive?: boolean;
	/** True if it tells the owner of problems, and so goes on when the program has failed. */
	readonly outlivesProgram?: boolean;
	/**
	 * True for the lease of a running job if the Raft leadership should move away from this board
	 * (core/replica/placement).
	 */
	readonly holdsJob?: boolean;
	/**
	 * Says what keeps its work from being done, for the cluster's list of problems. A member asks about once a second,
	 * between two turns of the node. It must allocate nothing while it returns undefined.
	 */
	problem?(): Finding | undefined;
	/** @returns true if it drives this pin, so that nothing else may open it */
	usesPin?(pin: number): boolean;
	/** @returns the board's encoded problems. Only the activity of problems/reporter.ts has this method */
	problemReport?(): Uint8Array;
	/**
	 * Does the work that is due.
	 * @returns the latest time for its next turn, or Infinity
	 */
	turn(nowMs: number): number;
	close(): void;
}

export class Runtime {
	readonly host: Host;
	readonly calls: Calls;
	readonly side: Side;
	/** How many callbacks of the program have thrown. */
	exceptions = 0;
	/** When the last exception was logged as an event. */
	exceptionEventMs = 0;
	/** How often `closeAll` has run. It ends the waits that have begun before. */
	closings = 0;
	/** The state of recipes/receipts.ts. To save RAM, the field is created when a recipe first needs it. */
	declare receipts?: { readonly key: Uint8Array };
	/** The list of problems/sources.ts. To save RAM, the field is created when it is first needed. */
	declare problemSources?: object[];
	/** True once a planned restart has closed the activities, of which the program knows nothing. */
	declare isWindingDown?: boolean;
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

	/** True if all activities are over. */
	get isIdle(): boolean {
		return this.activities.length === 0;
	}

	/** True once a member has its copy, or a client its id and the network. */
	get isReady(): boolean {
		return this.side.isReady;
	}

	get holdsJob(): boolean {
		const { activities } = this;
		// A lease usually begins after the page and the alerts, and XS is slow to find that they lack the property.
		for (let at = activities.length - 1; at >= 0; at--) if (activities[at].holdsJob) return true;
		return false;
	}

	/** @returns the state of this board's jobs, as the answer to the request RECORD_JOBS */
	jobReport(): number[] {
		return jobReport(this.activities, this.nowMs);
	}

	/** The prefix of the keys that Balsa stores for this board's own bookkeeping. */
	get prefix(): string {
		return this.side.prefix;
	}

	/** @returns the problems that the last check has found, as the answer to the request RECORD_PROBLEMS */
	problemReport(): Uint8Array | undefined {
		return this.activities.find((one) => one.problemReport)?.problemReport?.();
	}

	/** Opens a view of the keys with a prefix, or of those up to `to` exclusive. On a member it takes no memory. */
	view(from: Uint8Array, to?: Uint8Array): View {
		return this.side.view(from, to);
	}

	/** Lets a platform with memory to spare put the caller's stack into the error of a call. */
	traced<Result>(call: Promise<Result>): Promise<Result> {
		return call;
	}

	/** @returns the network for the node, which shares the driver with the application's client */
	share(driver: Network): Network {
		const link = this.calls.link as Link;
		link.network = driver;
		return link;
	}

	begin<Begun extends Activity>(activity: Begun): Begun {
		this.activities.push(activity);
		this.host.wake();
		return activity;
	}

	/**
	 * Closes all activities. Each campaign that leads gets its `onStop`.
	 * @param hasFailed true spares those that outlive the program
	 */
	closeAll(hasFailed = false): void {
		this.closings++;
		for (const activity of this.activities.slice()) if (!(hasFailed && activity.outlivesProgram)) activity.close();
		this.host.wake();
	}

	/** Closes all activities, and calls back when each `onStop` has ended. */
	windDown(then: () => void): void {
		const endMs = this.nowMs + STOP_MS_MAX;
		const waiter = {
			isOver: false,
			close() {},
			turn: (nowMs: number) => {
				waiter.isOver = nowMs >= endMs || !this.activities.some(({ isStopping }) => isStopping);
				if (waiter.isOver) then();
				return endMs;
			},
		};
		this.isWindingDown = true;
		this.closeAll();
		waiter.turn(this.nowMs);
		if (!waiter.isOver) this.begin(waiter);
	}

	/**
	 * Gives each activity a turn. It allocates nothing while nothing changes.
	 * @returns the longest delay until the next turn, in milliseconds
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
