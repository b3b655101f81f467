/** The problems of a member's node. `balsa status` finds the same ones in the members' statuses, also with older firmware. */
import { NOBODY } from "../../configuration";
import { DONE, reasonName } from "../../reasons";
import type { Finding } from "../../wire/problems";
import type { Host } from "../host";

/** A node mends most faults by itself in much less time. */
const LASTING_MS = 60_000;
/** This wait is short, so that a restart does not pass for the end of the problem. */
const BRIEF_MS = 10_000;

/** Takes a fault, and the time after which it is a problem. */
type OnFault<Runtime> = (runtime: Runtime, code: Finding["code"], name: string, text: string, afterMs: number) => void;

export function noteNodeFaults<Runtime extends { readonly host: Host }>(
	runtime: Runtime,
	note: OnFault<Runtime>,
): void {
	const member = runtime.host.node?.member;
	if (!member) return;
	const { journal, raft, requests } = member;
	if (journal.medium.isWorn) note(runtime, "FLASH_WORN", "", "replace the board", 0);
	if (requests.reads.isFull) note(runtime, "NO_SPACE", "", "delete some keys", BRIEF_MS);
	if (raft.refusal.reason !== DONE) note(runtime, "NODE_FAULT", "", reasonName(raft.refusal.reason), LASTING_MS);
	else if (raft.faultyIndex < Infinity) note(runtime, "NODE_FAULT", "", "LOG_REPAIR", LASTING_MS);
}

/** Notes each member that does not answer on the spare path, with its id as the name. */
export function noteSpareMisses<Runtime extends { readonly host: Host }>(
	runtime: Runtime,
	note: OnFault<Runtime>,
): void {
	const { node } = runtime.host;
	const spare = node?.status.ports.spare;
	if (!spare || !node.member || node.member.raft.leader === NOBODY) return;
	const { configuration, self } = node.member.raft;
	for (let slot = 0; slot < configuration.count; slot++)
		if (configuration.ids[slot] !== 0 && slot !== self && !spare.reaches(slot))
			note(runtime, "NO_SPARE_PATH", String(configuration.ids[slot]), "", 1.5 * BRIEF_MS);
}
