/**
 * The interfaces that a platform provides. Everything above them runs unchanged on a board, on
 * Node.js and in the simulator.
 */

/**
 * Sends and receives datagrams of at most 1,472 bytes (an Ethernet frame less the IPv4 and UDP headers), never
 * fragmented. An address is an IPv4 address as an unsigned 32-bit number, most significant byte
 * first (10.77.0.1 is 0x0a4d0001). A port is 1 to 65535.
 */
export interface Network {
	/** Source of the datagram that `receive` returned last. */
	sourceAddress: number;
	sourcePort: number;
	/**
	 * Takes the next datagram out of a bounded queue into `buffer` from offset 0. The driver drops and counts datagrams
	 * that are empty or longer than the buffer.
	 * @returns its length in bytes; 0 if there is none; or a negative number if it took one that is not for the caller
	 */
	receive(buffer: Uint8Array): number;
	/**
	 * Sends `buffer[0, length)`. If the driver cannot send it now, it drops and counts the datagram and never
	 * throws: the network may lose any datagram too.
	 */
	send(address: number, port: number, buffer: Uint8Array, length: number): void;
	/**
	 * Tells the driver which frames the node listens to. The driver may then drop all others before it wakes the node,
	 * and deliver frames of members and clients before those of unknown peers. The node checks every frame itself, so a
	 * driver may omit this. platform/node/drivers/gate.ts is the rule for drivers that have it.
	 * @param heads the first bytes of frames of clients and members, `BODY_OFFSET` bytes each, the client's
	 * first; the driver keeps a copy
	 * @param seed of the tags of clients' frames, and of nodes' frames that carry a HELLO
	 * @param memberSeed of the tags of all other frames of nodes
	 */
	hear?(heads: Uint8Array, seed: number, memberSeed: number): void;
	/**
	 * Tells the driver that the last datagram may come from someone without the key: it was forged, or it could be a copy.
	 * The driver may then throttle its source. platform/node/drivers/throttle.ts is the rule for drivers that have it.
	 */
	unproven?(): void;
	/** @returns datagrams that the driver dropped since boot for these two. @param reason of core/wire/drops.ts */
	refused?(reason: number): number;
	/** @returns true if frames to and from that member may be dropped until a HELLO has gone to it (core/secure) */
	lacksSession?(id: number, incarnation: number): boolean;
}

/** Why a node stops when the flash does not do what it is told, and there is no other place for the bytes. */
export const FLASH_WORN_TEXT =
	"FLASH_WORN: the flash did not keep what was written; if this happens again, replace the board";

/**
 * NOR flash: a program only clears bits, and an erase sets a whole sector to 0xff.
 * Calls are synchronous and slow. Offsets are in bytes from the start of Balsa's own partition. A call
 * outside the partition, or a program that would set a bit, is a programming error and throws.
 *
 * The power may fail during any call. Once a call has returned, its cells are stable: they read the same until the
 * next call that changes them. After a call that did not return, its cells may read as anything, and differently at
 * each read, until an erase of their sector returns. So the caller programs a sector only if it has erased it since
 * the start (docs/decisions/0014-erases-that-were-cut-off.md).
 */
export interface Flash {
	/** Bytes in the partition, a multiple of `sectorSize`. */
	readonly size: number;
	/** Bytes that one erase sets to 0xff. */
	readonly sectorSize: number;
	/** The longest time that one call may take, in milliseconds. An erase takes longest. */
	readonly stallMsMax: number;
	/** Bytes of a large write that are best programmed at once, a multiple of 256, which is also the default. */
	readonly pageBytes?: number;
	/**
	 * Only for a disk: a program within one aligned block of so many bytes happens as a whole or not at all. The journal
	 * then writes a short record and its trailer at once (decision 31).
	 */
	readonly atomicBytes?: number;
	read(offset: number, target: Uint8Array, targetOffset: number, length: number): void;
	program(offset: number, source: Uint8Array, sourceOffset: number, length: number): void;
	/** @param offset of the sector's first byte */
	erase(offset: number): void;
}

/**
 * Milliseconds since boot. The clock never goes back, never wraps and counts sleep. If it may have stood still, the
 * driver calls `Replica.paused` before the next turn.
 */
export interface Clock {
	milliseconds(): number;
}

/** Unpredictable bits, for nonces and for the seed of a node's own pseudo-random sequence. */
export interface Entropy {
	/** @returns an unsigned 32-bit number */
	random32(): number;
}

/** Bytes of a key of AES-128, of a nonce and of a tag of `Cipher.seal`, and of a hash. */
export const KEY_BYTES = 16;
export const NONCE_BYTES = 13;
export const SEAL_TAG_BYTES = 8;
export const HASH_BYTES = 32;

/** False if the library of a `Cipher` found no memory. Then the result is undefined, and the caller must not use it. */
// biome-ignore lint/suspicious/noConfusingVoidType: a cipher that cannot fail returns nothing
export type CipherOutcome = false | void;

/**
 * Cryptography of the platform: a maintained library, with the chip's accelerators if there are any. Every offset and
 * length is in bytes. A range outside its array is a programming error and throws.
 */
