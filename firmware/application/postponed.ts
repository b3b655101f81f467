/**
 * What counts as an outage, and the cases in which the crash of an outage or a full store waits. Meanwhile the board is
 * suspended (`Runtime.isSuspended`).
 */
import { LEADER_SILENCE_MS } from "../../application/access/call-queue.ts";
import type { ClusterError } from "../../application/runtime/errors.ts";
import type { Runtime } from "../../application/runtime/runtime.ts";
import { CALM_MS } from "../board/crashes.ts";

/** A board that has had no copy of the store for so long after its boot is in an outage. */
export const COPY_MS = 15_000;

export interface Postponement {
	/** The board restarts once this returns true. */
	isDue(): boolean;
	/** Whether that restart counts towards safe mode. */
	isCounted(): boolean;
}

/** @returns true if the board has lacked a leader at some time since the failed call began */
export function isOutage(runtime: Runtime, { code, isPassing, startMs = Infinity }: ClusterError): boolean {
	if (!isPassing && code !== "LEASE_NOT_FOUND") return false;
	// Calls can pile up before the node has noticed that its leader is gone.
	const isSilent = runtime.side.termSince(runtime.nowMs - LEADER_SILENCE_MS) < 0;
	return runtime.isCutOff || isSilent || (runtime.calls.link.changedMs ?? 0) > startMs;
}

/** A job with `allowManyHoldersAfterMs` is meant to run through such trouble, and a restart would not end the trouble. */
export function untilTroubleEnds(runtime: Runtime, error: ClusterError): Postponement | undefined {
	if (isOutage(runtime, error)) return { isDue: () => !runtime.isCutOff, isCounted: () => false };
	if (error.code !== "NO_SPACE" && error.code !== "LEASE_LIMIT") return undefined;
	const isFull = () => runtime.host.node?.member?.requests.reads.isFull === true;
	// The board cannot see when a queue or the table of leases has room again.
	const earliestMs = isFull() ? 0 : runtime.nowMs + CALM_MS;
	return { isDue: () => runtime.nowMs >= earliestMs && !isFull() && !runtime.isCutOff, isCounted: () => true };
}

/**
 * A program that has not waited for its member lacks a leader after each boot, also on a healthy site. So its board first
 * finds out whether there is an outage. A blank board waits for its adoption, which a restart would interrupt.
 */
export function untilOutageShows(runtime: Runtime, error: ClusterError): Postponement | undefined {
	const hasShown = () => runtime.nowMs >= COPY_MS && runtime.host.id !== 0;
	if (hasShown() || !isOutage(runtime, error)) return undefined;
	return { isDue: () => hasShown() || !runtime.isCutOff, isCounted: () => !runtime.isCutOff };
}
