/** The commands of leases. */
import type { Command } from "commander";
import { TIMEOUT_MS } from "../../../core/client/timing.ts";
import { DONE, LEASE_NOT_FOUND } from "../../../core/reasons.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { addConnectionOptions, type JsonOptions, withClient } from "../../connect/connection.ts";
import { example } from "../../terminal/help.ts";
import { check, printDeleted } from "../../terminal/key-output.ts";
import { logOf, type Output } from "../../terminal/output.ts";
import { hexOf, textOf } from "../../terminal/parse.ts";
import { type KeyOptions, positive } from "./key-input.ts";
import { writeOnce } from "./writes.ts";

function addOptions(command: Command): Command {
	return addConnectionOptions(command, TIMEOUT_MS).option("--json", "print the fields as JSON");
}

interface TimeOptions extends JsonOptions {
	once?: boolean;
}

/** A lease is kept alive each time when this part of its time is over, so that two attempts may fail. */
const PART = 3;
/** After a failure the next attempt comes soon. */
const RETRY_MS = 500;

/** Keeps a lease alive until it has ended. @throws CommandFailure when it has, or when nobody could be asked in time */
async function keepAlive(client: BalsaClient, lease: number, options: TimeOptions, output: Output): Promise<void> {
	const { driver } = client;
	let untilMs = 0;
	for (;;) {
		const answer = await client.keepAlive(lease);
		if (answer.reason === DONE) {
			untilMs = answer.untilMs;
			const { seconds } = answer;
			output.out(options.json ? `${JSON.stringify({ lease, seconds })}\n` : `lease ${lease} lives for ${seconds} s\n`);
			if (options.once) return;
			await driver.sleep((seconds * 1000) / PART);
			continue;
		}
		if (options.once || answer.reason === LEASE_NOT_FOUND || driver.nowMs() >= untilMs) check(answer);
		await driver.sleep(RETRY_MS);
	}
}

/** @returns a number of seconds with one decimal, never more than is left */
function secondsOf(milliseconds: number): string {
	return (Math.floor(milliseconds / 100) / 10).toFixed(1);
}

/** @param lease the command `balsa lease` */
function addLeaseTimeCommands(lease: Command, output: Output): void {
	addOptions(lease.command("keep-alive").argument("<id>", "the lease", positive))
		.description("Keep a lease alive until this command is stopped. Prints a line each time.")
		.option("--once", "give it its full time once, and end")
		.addHelpText("after", example("lease keep-alive 17", "lease keep-alive 17 --once"))
		.action(async (id: number, options: TimeOptions) => {
			await withClient(options, (client) => keepAlive(client, id, options, options.once ? output : logOf(output)));
		});
	addOptions(lease.command("ttl").argument("<id>", "the lease", positive))
		.description("Print how many seconds a lease still lives, and its keys.")
		.addHelpText("after", example("lease ttl 17"))
		.action(async (id: number, options: TimeOptions) => {
			const answer = await withClient(options, (client) => client.timeToLive(id));
			check(answer);
			const { keys, remainingMs, seconds } = answer;
			const names = keys.map((key) => textOf(key) ?? hexOf(key));
			if (options.json)
				output.out(`${JSON.stringify({ lease: id, seconds, remainingMs, keysHex: keys.map(hexOf) })}\n`);
			else
				output.out([`${secondsOf(remainingMs)} s left of ${seconds} s`, ...names].map((line) => `${line}\n`).join(""));
		});
	addOptions(lease.command("list"))
		.description("Print each lease: its id, how many seconds it still lives, and for how many it was granted.")
		.addHelpText("after", example("lease list"))
		.action(async (options: TimeOptions) => {
			const answer = await withClient(options, (client) => client.leases());
			check(answer);
			for (const row of answer.leases)
				output.out(
					options.json ? `${JSON.stringify(row)}\n` : `${row.lease}\t${secondsOf(row.remainingMs)}\t${row.seconds}\n`,
				);
		});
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
