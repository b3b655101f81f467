/* What crypto.c gives to a library of cryptography. The sizes are those of core/ports.ts. */
#ifndef BALSA_CIPHER_FRAME_H
#define BALSA_CIPHER_FRAME_H

#include <stdint.h>

#include "range.h"

#define KEY_BYTES 16
#define NONCE_BYTES 13
#define TAG_BYTES 8
#define HASH_BYTES 32

/* What sealing and opening share: the key, and a datagram with its head, its nonce and the place of its text. */
struct Frame {
	const uint8_t *key;
	uint8_t *bytes;
	const uint8_t *nonce;
	uint8_t *text;
	uint32_t size, headBytes, length;
};

#endif
