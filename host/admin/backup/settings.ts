/** Reads what made a cluster, apart from its keys: a backup carries it to the new one. */
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { addressName } from "../../../platform/node/drivers/network.ts";
import { failureOf, refused } from "../../terminal/exit.ts";
import { profileAt } from "../obstacle.ts";
import { type Settings, sharedNumbers } from "./file.ts";

/** @throws CommandFailure if the cluster does not answer */
export async function readSettings(client: BalsaClient, timeoutMs: number): Promise<Settings> {
	const { leader, membership, reason } = await client.members(timeoutMs);
	if (membership === undefined) throw failureOf(reason);
	const { status } = await client.status(leader, timeoutMs);
	if (status === undefined)
		throw refused(`UNREACHABLE: member ${leader} has stopped answering; the backup is not complete. Try again`);
	// A path that loses long datagrams may lose this one. A restore then says that it lacks the profile.
	const profile = await profileAt(client, leader, timeoutMs);
	const { configuration, rows } = membership;
	return {
		configuration: sharedNumbers(configuration),
		members: rows.map(({ address, id, port }) => `${id}=${addressName(address)}:${port}`),
		priorities: Object.fromEntries(rows.flatMap(({ id, priority = 0 }) => (priority > 0 ? [[id, priority]] : []))),
		hasKey: status["keyId"] !== 0,
		...(profile === undefined ? {} : { profile }),
	};
}
