/*
 * memset, memcpy, memmove and memcmp by words. Those of the small C library go byte by byte, with some four instructions for
 * each. An ESP32 has fast versions in its ROM.
 */
#pragma GCC optimize("no-tree-loop-distribute-patterns", "no-ivopts", "no-tree-scev-cprop") /* otherwise the compiler turns a copying loop into a call of these functions */

#include <stddef.h>
#include <stdint.h>

/* Words of any type at any address. This processor loads and stores unaligned words. */
typedef uint32_t __attribute__((may_alias, aligned(1))) Word;

void* memset(void* target, int value, size_t count)
{
	uint8_t* to = target;
	uint32_t word = (uint8_t)value * 0x01010101u;
	for (; count >= 16; count -= 16, to += 16) {
		((Word*)to)[0] = word;
		((Word*)to)[1] = word;
		((Word*)to)[2] = word;
		((Word*)to)[3] = word;
	}
	for (; count > 0; count--) *to++ = (uint8_t)value;
	return target;
}

static inline __attribute__((always_inline)) void copyUp(uint8_t* to, const uint8_t* from, size_t count)
{
	for (; count >= 16; count -= 16, to += 16, from += 16) {
		uint32_t a = ((const Word*)from)[0], b = ((const Word*)from)[1];
		uint32_t c = ((const Word*)from)[2], d = ((const Word*)from)[3];
		((Word*)to)[0] = a;
		((Word*)to)[1] = b;
		((Word*)to)[2] = c;
		((Word*)to)[3] = d;
	}
	for (; count >= 4; count -= 4, to += 4, from += 4) *(Word*)to = *(const Word*)from;
	for (; count > 0; count--) *to++ = *from++;
}

static void copyDown(uint8_t* to, const uint8_t* from, size_t count)
{
	for (; count >= 4; count -= 4) *(Word*)(to + count - 4) = *(const Word*)(from + count - 4);
	for (; count > 0; count--) to[count - 1] = from[count - 1];
}

void* memcpy(void* restrict target, const void* restrict source, size_t count)
{
	copyUp(target, source, count);
	return target;
}

/* copyUp reads a block of words before it writes it, so source and target may overlap if the target is the lower one. */
void* memmove(void* target, const void* source, size_t count)
{
	if ((uintptr_t)target - (uintptr_t)source >= count) copyUp(target, source, count);
	else copyDown(target, source, count);
	return target;
}

int memcmp(const void* one, const void* other, size_t count)
{
	const uint8_t *a = one, *b = other;
	for (; count >= 4 && *(const Word*)a == *(const Word*)b; count -= 4) a += 4, b += 4;
	for (; count > 0; count--, a++, b++)
		if (*a != *b) return *a - *b;
	return 0;
}
