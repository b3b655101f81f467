/* The elements of typed arrays, and the doubles among them. */
#ifndef BALSA_ELEMENTS_H
#define BALSA_ELEMENTS_H

#include "code.h"

/* A buffer in RAM is aligned only to a word. */
typedef double __attribute__((may_alias, aligned(4))) Float64;
typedef txU4 __attribute__((may_alias)) Uint32;

/* A slot in flash has XS_MARK_FLAG. */
enum { READ_ONLY = XS_DONT_SET_FLAG | XS_MARK_FLAG };

/* Returns NULL if the buffer is detached, may change its size, or has one of the flags. */
ALWAYS_INLINE txU1* bytesOf(const txSlot* array, int flags)
{
	const txSlot *view = array->next, *buffer = view->next->value.reference->next;
	txU1* bytes = (txU1*)buffer->value.arrayBuffer.address;
	if (!bytes || (uintptr_t)bytes & 3 || buffer->next->value.bufferInfo.maxLength >= 0 || buffer->flag & flags) return C_NULL;
	return bytes + view->value.dataView.offset;
}

ALWAYS_INLINE txIndex lengthOf(const txSlot* array)
{
	return (txIndex)array->next->value.dataView.size >> array->value.typedArray.dispatch->shift;
}

/* Finds a typed array's bytes, and the name of its constructor. Returns 0 unless it has an element at the index. */
ALWAYS_INLINE int findElements(const txSlot* instance, txInteger index, int flags, txU1** bytes, txInteger* type)
{
	const txSlot* array = instance->next;
	if (RARELY(!array || array->kind != XS_TYPED_ARRAY_KIND || instance->ID)) return 0;
	if (RARELY(!(*bytes = bytesOf(array, flags)) || (txIndex)index >= lengthOf(array))) return 0;
	return *type = array->value.typedArray.dispatch->constructorID, 1;
}

/* We read the bits of IEEE 754, because each conversion and comparison would be a call of the library. */
typedef union { double number; txS8 bits; struct { txU4 low, high; }; } Double;

/* The sign stays in it, so it is too large for a negative number. */
ALWAYS_INLINE txU4 exponentOf(Double in) { return (in.high >> 20) - 1023; }
/* Returns the first 32 binary digits. */
ALWAYS_INLINE txU4 digitsOf(Double in) { return 1u << 31 | in.high << 11 | in.low >> 21; }

/* Returns -1 unless the number is an integer that is not negative. */
ALWAYS_INLINE txInteger naturalOf(Double in)
{
	txU4 exponent = exponentOf(in), digits = digitsOf(in);
	if (exponent >= 31) return in.bits == 0 ? 0 : -1;
	return (digits << 1 << exponent | in.low << 11) == 0 ? (txInteger)(digits >> (31 - exponent)) : -1;
}

/* The integer must not be negative. The library takes twice as long, because no ESP32-C counts leading zeros in hardware. */
ALWAYS_INLINE void putNatural(Uint32* words, txInteger integer)
{
	if (integer == 0) return (void)(words[0] = words[1] = 0);
	txU4 digits = (txU4)integer, exponent = 1023 + 31;
#pragma GCC unroll 5
	for (unsigned shift = 16; shift > 0; shift /= 2)
		if (digits >> (32 - shift) == 0) digits <<= shift, exponent -= shift;
	words[0] = digits << 21;
	words[1] = exponent << 20 | digits << 1 >> 12;
}

#endif
