/** The command completion: scripts for shells, made from the commands and options that there are. */
import { Argument, type Command } from "commander";
import { example, quoted } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";

interface Word {
	readonly text: string;
	readonly about: string;
	/** Only of an option: a value follows. */
	readonly takesValue: boolean;
}

/** A command, by its words after `balsa` with a space before each; "" for `balsa` itself. */
export interface Place {
	readonly name: string;
	readonly commands: readonly Word[];
	readonly options: readonly Word[];
}

function firstSentence(text: string): string {
	return text.replace(/[.;:] .*$/s, "").replace(/\.$/, "");
}

/** @returns the command and all below it */
export function placesOf(command: Command, name = ""): Place[] {
	const help = command.createHelp();
	const below = help.visibleCommands(command).filter((each) => each.name() !== "help");
	const commands = below.map((each) => ({
		text: each.name(),
		about: firstSentence(each.description()),
		takesValue: false,
	}));
	const options = help.visibleOptions(command).map(({ description, flags, long, required }) => ({
		text: long ?? flags,
		about: firstSentence(description),
		takesValue: required,
	}));
	return [{ name, commands, options }, ...below.flatMap((each) => placesOf(each, `${name} ${each.name()}`))];
}

/** @returns the names of all commands but `balsa` itself */
function namesOf(places: readonly Place[]): string[] {
	return places.slice(1).map(({ name }) => quoted(name));
}

function bash(places: readonly Place[]): string {
	const textOf = (words: readonly Word[]) => quoted(words.map(({ text }) => text).join(" "));
	const cases = places.map(
		({ commands, name, options }) => `\t\t${quoted(name)}) commands=${textOf(commands)}; options=${textOf(options)} ;;`,
	);
	return `# Completion of balsa for bash. In ~/.bashrc: source <(balsa completion bash)
_balsa() {
	local at='' word commands='' options='' current="\${COMP_WORDS[COMP_CWORD]}"
	for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
		case "$at $word" in
			${namesOf(places).join("|")}) at="$at $word" ;;
		esac
	done
	case "$at" in
${cases.join("\n")}
	esac
	if [[ "$current" == -* ]]; then commands="$options"; fi
	COMPREPLY=($(compgen -W "$commands" -- "$current"))
}
complete -o default -F _balsa balsa
`;
}

function zsh(places: readonly Place[]): string {
	const listOf = (words: readonly Word[]) => words.map(({ about, text }) => quoted(`${text}:${about}`)).join(" ");
	const cases = places.map(
		({ commands, name, options }) =>
			`\t\t(${quoted(name)}) commands=(${listOf(commands)}); options=(${listOf(options)}) ;;`,
	);
	return `#compdef balsa
# Completion of balsa for zsh. In ~/.zshrc, after compinit: source <(balsa completion zsh)
_balsa() {
	local at='' word
	local -a commands options
	for word in "\${(@)words[2,CURRENT-1]}"; do
		case "$at $word" in
			(${namesOf(places).join("|")}) at="$at $word" ;;
		esac
	done
	case "$at" in
${cases.join("\n")}
	esac
	if [[ "$PREFIX" == -* ]]; then _describe -o option options
	elif (( $#commands )); then _describe command commands
	else _files
	fi
}
if [[ "$funcstack[1]" == _balsa ]]; then _balsa "$@"; else compdef _balsa balsa; fi
`;
}

function fish(places: readonly Place[]): string {
	const escaped = (text: string) => `'${text.replace(/[\\']/g, "\\$&")}'`;
	const lines = places.flatMap(({ commands, name, options }) => {
		const at = `complete -c balsa -n ${escaped(`__balsa_at "${name}"`)}`;
		return [
			...commands.map(({ about, text }) => `${at} -f -a ${text} -d ${escaped(about)}`),
			...options.map(
				({ about, takesValue, text }) =>
					`${at} -l ${text.replace(/^--/, "")}${takesValue ? " -r" : ""} -d ${escaped(about)}`,
			),
		];
	});
	return `# Completion of balsa for fish. In ~/.config/fish/config.fish: balsa completion fish | source
function __balsa_at
	set -l at ''
	for word in (commandline -opc)[2..-1]
		switch "$at $word"
			case ${namesOf(places).join(" ")}
				set at "$at $word"
		end
	end
	test "$at" = "$argv[1]"
end
${lines.join("\n")}
`;
}

const SHELLS = Object.freeze({ bash, fish, zsh });

export function addCompletionCommand(balsa: Command, output: Output): void {
	balsa
		.command("completion")
		.addArgument(new Argument("<shell>", "the shell").choices(Object.keys(SHELLS)))
		.description("Print a script that lets a shell complete commands and options.")
		.addHelpText(
			"after",
			`${example("completion bash > ~/.local/share/bash-completion/completions/balsa", "completion fish > ~/.config/fish/completions/balsa.fish")}\n  source <(balsa completion zsh)`,
		)
		.action((shell: keyof typeof SHELLS) => output.out(SHELLS[shell](placesOf(balsa))));
}
