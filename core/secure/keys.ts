/**
 * The cluster keys, and the keys that are derived from them. Two may be live at a time, so that a new one can be given
 * to all members before it is used. Each has an id from 1 to 255, which every frame names.
 *
 *   secret, 32 bytes ──HKDF──▶ group key: HELLO and handshakes between members
 *                    ├─HKDF──▶ client key: frames of clients, a half for each direction. It does not reveal the secret
 *                    ├─HKDF──▶ key of a client with rights of its own, with its salt (core/replica/kv/users.ts)
 *                    └─HKDF──▶ keys of a session, with the nonces of both members (sessions.ts)
 *
 * The cluster's id is part of each derivation. So a secret that two clusters share gives them different keys. Key files
 * hold derived keys for years. Any other label, salt or length needs a new DERIVATION (core/journal/secret.ts).
 */

import { assert } from "../assert.ts";
import { compare, copy } from "../bytes.ts";
import { Columns } from "../columns.ts";
import { type Cipher, HASH_BYTES, KEY_BYTES, SEAL_TAG_BYTES } from "../ports.ts";

const SECRET_BYTES = 32;
/** Keys that are live at the same time. */
const KEYS_MAX = 2;
/** Index of the key that new frames use. */
export const CURRENT = 0;
/** The key index that means "no such key". */
export const NO_KEY = -1;

const CLUSTER_BYTES = 8;
/** What a key is derived for; the first byte of `info`. */
const FOR_GROUP = 1;
const FOR_CLIENTS = 2;
const FOR_USER = 4;
/**
 * The `info` of a user's key is FOR_USER, the id of the cluster key, the user id in two bytes, and the salt at this
 * offset.
 */
const SALT_AT = 4;
const SALT_BYTES = 8;

interface ClusterId {
	readonly clusterHigh: number;
	readonly clusterLow: number;
}

interface Secret {
	readonly id: number;
	/** SECRET_BYTES. */
	readonly bytes: Uint8Array;
}

/** @returns the cluster's id, with which every derivation begins */
function clusterSalt({ clusterHigh, clusterLow }: ClusterId): Uint8Array {
	const view = new DataView(new ArrayBuffer(CLUSTER_BYTES));
	view.setUint32(0, clusterHigh);
	view.setUint32(4, clusterLow);
	return new Uint8Array(view.buffer);
}

/**
 * Derives a long-lived key.
 * @throws if the cipher runs out of memory, because nothing works without this key
 */
function deriveKey(cipher: Cipher, secret: Uint8Array, salt: Uint8Array, info: Uint8Array, key: Uint8Array): void {
	if (cipher.derive(secret, salt, info, key) === false) throw new Error("no memory to derive a key");
}

/**
 * Derives the key of clients from a secret of the cluster. The holder of a client key cannot act as a member.
 * @returns two AES keys: the first for frames to nodes, the second for frames to clients
 */
export function clientKey(cipher: Cipher, cluster: ClusterId, { bytes, id }: Secret): Uint8Array {
	const key = new Uint8Array(2 * KEY_BYTES);
	deriveKey(cipher, bytes, clusterSalt(cluster), new Uint8Array([FOR_CLIENTS, id]), key);
	return key;
}

function writeUserInfo(info: Uint8Array, id: number, user: number, salt: Uint8Array, saltOffset: number): void {
	info[0] = FOR_USER;
	info[1] = id;
	info[2] = user >>> 8;
	info[3] = user;
	copy(info, SALT_AT, salt, saltOffset, SALT_BYTES);
}

/**
 * Derives the key of a client that has rights of its own.
 * @param salt SALT_BYTES, which belong to this client alone
 * @returns two AES keys, as `clientKey`
 */
export function keyOfUser(
	cipher: Cipher,
	cluster: ClusterId,
	{ bytes, id }: Secret,
	user: number,
	salt: Uint8Array,
): Uint8Array {
	const key = new Uint8Array(2 * KEY_BYTES);
	const info = new Uint8Array(SALT_AT + SALT_BYTES);
	writeUserInfo(info, id, user, salt, 0);
	deriveKey(cipher, bytes, clusterSalt(cluster), info, key);
	return key;
}

/** Looks up users: the clients that have rights of their own. */
export interface Directory {
	readonly bytes: Uint8Array;
	/** @returns the offset of a client's salt in `bytes`, or -1 if there is no such client */
	find(user: number): number;
}

