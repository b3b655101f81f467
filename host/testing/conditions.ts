/** What the answers of a test's functions mean. */

type Condition<Boards> = (boards: Boards) => unknown;

/**
 * Evaluates a condition or a model.
 * @throws TypeError if it returns a promise, which would always count as true
 */
export function ask<Given extends unknown[]>(rule: (...given: Given) => unknown, ...given: Given): unknown {
	if (typeof rule !== "function") throw new TypeError(`a condition must be a function, not ${rule}: write () => …`);
	const answer = rule(...given);
	if (typeof (answer as Promise<unknown> | undefined)?.then !== "function") return answer;
	Promise.resolve(answer).catch(() => {});
	throw new TypeError(`no time passes within a rule or a condition, so it cannot be async; use get for a key: ${rule}`);
}

/** @returns a stand-in for a condition, which a failure quotes with the condition's own source */
export function quoting<Boards>(condition: Condition<Boards>, standIn: Condition<Boards>): Condition<Boards> {
	return Object.assign(standIn, { toString: () => String(condition) });
}

/** @returns a line for the failure of a condition that may have forgotten its `return`, or nothing */
export function hintAt(answer: unknown): string {
	return answer === undefined ? "\nIt has returned undefined. Let it return true wherever it holds" : "";
}

/** @param when such as "at 100 ms" */
export function unmet(name: string, when: string, condition: Condition<never>, answer: unknown): Error {
	return new Error(`${name} does not hold ${when}: ${condition}${hintAt(answer)}`);
}

/**
 * A rule or `atEnd` may only assert, and never return anything. But once it has returned a truthy value, `undefined` is
 * an answer, as from a `find` that has found nothing.
 * @returns the same condition, which now gives `true` in place of an `undefined` that means nothing
 */
export function mayOnlyAssert<Boards extends { readonly nowMs: number }>(
	name: string,
	condition: Condition<Boards>,
): Condition<Boards> {
	let hasAnswered = false;
	return quoting(condition, (boards) => {
		const answer = ask(condition, boards);
		if (answer === undefined && hasAnswered) throw unmet(name, `at ${boards.nowMs} ms`, condition, answer);
		hasAnswered ||= Boolean(answer);
		return answer === undefined || answer;
	});
}
