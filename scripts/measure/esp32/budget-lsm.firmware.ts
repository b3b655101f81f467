/** As budget.firmware.ts, for profile F. A board does not recover that by force. */
import { PROFILE_F } from "../../../core/limits";
import { LsmReplica } from "../../../core/replica/lsm/replica";
import { Board } from "../../../firmware/board/board";
import { state } from "../../../firmware/emulated/chip/stand-ins";
import { exit } from "../../../platform/qemu/board";
import { runBoard } from "./budget.firmware";

export default function main(): void {
	state().boot = () => new Board(LsmReplica, PROFILE_F).start();
	runBoard();
	exit(0);
}
