/** The command adopt: makes a cluster of ESP32 boards over their serial ports, or brings one board into a running cluster. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { PROFILE_M } from "../../../core/limits.ts";
import { MAY_ADMINISTER, MAY_READ, MAY_WRITE } from "../../../core/replica/kv/users.ts";
import { parseSpareChannel } from "../../../firmware/board/settings.ts";
import type { Endpoint } from "../../../platform/node/drivers/network.ts";
import { readSecretFile } from "../../../platform/node/files/secret-file.ts";
import { ID_MAX } from "../../admin/user-records.ts";
import { addConnectionOptions, searchUntilTimeout } from "../../connect/connection.ts";
import { localTarget, type Target, type TargetOptions, targetOf } from "../../connect/target.ts";
import { awaitsAdoption } from "../../emulator/identity.ts";
import { statePath } from "../../emulator/state.ts";
import { usage } from "../../terminal/exit.ts";
import { example, quoted } from "../../terminal/help.ts";
import type { Output } from "../../terminal/output.ts";
import { integer, type MemberName, memberId, memberName, milliseconds } from "../../terminal/parse.ts";
import { rightsOf } from "../rights.ts";
import { adopt, type SetUp } from "./adopt/adopt.ts";
import type { BoardState } from "./adopt/board-line.ts";
import { adoptClient } from "./adopt/client.ts";
import { checkIds, type Rehearsal, rehearsalAt } from "./adopt/emulated.ts";
import { adoptNewcomer } from "./adopt/newcomer.ts";

interface AdoptOptions extends TargetOptions {
	add?: MemberName;
	replace?: number;
	client?: string;
	id?: number;
	rights?: number;
	prefix?: string;
	ssid?: string;
	password?: string;
	spareChannel?: string;
	secretFile: string;
	timeout: number;
	json?: boolean;
	/** If the boards are emulated. */
	rehearsal?: Rehearsal | undefined;
}

/** An attempt to join a network may take 30 s, and so may the format of a used flash. */
const TIMEOUT_MS = 60_000;
const RETRY_MS = 500;
const SECRET_FILE = "cluster.key";

/** What the command prints. Only boards that are plugged in have `mac` and `path`. */
interface Adopted {
	readonly cluster: string;
	/** null for a cluster without a key. */
	readonly secretFile: string | null;
	readonly members: readonly (Endpoint & { readonly mac?: string; readonly path?: string })[];
}

function channelOrOff(text: string): string {
	try {
		parseSpareChannel(text);
		return text;
	} catch (error) {
		throw new InvalidArgumentError((error as Error).message);
	}
}

/** @returns the name of a file that holds in every folder, as `-` for the standard input does */
function fromAnywhere(path: string): string {
	return path === "-" ? path : resolve(path);
}

function memberOf({ address, id, mac, path, port }: BoardState): Adopted["members"][number] {
	return { id, address, port, mac, path };
}

async function makeCluster(ports: string[], { rehearsal, secretFile }: AdoptOptions, setUp: SetUp): Promise<Adopted> {
	if (ports.length > PROFILE_M.members) throw usage(`a cluster of boards has at most ${PROFILE_M.members} members`);
	if (new Set(ports).size < ports.length) throw usage("a port is named twice");
	const ids = ports.map((_, at) => at + 1);
	const beforeFormat = () => rehearsal && checkIds(rehearsal, ids);
	const boards = await adopt({ ...setUp, ports, secretFile, beforeFormat });
	return { cluster: boards[0].cluster, secretFile: fromAnywhere(secretFile), members: boards.map(memberOf) };
}

async function runningCluster({ cluster, clusterId, rehearsal, searchMs }: AdoptOptions): Promise<Target> {
	if (rehearsal !== undefined && awaitsAdoption(rehearsal.state))
		throw usage("the emulated boards have no cluster yet; adopt the first ones without this option");
	if (rehearsal !== undefined) return localTarget(statePath(rehearsal.folder));
	if (cluster === undefined)
		throw usage("name the running cluster: `source cluster.env`, or --cluster and --cluster-id");
	return targetOf({ cluster, searchMs, ...(clusterId && { clusterId }) });
}

