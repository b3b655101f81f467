/** A client of one gateway on loopback that has bare connections, so that it can also behave badly. */
import { readFileSync } from "node:fs";
import { type ClientHttp2Session, type ClientHttp2Stream, connect as connectHttp2 } from "node:http2";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { describedIn } from "../../../host/gateway/interface.ts";

const HOST = "127.0.0.1";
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

/** @returns a request of HTTP/1.1 */
export function postOf(path: string, request: object): Buffer {
	const body = JSON.stringify(request);
	return Buffer.from(`POST /v3/${path} HTTP/1.1\r\nHost: ${HOST}\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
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

export class Caller {
	readonly #port: number;
	readonly #ca: Buffer | undefined;

	/** @param certFile the gateway's certificate, if it has TLS */
	constructor(port: number, certFile?: string) {
		this.#port = port;
		this.#ca = certFile ? readFileSync(certFile) : undefined;
	}

	socket(protocol = "http/1.1"): Socket {
		const place = { host: HOST, port: this.#port };
		const ca = this.#ca;
		return (ca ? connectTls({ ...place, ca, ALPNProtocols: [protocol] }) : connect(place)).on("error", ignore);
	}

	session(): ClientHttp2Session {
		const options = { createConnection: () => this.socket("h2"), maxSessionMemory: 4096 };
		return connectHttp2(`http://${HOST}`, options).on("error", ignore);
	}
}
