/**
 * Keeps pages in a browser away from the JSON API and the pages for monitoring. Missing CORS headers would only hide the answer: a page can post text
 * without asking first.
 */
import type { IncomingHttpHeaders } from "node:http";
import { isIP } from "node:net";

/**
 * The gateway serves no page, so each origin is another one. A browser names the origin in each POST, also after the
 * page's name has been pointed at the gateway (DNS rebinding). It says "none" for an address that its user has typed.
 */
function isFromPage({ origin, "sec-fetch-site": site = "none" }: IncomingHttpHeaders): boolean {
	return origin !== undefined || site !== "none";
}

/** @returns the host of HOST:PORT in small letters, without brackets or a final dot */
export function hostOf(address: string): string {
	return address.toLowerCase().replace(/^\[|\]?\.?(:\d+)?$/g, "");
}

/** @param names of the gateway @returns true if a stranger's DNS could have given the name that the client has used */
function isStrangeHost(headers: IncomingHttpHeaders, names: readonly string[]): boolean {
	const host = hostOf(String(headers[":authority"] ?? headers.host ?? "localhost"));
	return isIP(host) === 0 && !/(^|\.)localhost$/.test(host) && !names.includes(host);
}

/** @param address at which a server listens */
export function isLoopback(address: string): boolean {
	return /^(127\.|::1$)/.test(address);
}

/**
 * @param names the only host names that the request may have; undefined for any
 * @returns the status and text with which a request is refused; undefined if it may go on
 */
export function refusalOf(
	headers: IncomingHttpHeaders,
	names: readonly string[] | undefined,
): [code: number, text: string] | undefined {
	if (isFromPage(headers)) return [403, "FROM_A_PAGE: pages in a browser may not use the gateway"];
	if (names === undefined || !isStrangeHost(headers, names)) return undefined;
	return [421, "UNKNOWN_HOST: use localhost, or name this host in --advertise-client-urls"];
}
