/*
 * The last 4 KiB of the mapped file are not flash. The host uses them to control the board while it runs. All words are
 * little-endian. 0 and 0xffffffff mean the default.
 */
#ifndef BALSA_CONTROL_H
#define BALSA_CONTROL_H

#include "registers.h"

typedef struct {
	/* +0: milliseconds that a sector erase takes */
	volatile uint32_t eraseMilliseconds;
	/* +4: microseconds that a page program takes */
	volatile uint32_t pageMicroseconds;
	/* +8: bytes of Balsa's partition, from the start of the file */
	volatile uint32_t partitionBytes;
	/* +12: the power fails in the middle of the byte with this number, among those that are programmed from now on */
	volatile uint32_t tornByte;
	/* +16: random bytes, see entropy.c */
	volatile uint32_t seed[4];
	/* +32: by pin, the level of an input of an application */
	volatile uint8_t inputs[64];
	/* +96: by pin, one more than the millivolts at an analog input of an application */
	volatile uint16_t millivolts[64];
	/* +224: the host's time, in seconds since 1970 */
	volatile uint32_t seconds;
	/* +228: the number of the post that the host has sent last, times 1024, plus its outcome */
	volatile uint32_t postAnswer;
} Control;

enum { INPUT_LOW = 1, INPUT_HIGH = 2 };

#define CONTROL_BYTES 4096u
#define CONTROL ((Control*)(uintptr_t)(PSRAM + PSRAM_BYTES - CONTROL_BYTES))

#endif
