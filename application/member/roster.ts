/** What a member's program can learn about its cluster apart from its own keys, such as the members and their addresses. */

import { WAITER_BYTES } from "../../core/client/keys.ts";
import { copyOf } from "../../core/client/recipes/names.ts";
import { NOBODY } from "../../core/configuration.ts";
import { isMemberAt } from "../../core/raft/rules/peers.ts";
import { PAGE_BYTES } from "../../core/replica/calls/responder.ts";
import type { Keys } from "../../core/secure/keys.ts";
import { isWaiterKey } from "../../core/store/headroom.ts";
import { NO_LEASE } from "../../core/store/leases.ts";
import type { Store } from "../../core/store/store.ts";
import { MEMBER_HEAD_BYTES, RELAYED_BYTES_MAX } from "../../core/wire/problems.ts";
import type { Host } from "../access/host.ts";
import { committedOf } from "./copy.ts";
import { rangeOf } from "./listing.ts";

/** @returns the cluster's cryptographic keys; undefined if it has none, and while the node does not run */
export function clusterKeysOf(host: Host): Keys | undefined {
	return host.node?.status.sealed?.keys;
}

/** @returns false while the node does not run, or waits to be added */
export function hasJoined(host: Host): boolean {
	return host.node?.member?.raft.isBlank === false;
}

/**
 * @returns the number that distinguishes this member from earlier members with its id; 0 while the node does not run
 */
export function incarnationOf(host: Host): number {
	return host.node?.member?.journal.incarnation ?? 0;
}

/** @returns true if the node runs, and is not a member in the latest Raft configuration that it knows */
export function isOutside(host: Host): boolean {
	const member = host.node?.member;
	return member?.raft.configuration.slotOfIncarnation(member.journal.id, member.journal.incarnation) === NOBODY;
}

/** @returns true if the node knows that a configuration without it is committed */
export function knowsOfRemoval(host: Host): boolean {
	const raft = host.node?.member?.raft;
	if (raft === undefined || isMemberAt(raft.configuration, raft.self)) return false;
	return !raft.isBlank && raft.commitIndex >= raft.configuration.index;
}

/** @returns true from `balsa drain`, or from the wearing out of the flash, until the drain ends */
export function drains(host: Host): boolean {
	return host.node?.member?.raft.isDraining === true;
}

/** The setting that says that the board is retired, for the time after a boot in which its node does not run yet. */
const RETIRED = "replaced";

export function wasRetired({ memos }: Host): boolean {
	return Boolean(memos?.read(RETIRED));
}

/**
 * Tells whether the board must give up what it would do without a majority. A removed board never has one again, while
 * the cluster goes on. A successor uses the safe amount of its id as soon as it is a learner.
 * @param before the previous result of this function; for the first call, the result of `wasRetired`
 * @returns true if the board has been removed, or a committed configuration has given its id to a newer board
 */
export function isRetired(host: Host, before: boolean): boolean {
	const member = host.node?.member;
	if (!member) return before;
	const { journal, raft } = member;
	const { configuration } = raft;
	const slot = configuration.slotOf(journal.id);
	const hasSuccessor = slot !== NOBODY && configuration.incarnations[slot] > journal.incarnation;
	// A successor that is a voter proves the commit, because it is promoted only after it was added as a learner.
	const isReplaced = hasSuccessor && (before || configuration.isVoter(slot) || raft.commitIndex >= configuration.index);
	// A removal counts at once, because a removed board may never hear of the commit.
	const isNow = isReplaced || (!raft.isBlank && isOutside(host));
	if (isNow !== before) host.memos?.write(RETIRED, isNow ? "1" : "");
	return isNow;
}

/** @returns false for a node that has no readable key-value store, such as a witness */
export function hasStore(host: Host): boolean {
	return committedOf(host) !== null || host.node?.member?.work.isMidway === true;
}

export function isWitness(host: Host, id: number): boolean {
	const configuration = host.node?.member?.raft.configuration;
	return configuration?.isWitnessAt(configuration.slotOf(id)) === true;
}

export function memberIdsOf(host: Host): number[] {
	const configuration = host.node?.member?.raft.configuration;
	return configuration ? Array.from(configuration.ids.subarray(0, configuration.count)).filter((id) => id !== 0) : [];
}

/**
 * @param troubled how many members have problems; all by default
 * @returns the most bytes that the leader relays of each member's report of its problems
 */
export function relayedBytes(host: Host, troubled?: number): number {
	const count = host.node?.member?.raft.configuration.count || 1;
	return Math.floor((PAGE_BYTES - count * MEMBER_HEAD_BYTES) / (troubled ?? count));
}

/**
 * @param nameBytes the length of the longest name of a problem
 * @returns the size up to which a member's report of its problems is certainly not truncated
 */
export function wholeReportBytes(host: Host, nameBytes: number): number {
	return Math.min(RELAYED_BYTES_MAX - nameBytes - 3, relayedBytes(host) - 1);
}

/** @returns the IPv4 address at which the node reaches a member; 0 if it has none */
export function addressOf(host: Host, id: number): number {
	const member = host.node?.member;
	return member?.addresses.addresses[member.raft.configuration.slotOf(id)] ?? 0;
}

/** Call it only with a copy of the store. @returns the names of the jobs for which some member waits */
export function jobsWithWaiters(host: Host): Uint8Array[] {
	const { keys, view } = committedOf(host) as Store;
	const names: Uint8Array[] = [];
	for (view.seek(rangeOf(new Uint8Array(0)), 0, NO_LEASE); view.next();) {
		const { keyLength, keyOffset, lease } = view.found;
		if (isWaiterKey(keys.bytes, keyOffset, keyLength, lease))
			names.push(copyOf(keys.bytes, keyOffset, keyLength - WAITER_BYTES));
	}
	return names;
}
