/* What crypto.c needs of mbed TLS 2.28, by its classic interface. Each function returns 0 or an error of the library. */
#ifndef BALSA_CIPHER_MBEDTLS_H
#define BALSA_CIPHER_MBEDTLS_H

#include "mbedtls/ccm.h"
#include "mbedtls/hkdf.h"
#include "mbedtls/md.h"

#include "cipher-frame.h"

#define CIPHER_IS_MISUSE(ERROR) ((ERROR) == MBEDTLS_ERR_CCM_BAD_INPUT || (ERROR) == MBEDTLS_ERR_HKDF_BAD_INPUT_DATA)

/* All zeros before its first use. */
typedef mbedtls_ccm_context CipherKey;

static inline int cipherSetKey(CipherKey *key, const uint8_t *bytes)
{
	mbedtls_ccm_free(key);
	return mbedtls_ccm_setkey(key, MBEDTLS_CIPHER_ID_AES, bytes, 8 * KEY_BYTES);
}

static inline int cipherSeal(CipherKey *key, const struct Frame *frame, const uint8_t *source)
{
	return mbedtls_ccm_encrypt_and_tag(key, frame->length, frame->nonce, NONCE_BYTES, frame->bytes, frame->headBytes, source,
		frame->text, frame->text + frame->length, TAG_BYTES);
}

static inline int cipherOpen(CipherKey *key, const struct Frame *frame)
{
	return mbedtls_ccm_auth_decrypt(key, frame->length, frame->nonce, NONCE_BYTES, frame->bytes, frame->headBytes, frame->text,
		frame->text, frame->text + frame->length, TAG_BYTES);
}

static inline int cipherHmac(struct Bytes key, struct Bytes text, uint8_t hash[HASH_BYTES])
{
	return mbedtls_md_hmac(mbedtls_md_info_from_type(MBEDTLS_MD_SHA256), key.data, key.size, text.data, text.size, hash);
}

static inline int cipherDerive(struct Bytes secret, struct Bytes salt, struct Bytes info, struct Bytes target)
{
	return mbedtls_hkdf(mbedtls_md_info_from_type(MBEDTLS_MD_SHA256), salt.data, salt.size, secret.data, secret.size,
		info.data, info.size, target.data, target.size);
}

#endif
