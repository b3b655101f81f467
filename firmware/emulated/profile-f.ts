/** The firmware of an emulated board of profile F with an application. */
import { PROFILE_F } from "../../core/limits";
import { LsmReplica } from "../../core/replica/lsm/replica";
import { EmulatedBoard } from "./board";

export default function main(): void {
	new EmulatedBoard(LsmReplica, PROFILE_F).start();
}
