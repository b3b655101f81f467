import type { Call } from "../../../core/client/call.ts";
import { isTooLong } from "../../../core/client/paths.ts";

export type Answer = ReturnType<typeof answerOf>;

/** Copies a call that has ended, because the client uses the record and its bytes again. */
export function answerOf(call: Call, atMs: number) {
	const bytes: Uint8Array = call.answer.slice(call.answerOffset, call.answerOffset + call.answerLength);
	const { count, holds } = call;
	return { ...call, count, holds, bytes, value: Buffer.from(bytes).toString(), isTooLong: isTooLong(call), atMs };
}
