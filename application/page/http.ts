/**
 * The subset of HTTP/1.1 with which a board serves its web page. A request's first line has all that the server needs,
 * so headers and cookies are dropped unread. Each connection carries one request, and closing the connection marks the
 * end of the reply.
 */
import { asciiOf, textFrom } from "../../core/bytes.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";

/** The maximum length of an HTTP request line. It must match platform/moddable/page/page-port.c. */
export const LINE_BYTES = 1024;
const FIELDS_MAX = 8;
const NEWLINE = 0x0a;

export interface HttpRequest {
	/** The request's method and path, such as "GET /state". */
	readonly route: string;
	readonly fields: Readonly<Record<string, string | undefined>>;
}

/** Is thrown to end an HTTP request with a status other than 200, and an error message for the page's user. */
export class Refusal {
	readonly status: number;
	readonly text: string;

	constructor(status: number, text: string) {
		this.status = status;
		this.text = text;
	}
}

function malformed(): Refusal {
	return new Refusal(400, "This is no request of the page. Open it with http, and not with https.");
}

/** Turns each "+" into a space. With `replace`, the XS engine would scan the whole string once per "+". */
function withSpaces(value: string): string {
	const bytes = bytesOf(value);
	for (let at = 0; at < bytes.length; at++) if (bytes[at] === 0x2b) bytes[at] = 0x20;
	return textFrom(bytes, 0, bytes.length);
}

function fieldsOf(query: string): HttpRequest["fields"] {
	const fields: Record<string, string> = {};
	for (const field of query.split("&", FIELDS_MAX)) {
		const name = field.split("=", 1)[0];
		const value = field.slice(name.length + 1);
		// Accept only known field names, because XS never frees a property name, so an attacker could fill the memory with
		// made-up names.
		if (["token", "key", "value", "seen"].includes(name)) fields[name] = decodeURIComponent(withSpaces(value));
	}
	return fields;
}

/** @returns undefined while the request line is incomplete, and more bytes may arrive */
export function parseRequest(bytes: Uint8Array, length: number): HttpRequest | Refusal | undefined {
	// Refuse at once what is not HTTP, because a browser that tries HTTPS first falls back to HTTP only after a refusal.
	if (length > 0 && (bytes[0] < 0x41 || bytes[0] > 0x5a)) return malformed();
	const end = bytes.indexOf(NEWLINE);
	if (end < 0 || end >= length) return length < LINE_BYTES ? undefined : new Refusal(414, "The address is too long.");
	const [method, target = "", version = ""] = (asciiOf(bytes, 0, end) ?? "").split(" ", 3);
	if (!version.startsWith("HTTP/1.")) return malformed();
	const path = target.split("?", 1)[0];
	try {
		return { route: `${method} ${path}`, fields: fieldsOf(target.slice(path.length + 1)) };
	} catch {
		return malformed();
	}
}

/**
 * Builds a reply's status line and headers. They allow any origin (CORS), because the page from one board also queries
 * the other boards. A foreign site gains nothing from that: the access token is not a cookie, so a browser never adds
 * it by itself.
 * @param more further header lines
 */
export function headOf(status: number, type: string, more = ""): string {
	return `HTTP/1.1 ${status} \r\ncontent-type: ${type}; charset=utf-8\r\n${more}connection: close\r\ncache-control: no-store\r\nx-content-type-options: nosniff\r\nx-frame-options: DENY\r\naccess-control-allow-origin: *\r\n\r\n`;
}

/**
 * Encodes JSON with surrogates escaped. Strings are sent as XS stores them, and some builds store surrogates as invalid
 * UTF-8.
 */
export function jsonOf(value: unknown): string {
	return JSON.stringify(value).replace(/[\ud800-\udfff]/g, (half) => `\\u${half.charCodeAt(0).toString(16)}`);
}
