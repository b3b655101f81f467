/** The module `balsa` for Espruino. README.md shows its calls. */
import { DONE, reasonName } from "../../core/reasons.ts";
import { Connection, type Options } from "./connection.ts";
import { bytesOf, textOf } from "./espruino.ts";
import { Lock } from "./lock.ts";
import { watchKey } from "./watch.ts";

/** null, or the name of a reason of core/reasons.ts. */
type Failure = string | null;
type Read = (error: Failure, value?: string, revision?: number) => void;

function failureOf(reason: number): Failure {
	return reason === DONE ? null : reasonName(reason);
}

export function connect(options: Options) {
	const connection = new Connection(options);
	return {
		put(key: string, value: string, done: (error: Failure, revision?: number) => void): void {
			connection.call(
				(client, call) => client.put(call, bytesOf(key), 0, key.length, bytesOf(value), 0, value.length),
				(reason, call) => done(failureOf(reason), call?.revision),
			);
		},
		get(key: string, done: Read): void {
			connection.call(
				(client, call) => client.get(call, bytesOf(key), 0, key.length),
				(reason, call) =>
					done(
						failureOf(reason),
						reason === DONE ? textOf(call!.answer, call!.answerOffset, call!.answerLength) : undefined,
						call?.revision,
					),
			);
		},
		watch(key: string, first: number, changed: Read): () => void {
			return watchKey(connection, key, first, (reason, value, revision) => changed(failureOf(reason), value, revision));
		},
		lock(name: string, told: (error: Failure) => void): Lock {
			return new Lock(connection, name, (reason) => told(failureOf(reason)));
		},
	};
}
