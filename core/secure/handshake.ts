/**
 * The handshake that opens an encrypted session between two members that share a cluster key. These sessions
 * (sessions.ts) are unrelated to the client sessions of the store. The member with the lower id asks; the other one can
 * only invite it to ask. So two members that begin at the same time still make one session.
 *
 *   member 1                                       member 3
 *                        ◀── INVITE ────────────   has no session with 1
 *     ASK, nonce a ────────────────────────────▶
 *                        ◀── OFFER, s, b, a ────   its session with 1 has the name s, or none; nonce b
 *     makes a session from a and b
 *     CONFIRM, a, b ───────────────────────────▶   b was not used yet: makes the same session
 *
 * A CONFIRM may be lost. So the member that asked asks again until it receives a frame of the session, or an OFFER that
 * names it.
 *
 * Each message is authenticated with the group key, but it may be a replay. A replay changes nothing: an OFFER must
 * echo the nonce of the current ASK, and a CONFIRM must echo a nonce that has not been used. A replayed INVITE makes a
 * member send an ASK, but the member keeps its session if the other member still has the same session.
 *
 * A nonce holds the number of the boot and a counter beside random bits. So it never repeats, even on a board whose
 * random numbers do.
 */
import { copy } from "../bytes.ts";
import { type Entropy, KEY_BYTES, type Network, SEAL_TAG_BYTES } from "../ports.ts";
import { BODY_OFFSET, SENDER_AT, writeHeader } from "../wire/frame.ts";
import { CURRENT, type Keys } from "./keys.ts";
import {
	HANDSHAKE_NONCE_BYTES,
	HAS_NONCE,
	HAS_OTHER_KEY,
	HAS_SESSION,
	INCOMING,
	INCOMING_KEY,
	IS_CONFIRMED,
	IS_NEW,
	IS_RENEWING,
	NAME,
	NAME_BYTES,
	OTHER_NONCE,
	OUTGOING,
	OUTGOING_KEY,
	OWN_NONCE,
	ROW,
	type Sessions,
} from "./sessions.ts";

/**
 * The first byte of a frame: plain, authenticated with a group key, or encrypted. core/wire/frame.ts defines its
 * version and flags.
 */
export const PLAIN = 0x10;
export const AUTHENTICATED = 0x13;
export const SEALED = 0x11;

/**
 * The kinds of handshake messages. A HELLO has the head of a CBOR array at the same offset, which is above all of them.
 */
const INVITE = 0;
const ASK = 1;
const OFFER = 2;
const CONFIRM = 3;
export const PURPOSES = 4;

const NAME_AT = BODY_OFFSET + 1;
const OWN_AT = NAME_AT + NAME_BYTES;
const OTHER_AT = OWN_AT + HANDSHAKE_NONCE_BYTES;
const TEXT_END = OTHER_AT + HANDSHAKE_NONCE_BYTES;
/** All messages have this length, so no answer is longer than its question. */
export const HANDSHAKE_BYTES = TEXT_END + SEAL_TAG_BYTES;

/**
 * The HKDF `info` of a session is this label, the cluster id, and the head of a sealed frame from the asking member.
 */
const FOR_SESSION = 3;
const INFO_HEAD_AT = 9;
const NONCES_BYTES = 2 * HANDSHAKE_NONCE_BYTES;

export interface Self {
	readonly id: number;
	readonly incarnation: number;
	/** Boots of this incarnation. */
	readonly bootEpoch: number;
}

export class Handshake {
	/** Sessions made since boot. */
	made = 0;
	private readonly sessions: Sessions;
	private readonly keys: Keys;
	private readonly entropy: Entropy;
	private readonly network: Network;
	private readonly self: Self;
	/** A buffer for one message. It is shared with other users. */
	private readonly bytes: Uint8Array;
	private nonces = 0;

