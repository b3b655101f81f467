/** The editions of the firmware of profile M. */
import usualMain from "../../../firmware/qemu.ts";
import { startEdition } from "./edition.ts";

export default function main(): void {
	startEdition(usualMain);
}
