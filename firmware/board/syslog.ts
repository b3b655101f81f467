/** Sends a board's events to a syslog server: RFC 5424, over UDP (RFC 5426). */
import { multicastSend } from "../../platform/moddable/natives";
import { parseEndpoint } from "./identity.ts";
import { bytesOf } from "./text.ts";

const PORT = 514;
/** Facility local0, severity notice. */
const PRIORITY = 16 * 8 + 5;
/** Every receiver takes so many bytes (RFC 5426 §3.2). */
const MESSAGE_BYTES_MAX = 480;

/**
 * A board does not know the time of day, so the server adds it.
 * @param server ADDRESS[:PORT]
 * @param line ASCII
 */
export function sendSyslog(server: string, mac: string, line: string): void {
	const { address, port } = parseEndpoint(server, PORT);
	const bytes = bytesOf(`<${PRIORITY}>1 - balsa-${mac} balsa - - - ${line}`.slice(0, MESSAGE_BYTES_MAX));
	multicastSend(address, port, bytes, bytes.length);
}
