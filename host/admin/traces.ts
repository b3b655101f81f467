/**
 * The ways of the latest writes, put together from the members' rings. The leader knows a write's request id and its
 * entry, and each member knows when it wrote that entry. So no datagram between members grows for it.
 */
import { RING_ANSWERS, RING_WRITES } from "../../core/wire/records.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import type { Ring } from "../../platform/node/client/records.ts";

/** Work of one member. Times are milliseconds since 1970, by this machine's clock. */
interface Span {
	readonly node: number;
	readonly beginMs: number;
	readonly endMs: number;
}

/** A write at its leader, from the request to the answer. */
export interface WriteTrace extends Span {
	/** `Answer.requestId` of the client. */
	readonly id: number;
	readonly index: number;
	/** The revision that its keys got; 0 if it has set none. */
	readonly revision: number;
	/** For each member that remembers the entry: from its arrival until it was on flash. */
	readonly copies: readonly Span[];
	/** How far the clocks of two members may have been misread. */
	readonly errorMs: number;
}

interface Rings {
	readonly node: number;
	readonly answers: Ring;
	readonly writes: Ring;
}

function spanOf({ node, writes }: Rings, [end, begin]: readonly number[]): Span {
	return { node, beginMs: writes.bootMs + begin / 1000, endMs: writes.bootMs + end / 1000 };
}

/** A later write of an index has replaced the earlier one. */
function writeOf({ writes }: Rings, index: number): readonly number[] | undefined {
	return writes.rows.filter(([, , first, last]) => first <= index && index <= last).at(-1);
}

function traceOf(leader: Rings, answer: readonly number[], all: readonly Rings[]): WriteTrace {
	const [, , index, revision, id] = answer;
	const [, , , , term = 0] = writeOf(leader, index) ?? [];
	const span = spanOf(leader, answer);
	const copies = all.flatMap((member) => {
		const row = writeOf(member, index);
		// A member that was cut off may have an older leader's entry there.
		if (row === undefined || row[4] < term) return [];
		const { beginMs, endMs, node } = spanOf(member, row);
		// No member has an entry before the leader has its request, whatever the clocks say.
		const earlyMs = Math.max(0, span.beginMs - beginMs);
		return [{ node, beginMs: beginMs + earlyMs, endMs: endMs + earlyMs }];
	});
	const errorMs = leader.writes.errorMs + Math.max(...all.map(({ writes }) => writes.errorMs));
	return { id, index, revision, ...span, copies, errorMs };
}

export class Traces {
	readonly #client: BalsaClient;
	readonly #read = new Map<number, Ring>();

	constructor(client: BalsaClient) {
		this.#client = client;
	}

	/** @returns the writes since the last call that these members remember, by index; undefined if none answers */
	async next(ids: readonly number[], timeoutMs: number): Promise<WriteTrace[] | undefined> {
		const all = (await Promise.all(ids.map((id) => this.#ask(id, timeoutMs)))).flat();
		if (all.length === 0) return undefined;
		const traces = all.flatMap((leader) => leader.answers.rows.map((answer) => traceOf(leader, answer, all)));
		return traces.sort((one, other) => one.index - other.index);
	}

	async #ask(node: number, timeoutMs: number): Promise<Rings[]> {
		const answers = await this.#client.records(node, RING_ANSWERS, this.#read.get(node), timeoutMs);
		if (answers === undefined) return [];
		const writes = await this.#client.records(node, RING_WRITES, undefined, timeoutMs);
		if (writes?.boot !== answers.boot) return [];
		this.#read.set(node, answers);
		return [{ node, answers, writes }];
	}
}
