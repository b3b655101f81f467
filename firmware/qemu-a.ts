/** The first module of an emulated board of profile A whose cluster starts without its program. */
import { PROFILE_A } from "../core/limits.ts";
import { Replica } from "../core/replica/replica.ts";
import { Board } from "./board/board.ts";
import { bootMember } from "./emulated/boot.ts";

export default function main(): void {
	bootMember(() => new Board(Replica, PROFILE_A).start());
}
