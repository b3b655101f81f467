/** Counts the work of a boot from an aged flash (aging.ts), and finds the longest turn of each thing that the node does then. */
import { PUT } from "../../core/command.ts";
import type { Limits } from "../../core/limits.ts";
import type { Cipher, Flash } from "../../core/ports.ts";
import { COUNT_ONLY } from "../../core/range-flags.ts";
import {
	OPERATION_LEASE,
	OPERATION_RANGE,
	OPERATION_STATUS,
	OPERATION_WATCH,
} from "../../core/wire/client-messages.ts";
import { fullValue, KEY_BYTES, keyOf, Rig, type RigNode, scatteredKey } from "./rig.ts";

/** Enough for a tree to merge below level 1. */
const PUTS_MIN = 1200;

/** All in the unit of the meter. */
interface Boot {
	/** Entries behind the snapshot. */
	readonly entries: number;
	/** From power to the first turn as a member, and until the log is applied. */
	readonly to_member: number;
	readonly to_applied: number;
	readonly longest_slice: number;
}

export interface Bounds extends Boot {
	readonly longest_turn: { readonly [work: string]: number };
}

/** Asks for the status, a page and the count of all keys, the keys of each lease, and all events that the history has. */
function read(rig: Rig): void {
	const { call } = rig;
	const { history, leases } = rig.voter.member.store;
	const ask = (operation: number, revision = 0, flags = 0): void => {
		call.operation = operation;
		call.atRevision = revision;
		call.flags = flags;
		rig.ask();
	};
	ask(OPERATION_STATUS);
	// The end is a single zero byte: the range has none.
	call.bytes.set(keyOf(0));
	call.firstLength = KEY_BYTES;
	call.secondLength = 1;
	ask(OPERATION_RANGE);
	ask(OPERATION_RANGE, history.compacted);
	ask(OPERATION_RANGE, 0, COUNT_ONLY);
	ask(OPERATION_WATCH, history.compacted + 1);
	for (const id of leases.ids) if (id > 0) ask(OPERATION_LEASE, id);
}

function write(rig: Rig): void {
	const { limits } = rig;
	const { snapshots, store } = rig.voter.member;
	const { taken } = snapshots;
	const value = fullValue(limits);
	if (!store.hasOpenings) rig.register();
	for (let put = 0; put < PUTS_MIN || snapshots.taken === taken; put++)
		if (store.hasOpenings) rig.runOnce(PUT, scatteredKey(put, limits), value);
		else rig.run(PUT, scatteredKey(put, limits), value);
}

/** Lets a node that has just started apply its log. */
function finishBoot(rig: Rig, node: RigNode): Boot {
	const { journal } = node.member;
	const start = { entries: journal.lastIndex - journal.snapshotIndex, to_member: node.total };
	const slice = node.takeLongest();
	rig.applyLog(node);
	return { ...start, to_applied: node.total, longest_slice: slice };
}

/** @param flashes of the voter and of the learner. If the learner has a log, the figures of the boot are its own */
export function measureBounds(limits: Limits, cipher: Cipher, flashes: readonly Flash[], meter: () => number): Bounds {
	const rig = new Rig(limits, cipher, flashes[0], meter);
	const { voter } = rig;
	const { raft } = voter.member;
	const voterBoot = finishBoot(rig, voter);
	const turns: { [work: string]: number } = { applying: voter.takeLongest() };
	if (voter.replica.status.sealed === null) {
		read(rig);
		turns["reading"] = voter.takeLongest();
	}
	const learner = rig.startLearner(flashes[1]);
	const learnerBoot = finishBoot(rig, learner);
	rig.until(() => learner.member.store.appliedIndex === raft.appliedIndex && !learner.member.work.isMidway);
	if (learner.member.store.stateHash() !== voter.member.store.stateHash()) throw new Error("the states differ");
	turns["sending a snapshot"] = voter.takeLongest();
	turns["taking it in"] = learner.takeLongest();
	rig.learner = null;
	write(rig);
	turns["writing"] = voter.takeLongest();
	return { ...(learnerBoot.entries > 0 ? learnerBoot : voterBoot), longest_turn: turns };
}
