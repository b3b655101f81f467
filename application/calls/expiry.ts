/**
 * Values with a time to live. A cluster has few leases, so all writers with the same prefix and a similar time
 * to live share one lease. That lease is granted for twice the time to live, is never renewed, and takes new values
 * while it has enough time left:
 *
 *   lease 1   ├─ takes values ─┼─────────────────┤ its keys are deleted
 *   lease 2                    ├─ takes values ─┼─────────────────┤
 *
 * Writers find the latest lease through a key that is attached to it. Before a writer asks for the next lease, it
 * announces its request in that key. Otherwise sensors that wake together would each get a lease.
 *
 * Nobody can find a lease that was granted but not recorded in the key, and it takes up a slot until it expires. So
 * the grant and its recording go on even if the put fails, and a sleep or a planned restart waits for both.
 */

import { RECEIPTS, spellingOf } from "../../core/client/keys.ts";
import { timeToLive } from "../../core/client/leases.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { grant } from "../../core/client/store-calls.ts";
import type { Entry } from "../access/view.ts";
import { DRIFT } from "../job/lease.ts";
import { bytesOfKept, type Kept } from "../runtime/data.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { Put, promise } from "./promised.ts";
import { ignoring, OUTLASTING, Wait } from "./waiting.ts";

/** The longest time to live of a value: a year. */
export const TTL_SECONDS_MAX = 31_536_000;

/** A writer puts this into a marker key while it requests a lease for expiring keys to share, so that others wait. */
const GRANTING = "?";
/** The value of a marker key once it is attached to the lease that expiring keys share. Writers reuse its lease. */
const GRANTED = "~";
/**
 * Values with a time to live share a lease. If another writer has announced that it is requesting that lease, a put
 * waits this long before it requests one itself.
 */
const PATIENCE_MS = 3000;
/**
 * The maximum random delay before a client asks for a lease. It spreads the requests, because each takes one of the
 * cluster's few client sessions.
 */
const SPREAD_MS = 1000;
const POLL_MS = 500;
/**
 * The minimum timeout for getting a lease, and again for storing its id, even if the put that needs the lease has less
 * time left.
 */
const STEP_MS = 10_000;

/** Keeps the board from a deep sleep or a planned restart between requesting a lease and storing the lease's id. */
class Granting implements Activity {
	isOver = false;

	get isStopping(): boolean {
		return !this.isOver;
	}

	turn(): number {
		return Infinity;
	}

	close(): void {}
}

/**
 * @returns true while this board is requesting a lease for values with a time to live, or is still storing that lease's
 * id so that other writers can share it
 */
export function isGranting({ activities }: Runtime): boolean {
	return activities.some((one) => one instanceof Granting);
}

/** A put with a time to live. Like any put, it fails if no leader can be reached, or when too many calls wait. */
export class Expiry extends Wait {
	override async insist<Result>(request: () => Promise<Result>): Promise<Result> {
		this.check();
		return request().catch((error) => {
			// Retry once after OUTCOME_UNKNOWN, which can mean that a burst of other clients has evicted this client's
			// session.
			ignoring("OUTCOME_UNKNOWN")(error);
			this.check();
			return request();
		});
	}

	async put(key: Kept, value: Kept, seconds: number): Promise<void> {
		const lease = await this.lease(seconds);
		this.check();
		try {
			await new Put(this.runtime, key, value, lease).start(this.timeoutMs);
		} catch (error) {
			// When many clients write at once, the put's answer may be lost and this client's session evicted. Read the key
			// to see whether the put was applied.
			ignoring("OUTCOME_UNKNOWN")(error);
			const found = await this.read(bytesOfKept(key)).catch(() => undefined);
			if (found?.lease !== lease || found.value.join() !== bytesOfKept(value).join()) throw error;
		}
	}

