/** The other end of a board's Ethernet, for tests: it answers ARP, and sends and receives UDP datagrams. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { MEMBER_PORT } from "../../../host/emulator/switch/addresses.ts";
import { FrameReader, withLength } from "../../../host/emulator/switch/frame-stream.ts";
import { arpReply, arpRequestTarget, parseUdp, udpFrame } from "../../../host/emulator/switch/frames.ts";
import { temporaryFolder } from "../../folders.ts";

const HOST = 100;
const HOST_PORT = 9000;
const UDP_CHECKSUM_OFFSET = 40;
/** The longest path of a unix socket; a longer one is truncated without an error. */
const PATH_BYTES_MAX = 100;

export class Peer {
	private readonly folder = temporaryFolder();
	readonly path = join(this.folder.path, "lan");
	private readonly server = createServer((socket) => {
		this.socket = socket;
		const reader = new FrameReader((frame) => this.take(frame));
		socket.on("data", (data: Buffer) => assert.ok(reader.push(data)));
		socket.on("error", () => {});
	});
	private socket: Socket | undefined;
	private readonly received: Buffer[] = [];
	private notify: () => void = () => {};

	static async listen(): Promise<Peer> {
		const peer = new Peer();
		assert(peer.path.length < PATH_BYTES_MAX);
		await once(peer.server.listen(peer.path), "listening");
		return peer;
	}

	close(): void {
		this.socket?.destroy();
		this.server.close();
		this.folder.remove();
	}

	send(id: number, payload: Uint8Array): void {
		this.socket?.write(withLength(udpFrame(HOST, HOST_PORT, id, MEMBER_PORT, payload)));
	}

	/** @returns the next datagram for this peer, or undefined after a timeout */
	async receive(timeoutMs: number): Promise<Buffer | undefined> {
		const deadline = Date.now() + timeoutMs;
		while (this.received.length === 0 && Date.now() < deadline)
			await new Promise<void>((resolve) => {
				const timer = setTimeout(resolve, deadline - Date.now());
				this.notify = () => {
					clearTimeout(timer);
					resolve();
				};
			});
		return this.received.shift();
	}

	private take(frame: Buffer): void {
		if (arpRequestTarget(frame) === HOST) this.socket?.write(withLength(arpReply(frame, HOST)));
		// A datagram with a wrong checksum is not parsed, so its test gets no answer.
		const datagram = parseUdp(frame);
		if (datagram?.destinationPort !== HOST_PORT) return;
		assert.notEqual(frame.readUInt16BE(UDP_CHECKSUM_OFFSET), 0, "the board has left the checksum out");
		this.received.push(Buffer.from(datagram.payload));
		this.notify();
	}
}
