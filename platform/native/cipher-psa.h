/*
 * The functions of cipher-mbedtls.h by the PSA Crypto API. ESP-IDF 6 has mbed TLS 4, which has no other interface, and puts
 * the chip's accelerators behind it.
 *
 * Moddable compiles this file without ESP-IDF's configuration of the library. The sizes of the library's operation objects
 * depend on that configuration, so only calls that need no such object are used here.
 */
#ifndef BALSA_CIPHER_PSA_H
#define BALSA_CIPHER_PSA_H

#include <string.h>

#include "mbedtls/platform_util.h"
#include "psa/crypto.h"

#include "cipher-frame.h"

#define CIPHER_IS_MISUSE(ERROR) ((ERROR) == PSA_ERROR_INVALID_ARGUMENT || (ERROR) == PSA_ERROR_NOT_SUPPORTED)
#define CIPHER_CCM PSA_ALG_AEAD_WITH_SHORTENED_TAG(PSA_ALG_CCM, TAG_BYTES)
#define CIPHER_HMAC PSA_ALG_HMAC(PSA_ALG_SHA_256)
/* The longest `info` of RFC 5869's vectors. Balsa's have less than 20 bytes. */
#define CIPHER_INFO_BYTES_MAX 80
/* A whole datagram. */
#define CIPHER_SEALED_BYTES_MAX 1472

typedef psa_key_id_t CipherKey;

static inline int cipherImport(CipherKey *key, psa_key_type_t type, const uint8_t *bytes, size_t size)
{
	psa_key_attributes_t attributes = PSA_KEY_ATTRIBUTES_INIT;
	int isAes = type == PSA_KEY_TYPE_AES;
	int error = psa_crypto_init();

	psa_set_key_type(&attributes, type);
	psa_set_key_algorithm(&attributes, isAes ? CIPHER_CCM : CIPHER_HMAC);
	psa_set_key_usage_flags(&attributes, isAes ? PSA_KEY_USAGE_ENCRYPT | PSA_KEY_USAGE_DECRYPT : PSA_KEY_USAGE_SIGN_MESSAGE);
	*key = 0;
	return error != 0 ? error : psa_import_key(&attributes, bytes, size, key);
}

static inline int cipherSetKey(CipherKey *key, const uint8_t *bytes)
{
	(void)psa_destroy_key(*key);
	return cipherImport(key, PSA_KEY_TYPE_AES, bytes, KEY_BYTES);
}

static inline int cipherSeal(CipherKey *key, const struct Frame *frame, const uint8_t *source)
{
	size_t written;

	return psa_aead_encrypt(*key, CIPHER_CCM, frame->nonce, NONCE_BYTES, frame->bytes, frame->headBytes, source, frame->length,
		frame->text, frame->length + TAG_BYTES, &written);
}

/* ESP-IDF does not let input and output overlap (MBEDTLS_PSA_ASSUME_EXCLUSIVE_BUFFERS), so the input is a copy. */
static inline int cipherOpen(CipherKey *key, const struct Frame *frame)
{
	uint8_t sealed[CIPHER_SEALED_BYTES_MAX];
	size_t written;

	if (frame->length + TAG_BYTES > sizeof sealed)
		return PSA_ERROR_INVALID_ARGUMENT;
	memcpy(sealed, frame->text, frame->length + TAG_BYTES);
	return psa_aead_decrypt(*key, CIPHER_CCM, frame->nonce, NONCE_BYTES, frame->bytes, frame->headBytes, sealed,
		frame->length + TAG_BYTES, frame->text, frame->length, &written);
}

static inline int cipherHmac(struct Bytes secret, struct Bytes text, uint8_t hash[HASH_BYTES])
{
	/* The library takes no empty key. HMAC fills its key up with zeros, so one zero is the same. */
	static const uint8_t zero[1];
	CipherKey key;
	size_t written;
	int error = cipherImport(&key, PSA_KEY_TYPE_HMAC, secret.size == 0 ? zero : secret.data, secret.size == 0 ? 1 : secret.size);

	if (error == 0)
		error = psa_mac_compute(key, CIPHER_HMAC, text.data, text.size, hash, HASH_BYTES, &written);
	(void)psa_destroy_key(key);
	return error;
}

/* HKDF from HMAC (RFC 5869 §2.2 and §2.3), because the library's own needs an operation object. */
static inline int cipherDerive(struct Bytes secret, struct Bytes salt, struct Bytes info, struct Bytes target)
{
	struct {
		uint8_t key[HASH_BYTES], block[HASH_BYTES];
		/* The previous block, `info`, and the number of the block. */
		uint8_t text[HASH_BYTES + CIPHER_INFO_BYTES_MAX + 1];
	} work;
	int error;

	if (info.size > CIPHER_INFO_BYTES_MAX || target.size > 255 * HASH_BYTES)
		return PSA_ERROR_INVALID_ARGUMENT;
	error = cipherHmac(salt, secret, work.key);
	if (info.size > 0)
		memcpy(work.text + HASH_BYTES, info.data, info.size);
	for (uint32_t at = 0; error == 0 && at < target.size; at += HASH_BYTES) {
		uint32_t skipped = at == 0 ? HASH_BYTES : 0;
		struct Bytes key = { work.key, HASH_BYTES }, text = { work.text + skipped, HASH_BYTES - skipped + info.size + 1 };

		work.text[HASH_BYTES + info.size] = (uint8_t)(at / HASH_BYTES + 1);
		error = cipherHmac(key, text, work.block);
		memcpy(work.text, work.block, HASH_BYTES);
		memcpy(target.data + at, work.block, target.size - at < HASH_BYTES ? target.size - at : HASH_BYTES);
	}
	mbedtls_platform_zeroize(&work, sizeof work);
	return error;
}

#endif
