/** The `balsa` command with all its subcommands and exit codes. */

import { join } from "node:path";
import { Command, CommanderError } from "commander";
import { ROOT, VERSION } from "../paths.ts";
import { CommandFailure, EXIT_CODES, EXIT_DONE, EXIT_REFUSED, EXIT_USAGE } from "../terminal/exit.ts";
import { type Input, PROCESS_INPUT } from "../terminal/input.ts";
import { logOf, type Output, PROCESS_OUTPUT } from "../terminal/output.ts";
import { addAlertsCommand } from "./alerts-command.ts";
import { addAdoptCommand } from "./boards/adopt-command.ts";
import { addEsp32Commands } from "./boards/esp32-commands.ts";
import { addNewCommand } from "./boards/new-command.ts";
import { addUpdateCommand } from "./boards/update-command.ts";
import { addWifiCommands } from "./boards/wifi-command.ts";
import { addNetCommands, addNodeCommands } from "./cluster-commands.ts";
import { addCompletionCommand } from "./completion.ts";
import { addEventsCommand } from "./events-command.ts";
import { addGatewayCommand } from "./gateway-command.ts";
import { addBatchCommand } from "./keys/batch-command.ts";
import { addKeyCommands } from "./keys/key-commands.ts";
import { addLeaseCommands } from "./keys/lease-commands.ts";
import { addReadCommands } from "./keys/read-commands.ts";
import { addTransactionCommands } from "./keys/transaction-command.ts";
import { addWatchCommand } from "./keys/watch-command.ts";
import { addLeaderCommands } from "./leader-commands.ts";
import { addLockCommands } from "./locks/lock-commands.ts";
import { addLogCommand } from "./log-command.ts";
import { addMemberCommands } from "./member-commands.ts";
import { addMqttCommand } from "./mqtt-command.ts";
import { addBackupCommands } from "./node/backup-commands.ts";
import { addFlashCommands } from "./node/flash-command.ts";
import { addFormatCommand } from "./node/format.ts";
import { addMigrateCommand } from "./node/migrate-command.ts";
import { addProvisionCommand } from "./node/provision.ts";
import { addRecoverCommand } from "./node/recover.ts";
import { addServeCommand } from "./node/serve.ts";
import { addPageCommand } from "./page-command.ts";
import { addSecretCommands } from "./secret-command.ts";
import { addStartCommand } from "./start-command.ts";
import { addStatusCommand } from "./status-command.ts";
import { addTraceCommand } from "./trace-command.ts";
import { addUserCommands } from "./user-command.ts";
import { addViewCommand } from "./view-command.ts";

const EXAMPLES = `
Examples:
  balsa new pump                      write a project: a program for the boards, with its test
  balsa start                         boot five emulated boards on this machine
  balsa put colour blue               set a key in that cluster
  balsa put picture < picture.bin     the same with a value from stdin
  balsa get colour                    print its value
  balsa cas colour 7 green            set it only if its revision is still 7
  balsa range a m                     the keys from "a" up to, not including, "m"
  balsa get --prefix room/3/          the keys that begin with "room/3/"
  balsa txn swap.txt                  compare, and then change several keys in one revision, or none
  balsa lease grant 60                create a lease: its keys are deleted when it ends
  balsa watch colour                  print each change of the key, until Ctrl-C
  balsa lock backup -- ./backup.sh    run a command while no other program has the lock
  balsa status                        one line for each member
  balsa log --follow                  what happens in the cluster: boots, elections, problems
  balsa trace colour                  show when the key's last write reached each member
  balsa view                          see the cluster in a browser
  balsa page                          print the links to the page that the boards serve themselves
  balsa transfer 2                    have the leader hand over to member 2
  balsa member list                   who the members are, and how far each has copied the log
  balsa node kill 2                   cut the power of member 2 (kill -9)
  balsa flash inspect 1.flash         what the flash of a stopped member holds
  balsa backup cluster.balsa          save all keys and leases; \`balsa restore\` makes a new cluster of them
  balsa gateway                       serve etcd's API, for etcdctl and etcd's client libraries
  balsa mqtt mqtt://hub --prefix a/   show and change these keys through an MQTT broker, and in Home Assistant
  balsa net cut 1 2                   cut the cable between members 1 and 2
  balsa get colour --cluster 192.168.1.21:7070,192.168.1.22:7070 --cluster-id 8f0c9a3b5d17e642

Exit codes:
${EXIT_CODES.map(([code, meaning]) => `  ${code}  ${meaning}`).join("\n")}

The manual is in ${join(ROOT, "docs")}
Begin with README.md there. When a message names a page such as docs/recovery.md, that page is in this folder.
docs/reference/errors.md explains each error.`;

