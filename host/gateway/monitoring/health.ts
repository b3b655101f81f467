/** Whether the gateway and its cluster serve. However many clients ask, the members get few questions. */
import { type ServerWritableStream, status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import type { Backend } from "../backend.ts";
import { unary } from "../calls.ts";
import { Failure, toFailure } from "../failure.ts";
import { shared } from "../feeds/shared.ts";
import { whyNotReady } from "./readiness.ts";

/** How long the cluster or a node may take to answer. Prometheus waits for ten seconds. */
export const ANSWER_MS = 1500;
/** So long the gateway relies on what it has heard about a leader. */
const LEADER_KNOWN_MS = 500;

interface HealthRequest {
	readonly service: string;
}

/** @param reason empty if all is well @returns etcd's page, which has its words in quotation marks too */
export function healthPage(reason: string): { readonly code: number; readonly body: object } {
	return reason === "" ? { code: 200, body: { health: "true" } } : { code: 503, body: { health: "false", reason } };
}

/** @returns a function that tells why a linearizable read fails; nothing if it succeeds */
export function servingCheck(backend: Backend): () => Promise<string> {
	return shared(() =>
		backend.now(ANSWER_MS).then(
			() => "",
			(error) => toFailure(error).details,
		),
	);
}

/** @returns a function that tells whether any member knows a leader */
export function leaderCheck(backend: Backend): () => Promise<boolean> {
	let knownUntilMs = 0;
	const ask = async (id: number) => {
		const reason = whyNotReady((await backend.client.status(id, ANSWER_MS)).status);
		if (reason !== "") throw new Error(reason);
		knownUntilMs = performance.now() + LEADER_KNOWN_MS;
		return true;
	};
	const askAll = shared(() => Promise.any(backend.knownIds.map(ask)).catch(() => false));
	return async () => performance.now() < knownUntilMs || askAll();
}

/** As with etcd, it tells that the server runs, with a leader or without. Only the whole server has a state. */
export function healthService(): UntypedServiceImplementation {
	return {
		Check: unary<HealthRequest>(async ({ service }) => {
			if (service !== "") throw new Failure(status.NOT_FOUND, "unknown service");
			return { status: "SERVING" };
		}),
		Watch: (call: ServerWritableStream<HealthRequest, object>) =>
			void call.write({ status: call.request.service === "" ? "SERVING" : "SERVICE_UNKNOWN" }),
	};
}
