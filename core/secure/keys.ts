/**
 * The cluster's secret keys. Two may be live at a time, so that a new one can be given to all members before it is used.
 * Each has an id from 1 to 255, which every frame names.
 *
 *   secret, 32 bytes ──HKDF──▶ group key: HELLO and handshakes between members
 *                    ├─HKDF──▶ client key: frames of clients, a half for each direction. It tells nothing of the secret
 *                    ├─HKDF──▶ key of a client with rights of its own, with its salt (core/replica/kv/users.ts)
 *                    └─HKDF──▶ keys of a session, with the nonces of both members (sessions.ts)
 *
 * The cluster's id is part of each derivation. So a secret that two clusters share gives them different keys.
 * Key files hold derived keys for years. Any other label, salt or length needs a new DERIVATION (core/journal/secret.ts).
 */
import { assert } from "../assert";
import { compare, copy } from "../bytes";
import { type Cipher, HASH_BYTES, KEY_BYTES, SEAL_TAG_BYTES } from "../ports";

const SECRET_BYTES = 32;
/** Keys that are live at the same time. */
const KEYS_MAX = 2;
/** Index of the key that new frames use. */
export const CURRENT = 0;
/** In place of a key's index: there is no such key. */
export const NO_KEY = -1;

const CLUSTER_BYTES = 8;
/** What a key is derived for; the first byte of `info`. */
const FOR_GROUP = 1;
const FOR_CLIENTS = 2;
const FOR_USER = 4;
/** The `info` of a user's key: FOR_USER, the id of the cluster's key, the user in two bytes, and from here on the salt. */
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

/** Derives a key that stays. @throws without memory: nobody can work without this key */
function deriveKey(cipher: Cipher, secret: Uint8Array, salt: Uint8Array, info: Uint8Array, key: Uint8Array): void {
	if (cipher.derive(secret, salt, info, key) === false) throw new Error("no memory to derive a key");
}

/**
 * Derives the key of clients from a secret of the cluster. The holder of a client key cannot act as a member.
 * @returns two keys of AES: first for frames to nodes, then for frames to clients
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
 * @returns two keys of AES, as `clientKey`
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

/** Knows the clients that have rights of their own. */
export interface Directory {
	readonly bytes: Uint8Array;
	/** @returns the offset of a client's salt in `bytes`, or -1 if there is no such client */
	find(user: number): number;
}

export class Keys {
	/** By index: the id, 0 for none; the secret; and what was derived from it. New frames use index CURRENT. */
	readonly ids = new Uint8Array(KEYS_MAX);
	readonly secrets: Uint8Array[] = [];
	readonly group: Uint8Array[] = [];
	readonly clients: Uint8Array[] = [];
	readonly clusterHigh: number;
	readonly clusterLow: number;
	/** null while no client has rights of its own. */
	directory: Directory | null = null;
	/** The last user's key, and the `info` from which it was derived. */
	private readonly userKey = new Uint8Array(2 * KEY_BYTES);
	private readonly userInfo = new Uint8Array(SALT_AT + SALT_BYTES);
	private readonly salt: Uint8Array;
	readonly cipher: Cipher;

	constructor(cipher: Cipher, { clusterHigh, clusterLow }: ClusterId) {
		this.cipher = cipher;
		this.clusterHigh = clusterHigh;
		this.clusterLow = clusterLow;
		this.salt = clusterSalt(this);
	}

	/** Sets the live keys. The first one is used for new frames. @param secrets one or two; the caller must not change them */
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
	 * @param id of the cluster's key
	 * @param user 0 for a client that has the cluster's key
	 * @returns the key of a client, or null
	 */
	ofClient(id: number, user: number): Uint8Array | null {
		const index = this.find(id);
		if (index === NO_KEY) return null;
		return user === 0 ? this.clients[index] : this.ofUser(index, user);
	}

	/** Derives the key of a user as `keyOfUser` does, unless it was the last one too. Any datagram can ask for that. */
	private ofUser(index: number, user: number): Uint8Array | null {
		const { directory, ids, userInfo, userKey } = this;
		const salt = directory === null ? -1 : directory.find(user);
		if (directory === null || salt < 0) return null;
		const isSame = userInfo[1] === ids[index] && userInfo[2] * 256 + userInfo[3] === user;
		if (isSame && compare(userInfo, SALT_AT, SALT_BYTES, directory.bytes, salt, SALT_BYTES) === 0) return userKey;
		writeUserInfo(userInfo, ids[index], user, directory.bytes, salt);
		if (this.cipher.derive(this.secrets[index], this.salt, userInfo, userKey) !== false) return userKey;
		// Without memory, `userKey` may still be that of the user before.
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
