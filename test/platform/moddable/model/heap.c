/* The heap of an ESP32 as its cryptography meets it, and the rules of ESP-IDF that this machine's mbed TLS does not have. */
#include "xsmc.h"

#include <assert.h>

#include "psa/crypto.h"

void *__libc_calloc(size_t count, size_t size);
psa_status_t __real_psa_aead_decrypt(psa_key_id_t, psa_algorithm_t, const uint8_t *, size_t, const uint8_t *, size_t,
	const uint8_t *, size_t, uint8_t *, size_t, size_t *);

static int gBlocksLeft = -1;

/* The library takes all its memory here, and XS none. */
void *calloc(size_t count, size_t size)
{
	return gBlocksLeft >= 0 && 0 == gBlocksLeft-- ? NULL : __libc_calloc(count, size);
}

void xs_model_denyBlock(xsMachine *the)
{
	int wasDenied = gBlocksLeft < 0;

	gBlocksLeft = xsmcToInteger(xsArg(0));
	xsmcSetBoolean(xsResult, wasDenied);
}

psa_status_t __wrap_psa_aead_decrypt(psa_key_id_t key, psa_algorithm_t algorithm, const uint8_t *nonce, size_t nonceBytes,
	const uint8_t *head, size_t headBytes, const uint8_t *input, size_t inputBytes, uint8_t *output, size_t outputBytes,
	size_t *written)
{
	assert((input + inputBytes <= output || output + outputBytes <= input) && "ESP-IDF does not let the buffers overlap");
	return __real_psa_aead_decrypt(key, algorithm, nonce, nonceBytes, head, headBytes, input, inputBytes, output,
		outputBytes, written);
}

unsigned uxQueueSpacesAvailable(void *queue) { return 0; }
