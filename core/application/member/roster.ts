/** What a member's program may know of its cluster, beside the store. */
import type { Keys } from "../../secure/keys";
import type { Host } from "../host";

/** @returns undefined if the cluster has no key, and while the node does not run */
export function clusterKeysOf(host: Host): Keys | undefined {
	return host.node?.status.sealed?.keys;
}

/** @returns 0 while the node does not run */
export function levelOf(host: Host): number {
	return host.node?.member?.raft.configuration.level ?? 0;
}

export function memberIdsOf(host: Host): number[] {
	const configuration = host.node?.member?.raft.configuration;
	return configuration ? Array.from(configuration.ids.subarray(0, configuration.count)).filter((id) => id !== 0) : [];
}

/** @returns the IPv4 address at which the node reaches a member; 0 if it has none */
export function addressOf(host: Host, id: number): number {
	const member = host.node?.member;
	return member?.addresses.addresses[member.raft.configuration.slotOf(id)] ?? 0;
}
