/** Keeps leases alive, and reads their times. */
import { readIntegers } from "../../../core/bytes.ts";
import type { Call } from "../../../core/client/call.ts";
import { keepAlive, leases, timeToLive } from "../../../core/client/leases.ts";
import { DONE } from "../../../core/reasons.ts";
import { wholeOf } from "../arguments.ts";
import { type Answer, pairsOf } from "./answers.ts";
import type { Connection } from "./connection.ts";
import { nextKey } from "./data.ts";

export interface KeepAliveAnswer extends Answer {
	/** How long the lease lives after each keep-alive, in seconds. */
	readonly seconds: number;
	/**
	 * The lease lives at least until then, by `client.driver.nowMs()`, however long the answer was on its way. 0 if it was
	 * not kept alive.
	 */
	readonly untilMs: number;
	/** The same time by `performance.now()`, which stands still while the host sleeps. */
	readonly aliveUntilMs: number;
}

export interface LeaseAnswer extends Answer {
	readonly seconds: number;
	/** Milliseconds until the leader ends the lease, if nobody keeps it alive. */
	readonly remainingMs: number;
	readonly keys: readonly Uint8Array[];
}

interface Lease {
	readonly lease: number;
	readonly seconds: number;
	readonly remainingMs: number;
}

export interface LeasesAnswer extends Answer {
	readonly leases: readonly Lease[];
}

export async function keepLeaseAlive(
	connection: Connection,
	lease: number,
	timeoutMs?: number,
): Promise<KeepAliveAnswer> {
	return connection.call(
		timeoutMs,
		(client, call) => keepAlive(client, call, wholeOf(lease, "lease", 1)),
		(call) => {
			if (call?.reason !== DONE) return { seconds: 0, untilMs: 0, aliveUntilMs: 0 };
			const untilMs = call.sentMs + call.leaseSeconds * 1000;
			return { seconds: call.leaseSeconds, untilMs, aliveUntilMs: connection.withoutSleep(untilMs) };
		},
	);
}

/** Reads the remaining time of a lease, and all its keys. A key that comes or goes between two pages may be missing. */
export async function readLease(connection: Connection, lease: number, timeoutMs?: number): Promise<LeaseAnswer> {
	const keys: Uint8Array[] = [];
	let start: Uint8Array = new Uint8Array(0);
	for (;;) {
		const page = await connection.call(
			timeoutMs,
			(client, call) => timeToLive(client, call, wholeOf(lease, "lease", 1), start, 0, start.length),
			(call) => ({
				keys: call?.reason === DONE ? pairsOf(call).map(({ key }) => key) : [],
				seconds: call?.reason === DONE ? call.leaseSeconds : 0,
				remainingMs: call?.reason === DONE ? call.leaseRemainingMs : 0,
				more: call?.more ?? false,
			}),
		);
		keys.push(...page.keys);
		if (!page.more || page.keys.length === 0) return { ...page, keys };
		start = nextKey(page.keys[page.keys.length - 1]);
	}
}

/** Reads all leases, in the order in which they were granted. */
export async function readLeases(connection: Connection, timeoutMs?: number): Promise<LeasesAnswer> {
	const found: Lease[] = [];
	for (;;) {
		const after = found.length === 0 ? 0 : found[found.length - 1].lease;
		const page = await connection.call(
			timeoutMs,
			(client, call) => leases(client, call, after),
			(call) => ({ leases: call?.reason === DONE ? rowsOf(call) : [], more: call?.more ?? false }),
		);
		found.push(...page.leases);
		if (!page.more || page.leases.length === 0) return { ...page, leases: found };
	}
}

function rowsOf(call: Call): Lease[] {
	const row = new DataView(new ArrayBuffer(3 * 8));
	const end = call.answerOffset + call.answerLength;
	const found: Lease[] = [];
	for (let at = call.answerOffset; at < end;) {
		at = readIntegers(call.answer, at, end, row, 0, 3);
		if (at < 0) throw new Error("a node sent a page of leases that is not in its one encoding");
		const [lease, seconds, remainingMs] = [0, 8, 16].map((offset) => row.getFloat64(offset, true));
		found.push({ lease, seconds, remainingMs });
	}
	return found;
}
