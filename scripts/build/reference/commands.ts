/** The command reference: the help of every `balsa` command. */
import { join } from "node:path";
import type { Command, Option } from "commander";
import { program } from "../../../host/cli/main.ts";
import { ROOT } from "../../../host/paths.ts";
import { PROCESS_INPUT } from "../../../host/terminal/input.ts";
import { PROCESS_OUTPUT } from "../../../host/terminal/output.ts";
import { anchorOf, code, page, prose, table } from "./markdown.ts";

/** An option that at least this many commands have is described once, at the top of the page. */
const COMMON_USES = 15;

function descendants(command: Command): Command[] {
	return command.commands.flatMap((below) => [below, ...descendants(below)]);
}

function pathOf(command: Command): string {
	return command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;
}

/** @returns the notes and examples that `--help` prints below the options */
function epilogueOf(command: Command): string {
	let text = "";
	command.configureOutput({ writeOut: (part) => (text += part) }).outputHelp();
	return text.replace(command.helpInformation(), "").trim();
}

function optionRow(command: Command, option: Option): string[] {
	const isRequired = option.mandatory && option.defaultValue === undefined;
	return [
		`\`${option.flags}\``,
		prose(`${command.createHelp().optionDescription(option)}${isRequired ? " (required)" : ""}`),
	];
}

function optionRows(command: Command): string[][] {
	return command.options.filter(({ hidden }) => !hidden).map((option) => optionRow(command, option));
}

/** @param common the rows of the common options, each joined into one string */
function commandBlocks(command: Command, common: ReadonlySet<string>): string[] {
	const help = command.createHelp();
	const argumentRows = command.registeredArguments
		.map((argument) => [`\`${argument.name()}\``, prose(help.argumentDescription(argument))])
		.filter(([, description]) => description !== "");
	const rows = optionRows(command);
	const shared = rows.filter((row) => common.has(row.join())).map(([flags]) => flags.replace(/ <.*>/, ""));
	const epilogue = epilogueOf(command);
	return [
		`${command.parent?.parent ? "###" : "##"} \`${pathOf(command)}\``,
		prose(command.description()),
		code("", help.commandUsage(command)),
		table(["Argument or option", "Meaning"], [...argumentRows, ...rows.filter((row) => !common.has(row.join()))]),
		shared.length === 0 ? "" : `It also takes the [common options](#common-options) ${shared.join(", ")}.`,
		epilogue === "" ? "" : code("", epilogue),
	];
}

export function commandsPage(): string {
	const balsa = program(PROCESS_OUTPUT, PROCESS_INPUT);
	const commands = descendants(balsa);
	const rows = commands.flatMap(optionRows);
	const joined = rows.map((row) => row.join());
	const common = new Set(joined.filter((row) => joined.filter((other) => other === row).length >= COMMON_USES));
	const index = balsa.commands.map((command) => [
		`[\`${pathOf(command)}\`](#${anchorOf(pathOf(command))})`,
		prose(command.description().split(/(?<=\.) /)[0]),
	]);
	const text = page(
		"Command reference",
		"`balsa COMMAND --help` prints the same text for each command, and `balsa --version` prints the version. " +
			"[The error reference](errors.md) explains the exit codes and the names of errors. " +
			"`BALSA_FOLDER` stands for the folder in which Balsa keeps its data on your machine, which `--help` shows.",
		table(["Command", "Purpose"], index),
		"## Common options",
		table(
			["Option", "Meaning"],
			Array.from(common, (row) => rows[joined.indexOf(row)]),
		),
		...commands.flatMap((command) => commandBlocks(command, common)),
	);
	return text.replaceAll(join(ROOT, "build"), "BALSA_FOLDER");
}
