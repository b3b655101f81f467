/** Handlers of gRPC made of asynchronous functions. */
import type { handleUnaryCall, ServerUnaryCall } from "@grpc/grpc-js";
import { TIMEOUT_MS } from "../../core/client/timing";
import { toFailure } from "./failure";

/** So long before the caller's deadline the gateway gives up, so that the caller hears why. */
const ANSWER_MS = 300;

/** @returns milliseconds that the gateway tries. It tries no longer than other clients of Balsa do by default */
function timeoutOf(call: ServerUnaryCall<unknown, unknown>): number {
	const leftMs = Math.ceil(Number(call.getDeadline()) - Date.now()) - ANSWER_MS;
	return Math.max(1, Math.min(leftMs, TIMEOUT_MS));
}

/**
 * @param answer gets the request, the time limit of the calls that it makes, and a signal for the moment at which the
 * caller gives up. What it throws, the caller gets
 */
export function unary<Request>(
	answer: (request: Request, timeoutMs: number, ended: AbortSignal) => Promise<object>,
): handleUnaryCall<Request, object> {
	return (call, respond) => {
		const ending = new AbortController();
		call.on("cancelled", () => ending.abort());
		answer(call.request, timeoutOf(call), ending.signal).then(
			(response) => respond(null, response),
			(error) => respond(toFailure(error)),
		);
	};
}
