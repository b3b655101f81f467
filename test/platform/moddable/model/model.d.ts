/** The natives of the C files in this folder. */

/** Gives the flash power, which fails during the program or erase after `writes` others; -1 for never. */
export function powerOn(writes: number): void;

/** Starts lwIP's thread, with the address 192.168.1.11. */
export function startStack(): void;
/** Without a link, lwIP has no route. At the start there is one. */
export function setLink(isUp: boolean): void;
/** Another thread sends a datagram `count` times, from the ports 1 to `count` of 192.168.1.2. */
export function startRadio(address: number, port: number, payload: Uint8Array, count: number): void;
/** The radio is busy until lwIP has handled its last packet. */
export function isRadioBusy(): boolean;
export function awaitRadio(): void;
/** @returns the last IP packet that left */
export function lastSent(): ArrayBuffer;
/** @returns how many blocks of memory lwIP has */
export function blocks(): number;
export function denyMemory(isDenied: boolean): void;
/** Sets how many of the ten places of the machine's queue hold messages of other drivers. */
export function occupyQueue(places: number): void;
/** Delivers the messages of the socket. @returns how many */
export function serveQueue(): number;
