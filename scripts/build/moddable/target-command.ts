/** The part of the command line that names a board and a variant of the firmware. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { npmCommand } from "../../cli/npm-command";
import { boardProfileOption } from "../board-options";

/** The last word of a target becomes the name of a folder that is replaced. */
function checkTarget(target: string): string {
	if (!/(^|[/:])\w[\w.-]*\/?$/.test(target)) throw new InvalidArgumentError("Write esp32 or esp32/BOARD.");
	return target;
}

/** @returns a command whose first argument is the target, and whose options are a `Variant` */
export function targetCommand(name: string, description: string): Command {
	return npmCommand(name, description)
		.argument("<target>", "a target of the Moddable SDK, for example esp32/esp32c6", checkTarget)
		.addOption(
			new Option("--flash <megabytes>", "a board with so much flash gets two slots, for `balsa update`").choices([
				"8",
				"16",
			]),
		)
		.addOption(boardProfileOption("F needs 8 MB of flash, and has one slot").default("M"));
}
