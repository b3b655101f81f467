/* A range of bytes that belongs to the caller, and the little-endian words in it. */
#ifndef BALSA_RANGE_H
#define BALSA_RANGE_H

#include <stdint.h>

struct Bytes {
	uint8_t *data;
	uint32_t size;
};

typedef uint32_t __attribute__((may_alias)) AlignedWord;

/* A word need not be aligned. On a chip, a memcpy of it would be a call. */
static inline __attribute__((always_inline)) uint32_t wordAt(const uint8_t *at)
{
	if ((uintptr_t)at % 4 == 0)
		return *(const AlignedWord *)(const void *)at;
	return at[0] | (uint32_t)at[1] << 8 | (uint32_t)at[2] << 16 | (uint32_t)at[3] << 24;
}

/* Reads an integer of 1, 2 or 4 bytes. */
static inline uint32_t integerAt(const uint8_t *at, uint32_t size)
{
	return size == 1 ? at[0] : size == 2 ? at[0] | (uint32_t)at[1] << 8 : wordAt(at);
}

static inline __attribute__((always_inline)) void putWord(uint8_t *at, uint32_t word)
{
	if ((uintptr_t)at % 4 == 0)
		*(AlignedWord *)(void *)at = word;
	else
		for (int k = 0; k < 4; k++, word >>= 8)
			at[k] = (uint8_t)word;
}

#endif
