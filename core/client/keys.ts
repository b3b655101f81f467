/**
 * The keys that Balsa stores for itself. Boards of different releases share them, so a spelling never changes.
 *
 *   pump/w00000000002a        waits for the job or lock "pump", or holds it; 2a is the id of its lease
 *   fuse/r00000000002a        the same for a share or a shared lock
 *   pump/2a, pump/42          an etcd client that waits for "pump", or holds it, while the key is attached to that lease
 *   jobs/00000000002f         an item of the queue "jobs", pushed when the store had revision 2f
 *   jobs/00000000002f/taken   the claim of the board that works on the item
 *   jobs/00000000002f/takes   the item's note: how often it was taken and has failed, and when it expires
 *   jobs/aside/000000000030   the item after a worker has set it aside
 *   balsa/receipt/3           the receipt of member 3
 *   sensors/receipt/c7        the receipt of client 7, whose prefix is "sensors/"
 *   sensors/receipt/t6        names the lease of the values that live for 64 to 127 seconds
 *
 * No other module knows how the key of a waiter is spelled. The id of a lease is the log index of its grant, and may have
 * all 48 bits, because a restored cluster takes its first index from the clock.
 *
 * A program may use such a spelling too. So a key counts as Balsa's only if its lease or its value also fits.
 */
import { asciiOf, copy, utf8Of } from "../bytes.ts";

/** The letter in the key of a waiter that wants a job or lock alone. It waits for all earlier waiters. */
export const EXCLUDING = "w";
/** The letter in the key of a waiter that shares a budget or lock. */
export const SHARING = "r";
/** Bytes of a waiter's key after the name of its job. */
export const WAITER_BYTES = 14;
/** The same for a client of etcd, at most: a slash, and 48 bits in decimal digits. */
export const ETCD_SUFFIX_BYTES_MAX = 16;

/** What follows the key of an item. The two are neighbours, so that one operation can delete both. */
export const CLAIM = "/taken";
export const NOTE = "/takes";
/** What follows the name of a queue and its slash. */
export const ASIDE = "aside/";

/** The prefix of the members' receipts. */
export const OWN_PREFIX = "balsa/";
/** What follows that prefix, or the prefix of a client. */
export const RECEIPTS = "receipt/";

export const LEASE_ID_MAX = 0xffffffffffff;
/** No cluster appends so many entries in its life: at 1,000 a second, that takes 35 years. */
const ENTRIES_MAX = 0xffffffffff;
/** No receipt and no note is longer. */
const VALUE_BYTES_MAX = 64;

/** The hexadecimal digits of a lease's id or of an item's revision, which have 48 bits. */
const ID_DIGITS = 12;
/** The weight of the first of those digits. */
const FIRST_DIGIT_WEIGHT = 0x100000000000;
/** The lengths of NOTE, and of RECEIPTS without its slash. */
const NOTE_BYTES = 6;
const RECEIPT_BYTES = 7;

/** Characters as bytes. */
const SLASH = 0x2f;
const DIGIT_0 = 0x30;
const DIGIT_9 = 0x39;
const LETTER_A = 0x61;
const LETTER_F = 0x66;
const LETTER_R = 0x72;
const LETTER_T = 0x74;
const LETTER_W = 0x77;

export interface Pair {
	readonly key: Uint8Array;
	readonly value: Uint8Array;
	/** The id of the lease to which the key is attached, 0 for none. */
	readonly lease: number;
}

/** @returns one character for each byte, which is enough to recognize Balsa's own spellings */
export function spellingOf(bytes: Uint8Array): string {
	const ascii = asciiOf(bytes, 0, bytes.length);
	if (ascii !== undefined) return ascii;
	let text = "";
	for (let at = 0; at < bytes.length; at++) text += String.fromCharCode(bytes[at]);
	return text;
}

/**
 * It writes the digits itself, because XS takes several times as long by way of a string.
 * @param kind EXCLUDING or SHARING
 */
export function waiterKey(name: string | Uint8Array, kind: string, lease: number): Uint8Array {
	const start = typeof name === "string" ? new Uint8Array(utf8Of(name, false)) : name;
	const { length } = start;
	const key = new Uint8Array(length + WAITER_BYTES);
	copy(key, 0, start, 0, length);
	key[length] = SLASH;
	key[length + 1] = kind.charCodeAt(0);
	const high = lease < 0x1000000 ? 0 : Math.floor(lease / 0x1000000);
	writeSixDigits(key, length + 2, high);
	writeSixDigits(key, length + 8, lease - high * 0x1000000);
	return key;
}

