/** Turns parts of a node into their views. Nothing here reads flash: a read may change what a simulated chip does next. */
import { isVoting, isWitness, ROLE_NONE } from "../../core/configuration.ts";
import type { Journal } from "../../core/journal/journal.ts";
import { FOLLOWER } from "../../core/raft/data/role.ts";
import { roleName } from "../../core/wire/status.ts";
import { hexOf } from "../history/history.ts";
import type { FlashView, TermRun } from "./stream.ts";

/** More entries than a lane of the page has room for. */
const ENTRIES_SHOWN = 40;
const CHARACTERS_SHOWN = 128;

/** @param role of a status @param memberRole a ROLE of core/configuration.ts @returns `NodeView.role` */
export function roleOf(role: number, memberRole: number): string {
	if (role !== FOLLOWER) return roleName(role);
	if (memberRole === ROLE_NONE) return "no member";
	if (!isVoting(memberRole)) return "learner";
	return isWitness(memberRole) ? "witness" : "follower";
}

/** @returns the last entries of a log that has those after `baseIndex` */
export function runsOf(log: { lastIndex: number; termAt(index: number): number }, baseIndex: number): TermRun[] {
	const runs: [number, number, number][] = [];
	for (let index = Math.max(baseIndex, log.lastIndex - ENTRIES_SHOWN) + 1; index <= log.lastIndex; index++) {
		const term = log.termAt(index);
		const run = runs[runs.length - 1];
		if (run?.[0] === term) run[2] = index;
		else runs.push([term, index, index]);
	}
	return runs;
}

/** @returns what a journal knows about its flash */
export function placesOf({ hardState, log, medium, snapshots }: Journal): Omit<FlashView, "id" | "erases" | "torn"> {
	const { layout } = snapshots;
	return {
		log: layout.log,
		snapshots: layout.snapshots,
		spare: layout.spare,
		...(layout.moves > 0 ? { slots: [0, 1].map((slot) => layout.offsetOfSlot(slot) / layout.sectorSize) } : {}),
		head: layout.placeInLog(log.ring.headSequence) / layout.sectorSize,
		retired: medium.isWorn ? layout.log + hardState.wornSector : -1,
	};
}

/** @returns the start of a text in UTF-8; or of any other bytes, in hexadecimal */
export function textOf(bytes: Uint8Array): string {
	const hex = hexOf(bytes, 0, bytes.length);
	let text = `0x${hex}`;
	try {
		if (bytes.every((byte) => byte >= 0x20 || byte === 0x0a)) text = decodeURIComponent(hex.replace(/../g, "%$&"));
	} catch {
		// The bytes are not UTF-8.
	}
	return text.length > CHARACTERS_SHOWN ? `${text.slice(0, CHARACTERS_SHOWN)}…` : text;
}
