/** A gateway and an etcd that get the same calls, and must give the same answers. */
import { isDeepStrictEqual } from "node:util";
import { status } from "@grpc/grpc-js";
import { forEtcd, REFUSALS } from "./differences.ts";
import { type Known, LONG_SECONDS } from "./requests.ts";
import type { Call, Message, Server } from "./server.ts";

/** A failure shows so many calls: the one that failed and those before it. */
const SHOWN = 4;
const REFUSED = [status.INVALID_ARGUMENT, status.NOT_FOUND, status.OUT_OF_RANGE];

export type Counts = { [what: string]: number };

export function textOf(message: unknown): string {
	return JSON.stringify(message, (_, value) => {
		if (value?.type === "Buffer") return Buffer.from(value.data).toString("latin1");
		return typeof value === "bigint" ? `${value}` : value;
	});
}

/** @returns an answer without what must differ: the ids of cluster and member, the term, and the order of sets */
function comparable(answer: Message): Message {
	const { header, keys, leases } = answer;
	return {
		...answer,
		...(header && { header: header.revision }),
		...(keys && { keys: [...keys].sort(Buffer.compare) }),
		...(leases && { leases: leases.map(({ ID }: Message) => ID).sort() }),
	};
}

/** @returns true for two remaining times of one lease. Each server has its own clock, and answers at its own moment */
function isSameTime(one: number, other: number): boolean {
	return one > 0 && other > 0 && Math.abs(one - other) <= Math.max(one, other) / 40;
}

function hasChanged({ responses }: Message): boolean {
	return responses.some(
		({ response_delete_range, response_put, response_txn }: Message) =>
			response_put || response_delete_range?.deleted > 0 || (response_txn && hasChanged(response_txn)),
	);
}

export class Pair {
	readonly gateway: Server;
	readonly etcd: Server;
	readonly known: Known = { revision: 0, compacted: 0, leases: [], ended: "999999999" };
	calls = 0;
	/** Numbers of calls by method and outcome, and by intended difference. */
	readonly endings: Counts = {};
	readonly differences: Counts = {};
	readonly #last: Call[] = [];

	constructor(gateway: Server, etcd: Server) {
		this.gateway = gateway;
		this.etcd = etcd;
	}

	get last(): string {
		return this.#last.map(({ name, request }) => `  ${name} ${textOf(request)}`).join("\n");
	}

	/** Counts a call. @returns it as etcd gets it */
	begin(call: Call): Call {
		this.calls++;
		if (this.#last.push(call) > SHOWN) this.#last.shift();
		return { ...call, request: forEtcd(call, this.known, (difference) => this.meet(difference)) };
	}

	meet({ about }: { readonly about: string }): void {
		this.differences[about] = (this.differences[about] ?? 0) + 1;
	}

	/** @throws Error unless both answers are the same */
	compare(ending: string, found: Message, expected: Message): void {
		if (!isDeepStrictEqual(comparable(found), comparable(expected)))
			throw new Error(`${ending}\n  etcd answers:        ${textOf(expected)}\n  the gateway answers: ${textOf(found)}`);
		this.endings[ending] = (this.endings[ending] ?? 0) + 1;
	}

	/** Gives both a call with one response. @returns the answer */
	async ask(call: Call): Promise<Message> {
		const { name } = call;
		const { request } = this.begin(call);
		const asked = this.gateway.steady.call(call);
		const refusals = REFUSALS.filter(({ concerns }) => concerns(call));
		const first = refusals.length > 0 || name === "Lease.LeaseGrant" ? await asked : {};
		const refusal = refusals.find(({ text }) => text.test(first["error"]?.details));
		if (refusal !== undefined) {
			this.meet(refusal);
			return first;
		}
		// etcd gives its lease the id that the cluster has chosen.
		const same = { name, request: "ID" in first ? { ...request, ID: first["ID"] } : request };
		const [found, expected] = await Promise.all([asked, this.etcd.steady.call(same)]);
		const isTimed = name !== "Lease.LeaseGrant" && isSameTime(Number(found["TTL"]), Number(expected["TTL"]));
		const ending = found["error"]?.details ?? (found["succeeded"] === false ? "else" : "done");
		this.compare(`${name} ${ending}`, isTimed ? { ...found, TTL: expected["TTL"] } : found, expected);
		if (!found["error"]) await this.#learn(call, found);
		return found;
	}

	/**
	 * Gives the gateway transactions at the same time. They are linearizable if etcd gives the same answers when it gets
	 * them in the order of their revisions. A refused one must have changed nothing, so etcd does not get it.
	 */
	async race(calls: readonly Call[]): Promise<void> {
		const answers = await Promise.all(calls.map((call) => this.gateway.steady.call(call)));
		const broken = answers.find(({ error }) => error && !REFUSED.includes(error.code));
		if (broken) throw new Error(`one of several transactions at the same time fails: ${textOf(broken)}`);
		const done = calls.map((call, at) => ({ call, found: answers[at] })).filter(({ found }) => !found["error"]);
		const placeOf = ({ found }: { found: Message }) => 2 * found["header"].revision - Number(hasChanged(found));
		for (const { call, found } of done.sort((one, other) => placeOf(one) - placeOf(other))) {
			this.compare("KV.Txn at the same time as others", found, await this.etcd.steady.call(this.begin(call)));
			await this.#learn(call, found);
		}
	}

	async #learn({ name, request }: Call, { header, ID, TTL }: Message): Promise<void> {
		const { known } = this;
		known.revision = Number(header.revision);
		if (name === "KV.Compact") known.compacted = Number(request["revision"]);
		if (name === "Lease.LeaseRevoke") {
			known.ended = request["ID"];
			known.leases = known.leases.filter((id) => id !== known.ended);
		}
		if (name !== "Lease.LeaseGrant") return;
		if (TTL >= LONG_SECONDS) known.leases.push(ID);
		// A short lease would end at two different moments.
		else await this.tell({ name: "Lease.LeaseRevoke", request: { ID } });
	}

	/** Gives both a call whose answers may differ. */
	tell(call: Call): Promise<Message[]> {
		return Promise.all([this.gateway, this.etcd].map(({ steady }) => steady.call(call)));
	}
}
