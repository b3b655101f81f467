/** As footprint.firmware.ts, for a node of profile F. A board does not recover that by force. */
import { PROFILE_F } from "../../../core/limits.ts";
import { LsmReplica } from "../../../core/replica/lsm/replica.ts";
import { exit, flashSetTimes, stopWatchdog } from "../../../platform/qemu/board";
import { BoardFlash } from "../../../platform/qemu/flash.ts";
import { runNode } from "./footprint.firmware.ts";

export default function main(): void {
	stopWatchdog();
	flashSetTimes(0, 0);
	runNode(new BoardFlash(), LsmReplica, PROFILE_F);
	exit(0);
}
