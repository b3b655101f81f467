/** A call in gRPC: its frames pass as they are. */
import type { IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import { type Dialect, FRAME_HEAD_BYTES } from "./dialect.ts";

const HEAD = Object.freeze({
	":status": 200,
	"content-type": "application/grpc+proto",
	"grpc-accept-encoding": "identity,deflate,gzip",
});

export function grpcDialect(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): Dialect {
	return {
		headers,
		measure: (bytes) => (bytes.length < FRAME_HEAD_BYTES ? undefined : FRAME_HEAD_BYTES + bytes.readUInt32BE(1)),
		frameOf: (message) => message,
		bytesOf(frame) {
			if (!stream.headersSent) stream.respond(HEAD, { waitForTrailers: true });
			return frame;
		},
		end({ code, details, trailers = { "grpc-status": code, "grpc-message": encodeURI(details) } }) {
			if (stream.headersSent) stream.once("wantTrailers", () => stream.sendTrailers(trailers)).end();
			else stream.respond({ ...HEAD, ...trailers }, { endStream: true });
		},
	};
}
