/** The firmware of an emulated board of profile A whose cluster starts without its application. */
import { PROFILE_A } from "../core/limits";
import { Replica } from "../core/replica/replica";
import { runNode } from "./qemu-node";

export default function main(): void {
	runNode(Replica, PROFILE_A);
}
