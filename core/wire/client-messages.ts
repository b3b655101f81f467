/**
 * The messages between clients and nodes: their kinds and the columns of their rows, in the order
 * of the wire (core/wire/messages.cddl). core/raft/data/messages.ts has the messages between members.
 */

/** A client's request that changes something, or asks a node about itself. Nodes never send it. */
export const REQUEST = 16;
/** A node's answer to a REQUEST. */
export const RESPONSE = 17;
/** A node's answer to a question about itself. */
export const STATUS_RESPONSE = 18;
/** A client's read of the store. */
export const READ_REQUEST = 19;
/** A node's answer to a READ_REQUEST. */
export const READ_RESPONSE = 20;

/** @returns true for a kind of message that members send each other */
export function isPeerMessage(kind: number): boolean {
	return kind < REQUEST || kind > READ_RESPONSE;
}

/** @returns true for a read that the receiving node serves itself */
export function isNodeRead(operation: number): boolean {
	return operation >= OPERATION_FOLLOWER_GET && operation <= OPERATION_LOCAL_RANGE;
}

/** @returns true for a read that the leader serves */
export function isLeaderRead(operation: number): boolean {
	return operation === OPERATION_GET || operation === OPERATION_RANGE || isLeaseOperation(operation);
}

/** @returns true for a keep-alive and for a question about leases */
export function isLeaseOperation(operation: number): boolean {
	return operation >= OPERATION_KEEP_ALIVE && operation <= OPERATION_LEASES;
}

/** @returns true for a question about the node itself, which any node answers at any time */
export function isAboutNode(operation: number): boolean {
	if (operation === OPERATION_STATUS || operation === OPERATION_PEERS) return true;
	return operation === OPERATION_METRICS || operation === OPERATION_RECORDS;
}

/** @returns the id of a request, made of 32 bits of the nonce and 21 of its number: exact in a double, and never 0 */
export function requestId(nonceLow: number, request: number): number {
	return nonceLow * 0x200000 + (request % 0x1fffff) + 1;
}

/** @returns the kind of message that requests an operation */
export function requestKind(operation: number): number {
	return isLeaderRead(operation) || isNodeRead(operation) || operation === OPERATION_WATCH ? READ_REQUEST : REQUEST;
}

/** @returns the kind of message that answers an operation */
export function responseKind(operation: number): number {
	if (isAboutNode(operation)) return STATUS_RESPONSE;
	return requestKind(operation) === READ_REQUEST ? READ_RESPONSE : RESPONSE;
}

/** @returns true for an operation that only the node that receives it can answer */
export function isNodeLocal(operation: number): boolean {
	if (
		operation === OPERATION_DRAIN ||
		operation === OPERATION_KEYS ||
		operation === OPERATION_UPDATE ||
		operation === OPERATION_WIFI ||
		operation === OPERATION_WATCH ||
		isNodeRead(operation)
	)
		return true;
	return responseKind(operation) === STATUS_RESPONSE;
}

/** First columns of every message: kind, client's 64-bit nonce as two u32, its request's number, u32; all echoed. */
export const NONCE_HIGH = 1;
export const NONCE_LOW = 2;
export const REQUEST_NUMBER = 3;
export const STATUS_RESPONSE_COLUMNS = 4;

/** @returns true for an operation whose answer is a page, of which the client may limit the size */
export function isPaged(operation: number): boolean {
	if (operation === OPERATION_LEASE || operation === OPERATION_LEASES || operation === OPERATION_WATCH) return true;
	return operation === OPERATION_RANGE || operation === OPERATION_FOLLOWER_RANGE || operation === OPERATION_LOCAL_RANGE;
}

/**
 * Columns of REQUEST [kind, nonce high, nonce low, request, operation u8, limit u16, bytes u16] + first string + second
 * string.
 */
export const REQUEST_OPERATION = 4;
/** Reads of a range: the most pairs wanted, 0 for as many as fit. Some orders use it in their own way (below). Else 0. */
export const REQUEST_LIMIT = 5;
/** Reads of a range: the most bytes of the page, 0 for as many as fit. A single pair is sent even if it is longer. */
export const REQUEST_BYTES = 6;
export const REQUEST_COLUMNS = 7;

/**
 * Opens a session. The first string is the command. From level 3 on, the limit may be the bytes of the client's next
 * command. Then the leader may answer with an offer, and the client sends that command with an opening (core/opening.ts).
 */
export const OPERATION_REGISTER = 1;
/**
 * Applies a command. The first string is the command, which the leader copies verbatim into the entry. For a state
 * machine of one's own, the limit is the bit of a lane, and the second string is empty or has the leader's offer as one
 * integer (core/client/commands.ts).
 */
