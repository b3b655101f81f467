/**
 * Detects a takeover (failover): this board has got a job for which it had to wait. A job that it gets at once, or
 * holds only for a moment, is routine: two pumps that alternate would otherwise fill the list of events.
 */
import { isSharing } from "../../core/client/keys.ts";
import type { Campaign } from "../job/campaign.ts";
import { textOf } from "../runtime/data.ts";
import type { Activity } from "../runtime/runtime.ts";
import { TAKEOVER } from "./lines.ts";
import type { Notices } from "./notices.ts";

const MOMENT_MS = 2000;

export class Takeovers {
	/** The jobs that this board waits for. */
	private readonly jobs: Campaign[] = [];
	/** When this board began to wait, as a standby, for each of `jobs`. */
	private readonly sinceMs: number[] = [];

	look(activities: readonly Activity[], notices: Notices, nowMs: number): void {
		const { jobs, sinceMs } = this;
		for (let at = 0; at < activities.length; at++) {
			const job = activities[at] as Campaign;
			if (job.startedMs !== 0 || !job.isOpen || jobs.includes(job)) continue;
			jobs.push(job);
			sinceMs.push(nowMs);
		}
		for (let at = jobs.length - 1; at >= 0; at--) {
			const { heldToken, isOpen, key, name, startedMs } = jobs[at];
			if (isOpen && (startedMs === 0 || nowMs < startedMs + MOMENT_MS)) continue;
			if (heldToken > 0 && startedMs >= sinceMs[at] + MOMENT_MS && !isSharing(key))
				notices.add(TAKEOVER, textOf(name), "", startedMs);
			jobs.splice(at, 1);
			sinceMs.splice(at, 1);
		}
	}
}
