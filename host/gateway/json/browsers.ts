/**
 * Keeps pages in a browser away from the JSON API. Missing CORS headers would only hide the answer: a page can post text
 * without asking first.
 */
import type { IncomingHttpHeaders } from "node:http";
import { isIP } from "node:net";

/**
 * The gateway serves no page, so each origin is another one. A browser names the origin in each POST, also after the
 * page's name has been pointed at the gateway (DNS rebinding). It says "none" for an address that its user has typed.
 */
export function isOfPage({ origin, "sec-fetch-site": site = "none" }: IncomingHttpHeaders): boolean {
	return origin !== undefined || site !== "none";
}

/** @returns the host of HOST:PORT in small letters, without brackets or a final dot */
export function hostOf(address: string): string {
	return address.toLowerCase().replace(/^\[|\]?\.?(:\d+)?$/g, "");
}

/** @param names of the gateway @returns true if a stranger's DNS could have given the name that the client has used */
export function isStrangeHost(headers: IncomingHttpHeaders, names: readonly string[]): boolean {
	const host = hostOf(String(headers[":authority"] ?? headers.host ?? "localhost"));
	return isIP(host) === 0 && !/(^|\.)localhost$/.test(host) && !names.includes(host);
}
