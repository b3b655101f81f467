/**
 * Replay protection for a node's most recent clients, its "visitors". Each client has a ticket (client-frames.ts), and
 * ticket n uses row n modulo `rows`. A later ticket takes over the row with its first authentic frame. From then on,
 * the node refuses the earlier ticket and issues that client a new one. So a frame is accepted at most once, however
 * late it is replayed, and the node does not have to remember every client.
 */

import { copy } from "../bytes.ts";
import { Columns } from "../columns.ts";
import type { Entropy, Network } from "../ports.ts";
import { DROP_KEY, DROP_REPLAY, DROP_SHORT, DROP_TAG } from "../wire/drops.ts";
import { BODY_OFFSET, CLIENT_ID, RECEIVER_AT, SENDER_AT, writeHeader } from "../wire/frame.ts";
import {
	CLIENT_NONCE_BYTES,
	ECHO_AT,
	ECHO_BYTES,
	FIRST_TICKET,
	NO_TICKET,
	openText,
	readUint32,
	restoreHead,
	sealText,
	TICKET,
	TICKET_BYTES,
	TICKET_FRAME_BYTES,
	TICKET_NUMBER_BYTES,
	TO_CLIENT,
	TO_NODE,
	writeUint32,
} from "./client-frames.ts";
import { SEALED, type Self } from "./handshake.ts";
import type { Keys } from "./keys.ts";

/** The bounds of the number of rows. The last byte of a ticket selects its row, so there are at most 256. */
const ROWS_MIN = 8;
const ROWS_MAX = 256;
/** Size of the replay window: how far the frames of a client may be reordered. */
const WINDOW = 32;
/** A ticket: the node's id, its boot, and the ticket's number of 40 bits. The nonce has the incarnation before it. */
const NUMBER_AT = BODY_OFFSET + 3;
const COUNTER_AT = BODY_OFFSET + TICKET_BYTES;
const HIGH = 0x100000000;
const PORTS = 0x10000;
/**
 * The first ticket number of a boot is a random u32 times this factor. That spreads the boots over the lower half of
 * the 40-bit numbers, and leaves the upper half to count into.
 */
const TICKETS_OF_A_BOOT = 128;

/** The value of `recipient` that accepts whichever client sent the last frame from the endpoint. */
const ANYONE = -1;

/** Returned by `receive`, besides the reasons of core/wire/drops.ts: the frame had no valid ticket. */
export const GOT_TICKET = -1000;

export class Visitors {
	/** The user id of the last frame; 0 for the client key that has all rights. */
	user = 0;
	/**
	 * The user whom the next answer is for, or ANYONE. Another user may have taken the endpoint since the request came.
	 */
	recipient = ANYONE;
	private readonly keys: Keys;
	private readonly self: Self;
	/** The nonce of the last frame to a client. Its last bytes count up. */
	private readonly nonce = new Uint8Array(CLIENT_NONCE_BYTES);
	/**
	 * Number of the last ticket. It begins at random: a board that was formatted again without another incarnation counts
	 * its boots from 1 again.
	 */
	private issued: number;
	/**
	 * Two columns in one array, which saves RAM on a board: each row's ticket number, then each row's endpoint (the
	 * address and port of its last frame).
	 */
	private readonly senders: Float64Array;
	/**
	 * Three columns in one array: each row's highest frame counter, then its replay window, then its user id and key id.
	 */
	private readonly frames: Uint32Array;
	/** A power of two. */
	private readonly rows: number;

	/**
	 * Allocates the table.
	 * @param clients how many clients can be active at once; further clients evict each other's tickets
	 */
	constructor(entropy: Entropy, keys: Keys, self: Self, clients = ROWS_MIN) {
		let rows = ROWS_MIN;
		while (2 * rows <= Math.min(clients, ROWS_MAX)) rows *= 2;
		this.rows = rows;
		const columns = new Columns(rows, 28);
		this.senders = columns.float64(2);
		this.frames = columns.uint32(3);
		columns.end();
		this.issued = entropy.random32() * TICKETS_OF_A_BOOT;
		this.keys = keys;
		this.self = self;
		const nonce = new DataView(this.nonce.buffer);
		nonce.setUint8(0, self.id);
		nonce.setUint16(1, self.incarnation);
		nonce.setUint32(3, self.bootEpoch);
		// Random, in case the boot epoch repeats.
		nonce.setUint8(7, entropy.random32());
		nonce.setUint32(8, entropy.random32() >>> 1);
		// This invalidates all earlier tickets.
		this.senders.fill(this.issued + 1, 0, rows);
	}

