/** Follows the keys under a prefix through every outage of the cluster. */
import { setTimeout as sleep } from "node:timers/promises";
import { DONE } from "../../core/reasons.ts";
import { type BalsaClient, type Pair, type WatchEvent, withPrefix } from "../../platform/node/client/client.ts";
import { NO_PLACE } from "../../platform/node/client/watch.ts";
import { failureOf } from "../terminal/exit.ts";

export interface Follower {
	/** Called with all keys under the prefix, which replace those of earlier calls. */
	onAll(pairs: readonly Pair[]): Promise<void>;
	/** Called with the changes of one revision. */
	onChanges(events: readonly WatchEvent[]): Promise<void>;
	/** Called with the reason why the keys may be out of date. `onAll` follows when the cluster serves again. */
	onLost(why: string): void;
}

const RETRY_MS = 1000;
/** A watch waits silently while the cluster is down, so a read at this interval detects an outage. */
const PROBE_MS = 2000;

/** Resolves after the time, or at the signal. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
	return sleep(ms, undefined, { signal }).catch(() => {});
}

/** Reads the keys, and then watches them. @returns why the read or the watch has ended */
async function followOnce(
	client: BalsaClient,
	prefix: string,
	follower: Follower,
	outer: AbortSignal,
): Promise<string> {
	const [from, to] = withPrefix(prefix);
	const { isOneState, pairs, reason, revision } = await client.range(from, to);
	if (reason !== DONE) return failureOf(reason).message;
	if (!isOneState) return "the keys change faster than they can be read; choose fewer with --prefix";
	await follower.onAll(pairs);
	const lost = new AbortController();
	const { signal } = lost;
	const stop = () => lost.abort("");
	outer.addEventListener("abort", stop);
	const watch = async () => {
		const onPlace = () => lost.abort(NO_PLACE);
		for await (const { events } of client.watch(from, to, { revision: revision + 1, signal, onPlace }))
			await follower.onChanges(events);
	};
	const probe = async () => {
		for (await pause(PROBE_MS, signal); !signal.aborted; await pause(PROBE_MS, signal)) {
			const answer = await client.rangePage(from, to, { limit: 1, keysOnly: true });
			if (answer.reason !== DONE) lost.abort(failureOf(answer.reason).message);
		}
	};
	if (outer.aborted) stop();
	await Promise.all([watch().catch((error: Error) => lost.abort(error.message)), probe()]);
	outer.removeEventListener("abort", stop);
	return signal.reason;
}

/** Passes the keys and their changes to the follower, until the signal aborts. */
export async function follow(
	client: BalsaClient,
	prefix: string,
	follower: Follower,
	signal: AbortSignal,
): Promise<void> {
	while (!signal.aborted) {
		const why = await followOnce(client, prefix, follower, signal);
		if (!signal.aborted) follower.onLost(why);
		await pause(RETRY_MS, signal);
	}
}
