/* Converts each code point as on a chip. The tests inside XS cover only the engine with mxCESU8. */
#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "../../../platform/native/utf8.h"

int main(void)
{
	uint32_t code;

	/* The test writes to a pipe, which must stay open until then. */
	while (getchar() != EOF) continue;
	for (code = 0; code <= 0x1fffff; code++) {
		uint8_t bytes[5] = { 0 }, string[5] = { 0 }, back[4];
		int later = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000), isHalf = code >> 11 == 0x1b;
		int isValid = !isHalf && code <= 0x10ffff;
		const char *expected = code == 0 ? "\xc0\x80" : isValid ? (char *)bytes : "\xef\xbf\xbd";

		bytes[0] = (uint8_t)(later == 0 ? code : 0xff80u >> later | code >> 6 * later);
		for (int at = 1; at <= later; at++) bytes[at] = 0x80 | (code >> 6 * (later - at) & 0x3f);
		assert(stringFromUtf8(string, 4, bytes, bytes + later + 1) == strlen(expected));
		assert(strcmp((char *)string, expected) == 0);
		if (isValid) assert(utf8FromString(back, 4, string, 0) == later + 1 && memcmp(back, bytes, later + 1) == 0);
		if (isHalf) assert(utf8FromString(NULL, 0, bytes, 0) == -1 && utf8FromString(NULL, 0, bytes, 1) == 3);
	}
	printf("%u\n", code);
	return 0;
}
