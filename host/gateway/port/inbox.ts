/** The body of a request, as messages. Its connection is charged for the bytes that wait here. */
import type { Readable } from "node:stream";
import type { Connection } from "./connections.ts";
import type { Dialect } from "./dialect.ts";

const EMPTY = Buffer.alloc(0);
/** More bytes than these wait at the client. The longest transaction of any profile is shorter, also as JSON. */
export const MESSAGE_BYTES_MAX = 128 * 1024;

export class Inbox {
	readonly #body: Readable;
	readonly #dialect: Dialect;
	readonly #connection: Connection;
	#bytes: Buffer = EMPTY;
	#length: number | undefined;
	#isAll = false;
	#isClosed = false;

	/** @param changed is called when more is known */
	constructor(body: Readable, dialect: Dialect, connection: Connection, changed: () => void) {
		this.#body = body;
		this.#dialect = dialect;
		this.#connection = connection;
		body.on("data", (more: Buffer) => {
			// A copy also lets go of the socket's buffer, if that is much larger.
			const needsCopy = this.#bytes.length > 0 || 2 * more.length < more.buffer.byteLength;
			if (!this.#isClosed) this.#keep(needsCopy ? Buffer.concat([this.#bytes, more]) : more);
			changed();
		});
		body.on("end", () => {
			this.#isAll = true;
			changed();
		});
	}

	/** @returns what is next: a whole message, one that is longer than `bytesMax`, the end, or nothing yet */
	look(bytesMax: number): "message" | "excess" | "end" | undefined {
		this.#length ??= this.#dialect.measure(this.#bytes, this.#isAll);
		if ((this.#length ?? this.#bytes.length) > bytesMax) return "excess";
		if (this.#length !== undefined && this.#length <= this.#bytes.length) return "message";
		return this.#isAll ? "end" : undefined;
	}

	/** Of the message that `look` has found. */
	get length(): number {
		return this.#length ?? 0;
	}

	/** Takes the message that `look` has found. */
	take(): Buffer {
		const message = this.#bytes.subarray(0, this.#length);
		this.#length = undefined;
		this.#keep(message.length === this.#bytes.length ? EMPTY : this.#bytes.subarray(message.length));
		return message;
	}

	/** Drops the rest, as it comes. Many clients read the response only when they have sent all. */
	close(): void {
		this.#isClosed = true;
		this.#keep(EMPTY);
	}

	#keep(bytes: Buffer): void {
		// A rest keeps its whole buffer alive, and the earlier copies wait for the garbage collector.
		this.#connection.charge(2 * (bytes.buffer.byteLength - this.#bytes.buffer.byteLength));
		this.#bytes = bytes;
		if (bytes.length > MESSAGE_BYTES_MAX) this.#body.pause();
		else this.#body.resume();
	}
}