export interface Cipher {
	/**
	 * Encrypts a text and appends its tag: AES-CCM with a nonce of 13 bytes and a tag of 8 bytes (RFC 3610, M = 8 and
	 * L = 2; COSE algorithm 10, AES-CCM-16-64-128). Never use a nonce twice with the same key.
	 * @param key KEY_BYTES from `keyOffset` on
	 * @param target starts with `headBytes` of associated data, has the nonce at `nonceOffset`, and receives the encrypted
	 * text and its tag at `textOffset`
	 * @param source has the text; another array than `target`
	 */
	seal(
		key: Uint8Array,
		keyOffset: number,
		target: Uint8Array,
		headBytes: number,
		nonceOffset: number,
		textOffset: number,
		source: Uint8Array,
		sourceOffset: number,
		length: number,
	): CipherOutcome;
	/**
	 * Checks and decrypts what `seal` wrote.
	 * @param length of the text, without its tag
	 * @param to offset in `bytes` that the text moves to
	 * @returns false if the tag is wrong, or without memory; then the bytes from `textOffset` on are undefined
	 */
	open(
		key: Uint8Array,
		keyOffset: number,
		bytes: Uint8Array,
		headBytes: number,
		nonceOffset: number,
		textOffset: number,
		length: number,
		to: number,
	): boolean;
	/** Writes the first `tagBytes` of HMAC-SHA-256 (RFC 2104) over `bytes[offset, +length)`. @param key all its bytes */
	authenticate(
		key: Uint8Array,
		bytes: Uint8Array,
		offset: number,
		length: number,
		target: Uint8Array,
		targetOffset: number,
		tagBytes: number,
	): CipherOutcome;
	/** Fills `target` with HKDF-SHA-256 (RFC 5869). */
	derive(secret: Uint8Array, salt: Uint8Array, info: Uint8Array, target: Uint8Array): CipherOutcome;
	/** Compares two ranges in a time that does not depend on their bytes. */
	equals(a: Uint8Array, aOffset: number, b: Uint8Array, bOffset: number, length: number): boolean;
}

/** Receives numbered events for people and tests. A platform may keep, print or drop them. */
export interface Trace {
	/** @param event a number of `core/events.ts`, which gives the meaning of `a`, `b` and `c` */
	event(event: number, a: number, b: number, c: number): void;
	/**
	 * Gives the node zeroed memory for its metrics and its latest events and writes, once. Without it, the node keeps none
	 * of them. A board gives a SharedArrayBuffer, which XS keeps outside its heap.
	 */
	memory?(bytes: number): ArrayBufferLike;
}

/** Reports the engine's memory, for the status. Counters since boot never fall. */
export interface Gauges {
	/** @param which a GAUGE number @returns an unsigned integer, 0 if the platform does not know it */
	gauge(which: number): number;
}

/** Bytes of both heaps of XS: in use, and in total. */
export const GAUGE_HEAP_USED_BYTES = 0;
export const GAUGE_HEAP_BYTES = 1;
/** Slots and chunk bytes allocated since boot, including freed ones. */
export const GAUGE_SLOTS_ALLOCATED = 2;
export const GAUGE_CHUNK_BYTES_ALLOCATED = 3;
/** Garbage collections since boot. */
export const GAUGE_COLLECTIONS = 4;
/** The fewest free bytes since boot: of the chip's heap on an ESP32, and after a collection on the emulated board. */
export const GAUGE_HEAP_FREE_MIN = 5;
/** Why the board started: a number of core/text/resets.ts. */
export const GAUGE_RESET_REASON = 6;
/** The time of all garbage collections since boot. */
export const GAUGE_COLLECTION_MICROSECONDS = 7;

/**
 * Two slots for firmware images: one runs, and the other receives an update (docs/update.md). The driver keeps all state
 * of an update. A number of 32 bits names an image. core/replica/admin/firmware-orders.ts decides when each call is allowed.
 */
export interface Firmware {
	/** @param which a FIRMWARE number @returns an unsigned 32-bit number */
	state(which: number): number;
	/** Forgets what the other slot has, and expects an image of so many bytes. @returns false if the flash fails */
	begin(image: number, imageBytes: number): boolean;
	/** Writes the next bytes of the image. It erases at most one sector. @returns false if the flash fails */
	append(source: Uint8Array, offset: number, length: number): boolean;
	/** Checks the received image in flash, and lets the next boot try it once. @returns false if the check fails */
	install(): boolean;
	/** Ends the trial: all later boots use the running image. @returns false if the flash fails */
	confirm(): boolean;
	/** Restarts the board in a moment, so that a response can still leave. */
	restart(): void;
}

/** The image that runs, and its PHASE. */
export const FIRMWARE_RUNNING = 0;
export const FIRMWARE_PHASE = 1;
/** Bytes of the longest image; 0 if the board has no second slot. */
export const FIRMWARE_SLOT_BYTES = 2;
/** The image under way, its bytes, and how many are written. All are 0 after a boot, a failure, and `install`. */
export const FIRMWARE_INCOMING = 3;
export const FIRMWARE_INCOMING_BYTES = 4;
export const FIRMWARE_RECEIVED_BYTES = 5;
export const FIRMWARE_COLUMNS = 6;

export const PHASE_CONFIRMED = 0;
/** The next boot returns to the old image. The driver restarts the board if the trial lasts a minute. */
export const PHASE_ON_TRIAL = 1;
export const PHASE_RESTARTING = 2;
