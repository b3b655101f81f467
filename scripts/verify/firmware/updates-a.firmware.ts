/** The editions of the firmware of profile A. */
import usualMain from "../../../firmware/qemu-a";
import { startEdition } from "./edition";

export default function main(): void {
	startEdition(usualMain);
}
