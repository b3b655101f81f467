/** Runs a watch of core/client for one key. */
import { Watch } from "../../core/client/watch.ts";
import { DONE } from "../../core/reasons.ts";
import type { Answered, Connection } from "./connection.ts";
import { bytesOf, textOf } from "./espruino.ts";

/** @param value undefined for a deletion. A reason other than DONE ends the watch */
type Changed = (reason: number, value?: string, revision?: number) => void;

/** @param first the first revision wanted, 0 for changes from now on @returns a function that ends the watch */
export function watchKey(connection: Connection, key: string, first: number, changed: Changed): () => void {
	const number = ++connection.calls;
	const watch = new Watch(connection.client, number, bytesOf(key), bytesOf(""), first, 0);
	let isStopped = false;
	const answered: Answered = (_reason, call) => {
		const { event } = watch;
		watch.take(call!);
		while (watch.next())
			changed(
				DONE,
				event.isDeletion ? undefined : textOf(watch.answer, event.valueOffset, event.valueLength),
				event.modRevision,
			);
		turn();
	};
	const turn = () => {
		if (isStopped) return;
		connection.input(() => watch.turn());
		const dueMs = watch.nextDeadlineMs();
		if (watch.reason !== DONE) changed(watch.reason);
		else if (dueMs === Infinity) connection.waiting[number] = answered;
		else setTimeout(turn, dueMs - connection.nowMs());
	};
	setTimeout(turn, 0);
	return () => {
		isStopped = true;
		watch.stop();
	};
}
