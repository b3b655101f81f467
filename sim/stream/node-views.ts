/** The views of a simulated node, read from its memory. */
import { isForgetful } from "../../core/journal/status.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { LeaseClock } from "../../core/replica/kv/lease-clock.ts";
import type { Member } from "../../core/replica/member.ts";
import type { SimulatedNode } from "../world/node.ts";
import { DARK, type KeyView, type NodeView } from "./stream.ts";
import { roleOf, runsOf, textOf } from "./views.ts";

/** @param clockMs by the node's clock @param nowMs the stream's time @returns the same moment in the stream */
function inStream({ clock }: SimulatedNode, clockMs: number, nowMs: number): number {
	return nowMs + clock.inWorldTime(clockMs - clock.milliseconds());
}

/** @param before the node's last view: without power, it still shows its log */
export function nodeView(node: SimulatedNode, nowMs: number, before: NodeView | undefined): NodeView {
	const { id, replica } = node;
	if (replica === null) return { ...DARK, ...before, id, role: "off", timer: null, matches: {} };
	if (replica.member === null)
		return { ...DARK, id, role: isForgetful(replica.journalStatus) ? "amnesia" : "unformatted" };
	const { journal, raft } = replica.member;
	const { configuration, electionDeadlineMs: deadlineMs, log } = raft;
	const matches: { [id: number]: number } = {};
	for (let slot = 0; raft.role === LEADER && slot < configuration.count; slot++)
		if (slot !== raft.self && configuration.ids[slot] !== 0)
			matches[configuration.ids[slot]] = raft.progress.match[slot];
	const waits = raft.role !== LEADER && !raft.isQuiesced && deadlineMs < Infinity;
	const isMember = !raft.isBlank && configuration.ids[raft.self] === id;
	return {
		id,
		role: roleOf(raft.role, isMember ? configuration.roles[raft.self] : 0),
		term: raft.term,
		timer: waits
			? [inStream(node, deadlineMs - raft.electionTimeoutMs, nowMs), inStream(node, deadlineMs, nowMs)]
			: null,
		snapshotIndex: journal.snapshotIndex,
		lastIndex: log.lastIndex,
		commitIndex: raft.commitIndex,
		faultyIndex: raft.faultyIndex < Infinity ? raft.faultyIndex : 0,
		runs: runsOf(log, log.baseIndex),
		matches,
	};
}

/** @returns the live keys of a leader's store, in their order */
export function keyViews(node: SimulatedNode, { leaseClock, store }: Member, nowMs: number): KeyView[] {
	const { keys } = store;
	// `remainingMs` may start a lease's time, and that would change the run.
	const times = leaseClock instanceof LeaseClock ? leaseClock["times"] : [];
	const text = (offset: number, length: number) => textOf(keys.bytes.subarray(offset, offset + length));
	const live = Array.from(keys.sorted.subarray(0, keys.size)).filter((slot) => keys.versions[slot] > 0);
	return live.map((slot) => {
		const place = keys.leases[slot];
		const lease = keys.leaseIds[place];
		return {
			key: text(keys.keyOffset(slot), keys.keyLength(slot)),
			value: text(keys.valueOffset(slot), keys.valueLength(slot)),
			createRevision: keys.createRevisions[slot],
			modRevision: keys.modRevisions[slot],
			version: keys.versions[slot],
			lease,
			untilMs: lease > 0 && times[2 * place] === lease ? inStream(node, times[2 * place + 1], nowMs) : null,
		};
	});
}
