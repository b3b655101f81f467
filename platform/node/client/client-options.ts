/** The options of a client, and their checks. */
import { U32_MAX } from "../../../core/command";
import { SECRET_BYTES } from "../../../core/journal/secret";
import { checkType, timeoutOf, wholeOf } from "../arguments";
import type { ClusterId } from "../drivers/cluster-id";
import { endpointOf, type NamedEndpoint, resolveAll, type Warn } from "../drivers/names";
import type { Endpoint } from "../drivers/network";
import type { ClientSecret } from "../files/secret-file";
import { MEMBERS_MAX } from "./membership";

export interface ClientOptions extends ClusterId {
	/** Each has an IPv4 address or a host name. */
	readonly members: readonly NamedEndpoint[];
	/** If the cluster has a key: that key, or the client's own. */
	readonly key?: ClientSecret | undefined;
	/** Longest time from a call to its answer, by default 10,000. */
	readonly timeoutMs?: number;
	/**
	 * Finds the address of a leader that is not among `members`. Without it, the client asks the members for addresses.
	 * These are the ones that members use for each other, so they must work from here too.
	 */
	readonly locate?: (id: number) => Endpoint | undefined;
	/** Hears of a trouble that ends no call, such as a host name that is gone. By default `process.emitWarning` does. */
	readonly warn?: Warn | undefined;
}

/** A half that was made with `|` or `<<` has a sign. */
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
 * @returns a checked copy of the options, whose host names are looked up
 * @throws TypeError or RangeError that names the option; Error if no member has an address
 */
export async function resolveOptions(options: ClientOptions): Promise<ClientOptions> {
	checkType(options, "options", "object");
	const { key, locate, timeoutMs, warn } = options;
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
		warn: warn || undefined,
		members: await resolveAll(members, warn || undefined).catch((error: Error) => {
			throw new Error(`no address among members: ${error.message}`);
		}),
	};
}
