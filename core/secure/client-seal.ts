/** Seals the datagrams of a client that has a key, and opens those of nodes. It keeps a ticket of each node. */
import { copy } from "../bytes.ts";
import { Columns } from "../columns.ts";
import { DATAGRAM_BYTES } from "../limits.ts";
import type { Cipher, Entropy } from "../ports.ts";
import { BODY_OFFSET, RECEIVER_AT, SENDER_AT } from "../wire/frame.ts";
import {
	BOOT_AT,
	CLIENT_NONCE_BYTES,
	COUNTER_MAX,
	ECHO_AT,
	ECHO_BYTES,
	FIRST_TICKET,
	NO_TICKET,
	openText,
	restoreHead,
	sealText,
	TICKET,
	TICKET_BYTES,
	TICKET_NUMBER_BYTES,
	TO_CLIENT,
	TO_NODE,
	writeUint32,
} from "./client-frames.ts";
import { SEALED } from "./handshake.ts";

/** The key of a client, as `clientKey` and `keyOfUser` derive it. */
export interface ClientKey {
	/** Id of the cluster key that it was derived from. */
	readonly id: number;
	/** The user's id; 0 for the client key that has all rights (keys.ts). */
	readonly user: number;
	/** Two AES keys: the first for frames to nodes, the second for frames to clients. */
	readonly bytes: Uint8Array;
}

/** Slots for tickets. A node's slot is given by the low bits of its id. */
const TICKETS = 16;
const COUNTER_AT = BODY_OFFSET + TICKET_BYTES;
/** Returned by `open`: the node wants its last datagram again, with the new ticket. Call `again`. */
export const WANTS_AGAIN = -2;

export class ClientSeal {
	private readonly cipher: Cipher;
	private readonly entropy: Entropy;
	private readonly key: ClientKey;
	/** By slot: the node's id, 0 for none. */
	private readonly ids: Uint8Array;
	/** By slot: the node's incarnation, in two bytes. */
	private readonly incarnations: Uint8Array;
	/** By slot: the ticket that the node issued. */
	private readonly tickets: Uint8Array;
	/** By slot: the nonce of the last datagram to the node. */
	private readonly echoes: Uint8Array;
	/** By slot: that datagram before it was sealed, in case it must be sent again with a new ticket. */
	private readonly last: (Uint8Array | undefined)[] = [];
	private readonly lastLengths: Uint16Array;
	private readonly keptBytes: number;
	private counter = 0;

	/**
	 * Creates a seal that has no tickets yet.
	 * @param keptBytes the longest datagram that is resent at once with a new ticket; the client repeats longer ones
	 * later
	 */
	constructor(cipher: Cipher, entropy: Entropy, key: ClientKey, keptBytes = DATAGRAM_BYTES) {
		this.cipher = cipher;
		this.entropy = entropy;
		this.key = key;
		this.keptBytes = keptBytes;
		const columns = new Columns(TICKETS, 5 + TICKET_BYTES + CLIENT_NONCE_BYTES);
		this.lastLengths = columns.uint16();
		this.ids = columns.uint8();
		this.incarnations = columns.uint8(2);
		this.tickets = columns.uint8(TICKET_BYTES);
		this.echoes = columns.uint8(CLIENT_NONCE_BYTES);
		columns.end();
	}

	/**
	 * Seals the plain frame in `buffer[0, length)`.
	 * @returns bytes of the frame in `target`, 0 if the cipher ran out of memory
	 */
	seal(target: Uint8Array, buffer: Uint8Array, length: number): number {
		const { cipher, echoes, key } = this;
		const slot = buffer[RECEIVER_AT] & (TICKETS - 1);
		if (this.keptBytes > 0) this.keep(slot, buffer, length);
		copy(target, 0, buffer, 0, BODY_OFFSET);
		target[0] = SEALED;
		target[1] = key.id;
		target[SENDER_AT + 1] = key.user >>> 8;
		target[SENDER_AT + 2] = key.user;
		this.writeNonce(target);
		copy(echoes, slot * CLIENT_NONCE_BYTES, target, BODY_OFFSET, CLIENT_NONCE_BYTES);
		return sealText(cipher, key.bytes, TO_NODE, target, buffer, length);
	}

