/** A promise that waits for a condition on this board's copy of the store, or for a timeout. */
import type { Store } from "../store/store";
import { CLOSED, ClusterError } from "./errors";
import type { Runtime } from "./runtime";

/**
 * @param subject what waits, for the error CLOSED
 * @param holds is asked in each turn, so it should allocate nothing
 * @param withinMs ends the wait after this time, although the condition does not hold
 */
export function until(
	runtime: Runtime,
	subject: string,
	holds: (store: Store | null) => boolean,
	withinMs = Infinity,
): Promise<void> {
	const endMs = runtime.nowMs + withinMs;
	return new Promise((resolve, reject) => {
		const waiter = {
			isOver: false,
			close() {
				waiter.isOver = true;
				reject(new ClusterError(CLOSED, subject));
			},
			turn(nowMs: number, store: Store | null) {
				waiter.isOver ||= nowMs >= endMs || holds(store);
				if (waiter.isOver) resolve();
				return waiter.isOver ? Infinity : endMs;
			},
		};
		runtime.begin(waiter);
	});
}
