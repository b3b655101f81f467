/** The firmware of an emulated board of profile A with an application. */
import { PROFILE_A } from "../../core/limits";
import { Replica } from "../../core/replica/replica";
import { EmulatedBoard } from "./board";

export default function main(): void {
	new EmulatedBoard(Replica, PROFILE_A).start();
}
