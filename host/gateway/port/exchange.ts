/**
 * One call, as grpc-js sees it: this stands in for a stream of HTTP/2. So calls in JSON have the handlers, the deadlines
 * and the limits of those in gRPC. grpc-js gets a request only when it has its turn, and only one at a time.
 */
import type { OutgoingHttpHeaders } from "node:http";
import { Duplex } from "node:stream";
import { status } from "@grpc/grpc-js";
import type { Method } from "protobufjs";
import { TIMEOUT_MS } from "../../../core/client/timing.ts";
import type { Connection } from "./connections.ts";
import { type Dialect, type Ending, isGone, type Wire } from "./dialect.ts";
import { Inbox, MESSAGE_BYTES_MAX } from "./inbox.ts";
import type { Turns } from "./turns.ts";

export const BUSY: Ending = { code: status.RESOURCE_EXHAUSTED, details: "etcdserver: too many requests" };
const TOO_LARGE: Ending = { code: status.INVALID_ARGUMENT, details: "etcdserver: request is too large" };
const NO_LEADER: Ending = { code: status.UNAVAILABLE, details: "etcdserver: no leader" };

/** A request in a stream has two keys at most. grpc-js keeps 16 of them where no connection is charged. */
const IN_STREAM_BYTES_MAX = 8 * 1024;
/** The turn of a request that may get no answer for a long time, or whose client has left while the cluster works. */
const SHORT_TURN_MS = 250;
/** Calls that wait for other clients. */
const PATIENT = new Set(["Lock", "Campaign"]);

export interface Surroundings {
	readonly connection: Connection;
	readonly turns: Turns;
	hasLeader(): Promise<boolean>;
}

export class Exchange extends Duplex {
	/** As a stream of HTTP/2 has it. */
	readonly session: { readonly socket: Connection["peer"] };
	readonly #out: Wire["out"];
	readonly #dialect: Dialect;
	readonly #method: Method;
	readonly #around: Surroundings;
	readonly #inbox: Inbox;
	#wake = () => {};
	#endTurn = () => {};
	#turn: "none" | "awaited" | "taken" = "none";
	#timer: NodeJS.Timeout | undefined;
	/** grpc-js has asked for another request. */
	#isWanted = false;
	/** The client has taken a response since its last request. */
	#isReading = true;

	constructor({ body, out }: Wire, dialect: Dialect, method: Method, around: Surroundings) {
		super({ objectMode: true, highWaterMark: 1 });
		this.session = { socket: around.connection.peer };
		this.#out = out;
		this.#dialect = dialect;
		this.#method = method;
		this.#around = around;
		this.#inbox = new Inbox(body, dialect, around.connection, () => this.#wake());
		out.once("close", () => this.destroy());
		this.#feed().catch((error) => this.#finish({ code: status.INTERNAL, details: `GATEWAY: ${error.message}` }));
	}

	/** Hands the client's requests to grpc-js. */
	async #feed(): Promise<void> {
		const { requestStream } = this.#method;
		const look = () => this.#inbox.look(requestStream ? IN_STREAM_BYTES_MAX : MESSAGE_BYTES_MAX);
		do {
			if (!(await this.#until(() => look() !== undefined))) return;
			if (look() === "excess") return this.#finish(TOO_LARGE);
			if (look() === "end") break;
			const needsLeader = !requestStream && this.#dialect.headers["hasleader"] === "true";
			if (needsLeader && !(await this.#around.hasLeader())) return this.#finish(NO_LEADER);
			if (!(await this.#takeTurn())) return;
			const frame = this.#dialect.frameOf(this.#inbox.take());
			if (!Buffer.isBuffer(frame)) return this.#finish(frame);
			this.#isWanted = this.#isReading = false;
			this.push(frame);
		} while (requestStream && (await this.#until(() => this.#takesMore())));
		this.#inbox.close();
		this.push(null);
	}

	#takesMore(): boolean {
		return this.#turn === "none" && this.#isWanted && (this.#isReading || this.writableLength === 0);
	}

	/** @returns false if the call has ended first */
	async #until(holds: () => boolean): Promise<boolean> {
		while (!this.#isOver && !holds()) await new Promise<void>((wake) => (this.#wake = wake));
		return !this.#isOver;
	}

	get #isOver(): boolean {
		return this.destroyed || isGone(this.#out) || !this.#around.connection.isOpen;
	}

	/** @returns false if the call has ended first */
	async #takeTurn(): Promise<boolean> {
		if (this.#isOver) return false;
		const { name, responseStream } = this.#method;
		let hasBegun = false;
		this.#turn = "awaited";
		this.#endTurn = this.#around.turns.take(this.#around.connection, this.#inbox.length, () => {
			hasBegun = true;
			this.#wake();
		});
		if (!hasBegun && !responseStream) this.#timer = setTimeout(() => this.#finish(BUSY), TIMEOUT_MS);
		if (!(await this.#until(() => hasBegun))) return false;
		clearTimeout(this.#timer);
		this.#turn = "taken";
		// All new watches share one question to the cluster, so the next request need not wait for its answer.
		if (name === "Watch") this.#leaveTurn();
		else if (responseStream || PATIENT.has(name)) this.#leaveTurnSoon();
		return true;
	}

	#leaveTurn(): void {
		clearTimeout(this.#timer);
		this.#turn = "none";
		this.#endTurn();
		this.#wake();
	}

	#leaveTurnSoon(): void {
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => this.#leaveTurn(), SHORT_TURN_MS).unref();
	}

	#finish(ending: Ending): void {
		if (!this.#isOver) this.#dialect.end(ending);
		// After a deadline, the cluster may still work on the request.
		if (ending.code !== status.DEADLINE_EXCEEDED) this.#leaveTurn();
		this.destroy();
	}

	/** As a stream of HTTP/2 has it. The dialect sends its own head with the first response. */
	respond(headers: OutgoingHttpHeaders, { endStream = false }): void {
		if (endStream) this.sendTrailers(headers);
	}

	/** As a stream of HTTP/2 has it. */
	sendTrailers(trailers: OutgoingHttpHeaders): void {
		const details = decodeURI(String(trailers["grpc-message"]));
		this.#finish({ code: Number(trailers["grpc-status"]), details, trailers });
	}

	override _read(): void {
		this.#isWanted = true;
		this.#wake();
	}

	override _write(frame: Buffer, _encoding: string, written: () => void): void {
		if (this.#turn === "taken") this.#leaveTurn();
		if (this.#isOver) return;
		const { connection } = this.#around;
		const bytes = this.#dialect.bytesOf(frame);
		const { length } = bytes;
		// Watches and keep-alives wait for a slow client. Other handlers would keep their responses where nobody is charged.
		const waits = this.#method.requestStream;
		connection.charge(length);
		this.#out.write(bytes, () => {
			connection.charge(-length);
			this.#isReading = true;
			this.#wake();
			if (waits) written();
		});
		if (!waits) written();
	}

	override _final(ended: () => void): void {
		this.emit("wantTrailers");
		ended();
	}

	override _destroy(_error: Error | null, destroyed: () => void): void {
		this.#inbox.close();
		if (this.#turn === "taken") this.#leaveTurnSoon();
		else this.#leaveTurn();
		destroyed();
	}
}
