/**
 * Loses the calls of a board's program, while its leases go on. A fault of the whole link would move the board's job, and
 * the next holder would hide what the failed call has done to this board.
 */
import type { Request } from "../../../../application/access/call-queue.ts";
import type { Runtime } from "../../../../application/runtime/runtime.ts";
import type { Call } from "../../../../core/client/call.ts";
import { GRANT } from "../../../../core/command.ts";
import { NO_LEADER, OUTCOME_UNKNOWN } from "../../../../core/reasons.ts";
import { OPERATION_WRITE } from "../../../../core/wire/client-messages.ts";

/** After a lost request nothing is written. After a lost answer the write is applied, and its call fails all the same. */
export type Loss = "request" | "answer";

/** The boards have their own copy of each class, so `instanceof Promised` would not work. */
function isFromProgram(request: Request): boolean {
	// The test itself adopts the client boards.
	return "resolve" in request && !Object(request).subject.startsWith("the adoption");
}

/** A `Step` of a recipe and the grant of a lease only prepare the write. */
function isWrite(request: Request, { command, operation }: Call): boolean {
	return isFromProgram(request) && operation === OPERATION_WRITE && !("once" in request || command === GRANT);
}

/** It acts below the recipes, so they repeat their requests or give up exactly as in an outage. */
export function loseCalls({ calls }: Runtime, loss: Loss, lasts: () => boolean): void {
	const [begin, end] = [calls["begin"].bind(calls), calls["end"].bind(calls)];
	const unanswered = new Map<Request, Call>();
	const isHeld = (request: Request) => lasts() && isFromProgram(request) && (loss === "request" || unanswered.size > 0);
	calls["begin"] = (request, client) => {
		if (isHeld(request)) return false;
		if (!unanswered.has(request)) return begin(request, client);
		calls["end"](request, OUTCOME_UNKNOWN, null);
		return true;
	};
	calls["end"] = (request, reason, call) => {
		const lost = unanswered.get(request);
		if (lost) end(request, OUTCOME_UNKNOWN, lost);
		else if (call && lasts() && isWrite(request, call)) {
			unanswered.set(request, call);
			// It waits for its deadline like a request that has not begun.
			request.number = 0;
		} else end(request, call === null && isHeld(request) ? NO_LEADER : reason, call);
	};
}
