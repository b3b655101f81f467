/** The command log. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "commander";
import { type ClusterEvent, ClusterLog } from "../admin/events.ts";
import { addConnectionOptions, type JsonOptions, withClient } from "../connect/connection.ts";
import { example } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";
import { milliseconds } from "../terminal/parse.ts";
import { untilEnded, untilRead } from "./keys/watch-command.ts";

interface LogOptions extends JsonOptions {
	follow?: boolean;
	every: number;
}

const TIMEOUT_MS = 1500;
const EVERY_MS = 1000;

function print(output: Output, { json }: LogOptions, { event, node, text, timeMs }: ClusterEvent): void {
	const time = new Date(timeMs).toISOString();
	const problem = /^[A-Z_]+/.exec(event)?.[0];
	const words = `${node === 0 ? "the cluster" : `member ${node}`}${problem === undefined ? " " : `: ${problem} `}${text}`;
	output.out(json ? `${JSON.stringify({ time, node, event, text })}\n` : `${time} ${words}\n`);
}

async function log(options: LogOptions, output: Output): Promise<void> {
	await withClient(options, async (client, { members }) => {
		const ids = members.map(({ id }) => id);
		const cluster = new ClusterLog(client, ids);
		await untilEnded(async (signal) => {
			do {
				for (const event of await cluster.next()) print(output, options, event);
				await untilRead(output, signal);
				if (options.follow) await sleep(options.every, undefined, { signal }).catch(() => undefined);
			} while (options.follow && !signal.aborted);
		});
	});
}

export function addLogCommand(balsa: Command, output: Output): void {
	addConnectionOptions(balsa.command("log"), TIMEOUT_MS)
		.description("Print what happens in the cluster: boots, elections, snapshots and problems of all members.")
		.option("--follow", "go on until Ctrl-C")
		.option("--json", "print a line of JSON for each event")
		.option("--every <ms>", "how often to ask the members, in milliseconds", milliseconds, EVERY_MS)
		.addHelpText(
			"after",
			`
Each member remembers its last 64 events since its boot. Times are those of this machine.
To keep a log, let the command run as a service, and write to a file.
${example("log --follow", "log --follow --json >> cluster.log")}`,
		)
		.action((options: LogOptions) => log(options, output));
}
