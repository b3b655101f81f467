/** The part of the command line that names a board and a variant of the firmware. */
import { Argument, type Command, InvalidArgumentError, Option } from "commander";
import { npmCommand } from "../../terminal/npm-command";
import { boardProfileOption } from "../board-options";

/** The last word of a target becomes the name of a folder that is replaced. */
function checkTarget(target: string): string {
	if (!/(^|[/:])\w[\w.-]*\/?$/.test(target)) throw new InvalidArgumentError("Write esp32 or esp32/BOARD.");
	return target;
}

function addValue(value: string, values: readonly string[] = []): string[] {
	if (!/^\w+=/.test(value)) throw new InvalidArgumentError("Write NAME=VALUE.");
	return [...values, value];
}

/** Adds the argument for the target, and the option of a `Variant` for its flash. */
export function addTarget(command: Command): Command {
	return command
		.argument("<target>", "a target of the Moddable SDK, for example esp32/esp32c6", checkTarget)
		.addOption(
			new Option("--flash <megabytes>", "a board with so much flash gets two slots, for `balsa update`").choices([
				"8",
				"16",
			]),
		);
}

export function interpreterOption(): Option {
	return new Option("--interpreter", "translate no function: the image of a plain `mcconfig`, which is much slower");
}

export function valuesArgument(): Argument {
	return new Argument("[values...]", "for the firmware, for example ledPin=2").argParser(addValue);
}

/** @returns a command whose first argument is the target, and whose options are a `Variant` */
export function targetCommand(name: string, description: string): Command {
	return addTarget(npmCommand(name, description)).addOption(
		boardProfileOption("F needs 8 MB of flash, and has one slot").default("M"),
	);
}