	/**
	 * Opens a client's frame in `buffer[0, length)`, which `network` has received, and leaves the plain frame there. If
	 * the client needs a ticket, it gets one.
	 * @param scratch has room for a datagram
	 * @returns bytes of the plain frame; or a negative number: why there is none
	 */
	receive(buffer: Uint8Array, length: number, network: Network, scratch: Uint8Array): number {
		const { frames, keys, senders, rows, self } = this;
		if (length < TICKET_FRAME_BYTES) return DROP_SHORT;
		const user = buffer[SENDER_AT + 1] * 256 + buffer[SENDER_AT + 2];
		const key = buffer[0] === SEALED ? keys.ofClient(buffer[1], user) : null;
		if (key === null) return DROP_KEY;
		const number = buffer[NUMBER_AT] * HIGH + readUint32(buffer, NUMBER_AT + 1);
		const row = buffer[NUMBER_AT + 4] & (rows - 1);
		const boot = buffer[BODY_OFFSET + 1] * 256 + buffer[BODY_OFFSET + 2];
		if (buffer[BODY_OFFSET] !== self.id || boot !== (self.bootEpoch & 0xffff))
			return this.sendTicket(key, user, buffer, length, network, scratch);
		if (number < senders[row] || number > this.issued || !this.isForIncarnation(buffer))
			return this.sendTicket(key, user, buffer, length, network, scratch);
		const counter = readUint32(buffer, COUNTER_AT);
		const recent = rows + row;
		const isKnown = number === senders[row];
		const age = isKnown ? frames[row] - counter : -WINDOW;
		if (age >= WINDOW || (age >= 0 && (frames[recent] & (1 << age)) !== 0)) return DROP_REPLAY;
		const end = openText(keys.cipher, key, TO_NODE, buffer, length);
		if (end === 0) return DROP_TAG;
		if (age >= 0) frames[recent] |= 1 << age;
		else {
			frames[row] = counter;
			frames[recent] = age > -WINDOW ? (frames[recent] << -age) | 1 : 1;
		}
		senders[row] = number;
		this.user = user;
		this.note(row, user, buffer[1], network.sourceAddress * PORTS + network.sourcePort);
		restoreHead(buffer, SENDER_AT + 1);
		buffer[RECEIVER_AT + 1] = buffer[RECEIVER_AT + 2] = 0;
		return end;
	}

	/** @returns true if the frame names this node's incarnation, which is part of the nonce */
	private isForIncarnation(buffer: Uint8Array): boolean {
		return buffer[RECEIVER_AT + 1] * 256 + buffer[RECEIVER_AT + 2] === this.self.incarnation;
	}

	/** Notes where answers to a client go, and with which key. */
	private note(row: number, user: number, keyId: number, endpoint: number): void {
		const { frames, senders, rows } = this;
		frames[2 * rows + row] = user * 256 + keyId;
		if (senders[rows + row] === endpoint) return;
		// An earlier client may have had the endpoint, and another key.
		const other = senders.indexOf(endpoint, rows);
		if (other >= 0) senders[other] = 0;
		senders[rows + row] = endpoint;
	}

	/** Answers a frame that needs a ticket. The answer is never longer than the frame. */
	private sendTicket(
		key: Uint8Array,
		user: number,
		buffer: Uint8Array,
		length: number,
		network: Network,
		target: Uint8Array,
	): number {
		const { keys, self } = this;
		const number = ++this.issued;
		const asksFirst = buffer[RECEIVER_AT + 1] * 256 + buffer[RECEIVER_AT + 2] === NO_TICKET;
		const isFirst = asksFirst && length > TICKET_FRAME_BYTES && self.incarnation !== NO_TICKET;
		// The response is built over the request. For a first ticket, it begins with the client's whole nonce.
		let at = BODY_OFFSET + CLIENT_NONCE_BYTES;
		if (!isFirst) {
			copy(buffer, BODY_OFFSET, buffer, BODY_OFFSET + ECHO_AT, ECHO_BYTES);
			at = BODY_OFFSET + ECHO_BYTES;
			buffer[at++] = self.id;
			buffer[at++] = self.bootEpoch >>> 8;
			buffer[at++] = self.bootEpoch;
		}
		buffer[at] = number / HIGH;
		writeUint32(buffer, at + 1, number);
		this.writeHead(target, isFirst ? FIRST_TICKET : TICKET, buffer[1], user);
		const bytes = sealText(keys.cipher, key, TO_CLIENT, target, buffer, at + TICKET_NUMBER_BYTES);
		if (bytes > 0) network.send(network.sourceAddress, network.sourcePort, target, bytes);
		return GOT_TICKET;
	}

	/**
	 * Seals an answer with the key of the client at the endpoint.
	 * @returns its bytes in `target`; 0 if the node no longer knows the client, which then asks again
	 */
	seal(target: Uint8Array, address: number, port: number, buffer: Uint8Array, length: number): number {
		const { frames, keys, recipient, rows } = this;
		this.recipient = ANYONE;
		const at = this.senders.indexOf(address * PORTS + port, rows);
		if (at < 0) return 0;
		const client = frames[rows + at];
		if (recipient !== ANYONE && recipient !== client >>> 8) return 0;
		const key = keys.ofClient(client & 0xff, client >>> 8);
		if (key === null) return 0;
		this.writeHead(target, SEALED, client, client >>> 8);
		return sealText(keys.cipher, key, TO_CLIENT, target, buffer, length);
	}

	/** Writes the head and nonce of a frame to a client. A client has no incarnation, so that field holds the user id. */
	private writeHead(target: Uint8Array, first: number, keyId: number, user: number): void {
		const { keys, nonce, self } = this;
		writeHeader(target, 0, keys.clusterLow, self.id, self.incarnation, CLIENT_ID, user);
		target[0] = first;
		target[1] = keyId;
		let digit = CLIENT_NONCE_BYTES - 1;
		while (++nonce[digit] === 256) digit--;
		copy(target, BODY_OFFSET, nonce, 0, CLIENT_NONCE_BYTES);
	}
}
