/** A client of the gateway for callers that choose the ids of leases: the cluster chooses others, so it translates them. */
import { EtcdClient } from "../../../scripts/harness/etcd-client";

/** The fields of etcd's messages that hold the id of a lease. */
const FIELDS = ["lease", "ID"];
/** No lease has this id. */
const NO_SUCH_LEASE = 0xffffffff;

export class TranslatedClient extends EtcdClient {
	readonly #given = new Map<number, number>();
	readonly #chosen = new Map<number, number>();

	override async call<Response>(name: string, request: object, timeoutMs?: number): Promise<Response> {
		if (name !== "Lease.LeaseGrant") {
			const asked = translate(request, (id) => this.#given.get(id) ?? NO_SUCH_LEASE);
			return this.#back(await super.call(name, asked as object, timeoutMs)) as Response;
		}
		const { ID } = request as { ID: number };
		const answer = await super.call<{ ID: number }>(name, { ...request, ID: 0 }, timeoutMs);
		this.#given.set(ID, answer.ID);
		this.#chosen.set(answer.ID, ID);
		return { ...answer, ID } as Response;
	}

	override stream(name: string): ReturnType<EtcdClient["stream"]> {
		const stream = super.stream(name);
		const on = stream.on.bind(stream);
		const translated = (event: string, take: (data: unknown) => void) =>
			on(event, event === "data" ? (data: unknown) => take(this.#back(data)) : take);
		return Object.assign(stream, { on: translated });
	}

	#back(answer: unknown): unknown {
		return translate(answer, (id) => this.#chosen.get(id) ?? NO_SUCH_LEASE);
	}
}

/** @returns a copy of a message with other ids of leases; 0, which means none, stays */
function translate(message: unknown, other: (id: number) => number): unknown {
	if (Array.isArray(message)) return message.map((each) => translate(each, other));
	if (typeof message !== "object" || message === null || Buffer.isBuffer(message)) return message;
	const fields = Object.entries(message).map(([name, value]) => {
		const isLease = FIELDS.includes(name) && typeof value === "number" && value !== 0;
		return [name, isLease ? other(value) : translate(value, other)];
	});
	return Object.fromEntries(fields);
}
