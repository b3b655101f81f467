/** Ways in which a client can ask too much of a gateway. As a program, this takes one of them until it is killed. */
import { once } from "node:events";
import type { ClientHttp2Session } from "node:http2";
import type { Writable } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { Caller, call, frameOf, postOf, streamOf } from "./caller.ts";

const key = Buffer.from("flood");
const KEY = key.toString("base64");
/** The keys that `npm run check -- gateway-flood` has filled. */
const FULL = { key: Buffer.from("full/"), range_end: Buffer.from("full0") };
const PUT = frameOf("KV.Put", { key });
const WATCH = frameOf("Watch.Watch", { create_request: { key } });
/** Just below the gateway's limit. */
const LARGE = Buffer.alloc(95 * 1024);

/** Does something many times, and serves the sockets in between. */
async function times(count: number, act: () => unknown): Promise<void> {
	for (let done = 0; done < count; done++) {
		act();
		if (done % 50 === 0) await turn();
	}
}

/** Opens connections of HTTP/2, and does something many times on each. */
async function inSessions(caller: Caller, sessions: number, each: number, act: (on: ClientHttp2Session) => unknown) {
	for (let opened = 0; opened < sessions; opened++) {
		const session = caller.session();
		await times(each, () => session.destroyed || session.closed || act(session));
	}
}

/** Keeps calls under way. */
function calls(caller: Caller, sessions: number, each: number, name: string, frame: Buffer): Promise<void> {
	return inSessions(caller, sessions, each, async (session) => {
		while ((await call(session, name, frame)) !== undefined);
	});
}

/** Writes as fast as the gateway takes it. */
function pour(into: Writable, bytes: Buffer, copies = 1): void {
	const batch = copies === 1 ? bytes : Buffer.concat(Array(copies).fill(bytes));
	const write = () => into.write(batch, (error) => error || setImmediate(write));
	write();
}

/** Lets each connection of HTTP/1.1 send a request again when it is answered. */
function posts(caller: Caller, sockets: number, request: Buffer): Promise<void> {
	return times(sockets, () => {
		const socket = caller.socket();
		socket.on("data", () => socket.write(request)).write(request);
	});
}

/** Opens connections a hundred at a time, as the system's queue for them is short. */
async function connections(count: number, open: () => NodeJS.EventEmitter): Promise<void> {
	for (let opened = 0; opened < count; opened += 100) {
		const answers = Array.from({ length: 100 }, open).map((one) =>
			Promise.race([once(one, "data"), once(one, "close")]),
		);
		await Promise.allSettled(answers);
	}
}

function sent(into: Writable, bytes: Buffer): Writable {
	into.write(bytes);
	return into;
}

export const FLOODS: { readonly [name: string]: (caller: Caller) => unknown } = {
	"grpc-calls": (caller) => calls(caller, 4, 2000, "KV.Put", PUT),
	"json-calls": (caller) => posts(caller, 100, postOf("kv/put", { key: KEY })),
	"grpc-streams": (caller) => inSessions(caller, 10, 2000, (session) => streamOf(session, "Watch.Watch").write(WATCH)),
	"grpc-watches": (caller) => inSessions(caller, 4, 8, (on) => pour(streamOf(on, "Watch.Watch").resume(), WATCH, 500)),
	"grpc-connections": (caller) => connections(6000, () => sent(streamOf(caller.session(), "Watch.Watch"), WATCH)),
	"json-connections": (caller) =>
		connections(10_000, () => sent(caller.socket(), postOf("watch", { create_request: { key: KEY } }))),
	"grpc-unread": (caller) =>
		inSessions(caller, 2, 2000, (session) => streamOf(session, "KV.Range").end(frameOf("KV.Range", FULL))),
	"grpc-unread-streams": (caller) =>
		inSessions(caller, 2, 1000, (session) =>
			pour(streamOf(session, "Lease.LeaseKeepAlive"), frameOf("Lease.LeaseKeepAlive", { ID: 1 }), 2000),
		),
	"json-unread": (caller) => {
		const range = { key: FULL.key.toString("base64"), range_end: FULL.range_end.toString("base64") };
		return times(8, () => pour(caller.socket(), postOf("kv/range", range), 100));
	},
	"grpc-large": (caller) => calls(caller, 4, 500, "KV.Put", frameOf("KV.Put", { key, value: LARGE })),
	"grpc-too-large": (caller) =>
		calls(caller, 4, 16, "KV.Put", frameOf("KV.Put", { key, value: Buffer.alloc(4 << 20) })),
	"json-large": (caller) => posts(caller, 500, postOf("kv/put", { key: KEY, value: LARGE.toString("base64") })),
	"json-unfinished": (caller) => {
		const request = postOf("kv/put", { key: KEY, value: LARGE.toString("base64") }).subarray(0, -1);
		return times(3000, () => caller.socket().write(request));
	},
};

if (import.meta.main) {
	const [name, port, certFile] = process.argv.slice(2);
	console.log("begins");
	FLOODS[name](new Caller(Number(port), certFile));
}
