/** A call in etcd's JSON. The requests of a stream follow each other in the body, and each response is a line. */
import type { IncomingHttpHeaders } from "node:http";
import { status } from "@grpc/grpc-js";
import type { Method, Type } from "protobufjs";
import { errorOf } from "../json/errors.ts";
import { bytesOf, jsonOf } from "../json/mapping.ts";
import { Values } from "../json/values.ts";
import { type Dialect, type Ending, FRAME_HEAD_BYTES, type Wire } from "./dialect.ts";

const JSON_TYPE = Object.freeze({ "content-type": "application/json" });
/** An error may quote the request. */
const ERROR_LENGTH_MAX = 300;

/** Sends a whole response. */
export function reply(wire: Wire, code: number, body: object | string, headers: object = {}): void {
	const isText = typeof body === "string";
	const bytes = Buffer.from(isText ? `${body}\n` : JSON.stringify(body));
	const type = isText ? { "content-type": "text/plain; charset=utf-8" } : JSON_TYPE;
	wire.head(code, { ...type, "content-length": bytes.length, ...headers });
	wire.out.end(wire.method === "HEAD" ? undefined : bytes);
	wire.body.resume();
}

export class JsonDialect implements Dialect {
	readonly headers: IncomingHttpHeaders;
	readonly #wire: Wire;
	readonly #method: Method;
	readonly #values = new Values();
	#hasBegun = false;

	/** @param path of the method in gRPC */
	constructor(wire: Wire, path: string, method: Method) {
		this.#wire = wire;
		this.#method = method;
		const { "grpc-timeout": timeout, "grpc-metadata-hasleader": hasleader } = wire.headers;
		this.headers = {
			":path": path,
			"content-type": "application/grpc",
			...(timeout === undefined ? {} : { "grpc-timeout": timeout }),
			...(hasleader === undefined ? {} : { hasleader }),
		};
	}

	measure(bytes: Buffer, isAll: boolean): number | undefined {
		// A single request is read in its turn, so bodies that never end cost little. An empty one is an empty request.
		if (!this.#method.requestStream) return isAll ? bytes.length : undefined;
		const length = this.#values.measure(bytes);
		if (length > 0) return length;
		// A rest is a mistake that `frameOf` names.
		return isAll && String(bytes).trim() !== "" ? bytes.length : undefined;
	}

	frameOf(message: Buffer): Buffer | Ending {
		const { requestStream, resolvedRequestType } = this.#method;
		const code = requestStream ? status.UNKNOWN : status.INVALID_ARGUMENT;
		// As etcd does, this ignores what follows a single request.
		const length = requestStream ? 0 : this.#values.measure(message);
		if (this.#values.isUnfinished) return { code, details: "unexpected EOF" };
		try {
			const bytes = bytesOf(resolvedRequestType as Type, message.toString("utf8", 0, length || message.length));
			const frame = Buffer.concat([Buffer.alloc(FRAME_HEAD_BYTES), bytes]);
			frame.writeUInt32BE(bytes.length, 1);
			this.#hasBegun = true;
			return frame;
		} catch (error) {
			return { code, details: (error as Error).message.slice(0, ERROR_LENGTH_MAX) };
		}
	}

	bytesOf(frame: Buffer): Buffer {
		const { resolvedResponseType, responseStream } = this.#method;
		const result = jsonOf(resolvedResponseType as Type, frame.subarray(FRAME_HEAD_BYTES));
		// python3-etcd3gw takes each chunk for one response, so a line goes in one write.
		const bytes = Buffer.from(responseStream ? `${JSON.stringify({ result })}\n` : JSON.stringify(result));
		if (!this.#wire.out.headersSent)
			this.#wire.head(200, responseStream ? JSON_TYPE : { ...JSON_TYPE, "content-length": bytes.length });
		return bytes;
	}

	end({ code, details }: Ending): void {
		const { out } = this.#wire;
		const isStream = this.#method.responseStream === true;
		const { body, httpCode } = errorOf(code, details, isStream && this.#hasBegun);
		if (out.headersSent) out.end(isStream && code !== status.OK ? `${JSON.stringify(body)}\n` : undefined);
		else if (code !== status.OK) reply(this.#wire, httpCode, body);
		else {
			this.#wire.head(200, JSON_TYPE);
			out.end();
		}
	}
}
