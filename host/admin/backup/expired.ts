/** Lets the time between a backup and its restore pass for the leases, so that no old value returns as current. */
import { CLAIM, isBookkeeping, OWN_PREFIX, spelledLease, spellingOf } from "../../../core/client/keys.ts";
import { etcdNameOf } from "../../../core/client/recipes/line.ts";
import type { Pair } from "../../../platform/node/client/client.ts";
import { escaped } from "../../terminal/terminal-text.ts";
import type { Backup } from "./file.ts";

/**
 * @returns true for the key of a job, a lock or a queue's worker, also in etcd's spelling. Its holder may have renewed
 * the lease until the old cluster ended, and needs the lease's time to notice that end
 */
function isHeld({ key, lease }: Pair): boolean {
	return spelledLease(key) === lease || etcdNameOf(key, lease) !== undefined || spellingOf(key).endsWith(CLAIM);
}

function isOfUser(pair: Pair): boolean {
	return !isBookkeeping(pair) && !spellingOf(pair.key).startsWith(OWN_PREFIX);
}

/** @returns the backup as it is now, and a text for people that names the values which have expired, or "" */
export function withoutExpired(backup: Backup, nowMs = Date.now()): { backup: Backup; note: string } {
	const passedSeconds = Math.max(0, nowMs - Date.parse(backup.taken) || 0) / 1000;
	const held = new Set(backup.pairs.filter((pair) => pair.lease > 0 && isHeld(pair)).map(({ lease }) => lease));
	const ended = new Set<number>();
	const leases = backup.leases.flatMap(({ lease, seconds }) => {
		const left = Math.ceil((backup.secondsLeft?.[lease] ?? seconds) - passedSeconds);
		if (left <= 0) ended.add(lease);
		// An odd checkpoint goes on counting through elections (core/replica/kv/lease-clock.ts).
		const remaining = left % 2 === 0 ? left + 1 : left;
		if (held.has(lease) || (remaining >= seconds && left > 0)) return { lease, seconds };
		return left > 0 ? { lease, seconds, remaining } : [];
	});
	const hasExpired = (pair: Pair) => ended.has(pair.lease) && !isHeld(pair);
	const names = backup.pairs
		.filter((pair) => hasExpired(pair) && isOfUser(pair))
		.map(({ key }) => `\n  ${escaped(key)}`);
	const heading = `These keys are left out, because their time has run out since the backup of ${backup.taken}:`;
	return {
		backup: { ...backup, leases, pairs: backup.pairs.filter((pair) => !hasExpired(pair)) },
		note: names.length === 0 ? "" : heading + names.join(""),
	};
}
