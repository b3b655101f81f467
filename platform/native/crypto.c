/*
 * The port `Cipher` (core/ports.ts) for every board, over mbed TLS: here are only the arguments and their checks. With
 * ESP-IDF each call of the library allocates, beside a radio that may have taken all memory. Then a native returns false.
 */
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "mbedtls/constant_time.h"

#ifdef ESP_PLATFORM
	#include "cipher-psa.h"
#else
	#include "cipher-mbedtls.h"
#endif

#include "arguments.h"

#define CONTEXTS 10 /* platform/qemu/mbedtls/memory.c has a block for each */

/* Returns `length` bytes from the offset in argument `place + 1` of the buffer in argument `place`. */
static inline __attribute__((always_inline)) uint8_t *rangeAt(xsMachine *the, int place, int writable, uint32_t length)
{
	struct Bytes bytes = bytesAt(the, place, writable);
	uint32_t offset = sizeAt(the, place + 1);

	checkRange(the, offset, length, bytes.size);
	return bytes.data + offset;
}

/* Sets the native's result to false after an error. The drivers of accelerators have many codes for lack of memory. */
static int succeeds(xsMachine *the, int error)
{
	if (error == 0)
		return 1;
	if (CIPHER_IS_MISUSE(error))
		xsUnknownError("mbed TLS failed");
	xsmcSetFalse(xsResult);
	return 0;
}

/*
 * Contexts of the keys that were used last. To set one up costs as much as to encrypt two blocks, and a leader of five
 * members uses eight keys in turn. A context is found by its key, so nothing has to say that a session has ended.
 */
static struct Context {
	uint32_t key[KEY_BYTES / 4];
	int isSet;
	CipherKey ccm;
} contexts[CONTEXTS];

/* Returns NULL without memory. */
static CipherKey *contextOf(xsMachine *the, const uint8_t *key)
{
	static unsigned next;
	struct Context *context;
	uint32_t wanted[KEY_BYTES / 4];

	memcpy(wanted, key, KEY_BYTES);
	for (context = contexts; context < contexts + CONTEXTS; context++)
		if (context->key[0] == wanted[0] && context->isSet && memcmp(context->key, wanted, KEY_BYTES) == 0)
			return &context->ccm;
	context = contexts + next;
	next = (next + 1) % CONTEXTS;
	context->isSet = 0;
	if (!succeeds(the, cipherSetKey(&context->ccm, key)))
		return NULL;
	memcpy(context->key, wanted, KEY_BYTES);
	context->isSet = 1;
	return &context->ccm;
}

/* Takes (key, keyOffset, bytes, headBytes, nonceOffset, textOffset). The text's length is in argument `lengthPlace`. */
static inline __attribute__((always_inline)) struct Frame frameOf(xsMachine *the, int lengthPlace)
{
	struct Frame frame;
	struct Bytes bytes;
	uint32_t head, nonce, text, length;

	frame.key = rangeAt(the, 0, 0, KEY_BYTES);
	bytes = bytesAt(the, 2, 1);
	head = sizeAt(the, 3);
	nonce = sizeAt(the, 4);
	text = sizeAt(the, 5);
	length = sizeAt(the, lengthPlace);
	checkRange(the, head, 0, bytes.size);
	checkRange(the, nonce, NONCE_BYTES, bytes.size);
	checkRange(the, text, length + TAG_BYTES, bytes.size);
	/* The text's length takes two bytes of the first block. */
	if (length >= 65536)
		xsRangeError("outside the bytes");
	frame.bytes = bytes.data;
	frame.size = bytes.size;
	frame.headBytes = head;
	frame.nonce = bytes.data + nonce;
	frame.text = bytes.data + text;
	frame.length = length;
	return frame;
}

void xs_crypto_seal(xsMachine *the)
{
	struct Frame frame;
	const uint8_t *source;
	CipherKey *key;

	takes(the, 9);
	frame = frameOf(the, 8);
	source = rangeAt(the, 6, 0, frame.length);
	key = contextOf(the, frame.key);
	if (key != NULL)
		(void)succeeds(the, cipherSeal(key, &frame, source));
}

void xs_crypto_open(xsMachine *the)
{
	struct Frame frame;
	uint32_t to;
	CipherKey *key;

	takes(the, 8);
	frame = frameOf(the, 6);
	to = sizeAt(the, 7);
	checkRange(the, to, frame.length, frame.size);
	key = contextOf(the, frame.key);
	if (key == NULL || !succeeds(the, cipherOpen(key, &frame)))
		return;
	memmove(frame.bytes + to, frame.text, frame.length);
	xsmcSetTrue(xsResult);
}

void xs_crypto_authenticate(xsMachine *the)
{
	uint8_t hash[HASH_BYTES];
	struct Bytes key, text;
	uint32_t tagBytes;
	uint8_t *tag;

	takes(the, 7);
	key = bytesAt(the, 0, 0);
	text = partAt(the, 1, 3, 0, 0);
	tagBytes = sizeAt(the, 6);
	if (tagBytes > HASH_BYTES)
		xsRangeError("outside the bytes");
	tag = rangeAt(the, 4, 1, tagBytes);
	if (succeeds(the, cipherHmac(key, text, hash)))
		memcpy(tag, hash, tagBytes);
}

void xs_crypto_derive(xsMachine *the)
{
	struct Bytes secret, salt, info, target;

	takes(the, 4);
	secret = bytesAt(the, 0, 0);
	salt = bytesAt(the, 1, 0);
	info = bytesAt(the, 2, 0);
	target = bytesAt(the, 3, 1);
	(void)succeeds(the, cipherDerive(secret, salt, info, target));
}

void xs_crypto_equals(xsMachine *the)
{
	uint32_t length;

	takes(the, 5);
	length = sizeAt(the, 4);
	if (mbedtls_ct_memcmp(rangeAt(the, 0, 0, length), rangeAt(the, 2, 0, length), length) == 0)
		xsmcSetTrue(xsResult);
	else
		xsmcSetFalse(xsResult);
}