/** @returns what the command prints */
async function addClient(ports: string[], name: string, options: AdoptOptions, setUp: SetUp): Promise<string> {
	const { prefix = "", rights = MAY_READ | MAY_WRITE } = options;
	if (ports.length > 1) throw usage("--client takes one board at a time, because each gets a key of its own");
	if ((rights & MAY_ADMINISTER) !== 0) throw usage("a board needs no right admin; give --rights read,write");
	if ((rights & MAY_WRITE) !== 0 && options.prefix === undefined)
		throw usage('say which keys the board may write, as in --prefix sensors/, or give it all with --prefix ""');
	const [target, secret] = [await runningCluster(options), readSecretFile(options.secretFile)];
	const { cluster, id, mac, path } = await adoptClient({
		...setUp,
		port: ports[0],
		target,
		secret,
		name,
		id: options.id,
		rights,
		prefix,
	});
	if (options.json) return JSON.stringify({ cluster, client: { id, name, mac, path } });
	return `# client ${id} is the board ${mac} at ${path}`;
}

async function addBoard(ports: string[], member: MemberName, options: AdoptOptions, setUp: SetUp): Promise<Adopted> {
	const { secretFile } = options;
	if (ports.length > 1) throw usage("--add and --replace take one board at a time");
	if (options.rehearsal !== undefined) checkIds(options.rehearsal, [member.id]);
	const target = await runningCluster(options);
	const secret = secretFile === SECRET_FILE && !existsSync(secretFile) ? undefined : readSecretFile(secretFile);
	if (secret === undefined && (options.spareChannel ?? "off") !== "off")
		throw usage("--spare-channel needs a cluster with a key; name its file with --secret-file");
	const replaces = options.replace !== undefined;
	const board = await adoptNewcomer({ ...setUp, port: ports[0], target, secret, member, replaces });
	const members = [...target.members.filter(({ id }) => id !== board.id), memberOf(board)];
	members.sort((one, other) => one.id - other.id);
	return { cluster: board.cluster, secretFile: secret === undefined ? null : fromAnywhere(secretFile), members };
}

function printForShell({ cluster, members, secretFile }: Adopted, output: Output, rehearsal?: Rehearsal): void {
	for (const { id, mac, path } of members) if (mac) output.out(`# node ${id} is the board ${mac} at ${path}\n`);
	if (rehearsal !== undefined) {
		output.out("# The boards are emulated. Their state file has their addresses, the cluster's id and its key.\n");
		output.out("unset BALSA_CLUSTER BALSA_CLUSTER_ID BALSA_SECRET_FILE\n");
		return output.out(`export BALSA_STATE=${quoted(statePath(rehearsal.folder))}\n`);
	}
	output.out(`export BALSA_CLUSTER=${members.map(({ address, id, port }) => `${id}=${address}:${port}`).join()}\n`);
	output.out(`export BALSA_CLUSTER_ID=${cluster}\n`);
	if (secretFile !== null) output.out(`export BALSA_SECRET_FILE=${quoted(secretFile)}\n`);
}

/** Emulated boards that have a cluster need no option for its key. */
function withRehearsal(options: AdoptOptions, rehearsal: Rehearsal | undefined): AdoptOptions {
	if (rehearsal === undefined) return options;
	const { state } = rehearsal;
	const known = options.secretFile === SECRET_FILE && !awaitsAdoption(state) ? state.secretFile : undefined;
	return { ...options, rehearsal, secretFile: known ?? options.secretFile };
}

/** @returns the members at the addresses at which this computer reaches them */
function reachable({ members }: Adopted, rehearsal: Rehearsal | undefined): Adopted["members"] {
	return members.map((member) => {
		const { address, port } = rehearsal?.state.members.find(({ id }) => id === member.id) ?? member;
		return { ...member, address, port };
	});
}

