/** One request with the token of the link. */

declare global {
	/** True in the page that the boards serve themselves (host/build/site.mjs). */
	const ON_BOARD: boolean;
}

/** What follows "#" never leaves the browser by itself. */
export const LINK = new URLSearchParams(location.hash.slice(1));
export const TOKEN = LINK.get("live");

export interface Outcome {
	/** That of HTTP, or 0 if no answer came. */
	readonly status: number;
	readonly text: string;
}

export const NO_ANSWER: Outcome = { status: 0, text: "No answer came." };

export async function request(
	method: string,
	path: string,
	fields: Record<string, string>,
	timeoutMs: number,
): Promise<Outcome> {
	try {
		const url = `${path}?${new URLSearchParams({ token: `${TOKEN}`, ...fields })}`;
		const response = await fetch(url, { method, signal: AbortSignal.timeout(timeoutMs) });
		return { status: response.status, text: await response.text() };
	} catch {
		return NO_ANSWER;
	}
}
