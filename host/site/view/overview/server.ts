/** The overview's questions and orders to `balsa view`. */
import { useEffect, useState } from "preact/hooks";
import { NO_SERVER } from "../sources";

const POLL_MS = 1000;
/** A phone that has left the network would otherwise show old values for minutes, without a word. */
const SILENCE_MS = 20_000;

export const TOKEN = new URLSearchParams(location.hash.slice(1)).get("live");

export interface Outcome {
	readonly isDone: boolean;
	readonly text: string;
}

async function call(path: string, fields: Record<string, string>, init: RequestInit): Promise<Outcome | undefined> {
	try {
		const response = await fetch(`${path}?${new URLSearchParams({ token: `${TOKEN}`, ...fields })}`, init);
		return { isDone: response.ok, text: await response.text() };
	} catch {
		return undefined;
	}
}

export async function order(path: string, fields: Record<string, string>): Promise<Outcome> {
	const unknown = { isDone: false, text: "`balsa view` did not answer, so the change may or may not have happened." };
	return (await call(path, fields, { method: "POST" })) ?? unknown;
}

/** Asks again and again while the page is visible. @returns the last reply, and why it is out of date or "" */
export function usePolled<Reply>(path: string): readonly [Reply | undefined, string] {
	const [reply, setReply] = useState<Reply>();
	const [problem, setProblem] = useState("");
	useEffect(() => {
		const ask = async () => {
			const outcome = await call(path, {}, { signal: AbortSignal.timeout(SILENCE_MS) });
			if (outcome?.isDone) setReply(JSON.parse(outcome.text));
			setProblem(outcome?.isDone ? "" : (outcome?.text ?? NO_SERVER));
			// A hidden page gets no frames.
			setTimeout(() => requestAnimationFrame(ask), POLL_MS);
		};
		void ask();
	}, [path]);
	return [reply, problem];
}
