/*
 * The arithmetic that the compiler calls functions for, and that Debian's libgcc leaves out because an ESP8266 has it in
 * ROM. It is written to be short, not fast. Doubles follow IEEE 754, and round to the nearest even.
 */
#include <stdint.h>

/* Integers */

uint64_t __umulsidi3(uint32_t a, uint32_t b)
{
	uint32_t aHigh = a >> 16, aLow = a & 0xffff, bHigh = b >> 16, bLow = b & 0xffff;
	return ((uint64_t)(aHigh * bHigh) << 32 | aLow * bLow) + (((uint64_t)(aHigh * bLow) + aLow * bHigh) << 16);
}

uint64_t __muldi3(uint64_t a, uint64_t b)
{
	uint32_t high = (uint32_t)(a >> 32) * (uint32_t)b + (uint32_t)a * (uint32_t)(b >> 32);
	return __umulsidi3((uint32_t)a, (uint32_t)b) + ((uint64_t)high << 32);
}

uint32_t __udivsi3(uint32_t a, uint32_t b)
{
	uint32_t quotient = 0;
	for (int bit = a < b ? -1 : __builtin_clz(b) - __builtin_clz(a); bit >= 0; bit--)
		if (a >= b << bit) a -= b << bit, quotient |= 1u << bit;
	return quotient;
}

uint32_t __umodsi3(uint32_t a, uint32_t b) { return a - __udivsi3(a, b) * b; }

int32_t __divsi3(int32_t a, int32_t b)
{
	uint32_t quotient = __udivsi3(a < 0 ? -(uint32_t)a : (uint32_t)a, b < 0 ? -(uint32_t)b : (uint32_t)b);
	return (int32_t)((a ^ b) < 0 ? -quotient : quotient);
}

/* The library has these two. */
uint64_t __udivmoddi4(uint64_t a, uint64_t b, uint64_t* remainder);
int64_t __divmoddi4(int64_t a, int64_t b, int64_t* remainder);

uint64_t __udivdi3(uint64_t a, uint64_t b) { return __udivmoddi4(a, b, &b); }
uint64_t __umoddi3(uint64_t a, uint64_t b) { return __udivmoddi4(a, b, &b), b; }
int64_t __divdi3(int64_t a, int64_t b) { return __divmoddi4(a, b, &b); }

/* Floating point */

typedef struct { int fractionBits, exponentBits; } Format;
static const Format DOUBLE = { 52, 11 }, FLOAT = { 23, 8 };

/*
 * The number digits × 2^exponent. An infinity has the exponent ENDLESS, and zero has -ENDLESS. So they need few rules of
 * their own: a result with either is out of every format's range.
 */
typedef struct { int isNegative, isNan, exponent; uint64_t digits; } Number;
enum { ENDLESS = 100000 };

#define INLINE static inline __attribute__((always_inline))
#define CAST(FROM, TO, VALUE) ((union { FROM from; TO to; }) { VALUE }.to)

/* If a bit is lost, the lowest bit of the result is set. That is all that rounding needs to know. */
INLINE uint64_t shiftRight(uint64_t digits, int count)
{
	return count > 63 ? digits != 0 : digits >> count | (digits >> count << count != digits);
}

/* The highest digit of the result is bit 62, which leaves room for a carry. */
INLINE Number unpack(Format format, uint64_t bits)
{
	int all = (1 << format.exponentBits) - 1, biased = (int)(bits >> format.fractionBits) & all;
	uint64_t one = 1ull << format.fractionBits, fraction = bits & (one - 1), digits = biased ? one | fraction : fraction;
	Number number = { (int)(bits >> (format.fractionBits + format.exponentBits)), biased == all && fraction, -ENDLESS, 0 };
	if (!digits) return number;
	int shift = biased ? 62 - format.fractionBits : __builtin_clzll(digits) - 1;
	number.digits = digits << shift;
	number.exponent = biased == all ? ENDLESS : (biased ? biased : 1) - all / 2 - format.fractionBits - shift;
	return number;
}

