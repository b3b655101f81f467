/**
 * `npm run check -- hardware PORT…`: proves Balsa on three boards, through their serial ports (docs/esp32-first-hour.md).
 * It ends with 1 if a step fails or a board is refused.
 */
import { existsSync, mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { Option } from "commander";
import { consolePinNote } from "../../../firmware/application/console-pins.ts";
import { checkTarget, TARGET_HELP } from "../../../host/build/moddable/target-command.ts";
import { adopt, FREE } from "../../../host/cli/boards/adopt/adopt.ts";
import { BoardLine } from "../../../host/cli/boards/adopt/board-line.ts";
import { checkIds, rehearsalAt } from "../../../host/cli/boards/adopt/emulated.ts";
import { BUILD, ROOT, VERSION } from "../../../host/paths.ts";
import { run } from "../../../host/system/process.ts";
import { CommandFailure, EXIT_REFUSED, refused, usage } from "../../../host/terminal/exit.ts";
import { npmCommand } from "../../../host/terminal/npm-command.ts";
import { integer } from "../../../host/terminal/parse.ts";
import { BalsaClient } from "../../../platform/node/client/client.ts";
import { type Bench, emulatedBench, realBench, type UsedBench } from "./bench.ts";
import { patiently } from "./patience.ts";
import { put, type Site, STEPS, settle } from "./steps.ts";
import { Terminal } from "./terminal.ts";

interface Options {
	pin: number;
	ssid: string;
	password?: string;
	erase?: boolean;
	brief?: boolean;
	only?: string[];
	folder: string;
}

interface TypedOptions extends Options {
	target: string;
}

export const IDS = [1, 2, 3];
const RETRY_MS = 500;
/** To open a port resets some boards, so this covers a boot. */
const SILENCE_MS = 5000;
const MEETING_CHANNEL = "6";
const USUAL = { writes: 5000, awayMs: 60_000 };
const BRIEF = { writes: 100, awayMs: 5000 };

/** npm runs its scripts in the package's root, wherever the person has typed the command. */
export const typed = (path: string) => resolve(process.env["INIT_CWD"] ?? ".", path);

/** The lines of the report, which are printed as they come. */
class Report {
	readonly lines: string[] = [];
	hasFailed = false;

	add(outcome: string, name: string, text: string): void {
		this.say(`${outcome.padEnd(8)}${name.padEnd(10)}${text.trim().replaceAll("\n", `\n${" ".repeat(18)}`)}`);
	}

	say(line: string): void {
		this.lines.push(line);
		console.log(line);
	}

	/** @returns false if the step has failed */
	async step(name: string, work: () => Promise<string>): Promise<boolean> {
		console.error(`${"…".padEnd(8)}${name}`);
		try {
			this.add("passed", name, await work());
			return true;
		} catch (error) {
			this.add("FAILED", name, (error as Error).message);
			this.hasFailed = true;
			return false;
		}
	}
}

function checkOptions(ports: readonly string[], { pin, target }: TypedOptions): void {
	if (ports.length !== IDS.length) throw usage("name the serial ports of three boards");
	const missing = ports.find((port) => !existsSync(port));
	if (missing !== undefined) throw refused(`NO_PORT: ${missing}: there is no such port. Check the cable`);
	if (new Set(ports.map((port) => realpathSync(port))).size < ports.length) throw usage("a port is named twice");
	const note = consolePinNote(`esp32${/c3|c6|s3/.exec(target) ?? ""}`, pin);
	if (note !== "") throw usage(note);
}

/** It asks the console first, because that does not disturb a member. */
async function mayBeMember(port: string, bench: UsedBench): Promise<boolean> {
	const line = new BoardLine(port, { timeoutMs: SILENCE_MS, retryMs: RETRY_MS });
	const state = await line
		.ask("state")
		.catch((error: Error) => (error.message.startsWith("NO_ANSWER") ? undefined : Promise.reject(error)))
		.finally(() => line.close());
	return state === undefined ? bench.mayBeMember(port) : !FREE.includes(state.admission);
}

async function refuseMembers(ports: readonly string[], bench: UsedBench, advice: string): Promise<void> {
	for (const port of ports)
		if (await mayBeMember(port, bench))
			throw refused(`NOT_BLANK: ${port}: this board may be a member of a cluster, so no board was changed. ${advice}`);
}

async function formCluster(bench: Bench, boards: readonly Terminal[], options: Options): Promise<Site> {
	const { brief, folder, password = "", ssid } = options;
	// Only a board that runs the check's program is adopted.
	for (const board of boards) await board.state().finally(() => board.close());
	const secretFile = join(folder, "cluster.key");
	const members = await patiently(bench, (timeoutMs) =>
		adopt({
			ports: boards.map(({ path }) => path),
			network: { ssid, password },
			spareChannel: MEETING_CHANNEL,
			secretFile,
			timeoutMs,
			retryMs: RETRY_MS * bench.slowness,
			report: () => {},
		}),
	);
	const target = await bench.target(members, secretFile);
	return { bench, boards, target, client: await BalsaClient.open(target), ...(brief ? BRIEF : USUAL) };
}

async function runSteps(site: Site, report: Report, { only }: Options): Promise<void> {
	for (const { name, needs, run } of STEPS) {
		if (only?.includes(name) === false) report.add("skipped", name, "--only does not name it");
		else if (needs && site.bench.lacks.includes(needs)) report.add("skipped", name, `it needs ${needs}`);
		else await report.step(name, async () => run(site, await settle(site)));
	}
}

async function runAll(bench: Bench, ports: readonly string[], report: Report, options: Options): Promise<void> {
	const { erase = false, folder, pin } = options;
	const boards = IDS.map((id) => new Terminal(ports[id - 1], id, join(folder, `console-${id}.log`), bench));
	let site!: Site;
	const begin = async () => {
		site = await formCluster(bench, boards, options);
		await put(site, "check/pin", String(pin));
		await settle(site);
		return `three boards have a leader, and one of them drives pin ${pin}`;
	};
	if ((await report.step("flash", () => bench.install(ports, erase))) && (await report.step("adopt", begin)))
		await runSteps(site, report, options);
	site?.client.destroy();
	for (const board of boards) board.close();
}

/** @throws Error before it has changed a board */
async function benchAt(ports: readonly string[], options: TypedOptions): Promise<Bench> {
	checkOptions(ports, options);
	const rehearsal = rehearsalAt(ports);
	if (rehearsal !== undefined) {
		checkIds(rehearsal, IDS);
		const emulated = emulatedBench(rehearsal.folder);
		await refuseMembers(ports, emulated, "Start blank boards in a new folder");
		return emulated;
	}
	const real = realBench(options.target, join(options.folder, "image"));
	if (!options.erase)
		await refuseMembers(ports, real, "With --erase, it loses its data, its cluster key and its Wi-Fi settings");
	return real;
}

/** Runs the steps, and writes the report. @returns true if all steps have passed */
export async function check(bench: Bench, ports: readonly string[], options: Options): Promise<boolean> {
	const { folder } = options;
	mkdirSync(folder, { recursive: true });
	const report = new Report();
	const git = await run("git", ["describe", "--always", "--dirty"], { cwd: ROOT }).catch(() => undefined);
	report.say(`Balsa ${VERSION} (${git?.code === 0 ? git.output.trim() : "no commit"}) on three ${bench.name}`);
	await runAll(bench, ports, report, options);
	report.say(report.hasFailed ? "The check has FAILED." : "The check has passed.");
	writeFileSync(join(folder, "report.txt"), `${report.lines.join("\n")}\n`);
	console.error(`The report is in ${join(folder, "report.txt")}. It has no secrets, unlike the files beside it.`);
	return !report.hasFailed;
}

if (import.meta.main) {
	const names = STEPS.map(({ name }) => name);
	const command = npmCommand(
		"check -- hardware",
		"Replaces the firmware of three boards by a test program, makes them a cluster, breaks it, and writes a report.",
	)
		.argument("<ports...>", "the boards' serial ports, or the consoles of blank emulated boards")
		.requiredOption("--pin <number>", "the only pin that the boards drive; connect at most an LED", integer(0, 48))
		.requiredOption("--ssid <name>", "the Wi-Fi network, which this computer must be in too")
		.addOption(new Option("--password <text>", "its password; prefer the variable").env("BALSA_WIFI_PASSWORD"))
		.option("--target <target>", TARGET_HELP, checkTarget, "esp32/esp32c6")
		.option("--erase", "erase the whole flash first; a member loses its data, cluster key and Wi-Fi settings")
		.option("--brief", `make ${BRIEF.writes} writes, and leave the Wi-Fi for ${BRIEF.awayMs / 1000} s`)
		.addOption(new Option("--only <steps...>", "after the adoption, run only these steps").choices(names))
		.option("--folder <dir>", "gets the report, the image, the key and the logs", join(BUILD, "hardware"))
		.parse();
	const ports = command.args.map(typed);
	const options = { ...command.opts<TypedOptions>(), folder: typed(command.opts<TypedOptions>().folder) };
	try {
		if (!(await check(await benchAt(ports, options), ports, options))) process.exitCode = 1;
	} catch (error) {
		console.error((error as Error).message);
		process.exitCode = error instanceof CommandFailure ? error.exitCode : EXIT_REFUSED;
	}
}
