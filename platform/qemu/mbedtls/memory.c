/*
 * Memory for mbed TLS, without a heap: a key schedule of AES for each context of platform/native/crypto.c, and two blocks
 * for HMAC, which gives them back before its call returns.
 */
#include <stdint.h>
#include <string.h>

#include "parts.h"

/* One key schedule of AES takes 280 bytes, or 288 on a machine of 64 bits. A hash takes 108, and HMAC keeps two blocks of 64 beside it. */
#define BLOCK_BYTES 288
#define BLOCKS 12

static struct Block {
	uint64_t bytes[BLOCK_BYTES / sizeof(uint64_t)];
} blocks[BLOCKS];
static uint8_t isTaken[BLOCKS];

void *cryptoTake(size_t count, size_t size)
{
	unsigned block;

	if (count * size > BLOCK_BYTES)
		return NULL;
	for (block = 0; block < BLOCKS; block++)
		if (!isTaken[block]) {
			isTaken[block] = 1;
			return memset(&blocks[block], 0, count * size);
		}
	return NULL;
}

void cryptoGive(void *block)
{
	if (block != NULL)
		isTaken[(struct Block *)block - blocks] = 0;
}
