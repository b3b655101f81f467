/** Handlers of gRPC made of asynchronous functions. */
import { type handleUnaryCall, type ServerUnaryCall, status } from "@grpc/grpc-js";
import { TIMEOUT_MS } from "../../core/client/timing.ts";
import { Failure, toFailure } from "./failure.ts";

/** The gateway gives up a little before the caller's deadline, so that the caller hears why: by this part, at most so long. */
const ANSWER_PART = 0.05;
const ANSWER_MS_MAX = 300;

/** @returns milliseconds that the gateway tries. It tries no longer than other clients of Balsa do by default */
function timeoutOf(call: ServerUnaryCall<unknown, unknown>): number {
	const leftMs = Number(call.getDeadline()) - Date.now();
	return Math.min(Math.floor(leftMs - Math.min(leftMs * ANSWER_PART, ANSWER_MS_MAX)), TIMEOUT_MS);
}

/**
 * @param answer gets the request, the time limit of the calls that it makes, and a signal for the moment at which the
 * caller gives up. What it throws, the caller gets
 */
export function unary<Request>(
	answer: (request: Request, timeoutMs: number, ended: AbortSignal) => Promise<object>,
): handleUnaryCall<Request, object> {
	return (call, respond) => {
		const timeoutMs = timeoutOf(call);
		if (call.cancelled || timeoutMs <= 0)
			return respond(new Failure(status.DEADLINE_EXCEEDED, "context deadline exceeded"));
		const ending = new AbortController();
		call.on("cancelled", () => ending.abort());
		answer(call.request, timeoutMs, ending.signal).then(
			(response) => respond(null, response),
			(error) => respond(toFailure(error)),
		);
	};
}