	private keep(slot: number, buffer: Uint8Array, length: number): void {
		const { keptBytes, last, lastLengths } = this;
		const kept = last[slot] ?? new Uint8Array(keptBytes);
		if (kept === buffer) return;
		last[slot] = kept;
		lastLengths[slot] = length > keptBytes ? 0 : length;
		copy(kept, 0, buffer, 0, lastLengths[slot]);
	}

	/**
	 * Seals the last datagram to a node once more.
	 * @param id of the node, from the frame that `open` has read
	 * @returns its bytes in `target`, or 0 if the client has to repeat it itself
	 */
	again(target: Uint8Array, id: number): number {
		const slot = id & (TICKETS - 1);
		const kept = this.last[slot];
		const length = this.lastLengths[slot];
		return kept === undefined || length === 0 ? 0 : this.seal(target, kept, length);
	}

	private writeNonce(target: Uint8Array): void {
		const { entropy, ids, incarnations, tickets } = this;
		const id = target[RECEIVER_AT];
		const slot = id & (TICKETS - 1);
		if (this.counter === COUNTER_MAX) {
			ids.fill(0);
			this.counter = 0;
		}
		this.counter++;
		if (id !== 0 && ids[slot] === id) {
			copy(target, RECEIVER_AT + 1, incarnations, 2 * slot, 2);
			copy(target, BODY_OFFSET, tickets, slot * TICKET_BYTES, TICKET_BYTES);
			writeUint32(target, COUNTER_AT, this.counter);
			return;
		}
		const first = entropy.random32();
		const second = entropy.random32();
		const third = entropy.random32();
		// A stuck entropy source gives no random bits to bind a ticket to. Then only the counter keeps the nonces apart.
		const isStuck = first === second && second === third;
		writeUint32(target, BODY_OFFSET, first);
		writeUint32(target, BODY_OFFSET + 4, second);
		writeUint32(target, COUNTER_AT, isStuck ? this.counter : third ^ this.counter);
		if (isStuck) return;
		target[RECEIVER_AT + 1] = NO_TICKET >>> 8;
		target[RECEIVER_AT + 2] = NO_TICKET;
	}

	/**
	 * Opens the frame in `buffer[0, length)` and leaves the plain frame there.
	 * @returns bytes of the plain frame; 0 if no node has sealed it for this client; or WANTS_AGAIN
	 */
	open(buffer: Uint8Array, length: number): number {
		const { cipher, echoes, ids, incarnations, key, tickets } = this;
		const isFirst = buffer[0] === FIRST_TICKET;
		const isTicket = isFirst || buffer[0] === TICKET;
		// Read the boot first, because decryption overwrites the node's nonce.
		const boot = buffer[BOOT_AT] * 256 + buffer[BOOT_AT + 1];
		if ((!isTicket && buffer[0] !== SEALED) || buffer[1] !== key.id) return 0;
		const end = openText(cipher, key.bytes, TO_CLIENT, buffer, length);
		if (end === 0) return 0;
		if (!isTicket) {
			restoreHead(buffer, RECEIVER_AT + 1);
			return end;
		}
		// Accept only a ticket that echoes the nonce of the latest datagram. Any other ticket is late or replayed.
		const id = buffer[SENDER_AT];
		const slot = id & (TICKETS - 1);
		const echoBytes = isFirst ? CLIENT_NONCE_BYTES : ECHO_BYTES;
		const echo = slot * CLIENT_NONCE_BYTES + (isFirst ? 0 : ECHO_AT);
		if (!cipher.equals(buffer, BODY_OFFSET, echoes, echo, echoBytes)) return 0;
		ids[slot] = id;
		copy(incarnations, 2 * slot, buffer, SENDER_AT + 1, 2);
		const at = slot * TICKET_BYTES;
		tickets[at] = id;
		tickets[at + 1] = boot >>> 8;
		tickets[at + 2] = boot;
		copy(tickets, at + TICKET_BYTES - TICKET_NUMBER_BYTES, buffer, end - TICKET_NUMBER_BYTES, TICKET_NUMBER_BYTES);
		return WANTS_AGAIN;
	}
}
