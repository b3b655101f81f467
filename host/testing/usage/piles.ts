/** Notices the calls that never reject with BUSY, and that a program makes again while the earlier ones still wait. */

import type { Waiter } from "../../../application/calls/waiting.ts";
import type { Activity, Runtime } from "../../../application/runtime/runtime.ts";

/** A pile gets its note when it has grown at so many moments. Calls that begin together count as one. */
const RISES = 5;
/** The calls whose `Wait.subject` is not their name. */
const CALLS = [
	["the count of ", "flush"],
	["the reading of the time", "ready of timeOfDay"],
	["the setting of the cluster's time", "set of timeOfDay"],
	["finishing the item", "finish"],
	["releasing the item", "release"],
	["the worker of ", "work"],
];

function subjectOf(activity: Activity | Waiter): string | undefined {
	return "holds" in activity && !activity.isOver ? activity.wait.subject : undefined;
}

function noteOf(subject: string): string {
	const call = CALLS.find(([start]) => subject.startsWith(start))?.[1] ?? subject;
	return `calls of ${call} keep piling up, and five to ten can exhaust the memory of a chip. Let each call end before you make it again`;
}

/** Watches the runtime instead of the calls, so that the program's promises and their timing stay as on a chip. */
export function watchPiles(runtime: Runtime, onNote: (text: string) => void): void {
	if (Object.hasOwn(runtime, "begin")) return;
	const begin = runtime.begin.bind(runtime);
	const piles = new Map<string, { readonly height: number; readonly rises: number; readonly risenMs: number }>();
	const measure = (subject: string) => {
		const pile = piles.get(subject) ?? { height: 0, rises: 0, risenMs: -1 };
		if (pile.rises === RISES) return;
		const height = 1 + runtime.activities.filter((other) => subjectOf(other) === subject).length;
		if (height <= pile.height) return;
		const rises = pile.rises + Number(runtime.nowMs > pile.risenMs);
		piles.set(subject, { height, rises, risenMs: runtime.nowMs });
		if (rises === RISES) onNote(noteOf(subject));
	};
	runtime.begin = (activity) => {
		const subject = subjectOf(activity);
		if (subject) measure(subject);
		return begin(activity);
	};
}
