/*
 * The parts of mbed TLS that the emulated board and this machine use: AES-CCM, HMAC-SHA-256 and HKDF. An ESP32 has its
 * own mbed TLS, with accelerators.
 */
#ifndef BALSA_MBEDTLS_PARTS_H
#define BALSA_MBEDTLS_PARTS_H

#include <stddef.h>
#include <stdint.h>

#define MBEDTLS_AES_C
/*
 * The tables are constants in flash. Otherwise 8 KiB of RAM would hold them. This processor rotates a word for free, so
 * one table instead of four is also faster.
 */
#define MBEDTLS_AES_ROM_TABLES
#define MBEDTLS_AES_FEWER_TABLES
#define MBEDTLS_CCM_C
#define MBEDTLS_CIPHER_C
#define MBEDTLS_HKDF_C
#define MBEDTLS_MD_C
#define MBEDTLS_SHA256_C
/* Each block of AES erases its 32 bytes of intermediate values (see below). */
#define MBEDTLS_PLATFORM_ZEROIZE_ALT

/* The library asks for memory for each key and each HMAC (memory.c). */
#define MBEDTLS_PLATFORM_C
#define MBEDTLS_PLATFORM_MEMORY
#define MBEDTLS_PLATFORM_CALLOC_MACRO cryptoTake
#define MBEDTLS_PLATFORM_FREE_MACRO cryptoGive

void *cryptoTake(size_t count, size_t size);
void cryptoGive(void *memory);

/*
 * Erases bytes although nothing reads them any more. Most often they are a few aligned words. Inline, so that AES
 * need not keep its state in memory.
 */
static inline void mbedtls_platform_zeroize(void *bytes, size_t length)
{
	volatile uint32_t *word = bytes;
	volatile uint8_t *byte;

	if (((uintptr_t)bytes & 3) == 0)
		for (; length >= 16; length -= 16, word += 4)
			word[0] = word[1] = word[2] = word[3] = 0;
	for (byte = (volatile uint8_t *)word; length > 0; length--)
		*byte++ = 0;
}

#include "mbedtls/check_config.h"

#endif