/** @param number of 24 bits */
function writeSixDigits(bytes: Uint8Array, at: number, number: number): void {
	let rest = number | 0;
	for (let index = at + 5; index >= at; index--) {
		const digit = rest & 15;
		bytes[index] = digit + (digit < 10 ? DIGIT_0 : LETTER_A - 10);
		rest >>= 4;
	}
}

/** Writes what follows the job's name in the key of an etcd client. @returns where it ends */
export function writeEtcdSuffix(bytes: Uint8Array, at: number, lease: number, radix: number): number {
	let end = at + 1;
	for (let rest = lease; rest > 0; rest = Math.floor(rest / radix)) end++;
	bytes[at] = SLASH;
	for (let index = end - 1, rest = lease; index > at; index--, rest = Math.floor(rest / radix)) {
		const digit = rest % radix;
		bytes[index] = digit + (digit < 10 ? DIGIT_0 : LETTER_A - 10);
	}
	return end;
}

/** @returns what the keys of all waiters of one kind begin with. Many keys of a program may begin with it too */
export function waiterPrefix(name: string | Uint8Array, kind: string): Uint8Array {
	return waiterKey(name, kind, 0).slice(0, 2 - WAITER_BYTES);
}

/**
 * @param leaseIdMax keeps the program's keys out of the range, such as thousands of NAME/reading/N or NAME/r202612291200
 * @returns the start and the end of a range with all waiters of one kind
 */
export function waiterRange(name: string | Uint8Array, kind: string, leaseIdMax: number): [Uint8Array, Uint8Array] {
	// The last indexes of a log take no commands, so no lease has the highest id.
	return [waiterKey(name, kind, 0), waiterKey(name, kind, Math.min(leaseIdMax + 1, LEASE_ID_MAX))];
}

/**
 * Serves a reader that does not know the log's present index. A cluster's index and revision begin alike, also after a
 * restore, and only its entries move them.
 * @param known any index, revision or id of a lease that this cluster has given out
 * @returns a number that no id of a lease in this cluster exceeds
 */
export function leaseIdBound(known: number): number {
	return Math.min(known + ENTRIES_MAX, LEASE_ID_MAX);
}

/** @returns the name of the job in the key of a waiter */
export function jobNameOf(key: Uint8Array): Uint8Array {
	return key.subarray(0, key.length - WAITER_BYTES);
}

/**
 * @param key begins with the name and a slash
 * @returns false if the key can only be a waiter of another job, such as NAME/tray
 */
export function isInQueueOf(name: Uint8Array, key: Uint8Array): boolean {
	return key.length === name.length + WAITER_BYTES;
}

/** @returns the id of the lease that a key spells in the manner of a waiter, or 0 */
export function spelledLease(key: Uint8Array): number {
	if (key[key.length - WAITER_BYTES] !== SLASH) return 0;
	const end = spellingOf(key.subarray(key.length - WAITER_BYTES));
	return /^\/[wr][0-9a-f]+$/.test(end) ? Number.parseInt(end.slice(2), 16) : 0;
}

/** As `spelledLease`, but 0 for an id that the cluster cannot have reached. That spares a client a question for each key. */
export function possibleLease(
	key: Uint8Array,
	stored: { readonly lease: number; readonly modRevision: number },
): number {
	const id = spelledLease(key);
	return id === stored.lease || id <= leaseIdBound(stored.modRevision) ? id : 0;
}

/** @returns true if the key of a waiter has the letter SHARING */
export function isSharing(key: Uint8Array): boolean {
	return key[key.length - WAITER_BYTES + 1] === SHARING.charCodeAt(0);
}

/**
 * A key is a waiter while the lease that it spells exists. It need not be attached to that lease: somebody may have
 * overwritten the key, and its board will then write it again.
 * @param leases is asked only about a key that is not attached to the lease that it spells
 */
export function isWaiter({ key, lease }: Pair, leases: { hasLease(id: number): boolean }): boolean {
	const id = spelledLease(key);
	return id !== 0 && (id === lease || leases.hasLease(id));
}

