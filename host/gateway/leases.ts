/** etcd's Lease service. */
import { type ServerDuplexStream, status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import { U32_MAX } from "../../core/command.ts";
import { DONE, LEASE_NOT_FOUND } from "../../core/reasons.ts";
import type { Backend } from "./backend.ts";
import { unary } from "./calls.ts";
import { check, etcdFailure, Failure, failureOf, toFailure, unimplemented } from "./failure.ts";
import { leaseOf } from "./keys.ts";
import { Gate } from "./kv/gate.ts";

/** etcd's bounds of a time to live, in seconds. It raises a shorter one, and refuses a longer one. */
const SECONDS_MIN = 2;
const SECONDS_MAX = 9_000_000_000;
/** Keep-alives of one stream whose answers are not sent yet. Later ones wait at the client. */
const UNDER_WAY_MAX = 8;
/** Keep-alives of all streams that are at the cluster. So a flood of them leaves room for other reads. */
const AT_CLUSTER_MAX = 8;

interface LeaseRequest {
	/** Answers repeat it as it came, because a number does not hold all 64 bits. */
	readonly ID: number | string;
}

interface GrantRequest extends LeaseRequest {
	readonly TTL: number;
}

/** @returns the lease that a request is about. Here 0 is an id too, which no lease has */
function leaseNamed(ID: LeaseRequest["ID"]): number {
	return leaseOf(Number(ID) || -1);
}

async function grant(backend: Backend, { ID, TTL }: GrantRequest, timeoutMs: number): Promise<object> {
	if (TTL > SECONDS_MAX) throw etcdFailure(status.OUT_OF_RANGE, "too large lease TTL");
	if (Number(ID) !== 0)
		throw unimplemented("a lease with an id of the client's choice; send 0, and use the id in the answer");
	// The cluster counts seconds in 32 bits, which last for 136 years.
	const seconds = Math.min(Math.max(SECONDS_MIN, TTL), U32_MAX);
	const answer = check(await backend.write((client) => client.grant(seconds, timeoutMs)));
	return { header: backend.header(answer), ID: answer.lease, TTL: seconds };
}

async function timeToLive(
	backend: Backend,
	{ ID, keys }: LeaseRequest & { readonly keys: boolean },
	timeoutMs: number,
): Promise<object> {
	const answer = await backend.client.timeToLive(leaseNamed(ID), timeoutMs);
	if (answer.reason === LEASE_NOT_FOUND) return { header: backend.header(answer), ID, TTL: -1 };
	const { remainingMs, seconds } = check(answer);
	return {
		header: backend.header(answer),
		ID,
		// The leader lets a lease live a little longer, for clocks that err.
		TTL: Math.min(seconds, Math.floor(remainingMs / 1000)),
		grantedTTL: seconds,
		keys: keys ? answer.keys : [],
	};
}

/** Keeps a lease alive. The time to live in the answer is 0 if the lease has ended. */
async function keepAlive(backend: Backend, { ID }: LeaseRequest): Promise<object> {
	const answer = await backend.client.keepAlive(leaseNamed(ID));
	if (answer.reason !== DONE && answer.reason !== LEASE_NOT_FOUND) throw failureOf(answer.reason);
	// The lease counts from the request, and the client from the answer. So a slow answer promises less.
	const TTL = Math.min(answer.seconds, Math.ceil((answer.aliveUntilMs - performance.now()) / 1000));
	return { header: backend.header(answer), ID, TTL: Math.max(0, TTL) };
}

/** Answers the requests of a stream in their order, also after the client has closed its half. */
function keepAlives(backend: Backend, gate: Gate, call: ServerDuplexStream<LeaseRequest, object>): void {
	let isOpen = true;
	let underWay = 0;
	let sent = Promise.resolve();
	const fail = (failure: Failure) => {
		if (isOpen) call.emit("error", failure);
		isOpen = false;
	};
	const send = async (answer: object) => {
		if (answer instanceof Failure) fail(answer);
		if (!isOpen) return;
		await new Promise((written) => call.write(answer, written));
		if (underWay-- === UNDER_WAY_MAX) call.resume();
	};
	call.on("data", (request: LeaseRequest) => {
		if (++underWay === UNDER_WAY_MAX) call.pause();
		const answer = gate.pass(async () => (isOpen ? keepAlive(backend, request) : {})).catch(toFailure);
		sent = sent.then(async () => send(await answer));
	});
	call.on("end", () => void sent.then(() => isOpen && call.end()));
	call.on("cancelled", () => {
		isOpen = false;
	});
	backend.leadership.demand(call, fail);
}

export function leaseService(backend: Backend): UntypedServiceImplementation {
	const gate = new Gate(AT_CLUSTER_MAX);
	return {
		LeaseGrant: unary<GrantRequest>((request, timeoutMs) => grant(backend, request, timeoutMs)),
		LeaseRevoke: unary<LeaseRequest>(async ({ ID }, timeoutMs) => {
			const lease = leaseNamed(ID);
			const answer = await backend.write((client) => client.revoke(lease, timeoutMs));
			return { header: backend.header(check(answer)) };
		}),
		LeaseKeepAlive: (call: ServerDuplexStream<LeaseRequest, object>) => keepAlives(backend, gate, call),
		LeaseTimeToLive: unary<LeaseRequest & { keys: boolean }>((request, timeoutMs) =>
			timeToLive(backend, request, timeoutMs),
		),
		LeaseLeases: unary<object>(async (_request, timeoutMs) => {
			const answer = check(await backend.client.leases(timeoutMs));
			const leases = [...answer.leases].sort((one, other) => one.remainingMs - other.remainingMs);
			return { header: backend.header(answer), leases: leases.map(({ lease }) => ({ ID: lease })) };
		}),
	};
}
