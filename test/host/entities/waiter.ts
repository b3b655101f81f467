import assert from "node:assert/strict";
import { DONE } from "../../../core/reasons";
import type { BalsaClient } from "../../../platform/node/client/client";

const WAIT_MS = 60_000;

/** Stores the key with which a board asks for a job. */
export async function putWaiter(client: BalsaClient, job: string, label: string, granted?: number) {
	const lease = granted ?? (await client.grant(600, WAIT_MS)).lease;
	const key = `${job}/w${lease.toString(16).padStart(12, "0")}`;
	assert.equal((await client.put(key, label, WAIT_MS, lease)).reason, DONE);
	return { key, lease };
}
