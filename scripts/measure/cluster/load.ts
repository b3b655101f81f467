/** Closed loops of calls: each of a number of loops makes its next call when it has the answer to the last one. */
import type { Subject } from "./subject.ts";

export interface Load {
	readonly call: "put" | "get";
	readonly inFlight: number;
	readonly sessions: number;
}

export interface Result {
	readonly perSecond: number;
	/** The median, and the 90th and 99th percentile, in milliseconds. */
	readonly latencies: readonly number[];
}

const VALUE = "sixteen bytes ..";

export async function runLoad(
	subject: Subject,
	{ call, inFlight, sessions }: Load,
	milliseconds: number,
): Promise<Result> {
	const callers = await Promise.all(Array.from({ length: sessions }, () => subject.open()));
	const times: number[] = [];
	const startMs = performance.now();
	const loop = async (_: unknown, at: number) => {
		for (let beginMs = startMs; beginMs - startMs < milliseconds; beginMs = performance.now()) {
			await callers[at % sessions][call](`key${at}`, VALUE);
			times.push(performance.now() - beginMs);
		}
	};
	try {
		await Promise.all(Array.from({ length: inFlight }, loop));
		const perSecond = (1000 * times.length) / (performance.now() - startMs);
		times.sort((one, other) => one - other);
		return { perSecond, latencies: [0.5, 0.9, 0.99].map((share) => times[Math.floor(share * times.length)]) };
	} finally {
		await Promise.all(callers.map((caller) => caller.close()));
	}
}
