/** The natives of heap.c. */

/** Denies mbed TLS the block of memory after so many others; -1 for none. @returns true if the last denial took place */
export function denyBlock(others: number): boolean;
