/** Options of every command that connects to a cluster, and the client that they describe. */
import { type Command, Option } from "commander";
import { BalsaClient } from "../../platform/node/client";
import { clusterAddresses, clusterId, milliseconds } from "./parse";
import { type TargetOptions, targetOf } from "./target";

export interface ConnectionOptions extends TargetOptions {
	timeout: number;
}

export function addConnectionOptions(command: Command, timeoutMs: number): Command {
	return command
		.addOption(
			new Option(
				"--cluster <addresses>",
				"members as [ID=]HOST:PORT,…; without ids they are numbered 1, 2, 3 … in order. `mdns` looks for ESP32 boards",
			)
				.argParser((text) => (text === "mdns" ? text : clusterAddresses(text)))
				.env("BALSA_CLUSTER"),
		)
		.addOption(
			new Option("--cluster-id <hex>", "the cluster's id, 16 hexadecimal digits")
				.argParser(clusterId)
				.env("BALSA_CLUSTER_ID"),
		)
		.addOption(new Option("--secret-file <file>", "the cluster's key, if it has one").env("BALSA_SECRET_FILE"))
		.addOption(
			new Option("--timeout <ms>", "how long to try, in milliseconds").argParser(milliseconds).default(timeoutMs),
		);
}

/** Runs `task` with a client of the cluster that the options name, and closes it afterwards. */
export async function withClient<Result>(
	options: ConnectionOptions,
	task: (client: BalsaClient) => Promise<Result>,
): Promise<Result> {
	const target = await targetOf(options);
	const client = await BalsaClient.open({ ...target, timeoutMs: options.timeout });
	try {
		return await task(client);
	} finally {
		client.destroy();
	}
}