/** @param prefix the name of a queue and a slash, with which the key begins */
export function isItem(key: Uint8Array, prefix: Uint8Array): boolean {
	if (key.length !== prefix.length + ID_DIGITS) return false;
	// A queue asks this for each of its keys, and a regular expression takes XS several times as long.
	for (let at = prefix.length; at < key.length; at++) {
		const digit = key[at];
		if (digit < DIGIT_0 || (digit > DIGIT_9 && digit < LETTER_A) || digit > LETTER_F) return false;
	}
	return true;
}

/** @param prefix as for `isItem` */
export function isAside(key: Uint8Array, prefix: Uint8Array): boolean {
	return /^aside\/[0-9a-f]{12}$/.test(spellingOf(key.subarray(prefix.length)));
}

/**
 * The value of a note is "5 takes", or "5 takes CLOCK END" for an item that expires. A suffix such as ",2:31" says that
 * only 2 tries have failed, at the boards 3 and 1. Release 0.4.0 ignores the suffix, and drops it when it writes the note.
 */
export interface Note {
	readonly takes: number;
	/** How many of the takes count as failed tries. Without the suffix, all of them do. */
	readonly failures: number;
	/** One character for each board that has failed the item, the latest last. */
	readonly boards: string;
	/** Names the clock by which the item expires at `endMs`; "" if it never does. */
	readonly clock: string;
	readonly endMs: number;
}

export function noteOf(value: Uint8Array | undefined): Note {
	const found = (value && /^(\d+) takes(?: (\S+) (\d+))?(?:,(\d+):(\w*))?/.exec(spellingOf(value))) || [];
	return {
		takes: Number(found[1] ?? 0),
		failures: Number(found[4] ?? found[1] ?? 0),
		boards: found[5] ?? "",
		clock: found[2] ?? "",
		endMs: Number(found[3] ?? 0),
	};
}

export function noteText({ boards, clock, endMs, failures, takes }: Note): string {
	const text = clock === "" ? `${takes} takes` : `${takes} takes ${clock} ${endMs}`;
	return takes === 0 ? text : `${text},${failures}:${boards}`;
}

export function isNote({ key, value }: Pair): boolean {
	if (key[key.length - NOTE_BYTES] !== SLASH || value.length > VALUE_BYTES_MAX) return false;
	return /\/[0-9a-f]{12}\/takes$/.test(spellingOf(key)) && /^\d+ takes/.test(spellingOf(value));
}

/** @returns true for a receipt, the name of a shared lease, or the note of an item */
export function isBookkeeping(pair: Pair): boolean {
	return isNote(pair) || isReceipt(pair);
}

function isReceipt({ key, value }: Pair): boolean {
	const name = value.length > VALUE_BYTES_MAX ? "" : spellingOf(key);
	if (!name.includes(RECEIPTS) || !/(^balsa\/receipt\/|receipt\/[ct])\d+$/.test(name)) return false;
	return /^([~?][0-9a-z]*|[0-9a-z]{9,14})$/.test(spellingOf(value));
}

/** @returns true for the keys that `list` and `watch` leave out. A zero byte begins the record of a client key */
export function isHidden(pair: Pair, leases: { hasLease(id: number): boolean }): boolean {
	return pair.key[0] === 0 || isWaiter(pair, leases) || isBookkeeping(pair);
}

/** @returns true for each key that `isHidden` may accept, and for few others. It reads a few bytes, and allocates nothing */
export function mayBeHidden(bytes: Uint8Array, key: number, length: number, leaseIdMax: number): boolean {
	let at = key + length - 1;
	while (at > key && bytes[at] !== SLASH) at--;
	const tailBytes = key + length - at;
	if (bytes[key] === 0) return true;
	// "/w" or "/r", and the first digit of an id
	if (tailBytes === WAITER_BYTES && (bytes[at + 1] === LETTER_W || bytes[at + 1] === LETTER_R)) {
		const digit = bytes[at + 2] - (bytes[at + 2] > DIGIT_9 ? LETTER_A - 10 : DIGIT_0);
		if (digit * FIRST_DIGIT_WEIGHT <= leaseIdMax) return true;
	}
	// "/takes" after an item
	const item = at - ID_DIGITS - 1;
	if (tailBytes === NOTE_BYTES && item >= key && bytes[item] === SLASH && bytes[at + 1] === LETTER_T) return true;
	// The first and the last letter of "receipt"
	return at - RECEIPT_BYTES >= key && bytes[at - RECEIPT_BYTES] === LETTER_R && bytes[at - 1] === LETTER_T;
}