	constructor(sessions: Sessions, keys: Keys, entropy: Entropy, network: Network, self: Self, bytes: Uint8Array) {
		this.bytes = bytes;
		this.sessions = sessions;
		this.keys = keys;
		this.entropy = entropy;
		this.network = network;
		this.self = self;
	}

	/** @returns true if this node is the one that asks */
	private asks(row: number): boolean {
		const { ids, incarnations } = this.sessions;
		const { id, incarnation } = this.self;
		return id < ids[row] || (id === ids[row] && incarnation < incarnations[row]);
	}

	/** Does the next step towards a session. The caller repeats it, as each message may be lost. */
	open(row: number, address: number, port: number): void {
		if (this.asks(row)) {
			this.prepareNonce(row);
			this.send(ASK, row, CURRENT, address, port);
		} else this.send(INVITE, row, CURRENT, address, port);
	}

	/** Does the next step towards a session that replaces the present one, which works. */
	renew(row: number, address: number, port: number): void {
		// An INVITE that names the present session asks for a new session.
		this.sessions.flags[row] |= IS_RENEWING;
		this.open(row, address, port);
	}

	/** Makes a new nonce for the row, unless the last one was not used yet. */
	private prepareNonce(row: number): void {
		const { entropy, sessions } = this;
		if ((sessions.flags[row] & HAS_NONCE) !== 0) return;
		sessions.flags[row] |= HAS_NONCE;
		const view = new DataView(this.bytes.buffer);
		view.setUint32(OWN_AT, this.self.bootEpoch);
		view.setUint32(OWN_AT + 4, ++this.nonces);
		view.setUint32(OWN_AT + 8, entropy.random32());
		view.setUint32(OWN_AT + 12, entropy.random32());
		copy(sessions.table, row * ROW + OWN_NONCE, this.bytes, OWN_AT, HANDSHAKE_NONCE_BYTES);
	}

	/**
	 * Sends one handshake message.
	 * @param key index of the cluster key in `Keys`
	 */
	private send(purpose: number, row: number, key: number, address: number, port: number): void {
		const { bytes, keys, sessions } = this;
		this.writeHead(bytes, 0, AUTHENTICATED, row, key);
		bytes[BODY_OFFSET] = purpose;
		copy(bytes, NAME_AT, sessions.table, row * ROW + NAME, NAME_BYTES);
		copy(bytes, OWN_AT, sessions.table, row * ROW + OWN_NONCE, NONCES_BYTES);
		if (keys.cipher.authenticate(keys.group[key], bytes, 0, TEXT_END, bytes, TEXT_END, SEAL_TAG_BYTES) === false)
			return;
		this.network.send(address, port, bytes, HANDSHAKE_BYTES);
	}

	/** Writes the first BODY_OFFSET bytes of a frame from this node to that of the row. */
	private writeHead(target: Uint8Array, at: number, first: number, row: number, key: number): void {
		const { keys, self, sessions } = this;
		const { ids, incarnations } = sessions;
		writeHeader(target, at, keys.clusterLow, self.id, self.incarnation, ids[row], incarnations[row]);
		target[at] = first;
		target[at + 1] = keys.ids[key];
	}

	/** Writes the first BODY_OFFSET bytes of a sealed frame from the node of the row to this one. */
	private writeIncomingHead(target: Uint8Array, at: number, row: number, key: number): void {
		const { keys, self, sessions } = this;
		writeHeader(target, at, keys.clusterLow, sessions.ids[row], sessions.incarnations[row], self.id, self.incarnation);
		target[at] = SEALED;
		target[at + 1] = keys.ids[key];
	}

