/** Reads a range as it was at one revision, even if others write so fast that the history does not last for all pages. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Entry } from "../../../application/access/view.ts";
import { TIMEOUT_MS } from "../../../core/client/timing.ts";
import { COMPACTED, DONE } from "../../../core/reasons.ts";
import type { Connection } from "./connection.ts";
import { readRange } from "./range.ts";
import { RemoteView } from "./remote-view.ts";

const LOOK_MS = 10;

/** @returns COMPACTED as the reason if not even a watch keeps up with the writers */
export async function readOneState(
	connection: Connection,
	from: Uint8Array,
	to: Uint8Array,
	timeoutMs?: number,
): Promise<{ readonly reason: number; readonly pairs: readonly Entry[] }> {
	const beganMs = connection.now();
	const answer = await readRange(connection, from, to, {}, timeoutMs);
	if (answer.reason !== DONE || answer.isOneState) return answer;
	// A view watches the range while it reads it again, which may take as long as the first time.
	const endMs = 2 * connection.now() - beganMs + (timeoutMs ?? TIMEOUT_MS);
	const view = new RemoteView(connection, from, to, () => {});
	view.listen(true);
	while (!view.isOneState && connection.isOpen && connection.now() < endMs) await sleep(LOOK_MS);
	view.close();
	return view.isOneState
		? { reason: DONE, pairs: view.entries(from.subarray(0, 0)) }
		: { reason: COMPACTED, pairs: [] };
}
