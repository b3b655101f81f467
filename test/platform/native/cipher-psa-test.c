/*
 * platform/native/cipher-psa.h, driven by lines of standard input. All bytes are hexadecimal, behind an x:
 *   s KEY NONCE HEAD TEXT        seals
 *   o KEY NONCE HEAD SEALED      opens
 *   h KEY TEXT x x               HMAC
 *   d SECRET SALT INFO ROOM      derives as many bytes as ROOM has
 * The answer is the result, or "wrong tag".
 */
#include <stdio.h>

#include "cipher-psa.h"

enum { PARTS = 4, PART_BYTES = 256 };

static struct Bytes readPart(uint8_t *room)
{
	char word[2 * PART_BYTES];
	struct Bytes part = { room, 0 };

	if (scanf("%511s", word) == 1)
		while (sscanf(word + 1 + 2 * part.size, "%2hhx", room + part.size) == 1)
			part.size++;
	return part;
}

static int run(char order, const struct Bytes *parts, struct Bytes *result)
{
	static CipherKey key;
	struct Frame frame = { .nonce = parts[1].data, .bytes = parts[2].data, .headBytes = parts[2].size, .text = result->data };

	result->size = order == 'h' ? HASH_BYTES : parts[3].size;
	if (order == 'h')
		return cipherHmac(parts[0], parts[1], result->data);
	if (order == 'd')
		return cipherDerive(parts[0], parts[1], parts[2], *result);
	if (cipherSetKey(&key, parts[0].data) != 0)
		return 1;
	if (order == 's') {
		frame.length = parts[3].size;
		result->size += TAG_BYTES;
		return cipherSeal(&key, &frame, parts[3].data);
	}
	memcpy(frame.text, parts[3].data, parts[3].size);
	frame.length = result->size -= TAG_BYTES;
	return cipherOpen(&key, &frame);
}

int main(void)
{
	char order;

	while (scanf(" %c", &order) == 1) {
		uint8_t room[PARTS + 1][PART_BYTES];
		struct Bytes parts[PARTS], result = { room[PARTS], 0 };

		for (int i = 0; i < PARTS; i++)
			parts[i] = readPart(room[i]);
		int error = run(order, parts, &result);
		for (uint32_t i = 0; error == 0 && i < result.size; i++)
			printf("%02x", result.data[i]);
		puts(error == 0 ? "" : error == PSA_ERROR_INVALID_SIGNATURE ? "wrong tag" : "failed");
	}
	return 0;
}
