/** Where a client looks for its cluster when no member answers. What it finds are only rumours (core/client/scout.ts). */
import type { ClientOptions } from "../../platform/node/client/client-options.ts";
import { hasAddress } from "../../platform/node/drivers/names.ts";
import type { Endpoint } from "../../platform/node/drivers/network.ts";
import { whoAnswers } from "./identify.ts";

/** Boards are never at a loopback address, so the network need not hear of a cluster that is. */
function mayBeBoard(member: Endpoint): boolean {
	return (hasAddress(member) && !member.address.startsWith("127.")) || process.env["BALSA_MDNS"] !== undefined;
}

/** @param guessed the members that were given without ids. Those that were off at the start may have wrong ones */
export function searchFor(cluster: ClientOptions, guessed: readonly Endpoint[]): NonNullable<ClientOptions["search"]> {
	return async (found, signal) => {
		await Promise.all([
			whoAnswers({ ...cluster, members: guessed }, signal).then((members) => members.forEach(found)),
			cluster.members.some(mayBeBoard) &&
				import("./mdns.ts").then(({ rediscover }) => rediscover(cluster, found, signal)),
		]);
	};
}
