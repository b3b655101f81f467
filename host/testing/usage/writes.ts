/** Sees all writes of a board, also those that jobs and recipes make without a call of the program. */
import type { Runtime } from "../../../application/runtime/runtime.ts";
import { COMPARE_AND_PUT, DELETE, PUT, PUT_LEASED, TRANSACTION } from "../../../core/command.ts";
import { DONE, KEY_NOT_FOUND } from "../../../core/reasons.ts";

const WRITES = [PUT, PUT_LEASED, COMPARE_AND_PUT, DELETE, TRANSACTION];

/** @param onApplied is called for each write of a key that has succeeded */
export function watchWrites({ calls }: Runtime, onApplied: () => void): void {
	if (Object.hasOwn(calls, "end")) return;
	const end = calls["end"].bind(calls);
	calls["end"] = (request, reason, call) => {
		if (call && WRITES.includes(call.command) && (reason === DONE || reason === KEY_NOT_FOUND)) onApplied();
		end(request, reason, call);
	};
}