	/** Finds or requests a lease for expiring values to share, with at least `seconds` left. Returns its id. */
	private async lease(seconds: number): Promise<number> {
		const { runtime } = this;
		const key = bytesOf(`${runtime.prefix}${RECEIPTS}t${31 - Math.clz32(seconds)}`);
		for (let seen = -1, dueMs = 0; ;) {
			const askedMs = runtime.nowMs;
			const found = await this.read(key);
			const readMs = runtime.nowMs - askedMs;
			if (found?.lease && ((await this.leftMs(found.lease)) ?? 0) >= 1000 * (DRIFT * seconds + 1)) return found.lease;
			if ((found?.modRevision ?? 0) !== seen) dueMs = runtime.nowMs + this.patienceMs(found);
			seen = found?.modRevision ?? 0;
			if (runtime.nowMs < dueMs) await this.pause(Math.min(dueMs - runtime.nowMs, POLL_MS));
			else if (isGranting(runtime)) await this.until(() => !isGranting(runtime));
			else if (await this.announce(key, found, readMs)) return this.awaitGrant(key, 2 * seconds + 2);
		}
	}

	/**
	 * @returns how long a put with a time to live delays its own request for a lease, in case another writer gets one
	 * that it can share; at most half of the put's remaining timeout
	 */
	private patienceMs(found: Entry | undefined): number {
		const { host, side } = this.runtime;
		const isAnnounced = found !== undefined && spellingOf(found.value) === GRANTING;
		return Math.min(
			(isAnnounced ? PATIENCE_MS : 0) + (side.isMember ? 0 : host.entropy.random32() % SPREAD_MS),
			this.timeoutMs / 2,
		);
	}

	/**
	 * Announces in `key` that this writer will ask for the next lease that values with a time to live share.
	 * @param readMs how long the last read of `key` has taken
	 * @returns false if another writer has changed the key first
	 */
	private async announce(key: Uint8Array, found: Entry | undefined, readMs: number): Promise<boolean> {
		const { runtime } = this;
		const { calls, nowMs: askedMs, side } = runtime;
		if (await this.replace(key, found, bytesOf(GRANTING))) {
			// A client process may exit when its put times out, and so leave a new lease that no writer can find. If there is
			// no time to get the lease and store its id (two round trips), request none and let the put time out.
			const roundTripMs = Math.min(readMs, runtime.nowMs - askedMs);
			if (!side.isMember && side.hasViews && runtime.nowMs + 2 * roundTripMs > this.endMs) await this.pause(Infinity);
			return true;
		}
		// Another writer is requesting the lease, so this put must wait. A client drops its session first, because it would
		// not notice if the session were evicted meanwhile, and the put would end as OUTCOME_UNKNOWN.
		const attempts = calls.link.client?.attempts;
		if (!side.isMember && attempts?.free(true)) attempts.session.gone();
		return false;
	}

	private leftMs(lease: number): Promise<number | undefined> {
		// Only the lease's remaining time is needed, but the reply also lists the keys attached to the lease, beginning at
		// a given key. Beginning at 0xff keeps that list empty.
		return this.call(
			(client, call) => timeToLive(client, call, lease, Uint8Array.of(255), 0, 1),
			(call) => call.leaseRemainingMs,
		).catch(ignoring("LEASE_NOT_FOUND", "FORBIDDEN"));
	}

	/** Requests a lease for a put. If the put's deadline passes first, the request goes on in the background. */
	private awaitGrant(key: Uint8Array, seconds: number): Promise<number> {
		const granting = this.runtime.begin(new Granting());
		const lease = this.grant(key, seconds);
		const onEnd = () => {
			granting.isOver = true;
			this.runtime.host.wake();
		};
		lease.then(onEnd, onEnd);
		return this.until(() => granting.isOver).then(() => lease);
	}

	private async grant(key: Uint8Array, seconds: number): Promise<number> {
		const { runtime, subject } = this;
		const timeoutMs = Math.max(this.timeoutMs, STEP_MS);
		const lease = await this.insist(() =>
			promise(runtime, {
				subject,
				timeoutMs,
				verb: (client, call) => grant(client, call, seconds),
				result: (call) => call.lease,
			}),
		);
		return new Wait(runtime, subject, { timeoutMs }, OUTLASTING).call(
			(client, call) => client.put(call, key, 0, key.length, bytesOf(GRANTED), 0, 1, lease),
			() => lease,
		);
	}
}
