/** Only a board that is only a client has this module, because ESP-IDF's code for sleep takes RAM. */

/** Stops the radio, and sleeps. It does not return: the chip boots when the time is over. */
export function deepSleep(milliseconds: number): void;

/** The note has 8 bytes in RTC memory. They last through deep sleep, and are zero after any other reset. */
export function sleepNoteRead(note: Uint8Array): void;
export function sleepNoteWrite(note: Uint8Array): void;