export const OPERATION_WRITE = 2;
/** The limit of a write to the store that a person has asked for. It may take the spare room (core/store/headroom.ts). */
export const WRITE_BY_PERSON = 1;
/** The most commands of one's own that a client has under way at once. */
export const LANES = 8;
/** READ_REQUEST: linearizable read of one key, the first string, from the leader. */
export const OPERATION_GET = 3;
/** As GET, of a range. It begins at the first string and ends before the second; an empty second has no end. */
export const OPERATION_RANGE = 4;
/** Status of the node that receives it. Any node answers at any time. */
export const OPERATION_STATUS = 5;
/** The members page (core/replica/admin/members.ts). The leader answers; with MEMBERS_OF_ANY as the limit, any node does. */
export const OPERATION_MEMBERS = 6;
export const MEMBERS_OF_ANY = 1;
/**
 * Changes the configuration. The first string is the new one, as core/wire/configuration.ts encodes it, with the index
 * of the one that the client has seen. The answer is the members page when the change is done.
 */
export const OPERATION_CHANGE = 7;
/** Linearizable, from any node (thesis §6.4, read index). Strings as for GET and RANGE. */
export const OPERATION_FOLLOWER_GET = 10;
export const OPERATION_FOLLOWER_RANGE = 11;
/** From the state that the node has applied, however old. The answer gives its age. */
export const OPERATION_LOCAL_GET = 12;
export const OPERATION_LOCAL_RANGE = 13;
/** Hands over leadership. The limit is the target's id, or 0 to let the leader choose a voter. */
export const OPERATION_TRANSFER = 20;
/**
 * Drains the node that receives it, or ends the draining. A draining node hands over leadership and refuses it. The
 * limit is the order's number (core/raft/hand-over.ts).
 */
export const OPERATION_DRAIN = 21;
/** What a leader knows about its peers (core/wire/status.ts, PEER_COLUMNS). Any node answers at any time. */
export const OPERATION_PEERS = 22;
/** As the limit of OPERATION_PEERS, it asks where the node reaches its peers now (`addresses` in messages.cddl). */
export const PEERS_ADDRESSES = 1;
/** A row of that answer has an id, an address and a port. */
export const ADDRESS_COLUMNS = 3;
/** The node's status with its metrics, and a page of one of its rings (core/wire/records.ts). */
export const OPERATION_METRICS = 27;
export const OPERATION_RECORDS = 28;
/**
 * Changes the keys of the node that receives it (core/replica/admin/key-orders.ts). The limit is the step. The first string
 * has the key's id, and for KEYS_ADD the key.
 */
export const OPERATION_KEYS = 23;
export const KEYS_ADD = 1;
export const KEYS_USE = 2;
export const KEYS_REMOVE = 3;
/**
 * One step of an update of the node that receives it (core/replica/admin/firmware-orders.ts). The limit is the step. The first
 * string has two integers: an image, and its length (BEGIN), the offset of the second string in it (WRITE), or 0. The
 * answer's string has the FIRMWARE numbers of core/ports.ts after the step.
 */
export const OPERATION_UPDATE = 26;
export const UPDATE_LOOK = 0;
export const UPDATE_BEGIN = 1;
export const UPDATE_WRITE = 2;
export const UPDATE_INSTALL = 3;
export const UPDATE_CONFIRM = 4;
export const UPDATE_REJECT = 5;
/** Returns from a confirmed image to the one before it. */
export const UPDATE_REVERT = 6;
/**
 * READ_REQUEST, confirmed as a linearizable read and not logged: gives a lease its full time again. The revision is the
 * lease's id. The client counts the time from the moment at which it first sent the request.
 */
export const OPERATION_KEEP_ALIVE = 30;
/**
 * READ_REQUEST, linearizable: the time of the lease whose id is the revision, and a page of its keys without values.
 * The page begins at the first string.
 */
export const OPERATION_LEASE = 31;
/** READ_REQUEST, linearizable: a page of the leases whose ids are above the revision (core/replica/kv/lease-reads.ts). */
export const OPERATION_LEASES = 32;
/**
 * READ_REQUEST, to any node: events from a revision on, as soon as there are some (core/replica/kv/watches.ts). The second
 * string is empty for the one key, a zero byte for all keys from it on, and else the key before which the range ends.
 */
export const OPERATION_WATCH = 33;
/** Asks the leader for the time of day. The first string is empty, or offers a time (core/wire/time.ts). */
export const OPERATION_TIME = 34;
/** Gives the leader a member's report, and asks for all reports (core/wire/problems.ts). The limit is the member's id. */
export const OPERATION_PROBLEMS = 35;
/** The same for the posts that the store has not recorded (application/alerts/gossip.ts). */
export const OPERATION_GOSSIP = 36;
/**
 * Asks the board that receives it for the names of its Wi-Fi networks. The first string may be an order
 * that changes them (firmware/board/networks.ts).
 */
export const OPERATION_WIFI = 29;

/**
 * Columns of RESPONSE [kind, nonce high, nonce low, request, reason u16, leader u8, term u32,
 * revision u48, session u48, create revision u48, modification revision u48, version u32, more u1] + string.
 */
