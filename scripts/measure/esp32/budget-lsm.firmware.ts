/** As budget.firmware.ts, for profile F. A board does not recover that by force. */
import { PROFILE_F } from "../../../core/limits.ts";
import { LsmReplica } from "../../../core/replica/lsm/replica.ts";
import { Board } from "../../../firmware/board/board.ts";
import { state } from "../../../firmware/emulated/chip/stand-ins.ts";
import { exit } from "../../../platform/qemu/board";
import { runBoard } from "./budget.firmware.ts";

export default function main(): void {
	state().boot = () => new Board(LsmReplica, PROFILE_F).start();
	runBoard();
	exit(0);
}
