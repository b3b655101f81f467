/** The command adopt: makes a cluster of ESP32 boards over their serial ports. */
import { resolve } from "node:path";
import { type Command, Option } from "commander";
import { PROFILE_M } from "../../core/limits";
import { adopt } from "./adopt/adopt";
import { usage } from "./exit";
import { example } from "./help";
import type { Output } from "./output";
import { milliseconds } from "./parse";

interface AdoptOptions {
	ssid?: string;
	password?: string;
	secretFile: string;
	timeout: number;
	json?: boolean;
}

/** An attempt to join a network may take 30 s, and so may the format of a used flash. */
const TIMEOUT_MS = 60_000;
const RETRY_MS = 500;

async function run(ports: string[], options: AdoptOptions, output: Output): Promise<void> {
	const { password = "", secretFile, ssid } = options;
	if (ports.length > PROFILE_M.members) throw usage(`a cluster of boards has at most ${PROFILE_M.members} members`);
	if (new Set(ports).size < ports.length) throw usage("a port is named twice");
	const boards = await adopt({
		ports,
		network: ssid === undefined ? null : { ssid, password },
		secretFile,
		timeoutMs: options.timeout,
		retryMs: RETRY_MS,
		report: output.error,
	});
	const [{ cluster }] = boards;
	const members = boards.map(({ address, id, mac, path, port }) => ({ id, address, port, mac, path }));
	if (options.json) return output.out(`${JSON.stringify({ cluster, secretFile: resolve(secretFile), members })}\n`);
	for (const { id, mac, path } of members) output.out(`# node ${id} is the board ${mac} at ${path}\n`);
	output.out(`export BALSA_CLUSTER=${members.map(({ address, id, port }) => `${id}=${address}:${port}`).join()}\n`);
	output.out(`export BALSA_CLUSTER_ID=${cluster}\n`);
	output.out(`export BALSA_SECRET_FILE='${resolve(secretFile).replaceAll("'", "'\\''")}'\n`);
}

export function addAdoptCommand(balsa: Command, output: Output): void {
	balsa
		.command("adopt")
		.description(
			"Make a cluster of new ESP32 boards that are plugged in, and print its settings for a shell. If it is interrupted, run it again.",
		)
		.argument("<ports...>", "the boards' serial ports, in the order of their ids")
		.option("--ssid <name>", "the Wi-Fi network; without it, the boards keep the one that they have")
		.addOption(
			new Option("--password <text>", "its password; other users can see an option, but not the variable").env(
				"BALSA_WIFI_PASSWORD",
			),
		)
		.addOption(
			new Option("--secret-file <file>", "the cluster's key; a missing file is made")
				.env("BALSA_SECRET_FILE")
				.default("cluster.key"),
		)
		.option("--timeout <ms>", "how long a board may take for each step, in milliseconds", milliseconds, TIMEOUT_MS)
		.option("--json", "print one line of JSON")
		.addHelpText("after", example("adopt /dev/ttyUSB* --ssid barn > cluster.env"))
		.action((ports: string[], options: AdoptOptions) => run(ports, options, output));
}
