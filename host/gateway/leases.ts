/** etcd's Lease service. */
import { type ServerDuplexStream, status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import { DONE, LEASE_NOT_FOUND } from "../../core/reasons";
import type { Backend } from "./backend";
import { unary } from "./calls";
import { check, etcdFailure, failureOf, toFailure, unimplemented } from "./failure";
import { leaseOf } from "./keys";

/** The cluster counts seconds in 32 bits. */
const SECONDS_MAX = 0xffffffff;
/** Keep-alives of one stream whose answers are not sent yet. Later ones wait at the client. */
const UNDER_WAY_MAX = 64;

interface LeaseRequest {
	readonly ID: number;
}

interface GrantRequest extends LeaseRequest {
	readonly TTL: number;
}

async function grant(backend: Backend, { ID, TTL }: GrantRequest, timeoutMs: number): Promise<object> {
	if (ID !== 0) throw unimplemented("a lease with an id of the client's choice; send 0, and use the id in the answer");
	if (TTL > SECONDS_MAX) throw etcdFailure(status.OUT_OF_RANGE, "too large lease TTL");
	const seconds = Math.max(1, TTL);
	const answer = check(await backend.write((client) => client.grant(seconds, timeoutMs)));
	return { header: backend.header(answer), ID: answer.lease, TTL: seconds };
}

async function timeToLive(
	backend: Backend,
	{ ID, keys }: LeaseRequest & { readonly keys: boolean },
	timeoutMs: number,
): Promise<object> {
	const answer = await backend.client.timeToLive(leaseOf(ID), timeoutMs);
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
async function keepAlive(backend: Backend, ID: number): Promise<object> {
	const answer = await backend.client.keepAlive(leaseOf(ID));
	if (answer.reason !== DONE && answer.reason !== LEASE_NOT_FOUND) throw failureOf(answer.reason);
	// The lease counts from the request, and the client from the answer. So a slow answer promises less.
	const TTL = Math.min(answer.seconds, Math.ceil((answer.aliveUntilMs - performance.now()) / 1000));
	return { header: backend.header(answer), ID, TTL: Math.max(0, TTL) };
}

function keepAlives(backend: Backend, call: ServerDuplexStream<LeaseRequest, object>): void {
	/** Answers under way, and one more until the client has sent its last request. */
	let left = 1;
	const finish = () => {
		left--;
		if (left === 0) call.end();
		else call.resume();
	};
	call.on("data", ({ ID }: LeaseRequest) => {
		if (++left > UNDER_WAY_MAX) call.pause();
		keepAlive(backend, ID)
			.then(
				(answer) => new Promise((sent) => call.write(answer, sent)),
				(error) => void call.emit("error", toFailure(error)),
			)
			.finally(finish);
	});
	call.on("end", finish);
}

export function leaseService(backend: Backend): UntypedServiceImplementation {
	return {
		LeaseGrant: unary<GrantRequest>((request, timeoutMs) => grant(backend, request, timeoutMs)),
		LeaseRevoke: unary<LeaseRequest>(async ({ ID }, timeoutMs) => {
			const lease = leaseOf(ID);
			const answer = await backend.write((client) => client.revoke(lease, timeoutMs));
			return { header: backend.header(check(answer)) };
		}),
		LeaseKeepAlive: (call: ServerDuplexStream<LeaseRequest, object>) => keepAlives(backend, call),
		LeaseTimeToLive: unary<LeaseRequest & { keys: boolean }>((request, timeoutMs) =>
			timeToLive(backend, request, timeoutMs),
		),
		LeaseLeases: unary<object>(async (_request, timeoutMs) => {
			const answer = check(await backend.client.leases(timeoutMs));
			return { header: backend.header(answer), leases: answer.leases.map(({ lease }) => ({ ID: lease })) };
		}),
	};
}
