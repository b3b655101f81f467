/** The part of the command line that names a board and a variant of the firmware. */
import { Argument, type Command, InvalidArgumentError, Option } from "commander";
import { npmCommand } from "../../terminal/npm-command.ts";
import { boardProfileOption } from "../board-options.ts";

/** The last word of a target becomes the name of a folder that is replaced. */
export function checkTarget(target: string): string {
	if (!/(^|[/:])\w[\w.-]*\/?$/.test(target)) throw new InvalidArgumentError("Write esp32/BOARD.");
	return target;
}

export const isValue = (word: string): boolean => /^\w+=/.test(word);

function addValue(value: string, values: readonly string[] = []): string[] {
	if (!isValue(value)) throw new InvalidArgumentError("Write NAME=VALUE.");
	return [...values, value];
}

export const TARGET_HELP = "a target of the Moddable SDK, for example esp32/esp32c6";

export function flashOption(): Option {
	const help = "a board with so much flash gets two slots, for `balsa update`; 4 is only for profile A";
	return new Option("--flash <megabytes>", help).choices(["4", "8", "16"]);
}

export function interpreterOption(): Option {
	return new Option("--interpreter", "translate no function: the image of a plain `mcconfig`, which is much slower");
}

export function valuesArgument(): Argument {
	return new Argument("[values...]", "for the firmware, for example ledPin=2").argParser(addValue);
}

/** @returns a command whose first argument is the target, and whose options are a `Variant` */
export function targetCommand(name: string, description: string): Command {
	return npmCommand(name, description)
		.argument("<target>", TARGET_HELP, checkTarget)
		.addOption(flashOption())
		.addOption(boardProfileOption("F needs 8 MB of flash, and has one slot").default("M"));
}
