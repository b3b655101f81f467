/** The firmware of an ESP32 of profile F, whose keys are on flash. Moddable preloads this module, as it does main.ts. */
import { PROFILE_F } from "../core/limits.ts";
import { LsmReplica } from "../core/replica/lsm/replica.ts";
import { limitTrial } from "../platform/native/update";
import { Board } from "./board/board.ts";

export default function main(): void {
	limitTrial();
	new Board(LsmReplica, PROFILE_F).start();
}
