/**
 * Members by their host names. A name may be gone while its member is dead, and may have another address when the member
 * returns. So a missing name is only a warning, and the name of a silent member is looked up again.
 */
import { lookup } from "node:dns/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { checkType, memberOf, wholeOf } from "../arguments.ts";
import { addressNumber, type Endpoint } from "./network.ts";

/** A member whose `address` may be a host name. */
export interface NamedEndpoint extends Endpoint {
	/** The name that was looked up already. `address` is the result, or still the name if it had no address. */
	readonly host?: string;
}

/** Gets one line for people. */
export type Warn = (text: string) => void;

export const WARN: Warn = (text) => process.emitWarning(text);
/** Docker Compose makes names with underscores. Digits and dots alone are a mistyped address. */
const NAME = /^(?![\d.]*$)\w[\w.-]{0,253}$/;
/** How long slow names may delay the start, once one member has its address. A name that is gone may take many seconds. */
const LAGGARDS_MS = 1000;
/** The least time between two questions for a name. */
const REST_MS = 1000;

export function hasAddress({ address }: Endpoint): boolean {
	return addressNumber(address) >= 0;
}

/** @returns a checked copy of a member @throws TypeError or RangeError that names the field */
export function endpointOf(member: NamedEndpoint, name: string, leastPort = 1): NamedEndpoint {
	checkType(member, name, "object");
	const { address, host } = member;
	if (typeof address !== "string" || !(hasAddress(member) || NAME.test(address)))
		throw new TypeError(`${name}.address must be an IPv4 address or a host name, without a port`);
	const [id, port] = [memberOf(member.id, `${name}.id`), wholeOf(member.port, `${name}.port`, leastPort, 0xffff)];
	return { id, address, port, ...(typeof host === "string" && NAME.test(host) ? { host } : {}) };
}

/** @returns the IPv4 address of a name, undefined if it has none */
export async function addressOf(host: string): Promise<string | undefined> {
	try {
		return (await lookup(host, { family: 4 })).address;
	} catch {
		return undefined;
	}
}

export function noAddress(host: string): string {
	return `the host name "${host}" has no IPv4 address`;
}

function missing({ host = "", id }: NamedEndpoint): string {
	return `NO_ADDRESS: ${noAddress(host)}; going on without it for member ${id}`;
}

/** @returns a function that says whether a search may go on: for this time from now, and until the signal */
export function within(milliseconds = 0, signal?: AbortSignal): () => boolean {
	const endMs = performance.now() + milliseconds;
	return () => performance.now() < endMs && !signal?.aborted;
}

/**
 * Looks up the names among the members, and warns of those without an address.
 * @param goesOn says whether to ask again while no member has an address. The name of a board exists only once it has booted
 * @throws Error if no member has an address
 */
export async function resolveAll(
	members: readonly NamedEndpoint[],
	warn: Warn = WARN,
	goesOn = within(0),
): Promise<NamedEndpoint[]> {
	const names = members.filter((member) => !hasAddress(member) && member.host === undefined);
	let resolved = await lookUp(members, names);
	while (names.length > 0 && !resolved.some(hasAddress)) {
		if (!goesOn()) throw new Error(noAddress(names[0].address));
		await sleep(REST_MS);
		resolved = await lookUp(members, names);
	}
	for (const [at, member] of resolved.entries())
		if (member !== members[at] && !hasAddress(member)) warn(missing(member));
	return resolved;
}

/** @param names those of the members whose names must be looked up */
async function lookUp(members: readonly NamedEndpoint[], names: readonly NamedEndpoint[]): Promise<NamedEndpoint[]> {
	const found = new Map<NamedEndpoint, string | undefined>();
	let timer: NodeJS.Timeout | undefined;
	await new Promise((resolve) => {
		const hurry = () => (timer ??= setTimeout(resolve, LAGGARDS_MS));
		if (members.some(hasAddress)) hurry();
		const lookups = names.map(async (member) => {
			found.set(member, await addressOf(member.address));
			if (found.get(member) !== undefined) hurry();
		});
		void Promise.all(lookups).then(resolve);
	});
	clearTimeout(timer);
	return members.map((member) =>
		names.includes(member) ? { ...member, address: found.get(member) ?? member.address, host: member.address } : member,
	);
}

interface Entry {
	member: NamedEndpoint;
	/** When the last question ended; Infinity while one is under way. */
	askedMs: number;
	/** True if the user knows that the name is gone. */
	isMissing: boolean;
}

/** The present addresses of some members. */
export class Names {
	readonly #entries = new Map<number, Entry>();
	readonly #moved: (member: Endpoint) => void;
	readonly #warn: Warn;

	/** @param moved gets a member whose name has a new address */
	constructor(moved: (member: Endpoint) => void, warn: Warn = WARN) {
		this.#moved = moved;
		this.#warn = warn;
	}

	get members(): Endpoint[] {
		return Array.from(this.#entries.values(), ({ member }) => member);
	}

	/** Takes a member in the place of what was known of it. A name that was not looked up yet is looked up now. */
	set(given: NamedEndpoint): void {
		const isNew = given.host === undefined && !hasAddress(given);
		const member = isNew ? { ...given, host: given.address } : given;
		this.#entries.set(member.id, { member, askedMs: -Infinity, isMissing: !isNew && !hasAddress(member) });
		if (isNew) this.doubt(member.id);
	}

	/** Looks up a member's name again, unless it was asked for within that time. Without a result, the old address stays. */
	doubt(id: number, restMs = REST_MS): void {
		const entry = this.#entries.get(id);
		if (entry?.member.host === undefined || performance.now() < entry.askedMs + restMs) return;
		entry.askedMs = Infinity;
		void addressOf(entry.member.host).then((address) => {
			entry.askedMs = performance.now();
			if (this.#entries.get(id) === entry) this.#take(entry, address);
		});
	}

	/** Forgets all members, and ignores the answers that are still to come. */
	clear(): void {
		this.#entries.clear();
	}

	#take(entry: Entry, address: string | undefined): void {
		if (address === undefined && !entry.isMissing) this.#warn(missing(entry.member));
		entry.isMissing = address === undefined;
		if (address === undefined || address === entry.member.address) return;
		entry.member = { ...entry.member, address };
		this.#moved(entry.member);
	}
}
