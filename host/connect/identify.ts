/**
 * Finds the ids of members that `--cluster` names only by their addresses. A member drops what is sent to another id, and
 * says nothing. So each address is asked under one id after the other, beginning with its position in the list.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { BalsaClient, type ClientOptions, type StatusAnswer } from "../../platform/node/client/client.ts";
import { MEMBERS_MAX } from "../../platform/node/client/membership.ts";
import type { Endpoint } from "../../platform/node/drivers/network.ts";
import type { MemberAddress } from "../terminal/parse.ts";

/** The first guess is nearly always right, and members count each wrong one as a misdirected datagram. */
const HEAD_START_MS = 150;
/** A board has room for only a few datagrams. */
const BETWEEN_MS = 15;
/** How long the last guess may take if some member has answered, and if none has. */
const LAST_MS = 150;
const SILENCE_MS = 1000;

/** Opens a client that asks only at the given addresses, and does not follow a member elsewhere. */
function openAt(cluster: Omit<ClientOptions, "members">, members: readonly Endpoint[]): Promise<BalsaClient> {
	return BalsaClient.open({ ...cluster, members, locate: () => undefined });
}

/** Asks the node at exactly this address. Another node with its id may run elsewhere. */
export async function askAt<Answer>(
	cluster: Omit<ClientOptions, "members">,
	node: Endpoint,
	ask: (client: BalsaClient) => Promise<Answer>,
): Promise<Answer> {
	const client = await openAt(cluster, [node]);
	return ask(client).finally(() => client.destroy());
}

export function statusAt(
	cluster: Omit<ClientOptions, "members">,
	node: Endpoint,
	timeoutMs: number,
): Promise<StatusAnswer> {
	return askAt(cluster, node, (client) => client.status(node.id, timeoutMs));
}

class Search {
	/** By the id that the position suggests: the true one. */
	readonly found = new Map<number, number>();
	readonly #clients: BalsaClient[] = [];
	readonly #cluster: ClientOptions;
	readonly #done = new AbortController();

	/** @param cluster with only the members whose ids are guesses */
	constructor(cluster: ClientOptions) {
		this.#cluster = cluster;
	}

	async run(ended?: AbortSignal): Promise<void> {
		ended?.addEventListener("abort", () => this.#done.abort());
		const { signal } = this.#done;
		const pause = (ms: number) => sleep(ms, undefined, { signal }).catch(() => undefined);
		// The nearest ids first: 0, +1, -1, +2 …
		for (let turn = 0; turn < MEMBERS_MAX && !signal.aborted; turn++) {
			await this.#ask(turn % 2 === 1 ? (turn + 1) / 2 : MEMBERS_MAX - turn / 2);
			await pause(turn === 0 ? HEAD_START_MS : BETWEEN_MS);
		}
		for (let ms = 0; ms < (this.found.size > 0 ? LAST_MS : SILENCE_MS); ms += LAST_MS) await pause(LAST_MS);
		for (const client of this.#clients) client.destroy();
	}

	/** Asks each silent address under one more id. The client repeats its questions until the search ends. */
	async #ask(shift: number): Promise<void> {
		const shifted = (id: number) => ((id - 1 + shift) % MEMBERS_MAX) + 1;
		const open = this.#cluster.members.filter(({ id }) => !this.found.has(id));
		const members = open.map(({ address, id, port }) => ({ id: shifted(id), address, port }));
		const client = await openAt(this.#cluster, members);
		this.#clients.push(client);
		for (const { id } of open)
			void client.status(shifted(id)).then(({ status }) => {
				if (status !== undefined) this.found.set(id, status.id || shifted(id));
				if (this.found.size === this.#cluster.members.length) this.#done.abort();
			});
	}
}

/** A command may ask for its target several times. */
const SEARCHES = new WeakMap<readonly MemberAddress[], Promise<ReadonlyMap<number, number>>>();

async function search(cluster: ClientOptions, signal?: AbortSignal): Promise<ReadonlyMap<number, number>> {
	const one = new Search(cluster);
	if (cluster.members.length > 0) await one.run(signal);
	return one.found;
}

/** @returns the members that answer at the addresses in `cluster`, with their true ids */
export async function whoAnswers(cluster: ClientOptions, signal: AbortSignal): Promise<Endpoint[]> {
	const found = await search(cluster, signal);
	return cluster.members.map((member) => ({ ...member, id: found.get(member.id) ?? 0 })).filter(({ id }) => id > 0);
}

/**
 * @param given the option `--cluster`
 * @param target with the resolved members of that option
 * @returns the target with the true ids. A silent member keeps its guess if that is free, or else gets the first free id
 */
export async function identified<Target extends ClientOptions>(
	given: readonly MemberAddress[],
	target: Target,
): Promise<Target> {
	const isGuessed = ({ id }: Endpoint) => given.some((member) => member.id === id && member.isGuessed);
	const searched = SEARCHES.get(given) ?? search({ ...target, members: target.members.filter(isGuessed) });
	SEARCHES.set(given, searched);
	const found = await searched;
	const ids = target.members.map((member) => (isGuessed(member) ? found.get(member.id) : member.id));
	for (const [at, { id }] of target.members.entries()) if (!ids.includes(id)) ids[at] ??= id;
	for (let id = 1; ids.includes(undefined); id++) if (!ids.includes(id)) ids[ids.indexOf(undefined)] = id;
	// Two addresses may lead to one member.
	const members = target.members.map((member, at) => ({ ...member, id: ids[at] }));
	return { ...target, members: members.filter(({ id }, at) => ids.indexOf(id) === at) };
}
