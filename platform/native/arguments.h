/*
 * The arguments and results of native functions: numbers, and ranges of bytes.
 *
 * A number argument must be a number. To convert anything else may run script, and script may move a buffer that was
 * taken before.
 */
#ifndef BALSA_ARGUMENTS_H
#define BALSA_ARGUMENTS_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "inline-xsmc.h"
#include "range.h"

#if BALSA_PRIVATE_XS
/* A native counts its arguments once, with `takes`, so the engine need not count them at each access. */
#undef xsArg
#define xsArg(PLACE) (*mxArgv(PLACE))
#endif

static inline void takes(xsMachine *the, int count)
{
	if (xsmcArgc != count)
		xsTypeError("native: not so many arguments");
}

static inline double numberAt(xsMachine *the, int place)
{
	xsSlot *slot = &xsArg(place);
	xsType type = xsmcTypeOf(*slot);

	if (type == xsIntegerType)
		return xsmcToInteger(*slot);
	if (type != xsNumberType)
		xsTypeError("native: not a number");
	return xsmcToNumber(*slot);
}

/* Returns -1 unless the engine keeps the argument as an integer, and it is not negative. A chip has no doubles in hardware. */
static inline __attribute__((always_inline)) int32_t naturalAt(xsMachine *the, int place)
{
#if BALSA_PRIVATE_XS
	return xsArg(place).kind == XS_INTEGER_KIND && xsArg(place).value.integer >= 0 ? xsArg(place).value.integer : -1;
#else
	int32_t value = xsmcTypeOf(xsArg(place)) == xsIntegerType ? xsmcToInteger(xsArg(place)) : -1;

	return value >= 0 ? value : -1;
#endif
}

static __attribute__((noinline, unused)) uint32_t otherSizeAt(xsMachine *the, int place)
{
	double size = numberAt(the, place);

	if (!(size >= 0 && size <= INT32_MAX))
		xsRangeError("outside the bytes");
	return (uint32_t)size;
}

/* Returns an offset or a length. It is below 2^31, so the sum of two does not overflow. A fraction is dropped. */
static inline __attribute__((always_inline)) uint32_t sizeAt(xsMachine *the, int place)
{
	return naturalAt(the, place) >= 0 ? (uint32_t)naturalAt(the, place) : otherSizeAt(the, place);
}

/* Takes the two words of a double apart (IEEE 754), without the library. It must be an integer from 0 to 2^53 - 1. */
static inline uint64_t integerOf(xsMachine *the, uint32_t low, uint32_t high)
{
	/* The sign stays in the exponent, so it is too large for a negative number. */
	uint32_t exponent = (high >> 20) - 1023, top = (high & 0xfffff) | 0x100000;
	uint64_t digits = (uint64_t)top << 32 | low;

	if (exponent <= 20 && (top << exponent << 12 | low) == 0)
		return top >> (20 - exponent);
	if ((high << 1 | low) == 0)
		return 0;
	if (exponent > 52 || digits << 12 << exponent != 0)
		xsRangeError("not an unsigned integer");
	return digits >> (52 - exponent);
}

/* Returns an integer from 0 to 2^53 - 1. */
static inline uint64_t safeIntegerAt(xsMachine *the, int place)
{
	union { double number; uint64_t bits; } value;

	if (naturalAt(the, place) >= 0)
		return (uint64_t)naturalAt(the, place);
	value.number = numberAt(the, place);
	return integerOf(the, (uint32_t)value.bits, (uint32_t)(value.bits >> 32));
}

static inline __attribute__((always_inline)) struct Bytes bytesAt(xsMachine *the, int place, int writable)
{
	struct Bytes bytes;
	void *data = NULL;
	xsUnsignedValue size = 0;

	(void)_xsmcGetBuffer(the, &xsArg(place), &data, &size, (xsBooleanValue)writable);
	bytes.data = data;
	bytes.size = size;
	return bytes;
}

/* Throws unless [offset, offset + length) lies inside `size` bytes. */
static inline void checkRange(xsMachine *the, uint32_t offset, uint32_t length, uint32_t size)
{
	if (offset > size || length > size - offset)
		xsRangeError("outside the bytes");
}

/* Returns a part of the buffer in argument `place`. The next argument is its offset. `room` more bytes must follow it. */
static inline __attribute__((always_inline)) struct Bytes partAt(xsMachine *the, int place, int lengthPlace,
	int writable, uint32_t room)
{
	struct Bytes part = bytesAt(the, place, writable);
	uint32_t offset = sizeAt(the, place + 1);
	uint32_t length = sizeAt(the, lengthPlace);

	if (part.size < room || offset + length > part.size - room)
		xsRangeError("outside the bytes");
	part.data += offset;
	part.size = length;
	return part;
}

/* Returns a number to the script. */
static inline void answer(xsMachine *the, uint32_t value)
{
	if (value <= INT32_MAX)
		xsmcSetInteger(xsResult, (xsIntegerValue)value);
	else
		xsmcSetNumber(xsResult, value);
}

#endif
