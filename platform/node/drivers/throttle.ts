/**
 * A token bucket for each source address, for a node that has a key. Only the node can tell whether a datagram is genuine
 * and new. Each one that is not costs its address a token, and without tokens the driver passes on only one in each
 * TOKEN_MS. On boards platform/native/throttle.h does the same.
 *
 * An endpoint that has proven itself lately is not throttled: otherwise a few datagrams with a forged address would cut off a
 * member. Members have rows of their own for that, so any number of clients leaves them in place. A proof runs out, because
 * an attacker gets one too if he delivers a genuine datagram that was lost.
 */
import { CLIENT_ID } from "../../../core/wire/frame.ts";

/** Tokens of a full bucket, and the time in which it gets one back. */
export const TOKENS = 128;
export const TOKEN_MS = 20;
/** How long a proof lasts: many heartbeats. */
export const PROOF_MS = 2000;
/** Rows of each table: buckets, members, clients. */
const ROWS = 16;
const EMPTY_MS = TOKENS * TOKEN_MS;
/**
 * An empty bucket is overdrawn by some tokens. The node charges late, so a single token would let a whole burst into the
 * driver's queue.
 */
const OVERDRAWN_MS = EMPTY_MS + 10 * TOKEN_MS;
/** 2^32 divided by the golden ratio (Knuth, multiplicative hashing). */
const GOLDEN = 0x9e3779b1;

function bucketOf(address: number): number {
	return Math.imul(address, GOLDEN) >>> 28;
}

function nameOf(address: number, port: number): number {
	return (Math.imul(address, GOLDEN) + port) >>> 0;
}

export class Throttle {
	/** By bucket: the address that was charged last, and when its bucket is full again. */
	private readonly addresses = new Uint32Array(ROWS);
	private readonly fullMs = new Float64Array(ROWS);
	/** By bucket: when a datagram last passed although it was empty. */
	private readonly passedMs = new Float64Array(ROWS);
	/** Names of proven endpoints: members by the lower bits of their ids, then the last clients. */
	private readonly proven = new Uint32Array(2 * ROWS);
	private readonly provenMs = new Float64Array(2 * ROWS);
	private nextClient = 0;
	/** The datagram that the node is judging. */
	private readonly last = { isOpen: false, address: 0, name: 0, sender: 0 };

	/** @param nowMs time of any monotonic clock @returns false if the driver must drop a datagram from there */
	admits(address: number, port: number, nowMs: number): boolean {
		if (this.debtMs(address, nowMs) < EMPTY_MS || this.isProven(nameOf(address, port), nowMs)) return true;
		if (nowMs - this.passedMs[bucketOf(address)] < TOKEN_MS) return false;
		this.passedMs[bucketOf(address)] = nowMs;
		return true;
	}

	/** Notes the datagram that the driver gives to the node. @param sender the id that its head names */
	deliver(address: number, port: number, sender: number): void {
		const { last } = this;
		last.isOpen = true;
		last.address = address;
		last.name = nameOf(address, port);
		last.sender = sender;
	}

	/** Charges the source of that datagram, as `Network.unproven` asks. */
	charge(nowMs: number): void {
		const { address, isOpen, name } = this.last;
		this.last.isOpen = false;
		if (!isOpen || this.isProven(name, nowMs)) return;
		const debtMs = this.debtMs(address, nowMs) + TOKEN_MS;
		this.fullMs[bucketOf(address)] = nowMs + (debtMs < EMPTY_MS ? debtMs : OVERDRAWN_MS);
		this.addresses[bucketOf(address)] = address;
	}

	/** Call it when the node asks for the next datagram: unless it has objected, the last one has proven its source. */
	settle(nowMs: number): void {
		const { isOpen, name, sender } = this.last;
		this.last.isOpen = false;
		if (!isOpen) return;
		let row = sender === CLIENT_ID ? this.proven.indexOf(name, ROWS) : sender % ROWS;
		if (row < 0) row = ROWS + (this.nextClient++ % ROWS);
		this.proven[row] = name;
		this.provenMs[row] = nowMs;
	}

	private isProven(name: number, nowMs: number): boolean {
		return this.proven.some((other, row) => other === name && nowMs - this.provenMs[row] < PROOF_MS);
	}

	/** @returns the time until the bucket of an address is full */
	private debtMs(address: number, nowMs: number): number {
		const bucket = bucketOf(address);
		return this.addresses[bucket] === address ? Math.max(this.fullMs[bucket] - nowMs, 0) : 0;
	}
}
