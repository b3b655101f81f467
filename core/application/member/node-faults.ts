/** The problems of a member's node. `balsa status` finds the same ones in the members' statuses, also with older firmware. */
import { NOBODY } from "../../configuration";
import { OPERATIONS_LEVEL } from "../../level";
import { DONE, reasonName } from "../../reasons";
import { ALL_BOARDS, type Finding } from "../../wire/problems";
import type { Host } from "../host";

/** A node mends most faults by itself in much less time. */
const LASTING_MS = 60_000;
/** This wait is short, so that a restart does not pass for the end of the problem. */
const BRIEF_MS = 10_000;
/** A router restarts, and an installer changes the channel of each board, in less time. */
const RADIO_MS = 180_000;

/** What firmware/board/spare-path.ts has, beyond the node's port. */
interface Radio {
	reaches(slot: number): boolean;
	hasRouter?(slot: number): boolean;
	meetsElsewhere?(slot: number): boolean;
}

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

/** Notes each member that the spare path would not reach, with its id as the name, and the lack of Wi-Fi. */
export function noteRadioFaults<Runtime extends { readonly host: Host }>(
	runtime: Runtime,
	note: OnFault<Runtime>,
): void {
	const { node } = runtime.host;
	const spare: Radio | undefined = node?.status.ports.spare;
	if (!spare || !node?.member) return;
	const { configuration, leader, self } = node.member.raft;
	let hasAnyRouter = false;
	for (let slot = 0; slot < configuration.count; slot++) {
		const id = configuration.ids[slot];
		if (id === 0 || slot === self) continue;
		if (spare.hasRouter?.(slot)) hasAnyRouter = true;
		if (spare.meetsElsewhere?.(slot)) note(runtime, "NO_SPARE_PATH", `${id}`, "another meeting channel", RADIO_MS);
		else if (leader !== NOBODY && !spare.reaches(slot)) note(runtime, "NO_SPARE_PATH", `${id}`, "", 1.5 * BRIEF_MS);
	}
	if (configuration.level >= OPERATIONS_LEVEL && spare.hasRouter?.(self) === false)
		note(runtime, "NO_WIFI", hasAnyRouter ? "" : ALL_BOARDS, "check the router", RADIO_MS);
}
