/** The native driver of the outputs, for members and for client boards. */
import type { OutputDriver } from "../../application/access/host.ts";
import { chipName, outputDrive, outputOpen, outputsRestartAt } from "../../platform/moddable/natives";
import { CHIP } from "./chip.ts";
import { consolePinNote } from "./console-pins.ts";

export const OUTPUTS: OutputDriver = Object.freeze({
	open: openOutput,
	drive: outputDrive,
	restartAt: outputsRestartAt,
});

/** The note comes first, because the console may be gone afterwards. */
function openOutput(pin: number, offLevel: number): boolean {
	const note = consolePinNote(chipName(), pin);
	if (note !== "") CHIP.print(`note: ${note}`);
	return outputOpen(pin, offLevel);
}
