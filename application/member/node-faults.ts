/** Finds the problems of a member's Raft node. `balsa status` derives the same problems from the members' statuses. */
import { NOBODY } from "../../core/configuration.ts";
import { DONE, reasonName } from "../../core/reasons.ts";
import { ALL_BOARDS, type Finding } from "../../core/wire/problems.ts";
import type { Host } from "../access/host.ts";

/** How long a fault of the node must last to be reported. A node repairs most faults by itself in much less time. */
const LASTING_MS = 60_000;
/**
 * The delay before a full store is reported as a problem. It is short, because each restart of the board hides the
 * problem for this long.
 */
const BRIEF_MS = 10_000;
/** How long a radio fault must last to be reported. Restarting a router or changing all boards' channel takes less time. */
const RADIO_MS = 180_000;

/** What the ESP-NOW fallback (firmware/board/spare-path.ts) knows about each member's radio. */
interface Radio {
	reaches(slot: number): boolean;
	hasRouter?(slot: number): boolean;
	meetsElsewhere?(slot: number): boolean;
}

/** A callback that receives a fault, and how long the fault must last to be reported as a problem. */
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

/**
 * Notes a fault for each member that the ESP-NOW fallback would not reach, named by that member's id. Also notes a
 * fault if this board has no Wi-Fi.
 */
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
	if (spare.hasRouter?.(self) === false)
		note(runtime, "NO_WIFI", hasAnyRouter ? "" : ALL_BOARDS, "check the router", RADIO_MS);
}
