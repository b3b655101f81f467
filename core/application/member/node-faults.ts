/** The problems of a member's node. `balsa status` finds the same ones in the members' statuses, also with older firmware. */
import { DONE, reasonName } from "../../reasons";
import type { Finding } from "../../wire/problems";
import { keepNote, type Note, notesOf, placeOfNote } from "../problems/notebook";
import { LOOK_MS, type Runtime } from "../runtime";

/** A node mends most faults by itself in much less time. */
const LASTING_MS = 60_000;
/** A fault that a look has not found for so long is over. */
const GAP_MS = 5 * LOOK_MS;

/** A fault that is a problem once the looks have kept finding it for a while. */
class Lasting implements Note, Finding {
	readonly code: Finding["code"];
	readonly name: string;
	readonly text: string;
	untilMs = 0;
	private readonly fromMs: number;

	constructor(code: Finding["code"], name: string, text: string, fromMs: number) {
		this.code = code;
		this.name = name;
		this.text = text;
		this.fromMs = fromMs;
	}

	problem(): Finding | undefined {
		return this.untilMs - GAP_MS >= this.fromMs ? this : undefined;
	}
}

function note(runtime: Runtime, code: Finding["code"], name: string, text: string, afterMs = LASTING_MS): void {
	const { nowMs } = runtime;
	if (placeOfNote(runtime, code, name) < 0) keepNote(runtime, new Lasting(code, name, text, nowMs + afterMs));
	(notesOf(runtime)[placeOfNote(runtime, code, name)] as Lasting).untilMs = nowMs + GAP_MS;
}

export function noteNodeFaults(runtime: Runtime): void {
	const member = runtime.host.node?.member;
	if (!member) return;
	const { journal, raft, requests } = member;
	if (journal.medium.isWorn) note(runtime, "FLASH_WORN", "", "replace the board", 0);
	// The wait is short, so that a restart does not pass for the end of this problem.
	if (requests.reads.isFull) note(runtime, "NO_SPACE", "", "delete some keys", 2 * GAP_MS);
	if (raft.refusal.reason !== DONE) note(runtime, "NODE_FAULT", "", reasonName(raft.refusal.reason));
	else if (raft.faultyIndex < Infinity) note(runtime, "NODE_FAULT", "", "LOG_REPAIR");
}

/** Notes each member that does not answer on the spare path, with its id as the name. */
export function noteSpareMisses(runtime: Runtime): void {
	const { node } = runtime.host;
	const spare = node?.status.ports.spare;
	if (!spare || !node.member || !runtime.calls.link.hasLeader) return;
	const { configuration, self } = node.member.raft;
	for (let slot = 0; slot < configuration.count; slot++)
		if (configuration.ids[slot] !== 0 && slot !== self && !spare.reaches(slot))
			note(runtime, "NO_SPARE_PATH", String(configuration.ids[slot]), "", 3 * GAP_MS);
}
