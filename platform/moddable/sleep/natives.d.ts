/** Only a board that is only a client has this module, because ESP-IDF's code for sleep takes RAM. */

/** Stops the radio, and sleeps. It does not return: the chip boots when the time is over. */
export function deepSleep(milliseconds: number): void;
