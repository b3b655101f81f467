/** The posts of emulated boards and of processes, against a server on loopback. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { NO_CONNECTION, NO_STATUS, NO_TLS } from "../../../application/alerts/post.ts";
import { post } from "../../../host/system/post.ts";

function endless(head: string, piece: string) {
	return (socket: Socket) => {
		const timer = setInterval(() => socket.write(piece), 5);
		socket.on("close", () => clearInterval(timer)).write(head);
	};
}

const status = (line: string) => (socket: Socket) => socket.end(`HTTP/1.1 ${line}\r\nContent-Length: 0\r\n\r\n`);

describe("a post from a computer", () => {
	const cases: [string, (socket: Socket) => unknown, number, string?][] = [
		["429", status("429 Too Many Requests"), 429],
		["a redirect, which it does not follow", status("307 Elsewhere\r\nLocation: /other"), 307],
		["no answer", () => {}, NO_STATUS],
		["an endless body", endless("HTTP/1.1 200 OK\r\n\r\n", "x".repeat(1000)), 200],
		["an endless header", endless("HTTP/1.1 200 OK\r\nX: ", "x"), NO_STATUS],
		["a server without TLS", status("200 OK"), NO_TLS, "https"],
	];
	for (const [title, answer, outcome, scheme = "http"] of cases)
		it(`ends after ${title}, and closes its connection`, async () => {
			let connections = 0;
			const server = createServer((socket) => {
				connections++;
				socket.on("error", () => {}).once("data", () => answer(socket));
			});
			await once(server.listen(0, "127.0.0.1"), "listening");
			const url = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}/topic`;
			const timeoutMs = outcome === NO_STATUS ? 1000 : 10_000;
			assert.deepEqual([await post(url, Buffer.from("{}"), timeoutMs), connections], [outcome, 1]);
			await once(server.close(), "close");
			assert.equal(await post(url, Buffer.from("{}")), NO_CONNECTION);
		});
});
