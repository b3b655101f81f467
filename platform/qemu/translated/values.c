/* The operations of values.h that are too long to stand in each place that uses them. */
#include "runtime.h"

txInteger toInt32(double number)
{
	txInteger integer = toSigned(number);
	if (integer == number) return integer;
	txU4 word = toUnsigned(number);
	return word == number ? (txInteger)word : fxNumberToInteger(number);
}

int translatedIsTruthy(const txSlot* slot)
{
	txSlot copy;
	setValue(&copy, slot);
	return fxToBoolean(engineMachine, &copy);
}

int translatedEquals(const txSlot* one, const txSlot* other)
{
	if (other->kind == XS_INTEGER_KIND) return equalsInteger(one, other->value.integer);
	if (other->kind == XS_NUMBER_KIND) return equalsDouble(one, other->value.number);
	return fxIsSameSlot(engineMachine, (txSlot*)one, (txSlot*)other);
}

/* The library's remainder takes 60 instructions. */
double translatedRemainder(double dividend, double divisor)
{
	txInteger a = toSigned(dividend), b = toSigned(divisor);
	if (a > 0 && a == dividend && b == divisor && b > 0) return a % b;
	return dividend >= 0 && dividend < divisor ? dividend : c_fmod(dividend, divisor);
}
