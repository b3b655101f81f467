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
	/** The addresses of the members, from a board without a majority. */
	readonly members?: readonly string[] | undefined;
}

export const NO_ANSWER: Outcome = { status: 0, text: "No answer came." };

export async function request(
	method: string,
	path: string,
	fields: Record<string, string>,
	timeoutMs: number,
): Promise<Outcome> {
	// Safari has AbortSignal.timeout only from iOS 16 on.
	const controller = new AbortController();
	let timer = setTimeout(() => controller.abort(), timeoutMs);
	try {
		const url = `${path}?${new URLSearchParams({ token: `${TOKEN}`, ...fields })}`;
		const response = await fetch(url, { method, signal: controller.signal });
		// A board that has begun to answer lives, so a long reply gets the time again.
		clearTimeout(timer);
		timer = setTimeout(() => controller.abort(), timeoutMs);
		const members = response.headers.get("balsa-members")?.match(/[\d.]+/g) ?? undefined;
		return { status: response.status, text: await response.text(), members };
	} catch {
		return NO_ANSWER;
	} finally {
		clearTimeout(timer);
	}
}
