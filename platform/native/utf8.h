/*
 * Converts between UTF-8 and the strings of XS, as core/twin/utf8.ts documents it. Those strings are UTF-8 too, except that
 * a zero is C0 80. An engine with mxCESU8 also stores each half of a surrogate pair by itself, in three bytes.
 */
#ifndef BALSA_UTF8_H
#define BALSA_UTF8_H

#include <stdint.h>

/* Both functions count all bytes of their result, and write those for which the target has room. */
#define PUT(BYTE) do { if (length < room) target[length] = (uint8_t)(BYTE); length++; } while (0)

/* Returns the length of the string. */
static uint32_t stringFromUtf8(uint8_t *target, uint32_t room, const uint8_t *at, const uint8_t *end)
{
	uint32_t length = 0;

	/* Most text is ASCII, for which one check of the room is enough. */
	if (room >= (uint32_t)(end - at)) {
		uint8_t *to = target;

		while (at < end && (int8_t)*at > 0)
			*to++ = *at++;
		length = (uint32_t)(to - target);
	}
	while (at < end) {
		uint32_t first = *at++, later, missing, word;

		if (first - 1 < 0x7f) {
			PUT(first);
			continue;
		}
		later = first < 0xc0 ? 0 : first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3;
		/* The bytes of a character, as a big-endian number, sort like its code point. */
		for (word = first, missing = later; missing > 0 && at < end && *at >> 6 == 2; missing--)
			word = word << 8 | *at++;
		if (first == 0)
			word = 0xc080, later = 1;
		else if (later < 2 ? word < 0xc280 : later == 2 ? word < 0xe0a080 || word >> 13 == 0xeda080 >> 13
				: word < 0xf0908080 || word > 0xf48fbfbf)
			word = 0xefbfbd, later = 2;
#if mxCESU8
		else if (later == 3) {
			PUT(0xed);
			PUT(0xa0 + (word >> 22 & 0x1c) + (word >> 20 & 3) - 1);
			PUT(0x80 | (word >> 14 & 0x3c) | (word >> 12 & 3));
			word = 0xedb000 | (word & 0xfff), later = 2;
		}
#endif
		do PUT(word >> 8 * later); while (later-- > 0);
	}
	return length;
}

/* Returns the length in UTF-8, or -1 for half of a surrogate pair that is not allowed. */
static int32_t utf8FromString(uint8_t *target, uint32_t room, const uint8_t *at, int allowsHalves)
{
	uint32_t length = 0, byte;

	/* Most text is ASCII, which a call without room only counts. */
	if (room == 0)
		for (; (int8_t)*at > 0; at++) length++;
	while ((byte = *at++) != 0) {
		if (byte == 0xc0 && at[0] == 0x80)
			byte = 0, at++;
#if mxCESU8
		else if (byte == 0xed && at[0] >> 4 == 0xa && at[1] != 0 && at[2] == 0xed && at[3] >> 4 == 0xb) {
			uint32_t plane = (at[0] & 0xfu) + 1;

			PUT(0xf0 | plane >> 2);
			PUT(0x80 | (plane & 3) << 4 | (at[1] >> 2 & 0xf));
			byte = 0x80 | (at[1] & 3) << 4 | (at[3] & 0xf), at += 4;
		}
#endif
		else if (byte == 0xed && at[0] >= 0xa0 && !allowsHalves)
			return -1;
		PUT(byte);
	}
	return (int32_t)length;
}

#undef PUT
#endif
