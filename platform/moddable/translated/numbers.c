/* Arithmetic for a processor that computes doubles in software, as every ESP32 does: integers stay integers if they can. */
#include "code.h"

/* Each returns 0 if the exact result is no integer of 32 bits. -0 is none. */

ALWAYS_INLINE int Add(txInteger a, txInteger b, txInteger* sum) { return !__builtin_add_overflow(a, b, sum); }

ALWAYS_INLINE int Subtract(txInteger a, txInteger b, txInteger* rest) { return !__builtin_sub_overflow(a, b, rest); }

ALWAYS_INLINE int Multiply(txInteger a, txInteger b, txInteger* product)
{
	return !__builtin_mul_overflow(a, b, product) && (*product != 0 || (a | b) >= 0);
}

ALWAYS_INLINE int Modulo(txInteger a, txInteger b, txInteger* remainder)
{
	if (a < 0 || b <= 0) return 0;
	*remainder = a % b;
	return 1;
}

ALWAYS_INLINE int isNumber(const txSlot* slot) { return slot->kind == XS_INTEGER_KIND || slot->kind == XS_NUMBER_KIND; }

/* The doubles have a function of their own, so that the integers save no registers. */
#define OPERATOR(NAME, OF_DOUBLES) \
	static __attribute__((noinline)) int NAME##Doubles(const txSlot* left, txSlot* result, double b) \
	{ \
		if (!isNumber(left)) return 0; \
		double a = numberIn(left); \
		setDouble(result, OF_DOUBLES); \
		return 1; \
	} \
	int translated##NAME##Integer(const txSlot* a, txInteger b, txSlot* result) \
	{ \
		txInteger integer; \
		if (a->kind != XS_INTEGER_KIND || !NAME(a->value.integer, b, &integer)) return NAME##Doubles(a, result, b); \
		setInteger(result, integer); \
		return 1; \
	} \
	int translated##NAME(const txSlot* a, const txSlot* b, txSlot* result) \
	{ \
		if (b->kind == XS_INTEGER_KIND) return translated##NAME##Integer(a, b->value.integer, result); \
		return b->kind == XS_NUMBER_KIND ? NAME##Doubles(a, result, b->value.number) : 0; \
	}

OPERATOR(Add, a + b)
OPERATOR(Subtract, a - b)
OPERATOR(Multiply, a * b)
OPERATOR(Modulo, translatedRemainder(a, b))

static __attribute__((noinline)) int compareDoubles(const txSlot* left, double b)
{
	if (!isNumber(left)) return 0;
	double a = numberIn(left);
	return a < b ? IS_LESS : a > b ? IS_MORE : a == b ? IS_EQUAL : IS_UNORDERED;
}

int translatedCompareInteger(const txSlot* a, txInteger b)
{
	if (a->kind != XS_INTEGER_KIND) return compareDoubles(a, b);
	return a->value.integer < b ? IS_LESS : a->value.integer > b ? IS_MORE : IS_EQUAL;
}

int translatedCompare(const txSlot* a, const txSlot* b)
{
	if (b->kind == XS_INTEGER_KIND) return translatedCompareInteger(a, b->value.integer);
	return b->kind == XS_NUMBER_KIND ? compareDoubles(a, b->value.number) : 0;
}