	/**
	 * Handles a message whose tag is right and whose receiver is this node.
	 * @param key index of its key
	 * @returns the sender's row
	 */
	receive(bytes: Uint8Array, key: number): number {
		const { keys, network, sessions } = this;
		const { cipher } = keys;
		const { flags, table } = sessions;
		const { sourceAddress, sourcePort } = network;
		const row = sessions.take(bytes[SENDER_AT], bytes[SENDER_AT + 1] * 256 + bytes[SENDER_AT + 2]);
		const purpose = bytes[BODY_OFFSET];
		// Only one of the two nodes asks.
		if (this.asks(row) !== (purpose === INVITE || purpose === OFFER)) return row;
		const isSame =
			(flags[row] & HAS_SESSION) !== 0 && cipher.equals(bytes, NAME_AT, table, row * ROW + NAME, NAME_BYTES);
		const other = row * ROW + OTHER_NONCE;
		if (purpose === INVITE) {
			if (isSame) flags[row] |= IS_RENEWING;
			this.open(row, sourceAddress, sourcePort);
			return row;
		}
		if (purpose === ASK) {
			this.prepareNonce(row);
			copy(table, other, bytes, OWN_AT, HANDSHAKE_NONCE_BYTES);
			this.send(OFFER, row, key, sourceAddress, sourcePort);
			return row;
		}
		const repeats = cipher.equals(bytes, OTHER_AT, table, row * ROW + OWN_NONCE, HANDSHAKE_NONCE_BYTES);
		if ((flags[row] & HAS_NONCE) === 0 || !repeats) return row;
		const isRenewing = (flags[row] & IS_RENEWING) !== 0;
		flags[row] &= ~(HAS_NONCE | IS_RENEWING);
		copy(table, other, bytes, OWN_AT, HANDSHAKE_NONCE_BYTES);
		if (purpose === CONFIRM) {
			if (this.make(row, key)) flags[row] |= IS_CONFIRMED;
		} else if (isSame && !isRenewing) {
			// The other node still has the session, so the invitation was replayed or late.
			flags[row] |= IS_CONFIRMED;
		} else if (this.make(row, key)) this.send(CONFIRM, row, key, sourceAddress, sourcePort);
		return row;
	}

	/**
	 * Makes a session from both nonces of the row.
	 * @returns false if the cipher ran out of memory. Then the present session stays, and the members begin again with
	 * new nonces.
	 */
	private make(row: number, key: number): boolean {
		const { keys, sessions } = this;
		// Handshakes are rare, so these buffers are allocated here instead of occupying a board's RAM permanently.
		const salt = new Uint8Array(NONCES_BYTES);
		const info = new Uint8Array(INFO_HEAD_AT + BODY_OFFSET);
		const derived = new Uint8Array(2 * KEY_BYTES + NAME_BYTES);
		const head = new DataView(info.buffer);
		head.setUint8(0, FOR_SESSION);
		head.setUint32(1, keys.clusterHigh);
		head.setUint32(5, keys.clusterLow);
		const { flags, table } = sessions;
		const asks = this.asks(row);
		const half = asks ? 0 : HANDSHAKE_NONCE_BYTES;
		const start = row * ROW;
		copy(salt, half, table, start + OWN_NONCE, HANDSHAKE_NONCE_BYTES);
		copy(salt, HANDSHAKE_NONCE_BYTES - half, table, start + OTHER_NONCE, HANDSHAKE_NONCE_BYTES);
		if (asks) this.writeHead(info, INFO_HEAD_AT, SEALED, row, key);
		else this.writeIncomingHead(info, INFO_HEAD_AT, row, key);
		if (keys.cipher.derive(keys.secrets[key], salt, info, derived) === false) return false;
		this.writeHead(table, start + OUTGOING, SEALED, row, key);
		this.writeIncomingHead(table, start + INCOMING, row, key);
		copy(table, start + OUTGOING_KEY, derived, asks ? 0 : KEY_BYTES, KEY_BYTES);
		copy(table, start + INCOMING_KEY, derived, asks ? KEY_BYTES : 0, KEY_BYTES);
		copy(table, start + NAME, derived, 2 * KEY_BYTES, NAME_BYTES);
		sessions.begin(row);
		flags[row] = (flags[row] & ~(IS_CONFIRMED | HAS_OTHER_KEY)) | HAS_SESSION | IS_NEW;
		this.made++;
		return true;
	}
}
