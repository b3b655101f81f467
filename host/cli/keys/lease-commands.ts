/** The commands of leases. */
import type { Command } from "commander";
import { TIMEOUT_MS } from "../../../core/client/timing";
import { addConnectionOptions } from "../../connect/connection";
import { example } from "../../terminal/help";
import { check, printDeleted } from "../../terminal/key-output";
import type { Output } from "../../terminal/output";
import { type KeyOptions, positive } from "./key-input";
import { addLeaseTimeCommands } from "./lease-time-commands";
import { writeOnce } from "./writes";

function addOptions(command: Command): Command {
	return addConnectionOptions(command, TIMEOUT_MS).option("--json", "print the fields as JSON");
}

export function addLeaseCommands(balsa: Command, output: Output): void {
	const lease = balsa
		.command("lease")
		.description("Leases delete their keys when nobody keeps them alive.")
		.addHelpText(
			"after",
			example("lease grant 60", "put leader me --lease 17", "lease keep-alive 17", "lease revoke 17"),
		);
	addLeaseTimeCommands(lease, output);
	addOptions(lease.command("grant").argument("<seconds>", "how long it lives", positive))
		.description("Begin a lease. Prints its id.")
		.addHelpText("after", example("lease grant 60"))
		.action(async (seconds: number, options: KeyOptions) => {
			const answer = await writeOnce(options, (client) => client.grant(seconds));
			check(answer);
			output.out(options.json ? `${JSON.stringify({ lease: answer.lease, seconds })}\n` : `${answer.lease}\n`);
		});
	addOptions(lease.command("revoke").argument("<id>", "the lease", positive))
		.description("End a lease, and delete its keys in one revision.")
		.addHelpText("after", example("lease revoke 17"))
		.action(async (id: number, options: KeyOptions) => {
			printDeleted(output, options, await writeOnce(options, (client) => client.revoke(id)));
		});
}
