/** The firmware of an emulated board of profile M with an application. */
import { PROFILE_M } from "../../core/limits";
import { Replica } from "../../core/replica/replica";
import { EmulatedBoard } from "./board";

export default function main(): void {
	new EmulatedBoard(Replica, PROFILE_M).start();
}
