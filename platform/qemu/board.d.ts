/**
 * The drivers of the emulated board, as XS sees them (board.js binds them to C). None of them allocates. The host program
 * of `host/build/toolchain` has them too, with flash in memory and without a network.
 */

/** Numbers for `counter`. */
export const SLOTS_USED: number;
export const CHUNK_BYTES_USED: number;
/** Slots taken since boot, freed ones included. It never falls. */
export const SLOTS_ALLOCATED: number;
/** Chunk bytes taken since boot, freed ones included. It never falls. */
export const CHUNK_BYTES_ALLOCATED: number;
/** Garbage collections since boot. */
export const COLLECTIONS: number;
export const SLOTS_PEAK: number;
export const CHUNK_BYTES_PEAK: number;
export const SLOTS_CAPACITY: number;
export const CHUNK_BYTES_CAPACITY: number;
/** Most slots of the engine's stack in use since boot. To print numbers, the engine uses the rest as scratch memory. */
export const STACK_PEAK: number;
export const STACK_CAPACITY: number;
/** Most bytes of the machine stack in use since boot. */
export const NATIVE_STACK_PEAK: number;
export const NATIVE_HEAP_USED: number;
/** Ethernet frames, since boot. */
export const FRAMES_RECEIVED: number;
export const FRAMES_SENT: number;
export const DATAGRAMS_RECEIVED: number;
export const DATAGRAMS_SENT: number;
/** Datagrams lost because the queue was full, or because they were empty or longer than the buffer. */
export const DATAGRAMS_DROPPED_RECEIVING: number;
/** Datagrams lost because the transmitter had no room, or because there was no route. */
export const DATAGRAMS_DROPPED_SENDING: number;
/** As the gauges of core/ports.ts. */
export const HEAP_FREE_MIN: number;
export const RESET_REASON: number;
export const COLLECTION_MICROSECONDS: number;
/** The image's functions that run as compact code. */
export const TRANSLATED_FUNCTIONS: number;

/** @returns the counter since boot */
export function counter(which: number): number;

/** Prints a line on the console. */
export function print(text: string): void;
/** Ends the emulator with this exit code. Without semihosting the board restarts instead. */
export function exit(code: number): never;
/** Resets the chip. Memory is lost, and flash stays. */
export function restart(): never;

/**
 * Stops the watchdog until the next restart, for tests and benchmarks that run longer than its four seconds without a
 * turn. Firmware never calls it.
 */
export function stopWatchdog(): void;

/** @returns whole milliseconds since boot; monotonic, and never wraps */
export function milliseconds(): number;
/** @returns microseconds since boot; with `-icount shift=0,sleep=off` thousands of instructions since boot */
export function microseconds(): number;
/** @returns an unsigned 32-bit number; board/entropy.c says how unpredictable it is */
export function random32(): number;

/**
 * Sets the turn function. The event loop calls it now, and then whenever datagrams wait or the time that it returned is
 * over.
 * @param turn returns the milliseconds after which it must be called again at the latest (60,000 at most)
 */
export function setTurn(turn: () => number): void;

/** Opens the board's one UDP socket. A second call moves it to another port. */
export function datagramOpen(port: number): void;
/** As `Network.hear` of core/ports.ts. */
export function datagramHear(heads: Uint8Array, seed: number, memberSeed: number): void;
/** As `Network.unproven`. */
export function datagramUnproven(): void;
/** @returns datagrams refused since boot. @param reason the negative of one of core/wire/drops.ts */
export function datagramRefused(reason: number): number;
/** Copies the next datagram to the start of `target`. @returns its length, or 0 when there is none */
export function datagramReceive(target: Uint8Array): number;
/** @returns the source address of the last received datagram: IPv4, as an unsigned 32-bit number */
export function datagramAddress(): number;
export function datagramPort(): number;
/** Sends `source[0, length)`. A datagram that cannot be sent is lost and counted. */
export function datagramSend(address: number, port: number, source: Uint8Array, length: number): void;
/** @returns the board's own IPv4 address: 10.77.0.N, where N is the last byte of the MAC address */
export function address(): number;

/** @returns bytes of Balsa's partition */
export function flashSize(): number;
/**
 * This and the next two throw a RangeError outside the partition. `flashProgram` also throws one when it would set a bit
 * from 0 to 1, and then writes nothing.
 */
export function flashRead(offset: number, target: Uint8Array, targetOffset: number, length: number): void;
export function flashProgram(offset: number, source: Uint8Array, sourceOffset: number, length: number): void;
/** Sets a sector of 4,096 bytes to 0xff. @param offset that of its first byte */
export function flashErase(offset: number): void;
/** Sets how long a page program (700 at boot) and an erase (45 at boot) take from now on. 0 is no time. */
export function flashSetTimes(pageMicroseconds: number, eraseMilliseconds: number): void;
