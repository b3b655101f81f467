/* The natives of a chip's console. The C functions are in serial.c. */
export function consoleOpen() @ "serial_open";
export function consoleRead(target) @ "serial_read";
export function consoleWrite(text) @ "serial_write";
export function consoleWriteBytes(bytes) @ "serial_writeBytes";
export function consoleFlush() @ "serial_flush";