INLINE uint64_t pack(Format format, Number number)
{
	uint64_t all = (1 << format.exponentBits) - 1, infinity = all << format.fractionBits;
	uint64_t sign = (uint64_t)number.isNegative << (format.fractionBits + format.exponentBits);
	if (number.isNan) return infinity | infinity >> 1;
	if (!number.digits) return sign;
	int shift = __builtin_clzll(number.digits), biased = number.exponent + 63 - shift + (int)all / 2;
	if (biased >= (int)all) return sign | infinity;
	/* Two bits more than the format has. A subnormal number has fewer. */
	uint64_t digits = shiftRight(number.digits << shift, 61 - format.fractionBits + (biased < 1 ? 1 - biased : 0));
	digits = (digits + 1 + (digits >> 2 & 1)) >> 2;
	/* The leading digit, and a carry of the rounding, add to the exponent. */
	return sign | (((uint64_t)(biased < 1 ? 0 : biased - 1) << format.fractionBits) + digits);
}

INLINE Number numberOf(double value) { return unpack(DOUBLE, CAST(double, uint64_t, value)); }
INLINE double doubleOf(Number number) { return CAST(uint64_t, double, pack(DOUBLE, number)); }

double __adddf3(double x, double y)
{
	Number a = numberOf(x), b = numberOf(y), larger = b;
	if (b.exponent > a.exponent || (b.exponent == a.exponent && b.digits > a.digits)) b = a, a = larger;
	int isDifference = a.isNegative != b.isNegative;
	uint64_t aligned = shiftRight(b.digits, a.exponent - b.exponent);
	a.digits = isDifference ? a.digits - aligned : a.digits + aligned;
	a.isNan |= b.isNan || (isDifference && b.exponent == ENDLESS);
	if (isDifference && !a.digits) a.isNegative = 0;
	return doubleOf(a);
}

double __subdf3(double x, double y) { return __adddf3(x, -y); }

double __muldf3(double x, double y)
{
	Number a = numberOf(x), b = numberOf(y);
	uint32_t aHigh = (uint32_t)(a.digits >> 32), aLow = (uint32_t)a.digits, bHigh = (uint32_t)(b.digits >> 32), bLow = (uint32_t)b.digits;
	uint64_t middle = __umulsidi3(aHigh, bLow) + __umulsidi3(aLow, bHigh) + (__umulsidi3(aLow, bLow) >> 32);
	uint64_t digits = (__umulsidi3(aHigh, bHigh) + (middle >> 32)) | (((uint32_t)middle | aLow * bLow) != 0);
	int isNan = a.isNan || b.isNan || (!digits && (a.exponent == ENDLESS || b.exponent == ENDLESS));
	return doubleOf((Number) { a.isNegative != b.isNegative, isNan, a.exponent + b.exponent + 64, digits });
}

double __divdf3(double x, double y)
{
	Number a = numberOf(x), b = numberOf(y);
	uint64_t digits = 0;
	for (int bit = 0; bit <= 56; bit++, a.digits <<= 1) {
		digits <<= 1;
		if (a.digits >= b.digits) a.digits -= b.digits, digits |= 1;
	}
	int isNan = a.isNan || b.isNan || (a.exponent == b.exponent && (b.exponent == ENDLESS || !b.digits));
	return doubleOf((Number) { a.isNegative != b.isNegative, isNan, a.exponent - b.exponent - 56, digits | (a.digits != 0) });
}

double __floatunsidf(uint32_t value) { return doubleOf((Number) { 0, 0, 0, value }); }
double __floatsidf(int32_t value) { return doubleOf((Number) { value < 0, 0, 0, value < 0 ? -(uint32_t)value : (uint32_t)value }); }

/* Cuts off the fraction. Like the library of RV32, it returns `most` for a larger magnitude. */
INLINE uint32_t magnitudeOf(Number number, uint32_t most)
{
	uint64_t whole = number.exponent < -63 ? 0 : number.exponent < 0 ? number.digits >> -number.exponent : most;
	return whole < most ? (uint32_t)whole : most;
}

uint32_t __fixunsdfsi(double value)
{
	Number number = numberOf(value);
	return magnitudeOf(number, number.isNegative ? 0 : UINT32_MAX);
}

int32_t __fixdfsi(double value)
{
	Number number = numberOf(value);
	return (int32_t)(number.isNegative ? -magnitudeOf(number, 1u << 31) : magnitudeOf(number, INT32_MAX));
}

double __extendsfdf2(float value) { return doubleOf(unpack(FLOAT, CAST(float, uint32_t, value))); }
float __truncdfsf2(double value) { return CAST(uint32_t, float, (uint32_t)pack(FLOAT, numberOf(value))); }
