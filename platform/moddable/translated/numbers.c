/* Operators for other operands than integers. No ESP32 has doubles in hardware, so each whole result becomes an integer. */
#include "code.h"

/* Reads the bits of IEEE 754, because a conversion and a comparison would be two calls of the library. */
void compactSetNumber(txSlot* slot, double number)
{
	union { double number; txU8 bits; } in = { number };
	txU4 high = (txU4)(in.bits >> 32), low = (txU4)in.bits;
	/* The sign stays in it, so it is too large for a negative number. */
	txU4 exponent = (high >> 20) - 1023, digits = 1u << 31 | high << 11 | low >> 21;
	if (in.bits == 0) setInteger(slot, 0);
	else if (exponent < 31 && (digits << 1 << exponent | low << 11) == 0) setInteger(slot, (txInteger)(digits >> (31 - exponent)));
	else if (high >> 31 && number <= -1 && number >= INT32_MIN && (txInteger)number == number) setInteger(slot, (txInteger)number);
	else slot->kind = XS_NUMBER_KIND, slot->value.number = number;
}

ALWAYS_INLINE int isNumber(const txSlot* slot) { return slot->kind == XS_INTEGER_KIND || slot->kind == XS_NUMBER_KIND; }

static double numberIn(const txSlot* slot) { return slot->kind == XS_NUMBER_KIND ? slot->value.number : slot->value.integer; }

/* ToInt32 of ECMA-262, as a word. A checksum is often a number above 2^31. */
static txU4 wordIn(const txSlot* slot)
{
	if (slot->kind == XS_INTEGER_KIND) return (txU4)slot->value.integer;
	double number = slot->value.number;
	return number >= 0 && number <= UINT32_MAX ? (txU4)number : (txU4)fxNumberToInteger(number);
}

/* Returns 0 unless it is an operator on bits. */
static int operateOnWords(int operator, const txSlot* a, const txSlot* b, txSlot* result)
{
	if ((operator < OP_AND || operator > OP_UNSIGNED_RIGHT) && operator != OP_IMUL) return 0;
	txU4 x = wordIn(a), y = wordIn(b);
	switch (operator) {
	case OP_AND: x &= y; break;
	case OP_OR: x |= y; break;
	case OP_XOR: x ^= y; break;
	case OP_LEFT: x <<= y & 31; break;
	case OP_RIGHT: x = (txU4)((txInteger)x >> (y & 31)); break;
	case OP_IMUL: x *= y; break;
	default: return compactSetNumber(result, x >> (y & 31)), 1;
	}
	return setInteger(result, (txInteger)x), 1;
}

ALWAYS_INLINE int answer(txSlot* result, int truth) { return result->kind = XS_BOOLEAN_KIND, result->value.boolean = truth, 1; }

/* Returns 0 for a rare operator or case. */
static int operateOnDoubles(int operator, double a, double b, txSlot* result)
{
	switch (operator) {
	case OP_LESS: return answer(result, a < b);
	case OP_LESS_EQUAL: return answer(result, a <= b);
	case OP_MORE: return answer(result, a > b);
	case OP_MORE_EQUAL: return answer(result, a >= b);
	case OP_ADD: a += b; break;
	case OP_SUBTRACT: a -= b; break;
	case OP_MULTIPLY: a *= b; break;
	case OP_DIVIDE: a /= b; break;
	case OP_MODULO: a = c_fmod(a, b); break;
	case OP_INCREMENT: a += 1; break;
	case OP_DECREMENT: a -= 1; break;
	case OP_NEGATE: a = -a; break;
	case OP_NUMERIC: break;
	case OP_FLOOR: a = c_floor(a); break;
	case OP_QUOTIENT: a = c_floor(a / b); break;
	case OP_MIN:
	case OP_MAX:
		/* NaN and the two zeros have rules of their own. */
		if (!(a < b || a > b)) return 0;
		if ((a < b) != (operator == OP_MIN)) a = b;
		break;
	default: return 0;
	}
	return compactSetNumber(result, a), 1;
}

void compactOperate(txMachine* the, int operator, const txSlot* a, const txSlot* b, txSlot* result)
{
	if (isNumber(a) && isNumber(b))
		if (operateOnWords(operator, a, b, result) || operateOnDoubles(operator, numberIn(a), numberIn(b), result)) return;
	compactAsk(the, operator, a, b, b, result);
}