async function run(ports: string[], given: AdoptOptions, output: Output): Promise<void> {
	const rehearsal = rehearsalAt(ports);
	const options = withRehearsal(given, rehearsal);
	const { password = "", spareChannel, ssid, timeout } = options;
	const network = ssid === undefined ? null : { ssid, password };
	const setUp = { network, spareChannel, timeoutMs: timeout, retryMs: RETRY_MS, report: output.error };
	if (options.client !== undefined) return output.out(`${await addClient(ports, options.client, options, setUp)}\n`);
	if (options.rights !== undefined || options.prefix !== undefined)
		throw usage("--rights and --prefix go with --client");
	if (options.id !== undefined) throw usage("--id goes with --client; a member gets its id from --add or --replace");
	const member = options.replace === undefined ? options.add : { id: options.replace };
	const adopted = await (member ? addBoard(ports, member, options, setUp) : makeCluster(ports, options, setUp));
	if (options.json) output.out(`${JSON.stringify({ ...adopted, members: reachable(adopted, rehearsal) })}\n`);
	else printForShell(adopted, output, rehearsal);
}

export function addAdoptCommand(balsa: Command, output: Output): void {
	const shared = addConnectionOptions(new Command(), TIMEOUT_MS).options;
	const command = balsa
		.command("adopt")
		.description(
			"Make a cluster of new ESP32 boards that are plugged in, or bring one into a running cluster, and print its settings for a shell. If it is interrupted, run it again.",
		)
		.argument("<ports...>", "the boards' serial ports, in the order of their ids")
		.option("--add <member>", "add one board to the running cluster, as ID or ID.INCARNATION", memberName)
		.addOption(
			new Option("--replace <member>", "replace this member, dead or alive, by the board")
				.argParser(memberId)
				.conflicts("add"),
		)
		.addOption(
			new Option("--client <name>", "set up one board that is only a client, with a key of this name").conflicts([
				"add",
				"replace",
			]),
		)
		.option(
			"--id <number>",
			"with --client: the id of its key; with the name and id of a client, the board replaces that client",
			integer(1, ID_MAX),
		)
		.option("--rights <rights>", "with --client: read or write; by default both", rightsOf)
		.option(
			"--prefix <text>",
			'with --client: the board may use only keys that begin with it. A board that writes needs one; "" gives all keys',
		)
		.option("--ssid <name>", "the Wi-Fi network; without it, the boards keep the one that they have")
		.addOption(
			new Option(
				"--password <text>",
				"the Wi-Fi password; prefer the environment variable, because other users of this machine can see a command line",
			).env("BALSA_WIFI_PASSWORD"),
		)
		.addOption(
			new Option(
				"--secret-file <file>",
				"file with the cluster key; for a new cluster, the file is created if it does not exist",
			)
				.env("BALSA_SECRET_FILE")
				.default(SECRET_FILE),
		)
		.addOption(
			new Option(
				"--spare-channel <channel>",
				"keep the cluster running without the router, by ESP-NOW on this channel: 1 to 11, best the router's own, or off. If the manifest has sparePath, the default is the router's channel, or the cluster's for a later board. No real radio has run this yet",
			)
				.argParser(channelOrOff)
				.conflicts("client"),
		)
		.option("--timeout <ms>", "how long a board may take for each step, in milliseconds", milliseconds, TIMEOUT_MS)
		.option("--json", "print one line of JSON")
		.addHelpText(
			"after",
			example(
				"adopt /dev/ttyUSB* --ssid barn > cluster.env",
				"adopt /dev/ttyUSB0 --ssid barn --replace 2 >> cluster.env",
				"adopt /dev/ttyUSB0 --ssid barn --client cellar --prefix sensors/",
			),
		)
		.hook("preAction", searchUntilTimeout)
		.action((ports: string[], options: AdoptOptions) => run(ports, options, output));
	for (const option of shared) if (option.long?.startsWith("--cluster")) command.addOption(option);
}
