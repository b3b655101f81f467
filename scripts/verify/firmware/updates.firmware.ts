/** The editions of the firmware of profile M. */
import usualMain from "../../../firmware/qemu";
import { startEdition } from "./edition";

export default function main(): void {
	startEdition(usualMain);
}
