/** Writes of a command that ends right after them. */
import { DONE, isRefusal } from "../../../core/reasons.ts";
import type { Answer, BalsaClient } from "../../../platform/node/client/client.ts";
import { type ConnectionOptions, withClient } from "../../connect/connection.ts";

/** Closing the session only helps other clients, so the command does not wait long for it. */
const CLOSE_TIMEOUT_MS = 1000;

/**
 * Writes in a new session and closes it. A thousand commands in a row then leave no sessions behind that would evict a
 * board's idle one. After an unknown outcome the session stays open: the cluster does not answer, and closing would
 * fence off a write that may still happen.
 */
export async function writeOnce<Found extends Answer>(
	options: ConnectionOptions,
	write: (client: BalsaClient) => Promise<Found>,
): Promise<Found> {
	return withClient(options, async (client) => {
		const answer = await write(client);
		if (answer.reason === DONE || isRefusal(answer.reason)) await client.closeSession(CLOSE_TIMEOUT_MS);
		return answer;
	});
}
