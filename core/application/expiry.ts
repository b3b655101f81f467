/**
 * Values with a time to live. A cluster has few leases, so all writers with the same prefix and a similar time share
 * one. It is granted for twice the time, is never renewed, and takes new values while it has enough time left:
 *
 *   lease 1   ├─ takes values ─┼─────────────────┤ its keys are deleted
 *   lease 2                    ├─ takes values ─┼─────────────────┤
 *
 * Writers find the latest lease through a key that is attached to it. Before a writer asks for the next lease, it
 * announces that in the key. Otherwise sensors that wake together would get one each.
 */
import { RECEIPTS, spellingOf } from "../client/keys";
import { timeToLive } from "../client/leases";
import { bytesOf } from "../client/recipes/names";
import { grant } from "../client/store-calls";
import type { Entry } from "./view";
import { ignoring, Wait } from "./waiting";

/** A year. */
export const TTL_SECONDS_MAX = 31_536_000;
/** Two clocks that each err by 1 % differ by less than this factor. */
export const DRIFT = 1.021;

/** The values of the key. */
const GRANTING = "?";
const GRANTED = "~";
/** How long a writer waits for another one that has announced a lease. */
const PATIENCE_MS = 3000;
/** Clients announce at random moments within this time, because each attempt takes one of the few sessions. */
const SPREAD_MS = 1000;
const POLL_MS = 500;

/** The steps of such a put. Like any put, they fail in an outage, or when too many calls wait. */
export class Expiry extends Wait {
	override async insist<Result>(request: () => Promise<Result>): Promise<Result> {
		this.check();
		return request().catch((error) => {
			// A crowd of sensors may have pushed this one's session out.
			ignoring("OUTCOME_UNKNOWN")(error);
			this.check();
			return request();
		});
	}

	/** @param write puts the value with a lease */
	async put(
		key: Uint8Array,
		value: Uint8Array,
		seconds: number,
		write: (lease: number) => Promise<void>,
	): Promise<void> {
		const lease = await this.lease(seconds);
		this.check();
		try {
			await write(lease);
		} catch (error) {
			// In a crowd of sensors, an answer and its session can both get lost.
			ignoring("OUTCOME_UNKNOWN")(error);
			const found = await this.read(key).catch(() => undefined);
			if (found?.lease !== lease || found.value.join() !== value.join()) throw error;
		}
	}

	/** @returns the id of a lease that lives for at least this time */
	private async lease(seconds: number): Promise<number> {
		const { runtime } = this;
		const key = bytesOf(`${runtime.prefix}${RECEIPTS}t${31 - Math.clz32(seconds)}`);
		for (let seen = -1, dueMs = 0; ; ) {
			const found = await this.read(key);
			if (found?.lease && ((await this.leftMs(found.lease)) ?? 0) >= 1000 * (DRIFT * seconds + 1)) return found.lease;
			if ((found?.modRevision ?? 0) !== seen) dueMs = runtime.nowMs + this.patienceMs(found);
			seen = found?.modRevision ?? 0;
			if (runtime.nowMs < dueMs) await this.pause(Math.min(dueMs - runtime.nowMs, POLL_MS));
			else if (await this.announce(key, found)) return this.grant(key, 2 * seconds + 2);
		}
	}

	/** @returns how long this writer leaves the next lease to others. A short timeout must leave time to get one */
	private patienceMs(found: Entry | undefined): number {
		const { host, side } = this.runtime;
		const isAnnounced = found !== undefined && spellingOf(found.value) === GRANTING;
		return Math.min(
			(isAnnounced ? PATIENCE_MS : 0) + (side.isMember ? 0 : host.entropy.random32() % SPREAD_MS),
			this.timeoutMs / 2,
		);
	}

	/** @returns false if another writer was faster */
	private async announce(key: Uint8Array, found: Entry | undefined): Promise<boolean> {
		if (await this.replace(key, found, bytesOf(GRANTING))) return true;
		// A client board would not notice if its session were evicted while it waits, and its put would end in doubt.
		const { calls, side } = this.runtime;
		const attempts = calls.link.client?.attempts;
		if (!side.isMember && attempts?.free(true)) attempts.session.gone();
		return false;
	}

	private leftMs(lease: number): Promise<number | undefined> {
		// The answer lists the lease's keys from the given one on, and none is wanted.
		return this.call(
			(client, call) => timeToLive(client, call, lease, Uint8Array.of(255), 0, 1),
			(call) => call.leaseRemainingMs,
		).catch(ignoring("LEASE_NOT_FOUND", "FORBIDDEN"));
	}

	private async grant(key: Uint8Array, seconds: number): Promise<number> {
		const lease = await this.call(
			(client, call) => grant(client, call, seconds),
			(call) => call.lease,
		);
		return this.call(
			(client, call) => client.put(call, key, 0, key.length, bytesOf(GRANTED), 0, 1, lease),
			() => lease,
		);
	}
}
