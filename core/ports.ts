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
	/** Source address of the datagram that `receive` returned last. */
	sourceAddress: number;
	/** Source port of that datagram. */
	sourcePort: number;
	/**
	 * Takes the next datagram out of a bounded queue into `buffer` from offset 0. The driver drops and counts datagrams
	 * that are empty or longer than the buffer.
	 * @returns its length in bytes; 0 if there is none; or a negative number if the datagram that it took is not for the
	 * caller
	 */
	receive(buffer: Uint8Array): number;
	/**
	 * Sends `buffer[0, length)`. If the driver cannot send it now, it drops and counts the datagram and never
	 * throws: the network may lose any datagram too.
	 */
	send(address: number, port: number, buffer: Uint8Array, length: number): void;
	/**
	 * Gives the driver a filter for incoming frames. The driver may then drop all other frames before it wakes the node,
	 * and deliver frames of members and clients before those of unknown peers. The node checks every frame itself, so a
	 * driver may omit this method. platform/node/drivers/gate.ts is the reference for drivers that implement it.
	 * @param heads the expected frame headers, `BODY_OFFSET` bytes each: first that of clients, then those of members.
	 * The driver keeps a copy
	 * @param seed the CRC seed of clients' frames, and of nodes' frames that carry a HELLO
	 * @param memberSeed the CRC seed of all other frames of nodes
	 */
	hear?(heads: Uint8Array, seed: number, memberSeed: number): void;
	/**
	 * Reports that the last datagram does not prove that its sender has a key: it was forged, or it could be a replay.
	 * The driver may then throttle its source. platform/node/drivers/throttle.ts is the reference for drivers that
	 * implement this method.
	 */
	unproven?(): void;
	/**
	 * Counts the datagrams that the driver has dropped since boot because of `hear` or `unproven`.
	 * @param reason a constant of core/wire/drops.ts
	 * @returns how many were dropped for this reason
	 */
	refused?(reason: number): number;
	/**
	 * @returns true if the secure session with this member is not confirmed. Frames to and from the member may then be
	 * dropped until a HELLO is sent to it (core/secure)
	 */
	lacksSession?(id: number, incarnation: number): boolean;
}

/** The message with which a node stops when a flash write fails and there is no spare space to write to instead. */
export const FLASH_WORN_TEXT =
	"FLASH_WORN: the flash did not keep what was written; if this happens again, replace the board";

/**
 * NOR flash: programming only clears bits, and an erase sets a whole sector to 0xff. Calls are synchronous and slow.
 * Offsets are in bytes from the start of Balsa's own partition. A call outside the partition, or a `program` call that
 * would set a bit, is a bug in the caller and throws.
 *
 * The power may fail during any call. Once a call has returned, its cells are stable: they read the same until the next
 * call that changes them. After a call that did not return, its cells may read as anything, and differently at each
 * read, until an erase of their sector returns. So the caller programs a sector only if it has erased it since boot
 * (docs/internals/design.md#half-written-cells).
 */
