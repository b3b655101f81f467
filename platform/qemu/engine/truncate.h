/*
 * Conversions of a double that drop its fraction. Outside the range of 32 bits they return some integer, which is not
 * equal to the double. C leaves that case undefined, but the emulated board's processor has an instruction that saturates.
 */
#ifndef BALSA_TRUNCATE_H
#define BALSA_TRUNCATE_H

#include "xsAll.h"

static inline __attribute__((always_inline)) txInteger toSigned(double number)
{
#if defined(__ARM_FP) && __ARM_FP & 8
	txInteger integer;
	__asm__("vcvt.s32.f64 %0, %P1" : "=t"(integer) : "w"(number));
	return integer;
#else
	return number >= INT32_MIN && number <= INT32_MAX ? (txInteger)number : 0;
#endif
}

static inline __attribute__((always_inline)) txU4 toUnsigned(double number)
{
#if defined(__ARM_FP) && __ARM_FP & 8
	txU4 word;
	__asm__("vcvt.u32.f64 %0, %P1" : "=t"(word) : "w"(number));
	return word;
#else
	return number >= 0 && number <= UINT32_MAX ? (txU4)number : 0;
#endif
}

#endif
