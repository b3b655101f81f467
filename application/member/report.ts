/**
 * What "balsa/recipes" needs from a member's answer to METRICS (core/wire/records.ts): its uptime, and the free space
 * in its store.
 */
import { readIntegers } from "../../core/bytes.ts";
import type { Call } from "../../core/client/call.ts";
import {
	type Limits,
	limitsFingerprint,
	PROFILE_A,
	PROFILE_F,
	PROFILE_L,
	PROFILE_M,
	PROFILE_S,
} from "../../core/limits.ts";
import { capacityBytes, spareBytes, spareKeys } from "../../core/store/capacity.ts";
import { METRIC_LIMITS } from "../../core/wire/records.ts";
import {
	STATUS_BOOT_EPOCH,
	STATUS_ID,
	STATUS_INCARNATION,
	STATUS_KEYS,
	STATUS_LIVE_BYTES,
	STATUS_UPTIME_MS,
} from "../../core/wire/status.ts";

export interface Report {
	/** Identifies the member and the boot that `uptimeMs` belongs to, because the uptime begins at 0 with each boot. */
	readonly clock: string;
	readonly uptimeMs: number;
	/** When the METRICS request was sent, by the requester's clock. The member read its `uptimeMs` after that moment. */
	readonly sentMs: number;
	/** How many keys the store can hold beside its spare room. If the cluster's limits are unknown, the own ones count. */
	readonly keys: number;
	/** How many more keys the store can hold; Infinity if the requester does not know the cluster's limits. */
	readonly freeKeys: number;
	/** How many more bytes the store can hold; Infinity if the cluster's size limits are unknown. */
	readonly freeBytes: number;
	/** The maximum length of a key; Infinity if the cluster's size limits are unknown. */
	readonly keyBytes: number;
}

/**
 * Parses a member's answer to a METRICS request into its uptime and the free space in its store.
 * @param own this board's configured size limits, which may differ from the member's
 */
export function reportOf({ answer, answerLength, answerOffset, sentMs }: Call, own: Limits): Report {
	const number = new DataView(new ArrayBuffer(8));
	let at = answerOffset;
	const next = () => {
		if (at >= 0) at = readIntegers(answer, at, answerOffset + answerLength, number, 0, 1);
		return at < 0 ? 0 : number.getFloat64(0, true);
	};
	const status = new Float64Array(Math.min(next(), answerLength));
	for (let column = 0; column < status.length; column++) status[column] = next();
	let fingerprint = 0;
	while (at >= 0 && fingerprint === 0) {
		const metric = next();
		// Skip the metric's label.
		next();
		const value = next();
		if (metric === METRIC_LIMITS) fingerprint = value;
	}
	const profiles = [own, PROFILE_A, PROFILE_M, PROFILE_F, PROFILE_L, PROFILE_S];
	const limits = profiles.find((profile) => limitsFingerprint(profile) === fingerprint);
	// Take two bytes of the cluster's id for the string that identifies the member's current boot. Boot counters alone
	// are not unique, because a cluster that is restored from a backup uses the same numbers again.
	const cluster = answer[2] * 256 + answer[3];
	const { keys } = limits ?? own;
	const bytes = capacityBytes(limits ?? own);
	return {
		clock: [cluster, status[STATUS_ID], status[STATUS_INCARNATION], status[STATUS_BOOT_EPOCH]].join("."),
		uptimeMs: status[STATUS_UPTIME_MS],
		sentMs,
		keys: keys - spareKeys(keys),
		freeKeys: limits ? keys - spareKeys(keys) - status[STATUS_KEYS] : Infinity,
		freeBytes: limits ? bytes - spareBytes(bytes) - status[STATUS_LIVE_BYTES] : Infinity,
		keyBytes: limits?.keyBytes ?? Infinity,
	};
}
