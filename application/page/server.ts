/**
 * The page's HTTP server, which runs between the turns of the Raft node. A step sends one chunk of one reply, and the
 * next step comes STEP_MS later, so the load on the board is bounded however many clients there are. While idle, the
 * server allocates nothing.
 */
import { type Activity, LOOK_MS, type Runtime } from "../runtime/runtime.ts";
import { type HttpRequest, headOf, LINE_BYTES, parseRequest, Refusal } from "./http.ts";

/** The most open connections, as in platform/moddable/page/page-port.c. Further clients wait until TCP tries again. */
export const CONNECTIONS = 4;
/** What `Port.read` returns for a slot without a connection. */
export const FREE = -1;
/** What `Port.read` returns for a slot whose client has gone. */
export const ENDED = -2;
/** What `Port.write` returns when it has accepted the last byte of the text for sending. */
export const TAKEN = -1;

const STEP_MS = 10;
/** The shortest interval at which an idle server polls for clients, however often the board wakes. */
const IDLE_MS_MIN = 50;
/** The longest interval at which an idle HTTP server polls for clients. It wakes the board for that if necessary. */
const IDLE_MS_MAX = 200;
const NO_SLOT = -1;
/** The timeout for receiving the HTTP request line. */
const LINE_MS = 2000;
/** An HTTP connection is closed this long after it was accepted, even if the response is not complete. */
const CONNECTION_MS = 10_000;

/**
 * The driver that listens on TCP port 80 and announces the site's name by mDNS. A connection takes the first free slot,
 * and keeps it until `free`.
 */
export interface Port {
	/** Starts listening for HTTP, and announces `name` by mDNS. @returns false if the TCP port cannot be opened */
	open(name: string): boolean;
	/** Closes the port, and frees all connection slots. */
	close(): void;
	/**
	 * Copies the start of the HTTP request in a connection slot to `target`, up to LINE_BYTES.
	 * @returns the number of bytes; FREE if the slot has no connection; ENDED if the client has gone
	 */
	read(slot: number, target: Uint8Array): number;
	/**
	 * Sends as much of the text as fits into the connection's send buffer.
	 * @param text null sends the page's gzipped HTML instead
	 * @param offset where to continue in the text, in bytes
	 * @returns the offset for the next call, or TAKEN
	 */
	write(slot: number, text: string | null, offset: number): number;
	/** Tells the client that the reply is complete. */
	end(slot: number): void;
	/** Frees a connection slot for the next client, and resets its TCP connection if that is still open. */
	free(slot: number): void;
}

/**
 * A generator of an HTTP response. It yields each chunk for `Port.write` (null for the web page's HTML), or undefined
 * to wait. Before the first chunk, it may throw a `Refusal` to answer with an HTTP error.
 */
export type Reply = Generator<string | null | undefined, void, undefined>;

export interface Site {
	/** The IP addresses of all members. */
	readonly addresses: readonly string[];
	/** Does the web site's periodic work. The server calls it about once a second. */
	turn?(nowMs: number): void;
	answer(request: HttpRequest): Reply;
	close(): void;
}

interface Connection {
	readonly startMs: number;
	reply: Reply | undefined;
	/** The chunk of the reply that is being sent. */
	piece: string | null;
	/** The offset of the first unsent byte in the current response chunk (`piece`); TAKEN once all of it is sent. */
	offset: number;
}

function* replyTo(request: HttpRequest | Refusal, site: Site): Reply {
	try {
		if (request instanceof Refusal) throw request;
		yield* site.answer(request);
	} catch (error) {
		// Turn any exception into an HTTP error, so that a bad declaration of the page's controls cannot crash the board.
		const { status, text } = error instanceof Refusal ? error : new Refusal(409, `The page has failed: ${error}`);
		// The mDNS name may have resolved to a board that is cut off, so a 503 lists the members' addresses for the page to
		// try.
		yield headOf(status, "text/plain", status === 503 ? `balsa-members: ${site.addresses}\r\n` : "") + text;
	}
}

export class Server implements Activity {
	isOver = false;
	private readonly runtime: Runtime;
	private readonly port: Port;
	private readonly site: Site;
	private readonly line = new Uint8Array(LINE_BYTES);
	private readonly connections = new Array<Connection | undefined>(CONNECTIONS).fill(undefined);
	/** The connection slot that was served last; NO_SLOT if all slots were free. */
	private lastSlot = NO_SLOT;
	private dueMs = 0;
	private lookMs = 0;

	constructor(runtime: Runtime, port: Port, site: Site) {
		this.runtime = runtime;
		this.port = port;
		this.site = site;
	}

	get outlivesProgram(): boolean {
		return true;
	}

	turn(nowMs: number): number {
		if (this.isOver || nowMs < this.dueMs) return this.wakeMs;
		if (nowMs >= this.lookMs) {
			this.lookMs = nowMs + LOOK_MS;
			this.site.turn?.(nowMs);
		}
		// If all slots were free, a new client gets the first slot, so only that slot needs a check.
		for (let tries = this.lastSlot === NO_SLOT ? 1 : CONNECTIONS; tries > 0; tries--) {
			this.lastSlot = (this.lastSlot + 1) % CONNECTIONS;
			const length = this.port.read(this.lastSlot, this.line);
			if (length === FREE) continue;
			this.step(this.lastSlot, length, nowMs);
			this.dueMs = this.runtime.nowMs + STEP_MS;
			return this.dueMs;
		}
		this.lastSlot = NO_SLOT;
		this.dueMs = nowMs + IDLE_MS_MIN;
		return this.wakeMs;
	}

	private get wakeMs(): number {
		return this.lastSlot === NO_SLOT ? this.dueMs + IDLE_MS_MAX - IDLE_MS_MIN : this.dueMs;
	}

	/**
	 * Advances one connection: frees it, parses its request, or sends a chunk of its reply.
	 * @param length what `Port.read` has returned
	 */
	private step(slot: number, length: number, nowMs: number): void {
		this.connections[slot] ??= { startMs: nowMs, reply: undefined, piece: "", offset: TAKEN };
		const connection = this.connections[slot];
		if (length === ENDED || nowMs >= connection.startMs + (connection.reply ? CONNECTION_MS : LINE_MS)) {
			this.connections[slot] = undefined;
			this.port.free(slot);
		} else if (connection.reply === undefined) {
			const request = parseRequest(this.line, length);
			connection.reply = request && replyTo(request, this.site);
		} else this.send(slot, connection, connection.reply);
	}

	private send(slot: number, connection: Connection, reply: Reply): void {
		if (connection.offset === TAKEN) {
			const { done, value } = reply.next();
			if (done) this.port.end(slot);
			if (value === undefined) return;
			connection.piece = value;
			connection.offset = 0;
		}
		connection.offset = this.port.write(slot, connection.piece, connection.offset);
	}

	close(): void {
		if (this.isOver) return;
		this.isOver = true;
		this.port.close();
		this.site.close();
	}
}
