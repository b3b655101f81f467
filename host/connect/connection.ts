/** Options of every command that connects to a cluster, and the client that they describe. */
import { type Command, Option } from "commander";
import { BalsaClient } from "../../platform/node/client/client.ts";
import type { MemberRow } from "../../platform/node/client/membership.ts";
import { failureOf, refused } from "../terminal/exit.ts";
import { clusterAddresses, clusterId, milliseconds } from "../terminal/parse.ts";
import { awaitTarget, type Target, type TargetOptions, targetOf } from "./target.ts";

/** How long a member may take to say which incarnation it is. */
const STATUS_MS = 3000;

export interface ConnectionOptions extends TargetOptions {
	timeout: number;
}

export interface JsonOptions extends ConnectionOptions {
	json?: boolean;
}

/** A `preAction` hook. If the user has given `--timeout`, the search for the cluster may take that long too. */
export function searchUntilTimeout(command: Command): void {
	if (command.getOptionValueSource("timeout") === "cli")
		command.setOptionValue("searchMs", command.getOptionValue("timeout"));
}

export function addConnectionOptions(command: Command, timeoutMs: number): Command {
	const warn = (text: string) => command.configureOutput().writeErr?.(`balsa: warning: ${text}\n`);
	return command
		.hook("preAction", () => void command.setOptionValue("warn", warn))
		.hook("preAction", searchUntilTimeout)
		.addOption(
			new Option(
				"--cluster <addresses>",
				"the members as [ID=]HOST:PORT,… (an ID up to 15 may be left out), or `mdns` to search for ESP32 boards; by default the local cluster",
			)
				.argParser((text) => (text === "mdns" ? text : clusterAddresses(text)))
				.env("BALSA_CLUSTER"),
		)
		.addOption(
			new Option("--cluster-id <hex>", "the cluster's id, 16 hexadecimal digits")
				.argParser(clusterId)
				.env("BALSA_CLUSTER_ID"),
		)
		.addOption(
			new Option("--secret-file <file>", "file with the cluster key or a client key, if the cluster has a key").env(
				"BALSA_SECRET_FILE",
			),
		)
		.option("--timeout <ms>", "how long to try, in milliseconds", milliseconds, timeoutMs);
}

/** Runs `task` with a client of the cluster that the options name, and closes it afterwards. */
export async function withClient<Result>(
	options: ConnectionOptions,
	task: (client: BalsaClient, target: Target) => Promise<Result>,
): Promise<Result> {
	return withTarget(await targetOf(options), options, task);
}

/** As `withClient`, for a service: it waits for a cluster that cannot be found yet. The signal ends that wait. */
export async function withAwaitedClient(
	options: ConnectionOptions,
	signal: AbortSignal,
	task: (client: BalsaClient, target: Target) => Promise<void>,
): Promise<void> {
	const target = await awaitTarget(options, signal);
	if (target !== undefined) await withTarget(target, options, task);
}

async function withTarget<Result>(
	target: Target,
	options: ConnectionOptions,
	task: (client: BalsaClient, target: Target) => Promise<Result>,
): Promise<Result> {
	const client = await BalsaClient.open({ ...target, timeoutMs: options.timeout });
	client.connection.writeForPerson();
	try {
		return await task(client, target);
	} finally {
		client.destroy();
	}
}

/**
 * @param getsOrders true for each member to which the command will send something that only this member may get
 * @returns the ids of all members, in ascending order; the client then knows their addresses
 * @throws CommandFailure
 */
export async function meetMembers(
	client: BalsaClient,
	options: Pick<ConnectionOptions, "timeout">,
	getsOrders: (id: number) => boolean = () => false,
): Promise<number[]> {
	const answer = await client.members(options.timeout);
	const { membership } = answer;
	if (membership === undefined) throw failureOf(answer.reason);
	client.connection.introduce(answer);
	const ids = [...new Set(membership.rows.map(({ id }) => id))];
	await Promise.all(ids.filter(getsOrders).map((id) => refuseReplaced(client, membership.incarnationsOf(id)[0])));
	return ids;
}

/** A request names only the id of its receiver. So a replaced node that still runs may take its successor's orders. */
async function refuseReplaced(client: BalsaClient, { id, incarnation }: MemberRow): Promise<void> {
	const answering = incarnation > 1 ? (await client.status(id, STATUS_MS)).status?.incarnation : undefined;
	if (answering === undefined || answering >= incarnation) return;
	throw refused(
		`CONFLICT: ${id}.${answering} answers in place of ${id}.${incarnation}, which has replaced it. Nothing was changed. Switch it off, and repeat the command`,
	);
}
