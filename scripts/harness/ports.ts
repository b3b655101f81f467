/** Ports of 127.0.0.1 for servers that start later, or that restart at the same address. */
import { createSocket, type Socket } from "node:dgram";
import { createServer } from "node:net";

const HOST = "127.0.0.1";
/** The ports and their locks lie below 32768, from where the system gives ports to sockets that ask for any. */
const FIRST = 20_000;
const COUNT = 6000;

/** Processes start at different ports, so that a stray datagram is unlikely to reach the server of a later test. */
let next = Math.floor(Math.random() * COUNT);

/**
 * Reserves a port until this process ends. The lock is a UDP socket on the port that lies `COUNT` higher.
 * @returns a port that is free for UDP and for TCP
 */
export async function freePort(): Promise<number> {
	for (let tried = 0; tried < COUNT; tried++) {
		const port = FIRST + (next++ % COUNT);
		const lock = await bound(port + COUNT);
		if (lock?.unref() !== undefined && (await isFree(port))) return port;
	}
	throw new Error(`no port from ${FIRST} to ${FIRST + COUNT - 1} is free`);
}

/** As `freePort`, for several. */
export function freePorts(count: number): Promise<number[]> {
	return Promise.all(Array.from({ length: count }, freePort));
}

async function isFree(port: number): Promise<boolean> {
	const socket = await bound(port);
	if (socket === undefined) return false;
	await new Promise<void>((resolve) => socket.close(resolve));
	const server = createServer();
	return new Promise((resolve) => {
		server.once("error", () => resolve(false));
		server.listen({ host: HOST, port, exclusive: true }, () => server.close(() => resolve(true)));
	});
}

/** @returns a UDP socket on this port, or undefined if the port is taken */
function bound(port: number): Promise<Socket | undefined> {
	const socket = createSocket("udp4");
	return new Promise((resolve) => {
		socket.once("error", () => socket.close(() => resolve(undefined)));
		socket.bind({ address: HOST, port, exclusive: true }, () => resolve(socket));
	});
}