export class Keys {
	/** By index: the id of the cluster key, 0 for none. New frames use index CURRENT. */
	readonly ids: Uint8Array;
	/** By index: the secret. */
	readonly secrets: Uint8Array[] = [];
	/** By index: the group key. */
	readonly group: Uint8Array[] = [];
	/** By index: the client key. */
	readonly clients: Uint8Array[] = [];
	readonly clusterHigh: number;
	readonly clusterLow: number;
	/** null while no client has rights of its own. */
	directory: Directory | null = null;
	/** The key of the last user, cached to save a derivation. */
	private readonly userKey: Uint8Array;
	/** The `info` from which `userKey` was derived. */
	private readonly userInfo: Uint8Array;
	private readonly salt: Uint8Array;
	readonly cipher: Cipher;

	constructor(cipher: Cipher, { clusterHigh, clusterLow }: ClusterId) {
		this.cipher = cipher;
		this.clusterHigh = clusterHigh;
		this.clusterLow = clusterLow;
		this.salt = clusterSalt(this);
		const columns = new Columns(1, 2 * KEY_BYTES + SALT_AT + SALT_BYTES + KEYS_MAX);
		this.userKey = columns.uint8(2 * KEY_BYTES);
		this.userInfo = columns.uint8(SALT_AT + SALT_BYTES);
		this.ids = columns.uint8(KEYS_MAX);
		columns.end();
	}

	/**
	 * Sets the live keys. The first one is used for new frames.
	 * @param secrets one or two; the caller must not change them
	 */
	set(secrets: readonly Secret[]): void {
		const { cipher, clients, group, ids } = this;
		assert(secrets.length > 0 && secrets.length <= KEYS_MAX, "no key, or too many");
		for (let index = 0; index < KEYS_MAX; index++) ids[index] = 0;
		this.userInfo.fill(0);
		for (let index = 0; index < secrets.length; index++) {
			const { bytes, id } = secrets[index];
			assert(id > 0 && id < 256 && this.find(id) === NO_KEY, "two keys have the same id");
			assert(bytes.length === SECRET_BYTES, "a key has another length");
			ids[index] = id;
			this.secrets[index] = bytes;
			group[index] = new Uint8Array(HASH_BYTES);
			deriveKey(cipher, bytes, this.salt, new Uint8Array([FOR_GROUP, id]), group[index]);
			clients[index] = clientKey(cipher, this, secrets[index]);
		}
	}

	/**
	 * Checks the tag at the end of `bytes[0, length)`.
	 * @param tag room for SEAL_TAG_BYTES
	 * @returns the offset of the tag, 0 if no holder of the key at `index` made it
	 */
	check(index: number, bytes: Uint8Array, length: number, tag: Uint8Array): number {
		const { cipher } = this;
		const end = length - SEAL_TAG_BYTES;
		if (end <= 0) return 0;
		if (cipher.authenticate(this.group[index], bytes, 0, end, tag, 0, SEAL_TAG_BYTES) === false) return 0;
		return cipher.equals(bytes, end, tag, 0, SEAL_TAG_BYTES) ? end : 0;
	}

	/**
	 * Returns the key that a client's frame names, or null if there is no such key.
	 * @param id of the cluster key
	 * @param user the user's id; 0 for the client key that has all rights
	 */
	ofClient(id: number, user: number): Uint8Array | null {
		const index = this.find(id);
		if (index === NO_KEY) return null;
		return user === 0 ? this.clients[index] : this.ofUser(index, user);
	}

	/**
	 * Derives a user's key as `keyOfUser` does, unless it is cached. Even a forged datagram can cause this derivation.
	 */
	private ofUser(index: number, user: number): Uint8Array | null {
		const { directory, ids, userInfo, userKey } = this;
		const salt = directory === null ? -1 : directory.find(user);
		if (directory === null || salt < 0) return null;
		const isSame = userInfo[1] === ids[index] && userInfo[2] * 256 + userInfo[3] === user;
		if (isSame && compare(userInfo, SALT_AT, SALT_BYTES, directory.bytes, salt, SALT_BYTES) === 0) return userKey;
		writeUserInfo(userInfo, ids[index], user, directory.bytes, salt);
		if (this.cipher.derive(this.secrets[index], this.salt, userInfo, userKey) !== false) return userKey;
		// The derivation ran out of memory, so `userKey` may still be the previous user's key. Invalidate the cache.
		userInfo.fill(0);
		return null;
	}

	/** @returns the key's index, or NO_KEY */
	find(id: number): number {
		const { ids } = this;
		if (id === 0) return NO_KEY;
		return ids[0] === id ? 0 : ids[1] === id ? 1 : NO_KEY;
	}
}
