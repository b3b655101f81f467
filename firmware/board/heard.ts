/** The line of `show` about the members that a board hears. It tells wrong addresses from boards that are off. */
import { NOBODY } from "../../core/configuration.ts";
import { STARTING } from "../../core/journal/status.ts";
import { NO_PEER } from "../../core/raft/data/peer-slots.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { leaderAgeMs } from "../../core/replica/calls/node-reads.ts";
import type { Member } from "../../core/replica/member.ts";
import type { Replica } from "../../core/replica/replica.ts";

/** @returns a line for the console */
export function heardLine(replica: Replica): string {
	const { member } = replica;
	if (member === null) return "nobody: the node does not run";
	const { addresses, hello, raft } = member;
	const { electionMsMax } = raft.configuration;
	let others = 0;
	let answering = 0;
	for (let place = 0; place < raft.slots.count; place++) {
		if (place === raft.self || raft.configuration.ids[place] === 0) continue;
		others++;
		const isPeer = raft.role === LEADER && raft.peerKind[place] !== NO_PEER;
		if (isPeer && raft.nowMs - raft.progress.contactMs[place] <= electionMsMax) answering++;
	}
	// A node that hears no leader asks about twice in that time.
	if (raft.role !== LEADER) answering = addresses.answeredWithin(2 * electionMsMax);
	const counts = `datagrams for others ${hello.forOthers}, addresses moved ${addresses.moves}`;
	if (raft.role === LEADER) return `${answering} of ${others} members answer this leader; ${counts}`;
	if (raft.leader !== NOBODY)
		return `node ${raft.slots.ids[raft.leader]} leads, heard ${leaderAgeMs(raft)} ms ago; ${counts}`;
	return `no leader, ${answering} of ${others} members answered; ${counts}`;
}

/** True if neither a leader nor any other member was heard in that time, although the cluster is not quiescent. */
export function hearsNobody({ addresses, raft }: Member, withinMs: number): boolean {
	if (raft.role === LEADER || raft.isQuiesced) return false;
	return raft.nowMs - raft.leaderHeardMs >= withinMs && addresses.answeredWithin(withinMs) === 0;
}

/** False for a cluster that is quiescent, or has one member. */
export function expectsDatagrams({ raft }: Member): boolean {
	const { configuration, isQuiesced, self } = raft;
	for (let slot = 0; slot < configuration.count; slot++)
		if (slot !== self && configuration.ids[slot] !== 0) return !isQuiesced;
	return false;
}

/** @returns how far a node is that reads its flash or applies its log, to follow its state; else "" */
export function progressOf(replica: Replica | null): string {
	if (replica?.journalStatus === STARTING) return `, ${replica.startPercent} %`;
	const raft = replica?.member?.raft;
	if (raft === undefined || raft.appliedIndex >= raft.commitIndex) return "";
	return `; has applied ${raft.appliedIndex} of ${raft.commitIndex} entries`;
}
