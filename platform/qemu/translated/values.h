/* Values in slots, for translated code: how it stores, converts and compares them. values.c has the rarer cases. */
#ifndef BALSA_VALUES_H
#define BALSA_VALUES_H

#include "../engine/truncate.h"

#define ALWAYS_INLINE static inline __attribute__((always_inline))

/* These leave a slot's link, flags and name as they are, so they also serve for properties. */

ALWAYS_INLINE void setUndefined(txSlot* slot) { slot->kind = XS_UNDEFINED_KIND; }
ALWAYS_INLINE void setNull(txSlot* slot) { slot->kind = XS_NULL_KIND; }
ALWAYS_INLINE void setBoolean(txSlot* slot, txBoolean value) { slot->kind = XS_BOOLEAN_KIND, slot->value.boolean = value; }
ALWAYS_INLINE void setInteger(txSlot* slot, txInteger value) { slot->kind = XS_INTEGER_KIND, slot->value.integer = value; }
ALWAYS_INLINE void setDouble(txSlot* slot, double value) { slot->kind = XS_NUMBER_KIND, slot->value.number = value; }
ALWAYS_INLINE void setObject(txSlot* slot, txSlot* value) { slot->kind = XS_REFERENCE_KIND, slot->value.reference = value; }
ALWAYS_INLINE void setValue(txSlot* slot, const txSlot* from) { slot->kind = from->kind, slot->value = from->value; }

ALWAYS_INLINE void setIndex(txSlot* slot, txIndex index)
{
	slot->kind = XS_AT_KIND;
	slot->value.at.index = index;
	slot->value.at.id = XS_NO_ID;
}

/* Returns a number that is an integer of 32 bits, and -1 for any other. */
ALWAYS_INLINE txInteger toIndex(double number)
{
	txInteger integer = toSigned(number);
	return integer == number ? integer : -1;
}

ALWAYS_INLINE txInteger indexIn(const txSlot* slot)
{
	if (slot->kind == XS_INTEGER_KIND) return slot->value.integer;
	return slot->kind == XS_NUMBER_KIND ? toIndex(slot->value.number) : -1;
}

/* The slot must hold a number. */
ALWAYS_INLINE double numberIn(const txSlot* slot)
{
	return slot->kind == XS_NUMBER_KIND ? slot->value.number : slot->value.integer;
}

ALWAYS_INLINE int isNullish(const txSlot* slot) { return slot->kind == XS_UNDEFINED_KIND || slot->kind == XS_NULL_KIND; }

ALWAYS_INLINE int equalsInteger(const txSlot* slot, txInteger integer)
{
	if (slot->kind == XS_INTEGER_KIND) return slot->value.integer == integer;
	return slot->kind == XS_NUMBER_KIND && slot->value.number == integer;
}

ALWAYS_INLINE int equalsDouble(const txSlot* slot, double number)
{
	if (slot->kind == XS_NUMBER_KIND) return slot->value.number == number;
	return slot->kind == XS_INTEGER_KIND && slot->value.integer == number;
}

/* ToInt32, ToBoolean, `===` and `%` of ECMA-262, for all operands. */
__attribute__((const)) txInteger toInt32(double number);
__attribute__((pure)) int translatedIsTruthy(const txSlot* slot);
__attribute__((pure)) int translatedEquals(const txSlot* one, const txSlot* other);
__attribute__((const)) double translatedRemainder(double dividend, double divisor);

ALWAYS_INLINE int isTruthy(const txSlot* slot)
{
	return __builtin_expect(slot->kind == XS_BOOLEAN_KIND, 1) ? slot->value.boolean : translatedIsTruthy(slot);
}

#endif
