/** The editions of the firmware of profile A. */
import usualMain from "../../../firmware/qemu-a.ts";
import { startEdition } from "./edition.ts";

export default function main(): void {
	startEdition(usualMain);
}
