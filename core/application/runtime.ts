/** Gives turns to all that an application has begun. Its callbacks run only here, between two turns of the node. */
import type { Network } from "../ports";
import type { Store } from "../store/store";
import { Calls } from "./calls";
import { Copy } from "./copy";
import type { Host } from "./host";

const IDLE_MS_MAX = 60_000;

/** A watch, a campaign, or anything else that lasts. */
export interface Activity {
	/** True once it needs no more turns. */
	readonly isOver: boolean;
	/** @param store as `Copy.look` @returns the time at which it needs its next turn at the latest, or Infinity */
	turn(nowMs: number, store: Store | null): number;
	close(): void;
}

export class Runtime {
	readonly host: Host;
	readonly calls: Calls;
	readonly copy: Copy;
	/** How many callbacks of the application have thrown, and when the last event about that was noted. */
	exceptions = 0;
	exceptionEventMs = 0;
	private readonly activities: Activity[] = [];

	constructor(host: Host) {
		this.host = host;
		this.calls = new Calls(host);
		this.copy = new Copy(host);
	}

	/** Whole milliseconds. */
	get nowMs(): number {
		return Math.floor(this.host.clock.milliseconds());
	}

	/** True if all activities are over. */
	get isIdle(): boolean {
		return this.activities.length === 0;
	}

	/** @returns the network for the node, which shares the driver with the application's client */
	share(driver: Network): Network {
		this.calls.link.network = driver;
		return this.calls.link;
	}

	begin(activity: Activity): void {
		this.activities.push(activity);
		this.host.wake();
	}

	/** Closes all activities. Each campaign that leads gets its `onStop`. */
	closeAll(): void {
		for (const activity of this.activities.slice()) activity.close();
	}

	/** While nothing changes, it allocates nothing. @returns milliseconds until the next turn at the latest */
	turn(): number {
		const { activities, calls } = this;
		calls.tick(this.nowMs);
		const store = this.copy.look();
		let dueMs = Infinity;
		for (let at = 0; at < activities.length; at++) {
			// Each reads the clock again, because a callback before it may have taken long.
			dueMs = Math.min(dueMs, activities[at].turn(this.nowMs, store));
			if (activities[at].isOver) activities.splice(at--, 1);
		}
		calls.turn(store);
		return Math.max(0, Math.min(Math.min(dueMs, calls.dueMs) - this.nowMs, IDLE_MS_MAX));
	}
}
