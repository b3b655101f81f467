/** The switch's end of one board's Ethernet: a unix socket that its QEMU connects to. */
import { rmSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { isOutside } from "./addresses.ts";
import { FrameReader, withLength } from "./frame-stream.ts";

/** A stopped QEMU does not read: the most bytes that may wait for it. */
const UNREAD_BYTES_MAX = 256 * 1024;
/** The same limit for the frames of one sender: a flood from one endpoint fills only its own share. */
const UNREAD_BYTES_OF_ONE_MAX = 48 * 1024;
/**
 * The speed of the cable, about 12 Mbit/s, and the bytes that may leave at once. QEMU passes everything in its socket
 * to the controller at once, and the controller has only 10 KB. Without a limit, a burst would overrun it before the
 * emulated processor, which shares this machine with others, gets its turn.
 */
const CABLE_BYTES_PER_MS = 1536;
const CABLE_BYTES_AT_ONCE = 4096;
/** `struct sockaddr_un` holds 108 bytes with the closing zero; a longer path is truncated without an error. */
const SOCKET_PATH_BYTES_MAX = 104;

/** @throws Error if the path does not fit */
export function checkSocketPath(path: string): string {
	if (Buffer.byteLength(path) >= SOCKET_PATH_BYTES_MAX)
		throw new Error(`the path of a socket is too long (${path}): set TMPDIR to a shorter folder`);
	return path;
}

/**
 * A client sends its window in a burst. Its frames of one turn of the event loop are written together, so that they wake
 * the emulator once. A member's frame goes at once.
 */
function write(socket: Socket, from: number, frame: Buffer): void {
	if (isOutside(from) && socket.writableCorked === 0) {
		socket.cork();
		setImmediate(() => socket.uncork());
	}
	socket.write(withLength(frame));
}

interface Waiting {
	readonly frames: Buffer[];
	bytes: number;
}

export class BoardPort {
	/** Frames for a board that is not connected or does not read. */
	dropped = 0;
	readonly path: string;
	readonly #server: Server;
	readonly #take: (frame: Buffer) => void;
	#socket: Socket | undefined;
	/** Frames that wait for the cable, by sender; the senders take turns in this order. */
	readonly #waiting = new Map<number, Waiting>();
	#waitingBytes = 0;
	/** Bytes that may leave now. */
	#credit = CABLE_BYTES_AT_ONCE;
	#creditMs = 0;
	#timer: NodeJS.Timeout | undefined;

	private constructor(path: string, take: (frame: Buffer) => void) {
		this.path = checkSocketPath(path);
		this.#take = take;
		this.#server = createServer((socket) => this.#accept(socket));
	}

	/** @param take gets each frame that the board sends */
	static open(path: string, take: (frame: Buffer) => void): Promise<BoardPort> {
		const port = new BoardPort(path, take);
		rmSync(path, { force: true });
		return new Promise((resolve, reject) => {
			port.#server.once("error", reject);
			port.#server.listen(path, () => resolve(port));
		});
	}

	get isConnected(): boolean {
		return this.#socket !== undefined;
	}

	/** @param from the endpoint that sent it */
	send(from: number, frame: Buffer): void {
		const queue = this.#waiting.get(from) ?? { frames: [], bytes: 0 };
		const unread = (this.#socket?.writableLength ?? 0) + this.#waitingBytes;
		if (this.#socket === undefined || unread > UNREAD_BYTES_MAX || queue.bytes > UNREAD_BYTES_OF_ONE_MAX) {
			this.dropped += 1;
			return;
		}
		this.#waiting.set(from, queue);
		queue.frames.push(frame);
		queue.bytes += frame.length;
		this.#waitingBytes += frame.length;
		if (this.#timer === undefined) this.#transmit();
	}

	close(): void {
		clearTimeout(this.#timer);
		this.#socket?.destroy();
		this.#server.close();
	}

	/** Sends what the cable accepts now, and continues later. */
	#transmit(): void {
		const now = performance.now();
		this.#credit = Math.min(CABLE_BYTES_AT_ONCE, this.#credit + (now - this.#creditMs) * CABLE_BYTES_PER_MS);
		this.#creditMs = now;
		for (const [from, queue] of this.#waiting) {
			const [frame] = queue.frames;
			if (this.#credit < frame.length) break;
			this.#credit -= frame.length;
			this.#waitingBytes -= frame.length;
			queue.bytes -= frame.length;
			queue.frames.shift();
			// The sender's next frame waits until all others had a turn.
			this.#waiting.delete(from);
			if (queue.frames.length > 0) this.#waiting.set(from, queue);
			if (this.#socket === undefined) this.dropped += 1;
			else write(this.#socket, from, frame);
		}
		this.#timer = undefined;
		if (this.#waiting.size > 0) this.#timer = setTimeout(() => this.#transmit(), 1);
	}

	// A restarted board connects again, perhaps before the end of its old connection is noticed.
	#accept(socket: Socket): void {
		this.#socket?.destroy();
		this.#socket = socket;
		const reader = new FrameReader((frame) => this.#take(frame));
		socket.on("data", (chunk: Buffer) => {
			if (!reader.push(chunk)) socket.destroy();
		});
		const gone = () => {
			if (this.#socket === socket) this.#socket = undefined;
		};
		socket.on("close", gone);
		socket.on("error", gone);
	}
}
