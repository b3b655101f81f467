/** The calls of `Cluster` for a state machine of one's own. */
import { propose } from "../../core/client/commands.ts";
import { bytesFrom, type CallOptions, checkCall, type Data, withoutIndex } from "../runtime/data.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { promise } from "./promised.ts";

export function sendCommand(runtime: Runtime, command: Data, options: CallOptions): Promise<number> {
	const bytes = bytesFrom(command, "the command");
	return promise(runtime, {
		subject: "the command",
		timeoutMs: checkCall(withoutIndex(options)),
		verb: (client, call) => propose(client, call, bytes, 0, bytes.length),
		result: ({ revision }) => revision,
	});
}

export function sendQuery(runtime: Runtime, question: Data, options: CallOptions): Promise<Uint8Array> {
	const bytes = bytesFrom(question, "the question");
	return promise(runtime, {
		subject: "the query",
		timeoutMs: checkCall(withoutIndex(options)),
		verb: (client, call) => client.get(call, bytes, 0, bytes.length),
		result: ({ answer, answerLength, answerOffset }) => answer.slice(answerOffset, answerOffset + answerLength),
	});
}
