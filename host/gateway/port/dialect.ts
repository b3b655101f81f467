/** What gRPC and JSON have in common: a call is one request of HTTP with messages in both directions. */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import type { Readable, Writable } from "node:stream";

/** A frame of gRPC has a flag for compression, the length of its message, and the message. */
export const FRAME_HEAD_BYTES = 5;

/** A request of HTTP/1.1 or HTTP/2, and its response. */
export interface Wire {
	readonly method: string;
	readonly path: string;
	readonly headers: IncomingHttpHeaders;
	readonly body: Readable;
	readonly out: Writable & { readonly headersSent: boolean };
	head(code: number, headers: OutgoingHttpHeaders): void;
}

/** True if the client has left. A stream of HTTP/2 then throws at a response. */
export function isGone({ closed, destroyed }: Wire["out"]): boolean {
	return closed || destroyed;
}

/** How a call ends. */
export interface Ending {
	readonly code: number;
	readonly details: string;
	/** The trailers of gRPC, if it has made them. */
	readonly trailers?: OutgoingHttpHeaders;
}

export interface Dialect {
	/** The call's headers in gRPC. */
	readonly headers: IncomingHttpHeaders;
	/**
	 * @param bytes of the body, from the next message on
	 * @param isAll no more will come
	 * @returns the length of that message, also if only a part is there; undefined if it is unknown or there is none
	 */
	measure(bytes: Buffer, isAll: boolean): number | undefined;
	/** @returns a message of the client as a frame of gRPC, or why it is malformed */
	frameOf(message: Buffer): Buffer | Ending;
	/** Sends the head of the response if that is due. @returns the bytes that stand for a frame of gRPC */
	bytesOf(frame: Buffer): Buffer;
	end(ending: Ending): void;
}
