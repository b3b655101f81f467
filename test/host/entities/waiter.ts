import assert from "node:assert/strict";
import { DONE } from "../../../core/reasons.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";

const WAIT_MS = 60_000;

/** Stores the key with which a board asks for a job. */
export async function putWaiter(client: BalsaClient, job: string, label: string, granted?: number) {
	const lease = granted ?? (await client.grant(600, WAIT_MS)).lease;
	const key = `${job}/w${lease.toString(16).padStart(12, "0")}`;
	assert.equal((await client.put(key, label, WAIT_MS, lease)).reason, DONE);
	return { key, lease };
}

/** Lets board 1 hold a job, and write the record of its output. */
export async function putRecord(client: BalsaClient, job: string, state: string, granted?: number) {
	const waiter = await putWaiter(client, job, "board 1", granted);
	const holder = (await client.get(waiter.key, WAIT_MS)).createRevision.toString(16);
	assert.equal((await client.put(`${job}/record`, `${state} 12 starts 5400 s ${holder} 0`, WAIT_MS)).reason, DONE);
	return waiter;
}

/** Deletes a range, and first by name its keys with a lease, among which the waiters are. */
export async function deleteWithWaiters(client: BalsaClient, from: string, to: string): Promise<void> {
	for (const { key, lease } of (await client.range(from, to, {}, WAIT_MS)).pairs)
		if (lease !== 0) await client.delete(key, WAIT_MS);
	assert.equal((await client.deleteRange(from, to, WAIT_MS)).reason, DONE);
}
