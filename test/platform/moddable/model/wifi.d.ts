/** The natives of wifi.c. */

/** While true, the driver has no memory, and refuses each call that needs some. */
export function denyDriver(isDenied: boolean): void;
/** The Wi-Fi task hears `count` frames. Frame N has the byte N throughout, and so has the MAC address of its source. */
export function startFrames(length: number, count: number): void;
export function isHearing(): boolean;
export function awaitFrames(): void;
/** Calls back for the last send. */
export function endSend(isAcknowledged: boolean): void;
/** @param event a `wifi_event_t` */
export function postEvent(event: number): void;
/** @returns the arguments of the last send, scan or connection */
export function lastCall(): string;
