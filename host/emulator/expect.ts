import { setTimeout as pause } from "node:timers/promises";

/** Thrown when a cluster did not do what was expected. */
export class Unmet extends Error {
	override readonly name = "Unmet";

	constructor(expected: string, seen: string) {
		super(`expected ${expected}; seen: ${seen}`);
	}
}

/** @throws Unmet unless it holds */
export function expect(holds: boolean, expected: string, seen: string): void {
	if (!holds) throw new Unmet(expected, seen);
}

const POLL_MS = 20;

/**
 * Asks again until the answer is as expected.
 * @returns that answer
 * @throws Unmet with the last answer as text, after `limitMs`
 */
export async function waitFor<Seen>(
	expected: string,
	limitMs: number,
	ask: () => Seen | Promise<Seen>,
	satisfies: (seen: Seen) => boolean,
	words: (seen: Seen) => string = String,
): Promise<Seen> {
	const endMs = performance.now() + limitMs;
	for (;;) {
		const seen = await ask();
		if (satisfies(seen)) return seen;
		expect(performance.now() < endMs, `${expected} within ${limitMs} ms`, words(seen));
		await pause(POLL_MS);
	}
}

export { pause };
