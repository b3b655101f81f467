/** The way for a Node.js program to get a `Cluster` without being a member (docs/client.md). */
import { checkOptions, checkRange } from "../../application/runtime/data.ts";
import { ClusterError } from "../../application/runtime/errors.ts";
import { members } from "../../core/client/administration.ts";
import { TIMEOUT_MS } from "../../core/client/timing.ts";
import { UNREACHABLE } from "../../core/reasons.ts";
import { membersOf } from "../../platform/node/client/answers.ts";
import { type ClientOptions, resolveOptions } from "../../platform/node/client/client-options.ts";
import { Connection } from "../../platform/node/client/connection.ts";
import { RemoteCluster } from "../../platform/node/client/remote-cluster.ts";
import { RemoteHost } from "../../platform/node/client/remote-host.ts";
import type { FindOptions } from "./find.ts";

const TIMEOUT_MS_MAX = 3_600_000;
/** So much of the search does not count towards the timeout, because even a search that succeeds may take that long. */
const SEARCH_MS = 3000;

export interface ConnectOptions extends FindOptions {
	/**
	 * How long `connect` and each later call try before they reject, in milliseconds. By default 10,000. If you give it,
	 * `connect` also searches that long for boards that have not booted yet, by mDNS or by their host names.
	 */
	readonly timeoutMs?: number | undefined;
	/** The prefix to which the client key is limited. The recipes and `ttlSeconds` keep their own keys there. */
	readonly prefix?: string | undefined;
	/** True if the cluster runs a state machine of your own. Then `submit` and `query` replace the calls of the store. */
	readonly machine?: boolean | undefined;
	/** Gets each line about a problem that no promise reports, such as an exception in a callback. By default stderr does. */
	readonly warn?: ((line: string) => void) | undefined;
}

const OPTION_TYPES: Readonly<Record<keyof ConnectOptions, string>> = Object.freeze({
	members: "string",
	clusterId: "string",
	keyFile: "string",
	timeoutMs: "number",
	prefix: "string",
	machine: "boolean",
	warn: "function",
});

/**
 * Connects to a cluster as a client, and waits until its Raft leader answers. Without options, it finds the cluster and its
 * key as the `balsa` command does: from the variables that `source cluster.env` sets, or else the cluster of `balsa start`.
 * @returns a `Cluster`, which keeps the process alive until you call its `close`
 * @throws TypeError or RangeError for a wrong option
 * @throws Error with the `code` NO_CLUSTER if it cannot find out where the cluster is, or NO_KEY for a wrong key file
 * @throws ClusterError if no leader answers in time
 * @example
 * const cluster = await connect();
 * await cluster.put("mode", "auto");
 * console.log(await cluster.read("mode"));
 * await cluster.close();
 */
export async function connect(options: ConnectOptions = {}): Promise<RemoteCluster> {
	checkOptions(options, OPTION_TYPES);
	const { machine, prefix = "balsa/", timeoutMs = TIMEOUT_MS } = options;
	const warn = options.warn ?? ((line) => console.error(`balsa: ${line}`));
	checkRange(timeoutMs, "timeoutMs", 1, TIMEOUT_MS_MAX);
	const { find } = await import("./find.ts");
	const endMs = performance.now() + SEARCH_MS + timeoutMs;
	const target = await resolveOptions({ ...(await find(options, warn, options.timeoutMs)), timeoutMs, warn });
	const leftMs = Math.max(SEARCH_MS, Math.ceil(endMs - performance.now()));
	const connection = await Connection.open(target);
	try {
		await meetLeader(connection, target, Math.min(timeoutMs, leftMs));
	} catch (error) {
		connection.destroy();
		throw error;
	}
	return new RemoteCluster(new RemoteHost(connection, prefix), !machine);
}

/** Asks the leader for the members, so that the client can go on when the members that it was given are down. */
async function meetLeader(connection: Connection, target: ClientOptions, timeoutMs: number): Promise<void> {
	const answer = await connection.call(timeoutMs, members, membersOf);
	if (answer.membership === undefined) throw failureOf(answer.reason, target);
	connection.introduce(answer);
}

function failureOf(reason: number, target: ClientOptions): ClusterError {
	const error = new ClusterError(reason, "connect");
	const addresses = target.members.map(({ address, port }) => `${address}:${port}`).join(", ");
	const key = target.key === undefined ? "has a key: give the option keyFile" : "does not accept this key";
	const advice =
		reason === UNREACHABLE
			? `Check that the members run, and check their addresses and the cluster id. Members are also silent if the cluster ${key}`
			: "A majority of the voters must run; `balsa status` shows which members do";
	error.message = `${error.code}: cannot connect to the cluster at ${addresses} within ${target.timeoutMs} ms. ${advice}`;
	// Node.js prints the stack of an uncaught error, and the stack has a copy of the message.
	Error.captureStackTrace(error, failureOf);
	return error;
}