export const RESPONSE_REASON = 4;
/** Id of the leader that the node knows, 0 if it knows none. */
export const RESPONSE_LEADER = 5;
export const RESPONSE_TERM = 6;
/** Revision of the store to which the answer belongs. */
export const RESPONSE_REVISION = 7;
/** REGISTER, and a command behind an opening: id of the session. A command of one's own with an offer: its index. Else 0. */
export const RESPONSE_SESSION = 8;
/**
 * Of the key. GRANT: the id of the lease. The modification revision for a WATCH: that of the node's store; for a
 * TRANSACTION: its revision if it changed a key, else 0.
 */
export const RESPONSE_CREATE_REVISION = 9;
export const RESPONSE_MOD_REVISION = 10;
/**
 * For a REGISTER that opens no session yet: the log index that the next command must carry instead of a session id. The
 * same with NOT_READY, for a command of one's own.
 */
export const RESPONSE_OFFER = RESPONSE_CREATE_REVISION;
/** Of the key. A write of several keys: the number of deleted ones. A TRANSACTION: 1 if its comparisons held. */
export const RESPONSE_VERSION = 11;
/**
 * RANGE: 1 if the page does not hold all pairs. The next page begins at the last key followed by a zero byte.
 * With a session: 1 from level 3 on.
 * With a refusal that `isChangeable` (core/command.ts): 1 if the member leads, and knows that it has accepted no copy
 * of the write.
 */
export const RESPONSE_MORE = 12;
export const RESPONSE_COLUMNS = 13;

/** READ_REQUEST [the columns of REQUEST, not before u48, revision u48, flags u8] + two strings. */
export const READ_REQUEST_OPERATION = REQUEST_OPERATION;
export const READ_REQUEST_LIMIT = REQUEST_LIMIT;
export const READ_REQUEST_BYTES = REQUEST_BYTES;
/** The node waits until its store has this revision, 0 for none. */
export const READ_REQUEST_NOT_BEFORE = 7;
/** The revision at which the state is read, 0 for the latest. KEEP_ALIVE, LEASE, LEASES: the id of a lease. */
export const READ_REQUEST_REVISION = 8;
/** Reads of a range: KEYS_ONLY or COUNT_ONLY (core/range-flags.ts), or 0. */
export const READ_REQUEST_FLAGS = 9;
export const READ_REQUEST_COLUMNS = 10;
/** Flag of a KEEP_ALIVE: the lease is to last its seconds and no longer (core/replica/kv/lease-clock.ts). */
export const KEEP_ALIVE_EXACT = 32;
/** Flag of a KEEP_ALIVE whose limit is the id of the member that sends it: that member holds a job. */
export const KEEP_ALIVE_HOLDER = 64;
/** WATCH: how many events of the first revision the client already has. */
export const WATCH_REQUEST_SKIP = REQUEST_LIMIT;
/** WATCH: how long the node may wait for an event, in milliseconds. Then it answers without one. 0 for no wait. */
export const WATCH_REQUEST_WAIT_MS = READ_REQUEST_NOT_BEFORE;
/** WATCH: the first revision that the client wants. 0 asks where the store is now; the watch begins after that. */
export const WATCH_REQUEST_REVISION = READ_REQUEST_REVISION;

/** READ_RESPONSE [the columns of RESPONSE, index u48] + string. The age of the state replaces the session. */
export const READ_RESPONSE_AGE_MS = RESPONSE_SESSION;
/** Reads of a range: how many keys the page has, or with COUNT_ONLY, the range. It replaces the version. */
export const READ_RESPONSE_COUNT = RESPONSE_VERSION;
/** GET: id of the key's lease, 0 for none. WATCH: 1 if the page ends within a revision. It replaces the flag of a range. */
export const READ_RESPONSE_LEASE = RESPONSE_MORE;
/** KEEP_ALIVE, LEASE: seconds for which the lease was granted. They replace the create revision. */
export const READ_RESPONSE_SECONDS = RESPONSE_CREATE_REVISION;
/** KEEP_ALIVE, LEASE: milliseconds until the leader ends the lease. They replace the modification revision. */
export const READ_RESPONSE_REMAINING_MS = RESPONSE_MOD_REVISION;
/** The last log index that the state includes. */
export const READ_RESPONSE_INDEX = 13;
export const READ_RESPONSE_COLUMNS = 14;
/** The age if the node has heard no leader since it started. */
export const AGE_UNKNOWN = 0xffffffffffff;

/** Columns of the widest message. The decoder puts offsets and lengths of the strings after them. */
const COLUMNS_MAX = READ_RESPONSE_COLUMNS;

/** The record for decoding and writing datagrams between clients and nodes. It is reused for all of them. */
export class ClientMessage {
	/** The row, kind first. After the columns of the widest kind the decoder puts offset and length of each string. */
	readonly fields = new Float64Array(COLUMNS_MAX + 4);
	/** The same memory as `fields`, for core/bytes. */
	readonly row: DataView;
	/** After decoding: the message's strings in the datagram's buffer. A string that the message lacks has length 0. */
	offset = 0;
	length = 0;
	secondOffset = 0;
	secondLength = 0;

	constructor() {
		this.row = new DataView(this.fields.buffer);
	}
}
