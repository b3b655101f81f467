/** The options of a client, and their checks. */
import { U32_MAX } from "../../../core/command.ts";
import { SECRET_BYTES } from "../../../core/journal/secret.ts";
import { checkType, timeoutOf, wholeOf } from "../arguments.ts";
import type { ClusterId } from "../drivers/cluster-id.ts";
import { endpointOf, type NamedEndpoint, resolveAll, type Warn, within } from "../drivers/names.ts";
import type { Endpoint } from "../drivers/network.ts";
import type { ClientSecret } from "../files/secret-file.ts";
import { MEMBERS_MAX } from "./membership.ts";

export interface ClientOptions extends ClusterId {
	/** The members to ask. Each has an IPv4 address or a host name. */
	readonly members: readonly NamedEndpoint[];
	/** The cluster key or a client key, if the cluster has a key. */
	readonly key?: ClientSecret | undefined;
	/**
	 * Longest time from a call to its answer, by default 10,000. If you give it, `open` also waits that long for the first
	 * host name that has an address.
	 */
	readonly timeoutMs?: number;
	/**
	 * Finds the address of a leader that is not among `members`. Without it, the client asks the members for addresses.
	 * These are the ones that members use for each other, so they must work from here too.
	 */
	readonly locate?: (id: number) => Endpoint | undefined;
	/**
	 * Looks for members while none answers, until the signal. A client that has it also refreshes its addresses while idle.
	 * @internal
	 */
	readonly search?: (found: (member: Endpoint) => void, signal: AbortSignal) => Promise<void>;
	/** Gets problems that fail no call, such as a host name that stops resolving. By default `process.emitWarning`. */
	readonly warn?: Warn | undefined;
}

/** Checks half of a cluster id. It may be negative, because `|` and `<<` return signed numbers. */
function halfOf(value: number, name: string): number {
	return wholeOf(value, name, -(2 ** 31), U32_MAX) >>> 0;
}

function keyOf(key: ClientSecret): ClientSecret {
	if (!(ArrayBuffer.isView(key?.bytes) && key.bytes.length === SECRET_BYTES))
		throw new TypeError(
			`key must be { id, bytes } with ${SECRET_BYTES} bytes: for hexadecimal digits, give { id: 1, bytes: Buffer.from(digits, "hex") }`,
		);
	return {
		id: wholeOf(key.id, "key.id", 1, 255),
		bytes: key.bytes,
		user: wholeOf(key.user ?? 0, "key.user", 0, 0xffff),
	};
}

/**
 * Checks the options, and looks up their host names.
 * @returns a copy of the options
 * @throws TypeError or RangeError that names the option; Error if no member has an address
 */
export async function resolveOptions(options: ClientOptions): Promise<ClientOptions> {
	checkType(options, "options", "object");
	const { key, locate, search, timeoutMs, warn } = options;
	checkType(options.members, "members", "array");
	if (locate) checkType(locate, "locate", "function");
	if (warn) checkType(warn, "warn", "function");
	const members = Array.from(options.members, (member, at) => endpointOf(member, `members[${at}]`));
	wholeOf(new Set(members.map(({ id }) => id)).size, "the number of members", 0, MEMBERS_MAX);
	return {
		clusterHigh: halfOf(options.clusterHigh, "clusterHigh"),
		clusterLow: halfOf(options.clusterLow, "clusterLow"),
		key: key === undefined ? undefined : keyOf(key),
		...(timeoutMs === undefined || timeoutMs === null ? {} : { timeoutMs: timeoutOf(timeoutMs) }),
		...(locate ? { locate } : {}),
		...(typeof search === "function" ? { search } : {}),
		warn: warn || undefined,
		members: await resolveAll(members, warn || undefined, within(timeoutMs)).catch((error: Error) => {
			throw new Error(`no address among members: ${error.message}`);
		}),
	};
}
