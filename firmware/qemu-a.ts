/** The first module of an emulated board of profile A whose cluster starts without its program. */
import { PROFILE_A } from "../core/limits";
import { Replica } from "../core/replica/replica";
import { Board } from "./board/board";
import { bootMember } from "./emulated/boot";

export default function main(): void {
	bootMember(() => new Board(Replica, PROFILE_A).start());
}