export interface Flash {
	/** Bytes in the partition, a multiple of `sectorSize`. */
	readonly size: number;
	/** Bytes that one erase sets to 0xff. */
	readonly sectorSize: number;
	/** The longest time that one call may take, in milliseconds. An erase takes longest. */
	readonly stallMsMax: number;
	/** The best size in bytes for each `program` call of a large write: a multiple of 256. The default is 256. */
	readonly pageBytes?: number;
	/**
	 * Only for a disk: a `program` call within one aligned block of this many bytes is atomic. The journal then writes a
	 * short record and its trailer in one call (docs/internals/design.md#records).
	 */
	readonly atomicBytes?: number;
	read(offset: number, target: Uint8Array, targetOffset: number, length: number): void;
	program(offset: number, source: Uint8Array, sourceOffset: number, length: number): void;
	/**
	 * Sets one sector to 0xff.
	 * @param offset of the sector's first byte
	 */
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

/** Bytes of an AES-128 key. */
export const KEY_BYTES = 16;
/** Bytes of the nonce of `Cipher.seal`. */
export const NONCE_BYTES = 13;
/** Bytes of the authentication tag of `Cipher.seal`. */
export const SEAL_TAG_BYTES = 8;
/** Bytes of a SHA-256 hash. */
export const HASH_BYTES = 32;

/** False if the library behind a `Cipher` ran out of memory. Then the output is undefined and must not be used. */
// biome-ignore lint/suspicious/noConfusingVoidType: a cipher that cannot fail returns nothing
export type CipherOutcome = false | void;

/**
 * Cryptography of the platform: a maintained library, with the chip's accelerators if there are any. Every offset and
 * length is in bytes. A range outside its array is a programming error and throws.
 */
export interface Cipher {
	/**
	 * Encrypts a plaintext and appends its tag: AES-CCM with a nonce of 13 bytes and a tag of 8 bytes (RFC 3610, M = 8
	 * and L = 2; COSE algorithm 10, AES-CCM-16-64-128). Never use a nonce twice with the same key.
	 * @param key holds the KEY_BYTES of the key at `keyOffset`
	 * @param target starts with `headBytes` of associated data, has the nonce at `nonceOffset`, and receives the
	 * ciphertext and its tag at `textOffset`
	 * @param source holds the plaintext; it must not be the same array as `target`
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
	 * Verifies and decrypts what `seal` wrote.
	 * @param length of the ciphertext, without its tag
	 * @param to offset in `bytes` at which the plaintext is written
	 * @returns false if the tag is wrong or the library ran out of memory; then the bytes from `textOffset` on are
	 * undefined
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
	/**
	 * Writes the first `tagBytes` of the HMAC-SHA-256 (RFC 2104) of `bytes[offset, +length)` to `target`.
	 * @param key the whole array is the key
	 */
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
	/**
	 * Receives one event.
	 * @param event a constant of `core/events.ts`, which gives the meaning of `a`, `b` and `c`
	 */
	event(event: number, a: number, b: number, c: number): void;
	/**
	 * Allocates zeroed memory for the node's metrics and for its record of recent events and writes. The node calls it
	 * once. Without this method, the node keeps neither. A board returns a SharedArrayBuffer, which XS keeps outside its
	 * heap.
	 */
	memory?(bytes: number): ArrayBufferLike;
}

/** Reports the engine's memory, for the status. The gauges that count since boot never decrease. */
export interface Gauges {
	/**
	 * Reads one gauge.
	 * @param which a GAUGE_ constant
	 * @returns an unsigned integer, 0 if the platform does not know the value
	 */
	gauge(which: number): number;
}

/** Bytes in use in both heaps of XS. */
export const GAUGE_HEAP_USED_BYTES = 0;
/** Total bytes of both heaps of XS. */
export const GAUGE_HEAP_BYTES = 1;
/** XS heap slots allocated since boot, including freed ones. */
export const GAUGE_SLOTS_ALLOCATED = 2;
/** XS chunk bytes allocated since boot, including freed ones. */
export const GAUGE_CHUNK_BYTES_ALLOCATED = 3;
/** Garbage collections since boot. */
export const GAUGE_COLLECTIONS = 4;
/**
 * The low-water mark of free bytes since boot. An ESP32 measures the chip's heap. An emulated board measures after each
 * garbage collection.
 */
export const GAUGE_HEAP_FREE_MIN = 5;
/** Why the board started: an index into `RESETS` of core/text/resets.ts. */
export const GAUGE_RESET_REASON = 6;
/** The time of all garbage collections since boot. */
export const GAUGE_COLLECTION_MICROSECONDS = 7;

/**
 * Two slots for firmware images: one runs, and the other receives an update (docs/update.md). The driver keeps all
 * state of an update. A 32-bit number identifies an image. core/replica/admin/firmware-orders.ts decides when each call
 * is allowed.
 */
export interface Firmware {
	/**
	 * Reads one value of the update's state.
	 * @param which a FIRMWARE_ constant
	 * @returns an unsigned 32-bit number
	 */
	state(which: number): number;
	/**
	 * Discards the contents of the inactive slot, and prepares it for an image of `imageBytes`.
	 * @returns false if the flash fails
	 */
	begin(image: number, imageBytes: number): boolean;
	/**
	 * Writes the next bytes of the image. It erases at most one sector.
	 * @returns false if the flash fails
	 */
	append(source: Uint8Array, offset: number, length: number): boolean;
	/**
	 * Checks the received image in flash, and lets the next boot try it once.
	 * @returns false if the check fails
	 */
	install(): boolean;
	/**
	 * Ends the trial: all later boots use the running image.
	 * @returns false if the flash fails
	 */
	confirm(): boolean;
	/**
	 * Gives a confirmed image up: all later boots use the image that has installed it.
	 * @returns false if the other slot no longer has that image, or if the flash fails
	 */
	revert?(): boolean;
	/** Restarts the board after a short delay, so that a response can still be sent. */
	restart(): void;
}

/** The number of the running image. */
export const FIRMWARE_RUNNING = 0;
/** The phase of the running image: a PHASE_ constant. */
export const FIRMWARE_PHASE = 1;
/** Bytes of the longest image; 0 if the board has no second slot. */
export const FIRMWARE_SLOT_BYTES = 2;
/**
 * The number of the image that is being received. This and the next two values are 0 after a boot, a failure, or
 * `install`.
 */
export const FIRMWARE_INCOMING = 3;
/** The size of the incoming image. */
export const FIRMWARE_INCOMING_BYTES = 4;
/** How many bytes of the incoming image are written. */
export const FIRMWARE_RECEIVED_BYTES = 5;
/** How many FIRMWARE_ values there are. */
export const FIRMWARE_COLUMNS = 6;

export const PHASE_CONFIRMED = 0;
/**
 * The running image is not confirmed, so the next boot returns to the old image. The driver restarts the board if the
 * trial lasts a minute.
 */
export const PHASE_ON_TRIAL = 1;
export const PHASE_RESTARTING = 2;
