/* Operators for other operands than integers. No ESP32 has doubles in hardware, so each whole result becomes an integer. */
#include "elements.h"

/* From 2^31 to Infinity, as many limits and deadlines are. */
ALWAYS_INLINE int isLarge(const txSlot* slot)
{
	Double in = { slot->value.number };
	return slot->kind == XS_NUMBER_KIND && in.bits >= (txS8)(1023 + 31) << 52 && in.bits <= (txS8)2047 << 52;
}

/* It stands apart, so that the usual case needs no frame on the machine stack. */
static __attribute__((noinline)) void setNegative(txSlot* slot, double number)
{
	if (number <= -1 && number >= INT32_MIN && (txInteger)number == number) setInteger(slot, (txInteger)number);
	else slot->kind = XS_NUMBER_KIND, slot->value.number = number;
}

void compactSetNumber(txSlot* slot, double number)
{
	Double in = { number };
	txInteger natural = naturalOf(in);
	if (natural >= 0) setInteger(slot, natural);
	else if (in.bits < 0) setNegative(slot, number);
	else slot->kind = XS_NUMBER_KIND, slot->value.number = number;
}

void compactSetWord(txSlot* slot, txU4 word)
{
	if (word <= INT32_MAX) return setInteger(slot, (txInteger)word);
	slot->kind = XS_NUMBER_KIND;
	slot->value.number = (Double) { .low = word << 21, .high = (1023 + 31) << 20 | word << 1 >> 12 }.number;
}

double compactNumberIn(const txSlot* slot) { return slot->kind == XS_NUMBER_KIND ? slot->value.number : slot->value.integer; }

txU4 compactWordIn(const txSlot* slot)
{
	if (slot->kind == XS_INTEGER_KIND) return (txU4)slot->value.integer;
	Double in = { slot->value.number };
	if (exponentOf(in) <= 31) return digitsOf(in) >> (31 - exponentOf(in));
	return (txU4)fxNumberToInteger(in.number);
}

/* Returns 0 unless it is an operator on bits. */
static int operateOnWords(int operator, const txSlot* a, const txSlot* b, txSlot* result)
{
	if ((operator < OP_AND || operator > OP_UNSIGNED_RIGHT) && operator != OP_IMUL) return 0;
	txU4 x = compactWordIn(a), y = compactWordIn(b);
	switch (operator) {
	case OP_AND: x &= y; break;
	case OP_OR: x |= y; break;
	case OP_XOR: x ^= y; break;
	case OP_LEFT: x <<= y & 31; break;
	case OP_RIGHT: x = (txU4)((txInteger)x >> (y & 31)); break;
	case OP_IMUL: x *= y; break;
	default: return compactSetWord(result, x >> (y & 31)), 1;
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

/* Finds an integer that orders as the value does. The bits of large numbers do so. Returns 0 for a rare value. */
ALWAYS_INLINE int findRank(const txSlot* slot, txS8* rank)
{
	if (slot->kind == XS_INTEGER_KIND) return *rank = slot->value.integer, 1;
	if (slot->kind != XS_NUMBER_KIND) return 0;
	Double in = { slot->value.number };
	return (*rank = isLarge(slot) ? in.bits : naturalOf(in)) >= 0;
}

void compactOperate(txMachine* the, int operator, const txSlot* a, const txSlot* b, txSlot* result)
{
	/* That is how the core splits an index into two words. */
	if (a->kind == XS_INTEGER_KIND && a->value.integer >= 0 && isLarge(b)) {
		if (operator == OP_MODULO) return setInteger(result, a->value.integer);
		if (operator == OP_QUOTIENT || (operator == OP_DIVIDE && a->value.integer == 0)) return setInteger(result, 0);
	}
	/* Most deadlines are Infinity. */
	txS8 x, y;
	if ((operator == OP_MIN || operator == OP_MAX) && findRank(a, &x) && findRank(b, &y)) {
		if ((x < y) != (operator == OP_MIN)) a = b, x = y;
		return x <= INT32_MAX ? setInteger(result, (txInteger)x) : setValue(result, a);
	}
	if (isNumber(a) && isNumber(b))
		if (operateOnWords(operator, a, b, result) || operateOnDoubles(operator, compactNumberIn(a), compactNumberIn(b), result)) return;
	compactAsk(the, operator, a, b, b, result);
}

static __attribute__((noinline)) int compareAny(txMachine* the, int instruction, const txSlot* a, const txSlot* b)
{
	txSlot result;
	if (instruction == OP_IF_EQUAL) return fxIsSameSlot(the, (txSlot*)a, (txSlot*)b) != 0;
	compactOperate(the, instruction - OP_IF_LESS + OP_LESS, a, b, &result);
	return result.value.boolean != 0;
}

int compactCompare(txMachine* the, int instruction, const txSlot* a, const txSlot* b)
{
	txS8 x, y;
	if (instruction == OP_IF_EQUAL && isNullish(b)) return a->kind == b->kind;
	if (RARELY(!findRank(a, &x) || !findRank(b, &y))) return compareAny(the, instruction, a, b);
	if (x == y) return instruction != OP_IF_LESS && instruction != OP_IF_MORE;
	return instruction != OP_IF_EQUAL && (x < y) == (instruction <= OP_IF_LESS_EQUAL);
}
