/** What people type: commands and options of `balsa`, manifests, npm scripts, variables, and the console of an ESP32. */
import { execSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Command, Option } from "commander";
import { type Actions, Console } from "../../../firmware/board/serial/console.ts";
import { program } from "../../../host/cli/main.ts";
import { PROCESS_INPUT } from "../../../host/terminal/input.ts";
import { PROCESS_OUTPUT } from "../../../host/terminal/output.ts";

const ROOT = join(import.meta.dirname, "../../..");

/** Each form of each command of the console. */
const CONSOLE_LINES = [
	"bind 2",
	"format 0123456789abcdef 1 1=10.0.0.1 2=10.0.0.2",
	"help",
	"ip 10.0.0.1 255.0.0.0 10.0.0.254",
	"ip 10.0.0.1 255.0.0.0 10.0.0.254 10.0.0.53",
	"ip dhcp",
	"join 0123456789abcdef 4",
	"join 0123456789abcdef 4.2 7001",
	"key 2 DIGITS",
	"recover",
	"recover force 0123456789abcdef",
	"restart",
	"show",
	"spare 6",
	"spare off",
	"syslog 10.0.0.9:514",
	"syslog off",
	'wifi "my barn" "its password"',
	"wifi open",
	"wipe 240ac4000001",
];

function optionLines(command: string, option: Option): string[] {
	const { argChoices = [], defaultValue, envVar, long, mandatory, required, short } = option;
	const place = `${command} ${long}`;
	// A time limit is tuning, which a release may correct. A path in the checkout differs from machine to machine.
	const hasDefault =
		defaultValue !== undefined && required && long !== "--timeout" && !`${defaultValue}`.startsWith(ROOT);
	return [
		`${place}${required ? " VALUE" : ""}`,
		...argChoices.map((choice) => `${place} ${choice}`),
		...(short === undefined ? [] : [`${place} is also ${short}`]),
		...(envVar === undefined ? [] : [`${place} is also ${envVar}`]),
		...(hasDefault ? [`${place} is ${JSON.stringify(defaultValue)} by default`] : []),
		...(mandatory && defaultValue === undefined ? [`${command} needs ${long}`] : []),
	];
}

function linesOf(command: Command, place: string): string[] {
	const argumentLines = command.registeredArguments.flatMap(({ argChoices = [], required, variadic }, at) => [
		`${place} ARGUMENT${at + 1}`,
		...(variadic ? [`${place} ARGUMENT${at + 1} repeats`] : []),
		...argChoices.map((choice) => `${place} ARGUMENT${at + 1} ${choice}`),
		...(required ? [`${place} needs ARGUMENT${at + 1}`] : []),
	]);
	return [
		place,
		...argumentLines,
		...command.options.flatMap((option) => optionLines(place, option)),
		...command.commands.flatMap((below) =>
			[below.name(), ...below.aliases()].flatMap((name) => linesOf(below, `${place} ${name}`)),
		),
	];
}

function scriptLines(): string[] {
	const { bin, scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
	// The last part of the script takes the options; the parts before it are the set-up.
	const help = execSync(`${scripts.start.split("&&").at(-1)} --help`, { cwd: ROOT, encoding: "utf8" });
	return [
		...Object.keys(bin).map((name) => `npm bin ${name}`),
		...Object.keys(scripts).map((name) => `npm run ${name}`),
		...(help.match(/(?<=^ {2})--[\w-]+/gm) ?? []).map((option) => `npm run start -- ${option}`),
	];
}

/** @returns the variables that the code names. A name in the middle of a text is only help */
function variableLines(): string[] {
	const folder = join(ROOT, "host");
	return readdirSync(folder, { recursive: true, encoding: "utf8" })
		.filter((name) => name.endsWith(".ts"))
		.flatMap((name) => readFileSync(join(folder, name), "utf8").match(/(?<=")BALSA_\w+(?=")|BALSA_\w+(?=: )/g) ?? [])
		.map((name) => `variable ${name}`);
}

/** @returns the lines that the console understands. The tests of the board check what they do */
function consoleLines(): string[] {
	const actions = new Proxy({} as Actions, { get: () => () => [] });
	return CONSOLE_LINES.filter((line) => {
		let isRefused = false;
		const print = (text: string) => void (isRefused ||= String(text).startsWith("refused"));
		new Console(actions, print, () => {}).execute(line);
		return !isRefused;
	}).map((line) => `console ${line}`);
}

export function commandLines(): string[] {
	const balsa = program(PROCESS_OUTPUT, PROCESS_INPUT);
	const manifests = ["manifest.json", ...readdirSync(join(ROOT, "firmware/manifests"))].map(
		(name) => `include ${name}`,
	);
	return [...linesOf(balsa, "command balsa"), ...manifests, ...scriptLines(), ...variableLines(), ...consoleLines()];
}