/** @returns the command with all its subcommands */
export function program(output: Output, input: Input): Command {
	const balsa = new Command("balsa")
		.description(
			"Balsa lets a few microcontrollers share a key-value store. This command sets up, uses and inspects such a cluster.",
		)
		.version(VERSION, "--version", "print the version of Balsa")
		.configureOutput({
			writeOut: (text) => output.out(text),
			writeErr: (text) => output.error(text.replace(/\n$/, "")),
			outputError: (text, write) => write(text.replace(/^error: /, "balsa: ")),
		})
		.exitOverride()
		.showHelpAfterError("(balsa --help, or balsa COMMAND --help, says more)")
		.enablePositionalOptions()
		.addHelpText("after", EXAMPLES);
	addNewCommand(balsa, output);
	addStartCommand(balsa);
	addKeyCommands(balsa, output, input);
	addReadCommands(balsa, output);
	addTransactionCommands(balsa, output, input);
	addBatchCommand(balsa, output, input);
	addLeaseCommands(balsa, output);
	addWatchCommand(balsa, output);
	addLockCommands(balsa, output);
	addStatusCommand(balsa, output);
	addLogCommand(balsa, output);
	addEventsCommand(balsa, output);
	addTraceCommand(balsa, output);
	addAlertsCommand(balsa, output);
	addViewCommand(balsa, logOf(output));
	addPageCommand(balsa, output);
	addLeaderCommands(balsa, output);
	addMemberCommands(balsa, output);
	addNodeCommands(balsa, output);
	addNetCommands(balsa, output);
	addEsp32Commands(balsa, output);
	addAdoptCommand(balsa, output);
	addWifiCommands(balsa, output);
	addFormatCommand(balsa, output);
	addProvisionCommand(balsa, output);
	addSecretCommands(balsa, output);
	addUserCommands(balsa, output);
	addUpdateCommand(balsa, output);
	addServeCommand(balsa, logOf(output));
	addGatewayCommand(balsa, logOf(output));
	addMqttCommand(balsa, logOf(output));
	addFlashCommands(balsa, output);
	addRecoverCommand(balsa, output);
	addBackupCommands(balsa, output);
	addMigrateCommand(balsa, output);
	addCompletionCommand(balsa, output);
	return balsa;
}

/** An empty `BALSA_CLUSTER=` in a shell or a unit file counts as not set. A shell keeps the CR of a file with CRLF. */
function cleanVariables(): void {
	for (const name of Object.keys(process.env).filter((each) => each.startsWith("BALSA_"))) {
		const value = process.env[name]?.replace(/\r+$/, "");
		if (value) process.env[name] = value;
		else delete process.env[name];
	}
}

/**
 * Runs one command line.
 * @param words arguments after `balsa`
 * @returns the exit code
 */
export async function main(
	words: readonly string[],
	output: Output = PROCESS_OUTPUT,
	input: Input = PROCESS_INPUT,
): Promise<number> {
	cleanVariables();
	try {
		await program(output, input).parseAsync(words, { from: "user" });
		return EXIT_DONE;
	} catch (error) {
		if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT_DONE : EXIT_USAGE;
		if (error instanceof CommandFailure) {
			if (error.message !== "") output.error(`balsa: ${error.message}`);
			return error.exitCode;
		}
		output.error(`balsa: ${error instanceof Error ? error.message : String(error)}`);
		return EXIT_REFUSED;
	}
}
