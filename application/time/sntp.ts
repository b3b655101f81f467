/** Asks a time server (SNTP, RFC 4330). It ignores the answer's travel time, which is far below a second. */
import type { Entropy } from "../../core/ports.ts";
import { UTC_MS_MIN } from "../../core/wire/time.ts";
import type { TimeSocket } from "../access/host.ts";
import { doubled } from "../runtime/background-request.ts";

const PACKET_BYTES = 48;
export const ORIGINATE_AT = 24;
export const TRANSMIT_AT = 40;
/** The offset from NTP time to Unix time. NTP counts seconds from 1900 in 32 bits, which wrap in 2036. */
export const SECONDS_BEFORE_1970 = 2_208_988_800;
export const FRACTIONS_PER_MS = 4_294_967.296;
/** The first byte of a request: version 4, and the mode of a client. */
const REQUEST = 0x23;
const MODE_SERVER = 4;
const LEAP_UNSYNCHRONIZED = 3;
const STRATUM_MAX = 15;

const POLL_MS = 50;
const ANSWER_MS = 5000;
const OFFLINE_MS = 500;
/** RFC 4330 §10 allows one request in 15 s. */
const PAUSE_MS_MIN = 15_000;
const PAUSE_MS_MAX = 120_000;
/** After a kiss-o'-death (the server's refusal), the pause between requests doubles up to a day (RFC 4330 §8). */
const REFUSED_PAUSE_MS_MAX = 86_400_000;
const KISS_CODE_AT = 12;
/**
 * The kiss-o'-death codes by which a time server refuses a client: "DENY", "RSTR" and "RATE". Other codes, such as
 * "INIT", only say that the server does not know the time yet.
 */
const REFUSALS: readonly number[] = Object.freeze([0x44454e59, 0x52535452, 0x52415445]);

export class Sntp {
	/** When `step` must be called next. */
	dueMs = 0;
	private readonly socket: TimeSocket;
	private readonly entropy: Entropy;
	private readonly packet = new DataView(new ArrayBuffer(PACKET_BYTES));
	/** A random number that the server echoes, so that only somebody who has seen the request can answer. */
	private nonce = 0;
	private askedMs = -Infinity;
	private pauseMs = 0;
	private pauseMsMax = PAUSE_MS_MAX;

	constructor(socket: TimeSocket, entropy: Entropy) {
		this.socket = socket;
		this.entropy = entropy;
	}

	/** True once the time server has given no usable answer for some minutes. */
	get isInVain(): boolean {
		return this.pauseMs >= PAUSE_MS_MAX;
	}

	/** @returns the time in milliseconds since 1970 if an answer has just come, and otherwise 0 */
	step(server: string, nowMs: number): number {
		if (nowMs < this.dueMs) return 0;
		this.dueMs = this.askedMs + this.pauseMs;
		if (nowMs >= this.dueMs) this.ask(server, nowMs);
		if (nowMs >= this.askedMs + ANSWER_MS) return 0;
		this.dueMs = nowMs + POLL_MS;
		const utcMs = this.socket.receive(this.packet) ? this.read() : 0;
		if (utcMs === 0) return 0;
		this.pauseMs = 0;
		this.pauseMsMax = PAUSE_MS_MAX;
		return utcMs;
	}

	private ask(server: string, nowMs: number): void {
		const { packet } = this;
		this.nonce = this.entropy.random32() | 1;
		for (let at = 0; at < PACKET_BYTES; at += 4) packet.setInt32(at, at === TRANSMIT_AT ? this.nonce : 0);
		packet.setUint8(0, REQUEST);
		this.dueMs = nowMs + OFFLINE_MS;
		if (!this.socket.send(server, packet)) return;
		this.askedMs = nowMs;
		this.pauseMs = doubled(this.pauseMs, PAUSE_MS_MIN, this.pauseMsMax);
	}

	/**
	 * Reads the server's answer and validates it (RFC 4330 §5). For example, a router that acts as time server may answer
	 * after a restart without knowing the time.
	 * @returns milliseconds since 1970, or 0 for an unusable answer
	 */
	private read(): number {
		const { packet } = this;
		const head = packet.getUint8(0);
		const stratum = packet.getUint8(1);
		const seconds = packet.getUint32(TRANSMIT_AT);
		if (packet.getInt32(ORIGINATE_AT) !== this.nonce || (head & 7) !== MODE_SERVER) return 0;
		if (stratum === 0 && REFUSALS.includes(packet.getUint32(KISS_CODE_AT))) this.pauseMsMax = REFUSED_PAUSE_MS_MAX;
		if (head >> 6 === LEAP_UNSYNCHRONIZED || stratum === 0 || stratum > STRATUM_MAX || seconds === 0) return 0;
		const fractionMs = Math.floor(packet.getUint32(TRANSMIT_AT + 4) / FRACTIONS_PER_MS);
		const utcMs = 1000 * ((seconds - SECONDS_BEFORE_1970) >>> 0) + fractionMs;
		return utcMs >= UTC_MS_MIN ? utcMs : 0;
	}
}
