/** Calls of gRPC over a bare connection, so that a test can also behave badly. */
import type { ClientHttp2Session, ClientHttp2Stream } from "node:http2";
import { describedIn } from "../../../host/gateway/interface.ts";

const SERVICES = describedIn("etcd.proto");
const ignore = () => {};

/** @param name SERVICE.METHOD @returns a request as a frame of gRPC */
export function frameOf(name: string, request: object): Buffer {
	const [service, method] = name.split(".");
	const bytes = SERVICES(`etcdserverpb.${service}`)[method].requestSerialize(request);
	const frame = Buffer.concat([Buffer.alloc(5), bytes]);
	frame.writeUInt32BE(bytes.length, 1);
	return frame;
}

/** @param name SERVICE.METHOD */
export function streamOf(session: ClientHttp2Session, name: string): ClientHttp2Stream {
	const path = `/etcdserverpb.${name.replace(".", "/")}`;
	return session.request({ ":method": "POST", ":path": path, "content-type": "application/grpc" }).on("error", ignore);
}

/** Makes a call. @returns its code of gRPC, or undefined if the stream broke */
export function call(session: ClientHttp2Session, name: string, frame: Buffer): Promise<unknown> {
	if (session.destroyed || session.closed) return Promise.resolve(undefined);
	return new Promise((resolve) => {
		const stream = streamOf(session, name).end(frame).resume();
		for (const event of ["response", "trailers"])
			stream.on(event, (headers) => "grpc-status" in headers && resolve(Number(headers["grpc-status"])));
		stream.on("close", () => resolve(undefined));
	});
}
